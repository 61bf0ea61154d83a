package io.quorate.tools.utl.backup;

import io.quorate.node.datadir.SnapshotSource;
import io.quorate.node.datadir.StoreSource;
import io.quorate.node.etcdformat.AnySnapshot;
import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupFiles;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.BackupSource;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.Listing;
import io.quorate.tools.backup.PointSearch;
import io.quorate.tools.backup.RestorePoint;
import io.quorate.tools.backup.ScratchFolder;
import io.quorate.tools.backup.SpaceCheck;
import io.quorate.tools.utl.flags.NewMember;
import io.quorate.tools.utl.flags.RowCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code quorate utl backup restore}. */
@Command(
    name = "restore",
    description = {
      "Restores a revision or a point in time, or a snapshot file, into a data directory.",
      "The new cluster starts above all earlier revisions, so clients list their keys again.",
      "Run it for each new member, with the flags that the member will start with.",
      "The first run prints the flags that give the other members the same state.",
      ""
    })
final class BackupRestoreCommand implements Callable<Integer> {
  /** The longest TTL that a member grants. */
  private static final long TTL_SECONDS_MAX = 9_000_000_000L;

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

  @Option(
      names = "--users",
      paramLabel = "WHICH",
      description = {
        "earlier or later: the backup whose users and roles to restore, if",
        "they changed between the two backups around that point"
      })
  private Optional<String> users = Optional.empty();

  @Option(
      names = "--lease-ttl",
      paramLabel = "SECONDS",
      description = "the TTL for leases whose own TTL the backups lack")
  private Optional<Long> leaseTtl = Optional.empty();

  @Mixin private ChainFlags cluster = new ChainFlags();

  @Mixin private NewMember member = new NewMember();

  @Mixin private RowCheck rows = new RowCheck();

  @Override
  public Integer call() {
    return StopSignal.interrupts(this::run);
  }

  private void run() throws IOException {
    rows.check(!member.bump().equals(Optional.of(0L)));
    Optional<Path> file = target.file();
    long restored = file.isPresent() ? restoreSnapshot(file.get()) : restoreBackup();
    spec.commandLine().getOut().println("restored revision " + restored);
  }

  private long restoreSnapshot(Path file) throws BackupException {
    for (String flag :
        List.of("--revision", "--time", "--users", "--lease-ttl", "--backup", "--cluster-id")) {
      if (spec.commandLine().getParseResult().hasMatchedOption(flag)) {
        throw new BackupException(flag + " is not for a snapshot file");
      }
    }
    return create(new AnySnapshot(file, member.skipsHashCheck(), rows.isSkipped()), 0, "");
  }

  private long restoreBackup() throws IOException {
    try (BackupTarget open = target.open();
        ScratchFolder scratch = new ScratchFolder(target.workDir())) {
      BackupFiles files = target.files(open);
      Listing listing = files.listing();
      Optional<RestorePoint.Users> choice = choice();
      RestorePoint point = point(cluster.search(files, listing, scratch));
      BackupPart withUsers = point.users(files, choice);
      SpaceCheck.checkRestore(files, point, member.dataDir());
      note("restoring from the base " + point.chain().base().name());
      SnapshotSource base = rows.source(scratch.snapshot(), member.skipsHashCheck());
      return create(
          new BackupSource(files, point, withUsers, base, this::note).withUnknownTtl(leaseTtl()),
          listing.parts().stream().mapToLong(BackupPart::revision).max().orElseThrow(),
          cluster.isNamed() ? "" : " --backup " + point.chain().last().name());
    }
  }

  /**
   * Returns the restored revision.
   *
   * @param used the highest revision in any backup
   * @param same the flags that give other members the same source
   */
  private long create(StoreSource source, long used, String same) {
    member.requireDataDir();
    ClockBump bump = new ClockBump(member.bump(), used, Clock.systemUTC());
    member.create(source, bump, "restoring", spec.commandLine().getErr());
    String flags = same + (member.bump().isEmpty() ? " --bump-revision " + bump.skipped() : "");
    if (!flags.isEmpty()) {
      note("repeat this command for the other members, and add" + flags);
    }
    return bump.restored();
  }

  private void note(String line) {
    spec.commandLine().getErr().println(line);
  }

  private Optional<RestorePoint.Users> choice() throws BackupException {
    if (users.isEmpty()) {
      return Optional.empty();
    }
    return switch (users.get()) {
      case "earlier" -> Optional.of(RestorePoint.Users.EARLIER);
      case "later" -> Optional.of(RestorePoint.Users.LATER);
      default -> throw new BackupException("--users is " + users.get() + ", not earlier or later");
    };
  }

  private OptionalLong leaseTtl() throws BackupException {
    if (leaseTtl.filter(ttl -> ttl < 1 || ttl > TTL_SECONDS_MAX).isPresent()) {
      throw new BackupException("--lease-ttl must be from 1 to " + TTL_SECONDS_MAX);
    }
    return leaseTtl.map(OptionalLong::of).orElse(OptionalLong.empty());
  }

  private RestorePoint point(PointSearch search) throws IOException {
    if (revision.isPresent() && time.isPresent()) {
      throw new BackupException("--revision and --time are mutually exclusive");
    }
    if (revision.isPresent()) {
      return search.atRevision(revision.get());
    }
    return time.isPresent() ? search.atTime(moment(time.get())) : search.latest();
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
