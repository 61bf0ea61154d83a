package io.quorate.tools.utl.backup;

import io.quorate.client.Client;
import io.quorate.platform.log.ProgressBar;
import io.quorate.tools.backup.Backup;
import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.BaseSaver;
import io.quorate.tools.backup.ClusterHistory;
import io.quorate.tools.backup.MetricsFile;
import io.quorate.tools.backup.Retention;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.cli.SnapshotSave;
import io.quorate.tools.utl.flags.MemberFlags;
import io.quorate.tools.utl.flags.TimeSpan;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate utl backup}. */
@Command(
    name = "backup",
    subcommands = {BackupListCommand.class, BackupVerifyCommand.class, BackupRestoreCommand.class},
    description = {
      "Backs up a cluster incrementally.",
      "Saves a base snapshot first, and then the changes since the last backup.",
      "A member can be restored to any revision in between.",
      ""
    })
public final class BackupCommand implements Callable<Integer> {
  /** After a longer expiry, another backup follows, before the end of the chain is compacted. */
  private static final Duration EXPIRY_LAG_MAX = Duration.ofSeconds(30);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private TargetFlags target = new TargetFlags();

  @Option(
      names = "--every",
      paramLabel = "TIME",
      description = "repeat the backup at this interval until stopped; default once")
  private Optional<String> every = Optional.empty();

  @Option(
      names = "--base-every",
      paramLabel = "TIME",
      defaultValue = "24h",
      description = "age of a base after which a new one is taken; default ${DEFAULT-VALUE}")
  private String baseEvery = "";

  @Option(
      names = "--keep",
      paramLabel = "N",
      description = {
        "keep the last N bases with their changes, and a restore point for",
        "each of the last N days, up to 7; stored in the target; default the",
        "stored value, or 7 in a new target"
      })
  private Optional<Integer> keep = Optional.empty();

  @Option(
      names = "--keep-for",
      paramLabel = "TIME",
      description = {
        "also keep older bases that are needed to restore to this long ago,",
        "or 0 for none; stored in the target; default the stored value"
      })
  private Optional<String> keepFor = Optional.empty();

  @Option(
      names = "--metrics-file",
      paramLabel = "FILE",
      description = "textfile for the node exporter, with the time of the last successful backup")
  private Optional<Path> metrics = Optional.empty();

  @Mixin private MemberFlags member = new MemberFlags();

  /** Belongs to the present run. */
  private Optional<BackupPart> newest = Optional.empty();

  private boolean isRetentionStopped;

  @Override
  public Integer call() {
    return StopSignal.interrupts(this::run);
  }

  private void run() throws IOException {
    Duration baseAge = TimeSpan.parse("--base-every", baseEvery);
    Retention.Flags kept = retention();
    try (BackupTarget open = target.openToWrite();
        BackupClients clients = new BackupClients(member)) {
      ClusterHistory cluster = new ClusterHistory(clients, target.workDir());
      Backup backup =
          new Backup(
              target.files(open),
              cluster,
              new BaseSaver(
                  cluster,
                  (file, onData) -> save(clients.snapshots(), file, onData),
                  target.workDir()),
              baseAge,
              Clock.systemUTC(),
              note -> print(spec.commandLine().getErr(), note));
      backup.reportTo(this::report);
      if (every.isPresent()) {
        repeat(backup, clients, kept, TimeSpan.parse("--every", every.get()));
      } else {
        backUpOnce(backup, kept);
      }
    }
  }

  /** A scheduler sees only the exit status, so a target that keeps growing has its own. */
  private void backUpOnce(Backup backup, Retention.Flags kept) throws IOException {
    try {
      backUp(backup, kept);
    } catch (IOException e) {
      if (isRetentionStopped) {
        throw new CommandException(Exit.RETENTION_STOPPED, String.valueOf(e.getMessage()));
      }
      throw e;
    }
    if (isRetentionStopped) {
      throw new CommandException(
          Exit.RETENTION_STOPPED, "the backup is saved, but no old one is deleted");
    }
  }

  /** The lines of repeated backups are a log, so they begin with their time. */
  private void print(PrintWriter to, String line) {
    to.println(
        every.isPresent() ? Instant.now().truncatedTo(ChronoUnit.SECONDS) + " " + line : line);
  }

  private Retention.Flags retention() {
    if (keep.isPresent() && keep.get() < 1) {
      throw new CommandException(
          Exit.BAD_ARGUMENTS, "--keep is " + keep.get() + ", but must be at least 1");
    }
    return new Retention.Flags(
        keep,
        keepFor.map(age -> age.equals("0") ? Duration.ZERO : TimeSpan.parse("--keep-for", age)));
  }

  /** Runs until it is interrupted. A failure is reported, and the next backup makes up for it. */
  private void repeat(Backup backup, BackupClients clients, Retention.Flags kept, Duration pause) {
    Thread self = Thread.currentThread();
    long period = pause.toNanos();
    for (long due = System.nanoTime(); !self.isInterrupted(); ) {
      try {
        backUpOrReconnect(backup, clients, kept);
      } catch (IOException | RuntimeException e) {
        // Whoever stops a backup expects it to fail.
        if (!self.isInterrupted()) {
          print(
              spec.commandLine().getErr(),
              "Error: " + (e instanceof IOException ? e.getMessage() : e));
        }
      }
      // Of the turns that a long backup has delayed, only the last is taken.
      due += Math.max(1, (System.nanoTime() - due) / period) * period;
      try {
        TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
      } catch (InterruptedException e) {
        self.interrupt();
      }
    }
  }

  private void backUpOrReconnect(Backup backup, BackupClients clients, Retention.Flags kept)
      throws IOException {
    try {
      backUp(backup, kept);
    } catch (BackupException e) {
      try {
        clients.reopen();
      } catch (CommandException closed) {
        throw new BackupException(String.valueOf(closed.getMessage()), closed);
      }
      throw e;
    }
  }

  private void backUp(Backup backup, Retention.Flags kept) throws IOException {
    PrintWriter err = spec.commandLine().getErr();
    try (ProgressBar bar = ProgressBar.inLines(line -> print(err, line), "backing up")) {
      Duration lag = bar.progress().call(() -> backUpAndExpire(backup, kept));
      if (lag.compareTo(EXPIRY_LAG_MAX) > 0) {
        bar.progress().call(() -> backUpAndExpire(backup, kept));
      }
    }
  }

  /** Returns how long the expiry has taken. */
  private Duration backUpAndExpire(Backup backup, Retention.Flags kept) throws IOException {
    BackupPart part = backup.backUp(kept);
    long beginNanos = System.nanoTime();
    isRetentionStopped = true;
    try {
      isRetentionStopped = !backup.expire(kept, part);
    } finally {
      if (metrics.isPresent()) {
        MetricsFile.write(metrics.get(), newest.orElse(part), !isRetentionStopped);
      }
    }
    return Duration.ofNanos(System.nanoTime() - beginNanos);
  }

  private void report(BackupPart part) {
    newest = Optional.of(part);
    print(
        spec.commandLine().getOut(),
        "backed up revision %d of cluster %s as %s"
            .formatted(part.revision(), part.clusterText(), part.name()));
  }

  private void save(Client client, FileChannel file, Runnable onData) throws BackupException {
    try {
      SnapshotSave.fetch(
          client.maintenance().nativeSnapshot(), file, member.timeout(), bytes -> onData.run());
    } catch (CommandException e) {
      if (e.getCause() instanceof BackupException noRoom) {
        throw noRoom;
      }
      throw new BackupException(
          String.valueOf(e.getMessage()), Objects.requireNonNullElse(e.getCause(), e));
    }
  }
}
