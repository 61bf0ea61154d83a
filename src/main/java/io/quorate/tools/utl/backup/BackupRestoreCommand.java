package io.quorate.tools.utl.backup;

import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupFiles;
import io.quorate.tools.backup.BackupSource;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.Chain;
import io.quorate.tools.backup.RestorePoint;
import io.quorate.tools.backup.Room;
import io.quorate.tools.backup.ScratchFolder;
import io.quorate.tools.utl.flags.NewMember;
import io.quorate.tools.utl.flags.RowCheck;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate utl backup restore}. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Restores a revision or a point in time into a data directory.",
      "Run it for each new member, with the flags that the member will start with.",
      "The first run prints the --backup value that gives the other members the same state.",
      ""
    })
final class BackupRestoreCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private TargetFlags target = new TargetFlags();

  @Option(
      names = "--revision",
      paramLabel = "N",
      description = "the revision to restore; default the latest")
  private Optional<Long> revision = Optional.empty();

  @Option(
      names = "--time",
      paramLabel = "TIME",
      description = "the point in time to restore instead, such as 2026-12-24T02:00:00Z")
  private Optional<String> time = Optional.empty();

  @Mixin private ChainFlags cluster = new ChainFlags();

  @Mixin private NewMember member = new NewMember();

  @Mixin private RowCheck rows = new RowCheck();

  @Override
  public Integer call() {
    return StopSignal.interrupts(this::run);
  }

  private void run() throws IOException {
    PrintWriter err = spec.commandLine().getErr();
    try (BackupTarget open = target.open();
        ScratchFolder scratch =
            new ScratchFolder(target.workDir(), spec.commandLine().getErr()::println)) {
      BackupFiles files = target.files(open);
      Consumer<String> notes =
          note -> {
            err.println(note);
            err.flush();
          };
      RestorePoint point = point(files, cluster.chains(files, notes));
      Room.checkRestore(files, point, target.workDir(), member.dataDir());
      notes.accept("restoring from the base " + point.chain().base().name());
      member.create(
          scratch.snapshot(),
          (snapshot, skipHashCheck) ->
              new BackupSource(files, point, rows.source(snapshot, skipHashCheck), notes),
          "restoring",
          err);
      if (!cluster.isNamed()) {
        notes.accept("for the other members, add --backup " + point.chain().last().name());
      }
      spec.commandLine().getOut().println("restored revision " + point.revision());
      spec.commandLine().getOut().flush();
    }
  }

  private RestorePoint point(BackupFiles files, List<Chain> chains) throws IOException {
    if (revision.isPresent() && time.isPresent()) {
      throw new BackupException("--revision and --time are mutually exclusive");
    }
    if (revision.isPresent()) {
      return RestorePoint.ofRevision(chains, revision.get());
    }
    if (time.isEmpty()) {
      return RestorePoint.endOf(chains.get(chains.size() - 1));
    }
    return cluster.at(files, chains, moment(time.get()), spec.commandLine().getErr()::println);
  }

  private static Instant moment(String text) throws BackupException {
    try {
      return OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeParseException e) {
      throw new BackupException(
          "--time is " + text + ", but must have the form 2026-12-24T02:00:00Z or +01:00", e);
    }
  }
}
