package io.quorate.tools.ctl.command;

import io.quorate.base.EtcdError;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.AuthDisableRequest;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthStatusRequest;
import io.quorate.proto.etcd.AuthStatusResponse;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.ctl.output.Report;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Session;
import java.util.List;

/** {@code auth}. */
final class AuthCommands {
  private static final String ROOT = "root";

  private AuthCommands() {}

  static Command command() {
    return Command.group(
        "auth <enable or disable>",
        "Enables and disables authentication",
        List.of("disable", "enable", "status"),
        AuthCommands::named);
  }

  private static Command named(String name) {
    return switch (name) {
      case "disable" -> Command.of(name, "Disables authentication", AuthCommands::disable);
      case "enable" -> Command.of(name, "Enables authentication", AuthCommands::enable);
      default -> Command.of(name, "Prints whether authentication is enabled", AuthCommands::status);
    };
  }

  private static void check(String name, List<String> arguments) {
    if (!arguments.isEmpty()) {
      throw CommandException.badArguments(
          "auth " + name + " command does not accept any arguments");
    }
  }

  /** The user root needs the role root, and gets it if it is missing. */
  private static void enable(Session session, List<String> arguments) {
    check("enable", arguments);
    Connection connection = session.connect();
    try {
      connection.call(RpcMethods.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance());
    } catch (CommandException e) {
      if (!e.text().equals(EtcdError.ROOT_ROLE_NOT_EXIST.text())) {
        throw e;
      }
      connection.call(RpcMethods.ROLE_ADD, AuthRoleAddRequest.newBuilder().setName(ROOT).build());
      connection.call(
          RpcMethods.USER_GRANT_ROLE,
          AuthUserGrantRoleRequest.newBuilder().setUser(ROOT).setRole(ROOT).build());
      connection.call(RpcMethods.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance());
    }
    session.out().line("Authentication Enabled");
  }

  private static void disable(Session session, List<String> arguments) {
    check("disable", arguments);
    session.connect().call(RpcMethods.AUTH_DISABLE, AuthDisableRequest.getDefaultInstance());
    session.out().line("Authentication Disabled");
  }

  private static void status(Session session, List<String> arguments) {
    check("status", arguments);
    AuthStatusResponse response =
        session.connect().call(RpcMethods.AUTH_STATUS, AuthStatusRequest.getDefaultInstance());
    session.print(
        Report.of(response)
            .simple(to -> {
              to.line("Authentication Status: " + response.getEnabled());
              to.line("AuthRevision: " + Long.toUnsignedString(response.getAuthRevision()));
            }));
  }
}
