package io.quorate.tools.ctl.command;

import io.quorate.client.ClientBuilder;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.cli.ProgressBar;
import io.quorate.tools.cli.SnapshotSave;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.UserInput;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** {@code snapshot}. */
final class SnapshotCommand {
  private SnapshotCommand() {}

  static Command command() {
    return Command.group(
        "snapshot <subcommand>",
        "Saves snapshots; quorate utl inspects and restores them",
        List.of("save"),
        name ->
            Command.of("save <filename>", "Saves a snapshot of one member", SnapshotCommand::save));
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
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    ProgressBar bar = ProgressBar.of(err, "saving");
    StatusResponse status;
    try (Connection connection = session.connect()) {
      status = connection.call(RpcMethods.STATUS, StatusRequest.getDefaultInstance());
    } catch (CommandException e) {
      throw e.exit() == Exit.ERROR ? e.with(Exit.INTERRUPTED) : e;
    }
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
