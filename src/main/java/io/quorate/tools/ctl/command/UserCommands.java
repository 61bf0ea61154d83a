package io.quorate.tools.ctl.command;

import com.google.protobuf.Message;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserAddResponse;
import io.quorate.proto.etcd.AuthUserChangePasswordRequest;
import io.quorate.proto.etcd.AuthUserChangePasswordResponse;
import io.quorate.proto.etcd.AuthUserDeleteRequest;
import io.quorate.proto.etcd.AuthUserDeleteResponse;
import io.quorate.proto.etcd.AuthUserGetRequest;
import io.quorate.proto.etcd.AuthUserGetResponse;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleResponse;
import io.quorate.proto.etcd.AuthUserListRequest;
import io.quorate.proto.etcd.AuthUserListResponse;
import io.quorate.proto.etcd.AuthUserRevokeRoleRequest;
import io.quorate.proto.etcd.AuthUserRevokeRoleResponse;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.proto.etcd.UserAddOptions;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Report;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.UserInput;
import java.util.List;

/** {@code user}. */
final class UserCommands {
  private static final Flag INTERACTIVE =
      Flag.isSet("interactive", "prompt for the password; otherwise read it from standard input")
          .by("true");

  private UserCommands() {}

  static Command command() {
    return Command.group(
        "user <subcommand>",
        "Adds, changes, lists and deletes users",
        List.of("add", "delete", "get", "grant-role", "list", "passwd", "revoke-role"),
        UserCommands::named);
  }

  private static Command named(String name) {
    return switch (name) {
      case "add" ->
          Command.of(
              "add <user name or user:password> [options]",
              "Adds a user",
              UserCommands::add,
              INTERACTIVE,
              Flag.text("new-user-password", "password of the user"),
              Flag.isSet(
                  "no-password",
                  "create a user without a password, for certificate authentication"));
      case "delete" -> Command.of("delete <user name>", "Deletes a user", UserCommands::delete);
      case "get" ->
          Command.of(
              "get <user name> [options]",
              "Prints the roles of a user",
              UserCommands::get,
              Flag.isSet("detail", "also print the permissions of the roles"));
      case "grant-role" ->
          Command.of(
              "grant-role <user name> <role name>", "Grants a role", UserCommands::grantRole);
      case "list" -> Command.of("list", "Lists all users", UserCommands::list);
      case "passwd" ->
          Command.of(
              "passwd <user name> [options]",
              "Changes the password of a user",
              UserCommands::changePassword,
              INTERACTIVE);
      default ->
          Command.of(
              "revoke-role <user name> <role name>", "Revokes a role", UserCommands::revokeRole);
    };
  }

  private static void check(List<String> arguments, int count, String why) {
    if (arguments.size() != count) {
      throw CommandException.badArguments(why);
    }
  }

  private static void print(Session session, Message response, ResponseHeader header, String text) {
    session.print(Report.of(response).simple(to -> to.line(text)).fields(to -> to.header(header)));
  }

  private static void add(Session session, List<String> arguments) {
    check(arguments, 1, "user add command requires user name as its argument");
    Flags flags = session.flags();
    String user = arguments.get(0);
    String password = flags.text("new-user-password");
    boolean hasPassword = !flags.isSet("no-password");
    int colon = user.indexOf(':');
    if (!hasPassword) {
      password = "";
    } else if (password.isEmpty() && colon >= 0) {
      password = user.substring(colon + 1);
      user = user.substring(0, colon);
      if (user.isEmpty()) {
        throw CommandException.badArguments("empty user name is not allowed");
      }
    } else if (password.isEmpty()) {
      password = readPassword(session, user);
    }
    AuthUserAddRequest request =
        AuthUserAddRequest.newBuilder()
            .setName(user)
            .setPassword(password)
            .setOptions(UserAddOptions.newBuilder().setNoPassword(!hasPassword))
            .build();
    AuthUserAddResponse response = session.connect().call(RpcMethods.USER_ADD, request);
    print(session, response, response.getHeader(), "User " + user + " created");
  }

  private static String readPassword(Session session, String user) {
    if (session.flags().isSet("interactive")) {
      return session.stdin().newPassword(user);
    }
    String line = session.stdin().line();
    return line == null ? "" : UserInput.text("the password", line.strip());
  }

  private static void delete(Session session, List<String> arguments) {
    check(arguments, 1, "user delete command requires user name as its argument");
    String user = arguments.get(0);
    AuthUserDeleteResponse response =
        session
            .connect()
            .call(RpcMethods.USER_DELETE, AuthUserDeleteRequest.newBuilder().setName(user).build());
    print(session, response, response.getHeader(), "User " + user + " deleted");
  }

  private static void get(Session session, List<String> arguments) {
    check(arguments, 1, "user get command requires user name as its argument");
    String user = arguments.get(0);
    Connection connection = session.connect();
    AuthUserGetResponse response =
        connection.call(RpcMethods.USER_GET, AuthUserGetRequest.newBuilder().setName(user).build());
    if (session.flags().isSet("detail")) {
      session.out().line("User: " + user);
      for (String role : response.getRolesList()) {
        session.out().line("");
        session.print(RoleCommands.report(role, RoleCommands.get(connection, role)));
      }
      return;
    }
    session.print(
        Report.of(response)
            .simple(to -> {
              to.line("User: " + user);
              to.print("Roles:");
              response.getRolesList().forEach(role -> to.print(" " + role));
              to.line("");
            }));
  }

  private static void list(Session session, List<String> arguments) {
    check(arguments, 0, "user list command requires no arguments");
    AuthUserListResponse response =
        session.connect().call(RpcMethods.USER_LIST, AuthUserListRequest.getDefaultInstance());
    session.print(Report.of(response).simple(to -> response.getUsersList().forEach(to::line)));
  }

  private static void changePassword(Session session, List<String> arguments) {
    check(arguments, 1, "user passwd command requires user name as its argument");
    AuthUserChangePasswordRequest request =
        AuthUserChangePasswordRequest.newBuilder()
            .setName(arguments.get(0))
            .setPassword(readPassword(session, arguments.get(0)))
            .build();
    AuthUserChangePasswordResponse response =
        session.connect().call(RpcMethods.USER_CHANGE_PASSWORD, request);
    print(session, response, response.getHeader(), "Password updated");
  }

  private static void grantRole(Session session, List<String> arguments) {
    check(arguments, 2, "user grant command requires user name and role name as its argument");
    String user = arguments.get(0);
    String role = arguments.get(1);
    AuthUserGrantRoleResponse response =
        session
            .connect()
            .call(
                RpcMethods.USER_GRANT_ROLE,
                AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build());
    String text = "Role " + role + " is granted to user " + user;
    print(session, response, response.getHeader(), text);
  }

  private static void revokeRole(Session session, List<String> arguments) {
    check(arguments, 2, "user revoke-role requires user name and role name as its argument");
    String user = arguments.get(0);
    String role = arguments.get(1);
    AuthUserRevokeRoleResponse response =
        session
            .connect()
            .call(
                RpcMethods.USER_REVOKE_ROLE,
                AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build());
    String text = "Role " + role + " is revoked from user " + user;
    print(session, response, response.getHeader(), text);
  }
}
