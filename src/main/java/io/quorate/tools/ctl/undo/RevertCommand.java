package io.quorate.tools.ctl.undo;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.KubernetesKeys;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Interval;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.RevisionFlags;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.UserInput;
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.inspect.TimeText;
import io.quorate.tools.revert.ClusterTimeline;
import io.quorate.tools.revert.DeletionId;
import io.quorate.tools.revert.Deletions;
import io.quorate.tools.revert.KeyState;
import io.quorate.tools.revert.KubernetesNamespace;
import io.quorate.tools.revert.LatestDeletion;
import io.quorate.tools.revert.Revert;
import io.quorate.tools.revert.Scope;
import io.quorate.tools.revert.Selection;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code revert}: undoes a deletion, or puts keys back as they were at a time or a revision. */
public final class RevertCommand {
  static final Flag SETTLE =
      Flag.duration(
          "settle", Revert.SETTLE.toSeconds() + "s", "how long Kubernetes objects must stay");

  static final Flag SKIP_ENCRYPTION_CHECK =
      Flag.isSet("skip-encryption-check", "also write objects whose encryption no live object has");

  private static final List<Flag> FLAGS =
      List.of(
          DeletionList.ALL,
          Flag.text("deletion", "undo this deletion of \"undo list\""),
          Flag.isSet("diff", "show how the values differ"),
          Flag.isSet(
              "exact", "also overwrite keys that were changed, and delete those created since"),
          Flag.number("expect-writes", "fail unless the preview has this many keys to write"),
          Flag.number("limit", "maximum number of keys to list of each kind; 0 for all").by("50"),
          Flag.text("namespace", "revert this Kubernetes namespace; the key is the --etcd-prefix"),
          Flag.isSet("prefix", "revert all keys with this prefix"),
          Flag.number("rev", "revision to go back to; by default, the latest deletion is undone"),
          SETTLE,
          DeletionList.SINCE,
          SKIP_ENCRYPTION_CHECK,
          RevisionFlags.TIME,
          Flag.number("unchanged-since", "write only keys that are as they were at this revision"),
          DeletionList.UNTIL,
          Flag.isSet("yes", "write the keys; otherwise only show what would be written"),
          BackupFlags.TARGET);

  private final Session session;
  private final Flags flags;
  private final RevertOutput output;
  private final CommandText text;
  private final Scope scope;
  private boolean needsPreview;

  private RevertCommand(Session session, List<String> arguments) {
    this.session = session;
    this.flags = session.flags();
    check(flags, arguments);
    this.output = new RevertOutput(session);
    this.text = CommandText.of(flags, arguments);
    if (flags.isGiven("namespace")) {
      String root = arguments.isEmpty() ? KubernetesKeys.ROOT : arguments.get(0);
      this.scope = Scope.of(new KubernetesNamespace(root, flags.text("namespace")));
    } else if (arguments.isEmpty()) {
      this.scope = Scope.of(Interval.all());
    } else {
      Bytes key = UserInput.key(arguments.get(0));
      this.scope = Scope.of(flags.isSet("prefix") ? Interval.prefix(key) : Interval.of(key));
    }
  }

  /** The command. */
  public static Command command() {
    return Command.of(
        "revert [options] [<key> | --namespace <name>]"
            + " [--deletion <id> | --since <time> | --time <time> | --rev <revision>]",
        "Puts keys back as they were, after a preview",
        RevertCommand::run,
        Stream.concat(FLAGS.stream(), BackupFlags.OTHERS.stream()).toArray(Flag[]::new));
  }

  private static void check(Flags flags, List<String> arguments) {
    boolean isNamespace = flags.isGiven("namespace");
    boolean isDeletion = flags.isGiven("deletion") || !flags.text("since").isEmpty();
    if (arguments.size() > 1 || (arguments.isEmpty() && !isNamespace && !isDeletion)) {
      throw CommandException.badArguments(
          "revert command needs one key, --namespace, --deletion or --since; see \"undo list\"");
    }
    if (isDeletion
        && Stream.of("deletion", "since", "time", "rev", "backup").filter(flags::isGiven).count()
            > 1) {
      throw CommandException.badArguments(
          "--deletion and --since cannot be combined with each other, --time, --rev or --backup");
    }
    if ((flags.isGiven("until") || flags.isGiven("since")) && flags.text("since").isEmpty()) {
      throw CommandException.badArguments("a span of time needs --since");
    }
    if (flags.isSet("all") && !isDeletion) {
      throw CommandException.badArguments("--all needs --deletion or --since");
    }
    if (isNamespace && flags.isSet("prefix")) {
      throw CommandException.badArguments(
          "`--namespace` and `--prefix` cannot be set at the same time, choose one");
    }
    if (!RevisionFlags.hasTime(flags) && flags.isGiven("rev") && flags.number("rev") <= 0) {
      throw CommandException.badArguments("revert command needs --time, or a positive --rev");
    }
    if (flags.number("limit") < 0 || flags.number("unchanged-since") < 0) {
      throw CommandException.badArguments("--limit and --unchanged-since must not be negative");
    }
  }

  private static void run(Session session, List<String> arguments) {
    try {
      new RevertCommand(session, arguments).run();
    } catch (BadPointException e) {
      throw new CommandException(Exit.ERROR, String.valueOf(e.getMessage()), e);
    } catch (ClientException e) {
      throw new CommandException(Exit.ERROR, describe(e, session.flags()), e);
    }
  }

  private static String describe(ClientException failure, Flags flags) {
    if (failure instanceof ClientException.Refused refused
        && refused.code() == EtcdError.Code.UNIMPLEMENTED) {
      return failure.getMessage() + "; give --rev, or a snapshot with --backup";
    }
    if (!(failure instanceof ClientException.Compacted)) {
      return Connection.text(failure);
    }
    String advice = flags.isGiven("backup") ? "run the command again" : "add --backup";
    return Connection.text(failure)
        + "; "
        + advice
        + (flags.isGiven("unchanged-since") ? ", and leave out --unchanged-since" : "");
  }

  private void run() {
    boolean isBackup = BackupFlags.areGiven(flags);
    Connection connection = session.connect();
    ClusterTimeline cluster = new ClusterTimeline(connection.client(), connection::withUndo);
    if (isBackup || flags.isGiven("time") || flags.isGiven("rev")) {
      revertToState(connection, cluster, isBackup);
      return;
    }
    KeyState present = present(cluster);
    if (flags.isGiven("deletion")) {
      DeletionId id = DeletionId.parse(flags.text("deletion"));
      revert(
          cluster,
          Deletions.select(cluster, scope, present, id, flags.isSet("all")),
          present,
          List.of("--deletion=" + id));
    } else if (flags.isGiven("since")) {
      Deletions.Span span = DeletionList.span(flags, cluster.inspector());
      String since = "--since=" + TimeText.of(span.since());
      revert(
          cluster,
          Deletions.read(cluster, scope, present, span.until()).select(span),
          present,
          span.until() == Long.MAX_VALUE
              ? List.of(since)
              : List.of(since, "--until=" + TimeText.of(span.until())));
    } else {
      revertLatest(cluster, present);
    }
  }

  private void revertLatest(ClusterTimeline cluster, KeyState present) {
    LatestDeletion latest = LatestDeletion.of(cluster, scope, present, flags.isSet("exact"));
    if (!latest.candidates().isEmpty() && flags.isSet("yes")) {
      DeletionList.print(session, latest.candidates(), text, any -> false);
      throw new CommandException(
          Exit.ERROR,
          "several deletions fit, so nothing was written; run one of the commands above, or"
              + " undo all of a span of time with --since");
    }
    latest.notes().forEach(output::note);
    latest.candidates().stream()
        .skip(1)
        .forEach(other ->
            output.note(
                "Another deletion fits: %s\n  %s"
                    .formatted(other.description(), text.revert(other.id()))));
    needsPreview = latest.needsPreview();
    Selection selection = latest.selection();
    revert(
        cluster,
        selection,
        present,
        List.of(latest.id().map(id -> "--deletion=" + id).orElse("--rev=" + selection.revision())));
  }

  private void revertToState(Connection connection, ClusterTimeline cluster, boolean isBackup) {
    Client client = connection.client();
    // Not the cluster's clock for backups: it may be etcd.
    Optional<Instant> time =
        isBackup && flags.isGiven("time")
            ? Optional.of(TimeText.parse(flags.text("time"), ZoneId.systemDefault(), Instant::now))
                .map(given -> Instant.ofEpochSecond(given.getEpochSecond()))
            : Optional.empty();
    try (KeyState past =
        isBackup
            ? BackupFlags.open(
                text, BlockingClient.await(client.cluster().id()), time, scope, output::note)
            : cluster.at(revision(connection))) {
      // After a restore, backups may have the same revision twice.
      String point =
          time.map(at -> "--time=" + TimeText.of(at.getEpochSecond()))
              .orElse("--rev=" + past.revision());
      // The keys may have changed between the backup and the accident.
      needsPreview = !flags.isGiven("time") && !flags.isGiven("rev");
      KeyState present = present(cluster);
      revert(
          cluster,
          Selection.of(scope, past, present, flags.isSet("exact")),
          present,
          List.of(point));
    }
  }

  private long revision(Connection connection) {
    if (!flags.isGiven("time")) {
      return flags.number("rev");
    }
    long time = RevisionFlags.time(flags, connection);
    long revision = connection.inspectPast(on -> on.revisionAt(time));
    output.note("At the end of %s, the revision was %d.".formatted(TimeText.of(time), revision));
    return revision;
  }

  private KeyState present(ClusterTimeline cluster) {
    return flags.number("unchanged-since") > 0
        ? cluster.at(flags.number("unchanged-since"))
        : cluster.present(scope.keys());
  }

  private void revert(
      ClusterTimeline cluster, Selection past, KeyState present, List<String> point) {
    Revert revert = new Revert(cluster, past, present, flags.isSet("exact"));
    if (flags.isSet(SKIP_ENCRYPTION_CHECK.name())) {
      revert.skipEncryptionCheck();
    }
    Revert.Preview preview = revert.preview(output::planned);
    long writes = output.endPreview(past.revision(), present.revision(), preview);
    if (flags.isGiven("expect-writes")) {
      revert.expect(flags.number("expect-writes"));
    }
    revert.requireKeys();
    if (writes == 0
        && flags.isGiven("backup")
        && Stream.of("time", "rev").noneMatch(flags::isGiven)) {
      throw new BadPointException(
          "the backup has nothing to put back; give a --time or --rev before the deletion");
    }
    String command = text.apply(point, present.revision(), revert.expectation());
    if (writes == 0 && !preview.hasFoundKeys() && revert.losses().isEmpty()) {
      output.note(
          "No such key existed at revision %d. Check the key%s, and give an earlier time;"
                  .formatted(past.revision(), flags.isSet("prefix") ? "" : " and --prefix")
              + " \"ls --deleted\" shows the time of a deletion.");
    }
    if (writes == 0 || !flags.isSet("yes") || needsPreview) {
      output.remainder(past.remainder());
    }
    if (writes == 0 || !flags.isSet("yes")) {
      output.endWithoutWrites(writes == 0 ? "" : command, preview.hasFoundKeys());
      failIfAny(flags.isSet("yes") ? revert.losses() : List.of());
      return;
    }
    if (needsPreview) {
      output.endWithoutWrites(command, preview.hasFoundKeys());
      throw new CommandException(
          Exit.ERROR,
          "--yes needs --time or --rev here%s; check the preview, and run the command that it"
                  .formatted(flags.isGiven("backup") ? "" : ", or --deletion")
              + " prints");
    }
    output.note("If this is interrupted, continue with:\n  " + command);
    Revert.Result result;
    try {
      result = revert.write(flags.duration("settle"), output::written, output::note);
    } finally {
      output.endWrites(revert.span().map(text::undo).orElse(""));
    }
    output.remainder(past.remainderNow().get());
    failIfAny(result.problems());
    output.succeeded(result);
  }

  private static void failIfAny(List<String> problems) {
    if (!problems.isEmpty()) {
      throw new CommandException(
          Exit.ERROR, "the revert is incomplete: " + String.join("; ", problems));
    }
  }
}
