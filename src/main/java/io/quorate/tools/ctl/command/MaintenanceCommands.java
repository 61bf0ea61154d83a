package io.quorate.tools.ctl.command;

import io.quorate.base.GoDuration;
import io.quorate.base.GoNumbers;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.RpcMethods;
import io.quorate.platform.log.ProgressBar;
import io.quorate.proto.etcd.AlarmMember;
import io.quorate.proto.etcd.AlarmRequest;
import io.quorate.proto.etcd.AlarmRequest.AlarmAction;
import io.quorate.proto.etcd.AlarmResponse;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.DefragmentRequest;
import io.quorate.proto.etcd.DowngradeRequest;
import io.quorate.proto.etcd.DowngradeRequest.DowngradeAction;
import io.quorate.proto.etcd.DowngradeResponse;
import io.quorate.proto.etcd.MoveLeaderRequest;
import io.quorate.proto.etcd.MoveLeaderResponse;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.output.Report;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Session;
import java.util.List;
import java.util.Locale;

/** {@code compaction}, {@code alarm}, {@code defrag}, {@code move-leader}, {@code downgrade}. */
final class MaintenanceCommands {
  private MaintenanceCommands() {}

  static Command compaction() {
    return Command.of(
        "compaction [options] <revision>",
        "Compacts the history before a revision",
        MaintenanceCommands::compact,
        Flag.isSet("physical", "wait until the space is free"));
  }

  private static void compact(Session session, List<String> arguments) {
    if (arguments.size() != 1) {
      throw CommandException.badArguments("compaction command needs 1 argument");
    }
    long revision;
    try {
      revision = GoNumbers.parse(arguments.get(0), 10);
    } catch (NumberFormatException e) {
      throw new CommandException(Exit.ERROR, String.valueOf(e.getMessage()));
    }
    CompactionRequest request =
        CompactionRequest.newBuilder()
            .setRevision(revision)
            .setPhysical(session.flags().isSet("physical"))
            .build();
    Connection connection = session.connect();
    ProgressBar.during(
        session.err().writer(), "compacting", () -> connection.call(RpcMethods.COMPACT, request));
    session.out().line("compacted revision " + revision);
  }

  static Command alarm() {
    return Command.group(
        "alarm <subcommand>",
        "Lists and disarms alarms",
        List.of("disarm", "list"),
        name ->
            name.equals("list")
                ? Command.of("list", "Lists all alarms", MaintenanceCommands::listAlarms)
                : Command.of("disarm", "Disarms all alarms", MaintenanceCommands::disarm));
  }

  private static void listAlarms(Session session, List<String> arguments) {
    if (!arguments.isEmpty()) {
      throw CommandException.badArguments("alarm list command accepts no arguments");
    }
    print(session, alarms(session.connect()));
  }

  private static AlarmResponse alarms(Connection connection) {
    return connection.call(
        RpcMethods.ALARM.with(Idempotency.IDEMPOTENT), AlarmRequest.getDefaultInstance());
  }

  private static void disarm(Session session, List<String> arguments) {
    if (!arguments.isEmpty()) {
      throw CommandException.badArguments("alarm disarm command accepts no arguments");
    }
    Connection connection = session.connect();
    AlarmResponse raised = alarms(connection);
    AlarmResponse.Builder disarmed = AlarmResponse.newBuilder();
    for (AlarmMember alarm : raised.getAlarmsList()) {
      AlarmRequest request =
          AlarmRequest.newBuilder()
              .setAction(AlarmAction.DEACTIVATE)
              .setMemberID(alarm.getMemberID())
              .setAlarm(alarm.getAlarm())
              .build();
      disarmed.addAllAlarms(connection.call(RpcMethods.ALARM, request).getAlarmsList());
    }
    print(session, disarmed.build());
  }

  private static void print(Session session, AlarmResponse response) {
    session.print(
        Report.of(response)
            .simple(to ->
                response
                    .getAlarmsList()
                    .forEach(alarm ->
                        to.line(
                            "memberID:"
                                + Long.toUnsignedString(alarm.getMemberID())
                                + " alarm:"
                                + alarm.getAlarm())))
            .fields(to -> {
              to.header(response.getHeader());
              response
                  .getAlarmsList()
                  .forEach(alarm ->
                      to.id("MemberID", alarm.getMemberID())
                          .plain("AlarmType", alarm.getAlarm())
                          .end());
            }));
  }

  static Command defrag() {
    return Command.of(
        "defrag",
        "Defragments the store of each endpoint",
        MaintenanceCommands::defragment,
        EndpointCommands.CLUSTER);
  }

  private static void defragment(Session session, List<String> arguments) {
    boolean hasFailed = false;
    for (String endpoint : EndpointCommands.endpoints(session)) {
      long begin = System.nanoTime();
      try (Connection connection =
          session.connector().connectTo(endpoint, session.connector().timeout())) {
        ProgressBar.during(
            session.err().writer(),
            "defragmenting " + endpoint,
            () -> connection.call(RpcMethods.DEFRAGMENT, DefragmentRequest.getDefaultInstance()));
        session
            .out()
            .line("Finished defragmenting etcd member[" + endpoint + "]. took " + since(begin))
            .flush();
      } catch (CommandException e) {
        hasFailed = true;
        session
            .err()
            .line(
                "Failed to defragment etcd member[%s]. took %s. (%s)"
                    .formatted(endpoint, since(begin), e.text()))
            .flush();
      }
    }
    if (hasFailed) {
      throw new CommandException(Exit.ERROR, "");
    }
  }

  private static String since(long begin) {
    return GoDuration.format(System.nanoTime() - begin);
  }

  static Command moveLeader() {
    return Command.of(
        "move-leader <transferee-member-id>",
        "Transfers leadership to another member",
        MaintenanceCommands::moveLeader);
  }

  private static void moveLeader(Session session, List<String> arguments) {
    if (arguments.size() != 1) {
      throw CommandException.badArguments("move-leader command needs 1 argument");
    }
    long target;
    try {
      target = GoNumbers.parseUnsigned(arguments.get(0), 16);
    } catch (NumberFormatException e) {
      throw CommandException.badArguments(String.valueOf(e.getMessage()));
    }
    // Only the leader itself can do it.
    for (String endpoint : session.connector().endpoints()) {
      try (Connection connection =
          session.connector().connectTo(endpoint, session.connector().timeout())) {
        StatusResponse status =
            connection.call(RpcMethods.STATUS, StatusRequest.getDefaultInstance());
        long leader = status.getLeader();
        if (leader == status.getHeader().getMemberId()) {
          MoveLeaderResponse response =
              connection.call(
                  RpcMethods.MOVE_LEADER,
                  MoveLeaderRequest.newBuilder().setTargetID(target).build());
          String from = Long.toHexString(leader);
          String text = "Leadership transferred from " + from + " to " + Long.toHexString(target);
          session.print(Report.of(response).simple(to -> to.line(text)));
          return;
        }
      }
    }
    throw CommandException.badArguments(
        "no leader endpoint given at [" + String.join(" ", session.connector().endpoints()) + "]");
  }

  static Command downgrade() {
    return Command.group(
        "downgrade <TARGET_VERSION>",
        "Prepares the cluster for an older version",
        List.of("cancel", "enable", "validate"),
        MaintenanceCommands::downgradeNamed);
  }

  private static Command downgradeNamed(String name) {
    return switch (name) {
      case "cancel" ->
          Command.of(
              "cancel",
              "Cancels the downgrade",
              (session, arguments) -> downgrade(session, DowngradeAction.CANCEL, ""));
      case "enable" ->
          Command.of(
              "enable <TARGET_VERSION>",
              "Starts the downgrade",
              (session, arguments) ->
                  downgrade(session, DowngradeAction.ENABLE, version(arguments)));
      default ->
          Command.of(
              "validate <TARGET_VERSION>",
              "Checks whether a downgrade is possible",
              (session, arguments) ->
                  downgrade(session, DowngradeAction.VALIDATE, version(arguments)));
    };
  }

  private static String version(List<String> arguments) {
    if (arguments.isEmpty()) {
      throw CommandException.badArguments("TARGET_VERSION not provided");
    }
    if (arguments.size() > 1) {
      throw CommandException.badArguments("too many arguments");
    }
    if (arguments.get(0).isEmpty()) {
      throw CommandException.badArguments("target version not provided");
    }
    return arguments.get(0);
  }

  private static void downgrade(Session session, DowngradeAction action, String version) {
    DowngradeRequest request =
        DowngradeRequest.newBuilder().setAction(action).setVersion(version).build();
    DowngradeResponse response = session.connect().call(RpcMethods.DOWNGRADE, request);
    String what = action.name().toLowerCase(Locale.ROOT);
    session.print(
        Report.of(response)
            .simple(to ->
                to.line(
                    "Downgrade " + what + " success, cluster version " + response.getVersion())));
  }
}
