package io.quorate.tools.ctl.command;

import io.quorate.client.ClientBuilder;
import io.quorate.client.wire.RpcMethods;
import io.quorate.platform.log.ProgressBar;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.cli.SnapshotSave;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.UserInput;
import io.quorate.tools.utl.UtlMain;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** {@code snapshot}. */
final class SnapshotCommand {
  /** etcdctl has these up to version 3.5. The launcher adds the libraries of utl for them. */
  private static final List<String> OFFLINE = List.of("status", "restore");

  private static final List<Flag> RESTORE_FLAGS =
      List.of(
          Flag.text("bump-revision", "raise the revision by this much; needs --mark-compacted"),
          Flag.text("data-dir", "data directory to create"),
          Flag.text("initial-advertise-peer-urls", "peer URLs of this member"),
          Flag.text("initial-cluster", "all members of the new cluster"),
          Flag.text("initial-cluster-token", "token of the new cluster"),
          Flag.text("initial-memory-map-size", "has no effect"),
          Flag.isSet("mark-compacted", "compact at the raised revision"),
          Flag.text("name", "name of this member"),
          Flag.isSet("skip-hash-check", "accept a file without a hash, such as a copy of db"),
          Flag.text("wal-dir", "directory of the log"));

  private SnapshotCommand() {}

  static Command command() {
    return new Command(
        "snapshot <subcommand>",
        "Saves, inspects and restores snapshots",
        List.of(),
        null,
        false,
        new Command.Group(List.of("save", "status", "restore"), OFFLINE, SnapshotCommand::named));
  }

  private static Command named(String name) {
    return switch (name) {
      case "status" -> offline(name, "Verifies a snapshot, and prints its status", List.of());
      case "restore" -> offline(name, "Restores a snapshot into a data directory", RESTORE_FLAGS);
      default ->
          Command.of("save <filename>", "Saves a snapshot of one member", SnapshotCommand::save);
    };
  }

  /** Runs the command of {@code quorate utl snapshot} that has the same name. */
  private static Command offline(String name, String summary, List<Flag> flags) {
    Command.Action action =
        (session, files) -> {
          List<String> words = new ArrayList<>(List.of("snapshot", name));
          words.add("--write-out=" + session.flags().text("write-out"));
          words.addAll(session.flags().asArguments(flags));
          words.add("--");
          words.addAll(files);
          int exit =
              UtlMain.execute(
                  session.out().writer(), session.err().writer(), words.toArray(String[]::new));
          if (exit != Exit.SUCCESS) {
            throw new CommandException(exit, "");
          }
        };
    return Command.of(name + " <filename>", summary, action, flags.toArray(Flag[]::new));
  }

  private static void save(Session session, List<String> arguments) {
    if (arguments.size() != 1) {
      throw CommandException.badArguments("snapshot save expects one argument <filename>");
    }
    List<String> endpoints = session.connector().endpoints();
    if (endpoints.size() != 1) {
      throw new CommandException(
          Exit.INTERRUPTED,
          "snapshot must be requested to one selected node, not multiple ["
              + String.join(" ", endpoints)
              + "]");
    }
    // The time-out of short commands counts only if somebody has set it.
    Duration limit =
        session.flags().isGiven("command-timeout")
            ? session.connector().timeout()
            : ClientBuilder.TIMEOUT_MAX;
    Path file = UserInput.path("the name of the file", arguments.get(0));
    PrintWriter err = session.err().writer();
    StatusResponse status;
    try (Connection connection = session.connect()) {
      status = connection.call(RpcMethods.STATUS, StatusRequest.getDefaultInstance());
    } catch (CommandException e) {
      throw e.exit() == Exit.ERROR ? e.with(Exit.INTERRUPTED) : e;
    }
    SnapshotSave.warnOfRoom(file, status.getDbSize(), err);
    ProgressBar bar = ProgressBar.of(err, "saving");
    try (Connection connection = session.connector().connect(limit)) {
      SnapshotSave.save(
          connection.client().maintenance().snapshot(),
          file,
          limit,
          bytes -> bar.show(bytes, status.getDbSize()));
    } finally {
      bar.end();
    }
    session.out().line("Snapshot saved at " + file);
    if (!status.getStorageVersion().isEmpty()) {
      session.out().line("Server version " + status.getStorageVersion());
    }
  }
}
