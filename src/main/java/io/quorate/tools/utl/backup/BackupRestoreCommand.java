package io.quorate.tools.utl.backup;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Fork;
import io.quorate.core.lease.LeaseLimits;
import io.quorate.node.datadir.SnapshotRestore.ClusterFlags;
import io.quorate.node.datadir.SnapshotRestore.NewTimeline;
import io.quorate.node.etcdformat.AnySnapshot;
import io.quorate.platform.process.ShellWords;
import io.quorate.tools.backup.BackupException;
import io.quorate.tools.backup.BackupFiles;
import io.quorate.tools.backup.BackupPart;
import io.quorate.tools.backup.BackupSource;
import io.quorate.tools.backup.BackupTarget;
import io.quorate.tools.backup.SpaceCheck;
import io.quorate.tools.backup.plan.Manifest;
import io.quorate.tools.backup.plan.Plan;
import io.quorate.tools.backup.plan.Planner;
import io.quorate.tools.backup.plan.Refusal;
import io.quorate.tools.backup.plan.Request;
import io.quorate.tools.utl.flags.NewMember;
import io.quorate.tools.utl.flags.RowCheck;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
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
      "Run it for each new member, with the flags that the member will start with, or once with",
      "--all-members. The first run prints the flags that give the other members the same state.",
      ""
    })
final class BackupRestoreCommand implements Callable<Integer> {
  private static final String MEMBERS = "--initial-cluster";
  private static final String TOKEN = "--initial-cluster-token";
  private static final String ONCE = "--once";
  private static final String TTL = "--lease-ttl";

  /** The flags that a choice replaces. */
  private static final List<String> CHOOSING =
      List.of("--revision", "--time", "--users", "--backup", "--cluster-id");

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
        "whose users and roles to restore, if they have changed: those of the",
        "backup that is earlier or later than the point, of the latest one,",
        "or of a backup that a refusal names"
      })
  private Optional<String> users = Optional.empty();

  @Option(
      names = TTL,
      paramLabel = "SECONDS",
      description = "the TTL for leases whose own TTL the backups lack")
  private Optional<Long> leaseTtl = Optional.empty();

  @Option(names = "--dry-run", description = "print the plan, and write nothing")
  private boolean isDryRun;

  @Option(
      names = "--all-members",
      description = "restore each member of --initial-cluster, into DIR/NAME of --data-dir")
  private boolean isWhole;

  @Option(
      names = "--manifest",
      paramLabel = "ID",
      description = {
        "restore one more member of this cluster ID, exactly as the first one;",
        "or new, to begin a cluster although an earlier one lacks this member"
      })
  private Optional<String> manifest = Optional.empty();

  @Option(
      names = ONCE,
      paramLabel = "LABEL",
      description = "fail if this point was restored from the target with this label before")
  private Optional<String> once = Optional.empty();

  @Mixin private ChainFlags cluster = new ChainFlags();

  @Mixin private NewMember member = new NewMember();

  @Mixin private RowCheck rows = new RowCheck();

  @Override
  public Integer call() {
    return StopSignal.interrupts(this::run);
  }

  private void run() throws IOException {
    rows.check(!member.bump().equals(Optional.of(0L)));
    member.checkDefaultBump();
    if (!isDryRun) {
      member.requireDataDir();
    }
    if (leaseTtl.filter(ttl -> ttl < 1 || ttl > LeaseLimits.TTL_SECONDS_MAX).isPresent()) {
      throw new BackupException(TTL + " must be from 1 to " + LeaseLimits.TTL_SECONDS_MAX);
    }
    if (member.bump().filter(bump -> bump < 0 || bump > Long.MAX_VALUE / 2).isPresent()) {
      throw new BackupException(
          "--bump-revision is "
              + Long.toUnsignedString(member.bump().get())
              + ", beyond the last revision");
    }
    refuseTogether("--revision", "--time");
    refuseTogether("--all-members", "--name", "--initial-advertise-peer-urls", "--manifest");
    refuseTogether("--manifest", "--dry-run");
    if (isWhole && !isGiven(MEMBERS)) {
      throw new BackupException("--all-members needs " + MEMBERS);
    }
    newCluster(Map.of()).members();
    Optional<Path> file = target.file();
    if (file.isPresent()) {
      restoreSnapshot(file.get());
      return;
    }
    try (BackupTarget open = target.open()) {
      BackupFiles files = target.files(open);
      Request request = cluster.request(point(), users, Optional.empty());
      Optional<Long> id = ChainFlags.id("--manifest", manifest.filter(text -> !text.equals("new")));
      Optional<Manifest> saved = id.isPresent() ? Manifest.of(id.get(), files) : Optional.empty();
      if (saved.isPresent()) {
        repeat(files, request, saved.get());
      } else if (id.isPresent() && member.bump().isEmpty()) {
        throw new BackupException(
            "the target has no intact %s; add all flags that the first restore has printed"
                .formatted(Manifest.name(id.get())));
      } else {
        decide(files, request, id);
      }
    } catch (Refusal e) {
      e.commands(this::commandWith).forEach(this::note);
      throw e;
    }
  }

  private void restoreSnapshot(Path file) throws IOException {
    for (String flag :
        Stream.concat(CHOOSING.stream(), Stream.of("--dry-run", "--manifest", ONCE, TTL))
            .toList()) {
      if (isGiven(flag)) {
        throw new BackupException(flag + " is not for a snapshot file");
      }
    }
    Instant now = Instant.now();
    Fork fork =
        newCluster(Map.of())
            .create(
                new AnySnapshot(file, member.skipsHashCheck(), rows.isSkipped()),
                new NewTimeline(
                    OptionalLong.empty(), now, at -> NewCluster.bump(at, member.bump(), 0, now)),
                _ -> {});
    report(fork, bumpFlag(fork));
  }

  /** Makes the plan. A copy of the target may lack the manifest of the cluster {@code expected}. */
  private void decide(BackupFiles files, Request request, Optional<Long> expected)
      throws IOException {
    if (once.isPresent() && expected.isEmpty()) {
      checkOnce(files, request, once.get());
    }
    Planner planner = target.planner(files, List.of());
    List<BackupPart> counted =
        expected.isPresent() ? List.of() : planner.catalog().listing().parts();
    long used = counted.stream().mapToLong(BackupPart::revision).max().orElse(0);
    planner.execute(
        request,
        plan -> {
          Manifest draft = draft(plan, used);
          checkNotForgotten(files, draft);
          PrintWriter to = isDryRun ? spec.commandLine().getOut() : spec.commandLine().getErr();
          plan.lines(planner.catalog(), SpaceCheck.storeBytes(files, plan.point()))
              .forEach(to::println);
          planner.warnings().forEach(line -> note("Warning: " + line));
          if (!isDryRun) {
            Fork fork = execute(files, draft, expected);
            String last =
                request.backup().isPresent()
                    ? ""
                    : " --backup " + plan.point().chain().last().name();
            String id = " --manifest " + Long.toHexString(fork.cluster());
            report(fork, expected.isPresent() ? "" : last + bumpFlag(fork) + id);
          }
          return plan;
        });
  }

  private Manifest draft(Plan plan, long used) {
    Map<String, String> options = new HashMap<>();
    options.put(MEMBERS, member.cluster().initialCluster());
    options.put(TOKEN, member.cluster().token());
    leaseTtl.ifPresent(ttl -> options.put(TTL, String.valueOf(ttl)));
    once.ifPresent(label -> options.put(ONCE, label));
    Instant now = Instant.now();
    long revision = plan.point().revision();
    long first = revision + NewCluster.bump(revision, member.bump(), used, now);
    // The ID of the cluster depends on the restored state.
    return Manifest.of(
        plan,
        new Fork(0, 0, plan.timeline(), revision, first, now, Ancestry.Cause.RESTORE),
        options);
  }

  /** Without the printed flags, a second member would silently begin a cluster of its own. */
  private void checkNotForgotten(BackupFiles files, Manifest draft) throws IOException {
    if (isDryRun || isWhole || manifest.isPresent() || member.bump().isPresent()) {
      return;
    }
    Optional<Manifest> last =
        Manifest.all(files.target(), false).stream()
            .filter(earlier -> earlier.isLike(draft))
            .max(Comparator.comparing(earlier -> earlier.fork().time()))
            .filter(earlier -> !earlier.hasRestored(member.cluster().name()));
    if (last.isPresent()) {
      throw new BackupException(
          "another member was %s; add --manifest %s to join it, or --manifest new"
              .formatted(last.get().summary(), Long.toHexString(last.get().fork().cluster())));
    }
  }

  private void checkOnce(BackupFiles files, Request request, String label) throws IOException {
    List<Manifest> all = Manifest.all(files.target(), true);
    for (Manifest earlier : all) {
      if (label.equals(earlier.options().get(ONCE)) && earlier.hasPointOf(request)) {
        throw new BackupException(
            "this point was restored at %s, as cluster %s; to restore it again, add %s"
                .formatted(
                    earlier.fork().time(),
                    Long.toHexString(earlier.fork().cluster()),
                    ShellWords.quote(ONCE + "=" + label + "-" + (all.size() + 1))));
      }
    }
  }

  /** Restores another member of the cluster of {@code saved}. */
  private void repeat(BackupFiles files, Request request, Manifest saved) throws IOException {
    Fork fork = saved.fork();
    if (!saved.answers(request) || member.bump().orElse(fork.bump()) != fork.bump()) {
      throw new BackupException(
          "the cluster was restored with other flags; omit those for the point, users and bump");
    }
    note("the first member was " + saved.summary());
    report(execute(files, saved, Optional.of(fork.cluster())), "");
  }

  /** Writes the members of {@code plan}, which must form the cluster {@code expected} if given. */
  private Fork execute(BackupFiles files, Manifest plan, Optional<Long> expected)
      throws IOException {
    NewCluster into = newCluster(plan.options());
    List<String> names = into.members().values().stream().map(ClusterFlags::name).toList();
    boolean isRepeated = plan.hasRestored(names.getFirst()) || into.hasOneMember();
    if (expected.isPresent()
        && isRepeated
        && files.list().stream().anyMatch(part -> part.cluster() == expected.get())) {
      throw new BackupException(
          "this member was restored before, and its cluster has run since; replace the member, or"
              + " restore a new cluster without --manifest and --bump-revision");
    }
    SpaceCheck.checkRestore(files, plan.point(), member.dataDir(), names.size());
    Optional<Long> ttl =
        leaseTtl.or(() -> Optional.ofNullable(plan.options().get(TTL)).map(Long::valueOf));
    Fork fork = plan.fork();
    return into.create(
        new BackupSource(
                files, plan.point(), plan.users(), member.skipsHashCheck(), rows.isSkipped())
            .withUnknownTtl(ttl.stream().mapToLong(seconds -> seconds).findAny()),
        new NewTimeline(OptionalLong.of(fork.parent()), fork.time(), _ -> fork.bump()),
        made -> {
          if (expected.orElse(made.cluster()) != made.cluster()) {
            throw new BackupException(
                ("the flags or the files differ from those of cluster %s; use the members,"
                        + " token and point of its first restore, or replace the member")
                    .formatted(Long.toHexString(expected.orElseThrow())));
          }
          save(plan.after(made, names), files.target(), once.isPresent() && expected.isEmpty());
        });
  }

  private void save(Manifest done, BackupTarget open, boolean isNeeded) throws IOException {
    try {
      done.write(open);
    } catch (BackupException e) {
      if (isNeeded) {
        throw e;
      }
      note("Warning: the manifest is not saved: " + e.getMessage());
    }
  }

  /** The members that the flags name, or else the {@code saved} ones. */
  private NewCluster newCluster(Map<String, String> saved) {
    ClusterFlags given = member.cluster();
    BinaryOperator<String> or =
        (flag, value) -> isGiven(flag) ? value : saved.getOrDefault(flag, value);
    return new NewCluster(
        new ClusterFlags(
            given.name(),
            or.apply(MEMBERS, given.initialCluster()),
            or.apply(TOKEN, given.token()),
            isGiven("--initial-advertise-peer-urls") ? given.advertised() : ""),
        member.dataDir(),
        isWhole,
        spec.commandLine().getErr());
  }

  private String bumpFlag(Fork fork) {
    return member.bump().isPresent() ? "" : " --bump-revision " + fork.bump();
  }

  /** Ends a restore; the flags {@code same} give other members the same state. */
  private void report(Fork fork, String same) {
    if (!same.isEmpty()) {
      String how =
          isWhole
              ? "to restore one member again, give its --name"
              : "repeat this command for the other members";
      note(how + ", and add" + same);
    }
    spec.commandLine().getOut().println("restored revision " + fork.revision());
  }

  /** This command, with {@code choice} in place of its own flags that choose a state. */
  private String commandWith(List<String> choice) {
    Stream<String> others =
        spec.commandLine().getParseResult().matchedOptionsSet().stream()
            .filter(option -> !CHOOSING.contains(option.longestName()))
            .map(option ->
                option.longestName()
                    + (option.arity().max() == 0 ? "" : "=" + option.stringValues().getLast()));
    return "quorate utl backup restore "
        + ShellWords.join(Stream.concat(others, choice.stream()).toList());
  }

  private boolean isGiven(String flag) {
    return spec.commandLine().getParseResult().hasMatchedOption(flag);
  }

  private void refuseTogether(String flag, String... others) throws BackupException {
    for (String other : others) {
      if (isGiven(flag) && isGiven(other)) {
        throw new BackupException(flag + " and " + other + " are mutually exclusive");
      }
    }
  }

  private void note(String line) {
    spec.commandLine().getErr().println(line);
  }

  private Request.Point point() throws BackupException {
    if (revision.isPresent()) {
      return new Request.Revision(revision.get());
    }
    return time.isPresent() ? new Request.Time(moment(time.get())) : new Request.Latest();
  }

  private static Instant moment(String text) throws BackupException {
    try {
      return OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeParseException e) {
      throw new BackupException(
          "--time is %s, but must be like 2026-12-24T02:00:00Z or 2026-12-24T03:00:00+01:00"
              .formatted(text),
          e);
    }
  }
}
