package io.quorate.tools.ctl.undo;

import io.quorate.base.Bytes;
import io.quorate.base.RawText;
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
import io.quorate.tools.inspect.BadPointException;
import io.quorate.tools.inspect.TimeText;
import io.quorate.tools.revert.KeyState;
import io.quorate.tools.revert.KubernetesNamespace;
import io.quorate.tools.revert.RevertPlan;
import io.quorate.tools.revert.RevertWriter;
import io.quorate.tools.revert.Step;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** {@code revert}: puts keys back as they were at a time or a revision. */
public final class RevertCommand {
  private static final List<Flag> FLAGS =
      List.of(
          Flag.isSet("diff", "show how the values differ"),
          Flag.isSet(
              "exact", "also overwrite keys that were changed, and delete those created since"),
          Flag.number("limit", "maximum number of keys to list of each kind; 0 for all").by("50"),
          Flag.text("namespace", "revert this Kubernetes namespace; the key is the --etcd-prefix"),
          Flag.isSet("prefix", "revert all keys with this prefix"),
          Flag.number("rev", "revision to go back to"),
          RevisionFlags.TIME,
          Flag.number("unchanged-since", "write only keys that are as they were at this revision"),
          Flag.isSet("yes", "write the keys; otherwise only show what would be written"),
          BackupFlags.TARGET);

  private final Session session;
  private final Flags flags;
  private final RevertOutput output;
  private final CommandText text;
  private final Optional<KubernetesNamespace> namespace;

  /** The keys; only its own key for a namespace. */
  private final Interval keys;

  private RevertCommand(Session session, List<String> arguments) {
    this.session = session;
    this.flags = session.flags();
    check(flags, arguments);
    this.output = new RevertOutput(session);
    this.text = new CommandText(flags, arguments);
    if (flags.isGiven("namespace")) {
      String root = arguments.isEmpty() ? KubernetesNamespace.ROOT : arguments.get(0);
      this.namespace = Optional.of(new KubernetesNamespace(root, flags.text("namespace")));
      this.keys = namespace.orElseThrow().key();
    } else {
      Bytes key = Bytes.wrap(RawText.bytes(arguments.get(0)));
      this.namespace = Optional.empty();
      this.keys = flags.isSet("prefix") ? Interval.prefix(key) : Interval.of(key);
    }
  }

  /** The command. */
  public static Command command() {
    return Command.of(
        "revert [options] (<key> | --namespace <name>) (--time <time> | --rev <revision>)",
        "Puts keys back as they were, after a preview",
        RevertCommand::run,
        Stream.concat(FLAGS.stream(), BackupFlags.OTHERS.stream()).toArray(Flag[]::new));
  }

  private static void check(Flags flags, List<String> arguments) {
    boolean isNamespace = flags.isGiven("namespace");
    if (arguments.size() > 1 || (arguments.isEmpty() && !isNamespace)) {
      throw CommandException.badArguments("revert command needs one key, or --namespace");
    }
    if (isNamespace && flags.isSet("prefix")) {
      throw CommandException.badArguments(
          "`--namespace` and `--prefix` cannot be set at the same time, choose one");
    }
    if (!RevisionFlags.hasTime(flags) && flags.number("rev") <= 0) {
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
    Client client = connection.client();
    // Not the cluster's clock for backups: it may be an earlier release, or etcd.
    Optional<Instant> time =
        isBackup && flags.isGiven("time")
            ? Optional.of(TimeText.parse(flags.text("time"), ZoneId.systemDefault(), Instant::now))
                .map(given -> Instant.ofEpochSecond(given.getEpochSecond()))
            : Optional.empty();
    try (KeyState past =
        isBackup
            ? BackupFlags.open(
                flags, BlockingClient.await(client.cluster().id()), time, output::note)
            : new KeyState.InHistory(client, revision(connection))) {
      // After a restore, backups may have the same revision twice.
      String point =
          time.map(at -> "--time=" + TimeText.of(at.getEpochSecond()))
              .orElse("--rev=" + past.revision());
      revert(client, past, point);
    }
  }

  private long revision(Connection connection) {
    if (!flags.isGiven("time")) {
      return flags.number("rev");
    }
    long time = RevisionFlags.time(flags, connection);
    long revision = connection.inspect(on -> on.revisionAt(time));
    output.note("At the end of %s, the revision was %d.".formatted(TimeText.of(time), revision));
    return revision;
  }

  private void revert(Client client, KeyState past, String point) {
    KeyState present =
        flags.number("unchanged-since") > 0
            ? new KeyState.InHistory(client, flags.number("unchanged-since"))
            : KeyState.InHistory.present(client, keys);
    boolean isExact = flags.isSet("exact");
    List<List<Interval>> all =
        namespace.map(it -> it.stages(past, present, isExact)).orElse(List.of(List.of(keys)));
    RevertPlan plan = new RevertPlan(client, past, present, all, isExact);
    plan.forEach(output::planned);
    long writes = output.endPreview(past.revision(), present.revision());
    String command = text.apply(point, present.revision());
    if (!plan.hasFoundKeys()) {
      output.note(
          "No such key existed at revision %d. Check the key%s, and give an earlier time;"
                  .formatted(past.revision(), flags.isSet("prefix") ? "" : " and --prefix")
              + " \"ls --deleted\" shows the time of a deletion.");
    }
    if (writes == 0 || !flags.isSet("yes")) {
      output.endWithoutWrites(writes == 0 ? "" : command, plan.hasFoundKeys());
      return;
    }
    output.note("If this is interrupted, continue with:\n  " + command);
    RevertWriter writer = new RevertWriter(client, present.revision(), output::written);
    try {
      writer.run(plan);
    } finally {
      output.endWrites(writer.span().map(text::undo).orElse(""));
    }
    if (output.hasSkipped(Step.Kind.TOO_LARGE)) {
      throw new CommandException(
          Exit.ERROR, "some values fit only into a put without a guard; raise --max-request-bytes");
    }
  }
}
