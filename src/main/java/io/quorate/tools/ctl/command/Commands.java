package io.quorate.tools.ctl.command;

import io.quorate.tools.ctl.doctor.DoctorCommand;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.CommandLine;
import io.quorate.tools.ctl.session.GlobalFlags;
import io.quorate.tools.ctl.undo.RevertCommand;
import io.quorate.tools.ctl.undo.UndoCommands;
import java.util.List;
import java.util.stream.Stream;

/** All commands. */
public final class Commands {
  /** In the order of etcdctl. */
  private static final List<String> NAMES =
      List.of(
          "get",
          "put",
          "del",
          "txn",
          "compaction",
          "alarm",
          "defrag",
          "endpoint",
          "move-leader",
          "watch",
          "version",
          "lease",
          "member",
          "snapshot",
          "make-mirror",
          "lock",
          "elect",
          "auth",
          "user",
          "role",
          "check",
          "completion",
          "downgrade",
          "options",
          "help");

  private static final List<String> ADDED =
      List.of("ls", "history", "revert", "undo", "usage", "top", "doctor");

  private Commands() {}

  /** The root of all commands, with the global flags. */
  public static Command root() {
    return new Command(
        CommandLine.PROGRAM,
        "Reads, writes and administers a cluster, with the commands of etcdctl.",
        GlobalFlags.ALL,
        null,
        false,
        new Command.Group(
            Stream.concat(NAMES.stream(), ADDED.stream()).toList(), ADDED, Commands::named));
  }

  private static Command named(String name) {
    return switch (name) {
      case "alarm" -> MaintenanceCommands.alarm();
      case "auth" -> AuthCommands.command();
      case "check" -> CheckCommands.command();
      case "compaction" -> MaintenanceCommands.compaction();
      case "completion" -> InfoCommands.completion();
      case "defrag" -> MaintenanceCommands.defrag();
      case "del" -> DeleteCommand.command().withKeys();
      case "doctor" -> DoctorCommand.command();
      case "downgrade" -> MaintenanceCommands.downgrade();
      case "elect" -> ElectCommand.command().withKeys();
      case "endpoint" -> EndpointCommands.command();
      case "get" -> GetCommand.command().withKeys();
      case "help" -> InfoCommands.help();
      case "history" -> HistoryCommand.command().withKeys();
      case "lease" -> LeaseCommands.command();
      case "lock" -> LockCommand.command();
      case "ls" -> ListCommand.command().withKeys();
      case "make-mirror" -> MirrorCommand.command();
      case "member" -> MemberCommands.command();
      case "move-leader" -> MaintenanceCommands.moveLeader();
      case "options" -> InfoCommands.options();
      case "put" -> PutCommand.command().withKeys();
      case "revert" -> RevertCommand.command().withKeys();
      case "role" -> RoleCommands.command();
      case "snapshot" -> SnapshotCommand.command();
      case "top" -> TopCommand.command();
      case "txn" -> TxnCommand.command();
      case "undo" -> UndoCommands.command();
      case "usage" -> UsageCommand.command().withKeys();
      case "user" -> UserCommands.command();
      case "version" -> InfoCommands.version();
      case "watch" -> WatchCommand.command().withKeys();
      default -> throw new IllegalArgumentException("no command " + name);
    };
  }
}
