package io.quorate.tools.ctl.command;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.base.GoText;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthRoleAddResponse;
import io.quorate.proto.etcd.AuthRoleDeleteRequest;
import io.quorate.proto.etcd.AuthRoleDeleteResponse;
import io.quorate.proto.etcd.AuthRoleGetRequest;
import io.quorate.proto.etcd.AuthRoleGetResponse;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionResponse;
import io.quorate.proto.etcd.AuthRoleListRequest;
import io.quorate.proto.etcd.AuthRoleListResponse;
import io.quorate.proto.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.proto.etcd.AuthRoleRevokePermissionResponse;
import io.quorate.proto.etcd.Permission;
import io.quorate.proto.etcd.ResponseHeader;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Fields;
import io.quorate.tools.ctl.output.Report;
import io.quorate.tools.ctl.session.Command;
import io.quorate.tools.ctl.session.Connection;
import io.quorate.tools.ctl.session.Session;
import io.quorate.tools.ctl.text.UserInput;
import java.util.List;
import java.util.Locale;

/** {@code role}. */
final class RoleCommands {
  private static final Flag PREFIX = Flag.isSet("prefix", "all keys with this prefix");
  private static final Flag FROM_KEY = Flag.isSet("from-key", "this key and all after it");

  private RoleCommands() {}

  static Command command() {
    return Command.group(
        "role <subcommand>",
        "Adds, changes, lists and deletes roles",
        List.of("add", "delete", "get", "grant-permission", "list", "revoke-permission"),
        RoleCommands::named);
  }

  private static Command named(String name) {
    return switch (name) {
      case "add" -> Command.of("add <role name>", "Adds a role", RoleCommands::add);
      case "delete" -> Command.of("delete <role name>", "Deletes a role", RoleCommands::delete);
      case "get" ->
          Command.of("get <role name>", "Prints the permissions of a role", RoleCommands::get);
      case "grant-permission" ->
          Command.of(
                  "grant-permission [options] <role name> <permission type> <key> [endkey]",
                  "Grants read, write or readwrite on keys",
                  RoleCommands::grant,
                  PREFIX,
                  FROM_KEY)
              .withKeys();
      case "list" -> Command.of("list", "Lists all roles", RoleCommands::list);
      default ->
          Command.of(
                  "revoke-permission <role name> <key> [endkey]",
                  "Revokes the permission on keys",
                  RoleCommands::revoke,
                  PREFIX,
                  FROM_KEY)
              .withKeys();
    };
  }

  private static void check(List<String> arguments, String name) {
    if (arguments.size() != 1) {
      throw CommandException.badArguments(
          "role " + name + " command requires role name as its argument");
    }
  }

  private static void print(Session session, Message response, ResponseHeader header, String text) {
    session.print(Report.of(response).simple(to -> to.line(text)).fields(to -> to.header(header)));
  }

  private static void add(Session session, List<String> arguments) {
    check(arguments, "add");
    String role = arguments.get(0);
    AuthRoleAddResponse response =
        session
            .connect()
            .call(RpcMethods.ROLE_ADD, AuthRoleAddRequest.newBuilder().setName(role).build());
    print(session, response, response.getHeader(), "Role " + role + " created");
  }

  private static void delete(Session session, List<String> arguments) {
    check(arguments, "delete");
    String role = arguments.get(0);
    AuthRoleDeleteResponse response =
        session
            .connect()
            .call(RpcMethods.ROLE_DELETE, AuthRoleDeleteRequest.newBuilder().setRole(role).build());
    print(session, response, response.getHeader(), "Role " + role + " deleted");
  }

  private static void get(Session session, List<String> arguments) {
    check(arguments, "get");
    session.print(report(arguments.get(0), get(session.connect(), arguments.get(0))));
  }

  /** Reads the permissions of a role. */
  static AuthRoleGetResponse get(Connection connection, String role) {
    return connection.call(
        RpcMethods.ROLE_GET, AuthRoleGetRequest.newBuilder().setRole(role).build());
  }

  static Report report(String role, AuthRoleGetResponse response) {
    return Report.of(response)
        .simple(to -> PermissionText.print(role, response.getPermList(), to))
        .fields(to -> {
          to.header(response.getHeader());
          response.getPermList().forEach(permission -> print(permission, to));
        });
  }

  private static void print(Permission permission, Fields to) {
    // etcdctl prints two blanks here.
    to.plain("PermType", " " + permission.getPermType())
        .quoted("Key", permission.getKey())
        .quoted("RangeEnd", permission.getRangeEnd());
  }

  private static void list(Session session, List<String> arguments) {
    if (!arguments.isEmpty()) {
      throw CommandException.badArguments("role list command requires no arguments");
    }
    AuthRoleListResponse response =
        session.connect().call(RpcMethods.ROLE_LIST, AuthRoleListRequest.getDefaultInstance());
    StringBuilder roles = new StringBuilder("\"Roles\" :");
    response.getRolesList().forEach(role -> roles.append(' ').append(GoText.quote(role)));
    session.print(
        Report.of(response)
            .simple(to -> response.getRolesList().forEach(to::line))
            .fields(to -> to.header(response.getHeader()).line(roles.toString())));
  }

  private static void grant(Session session, List<String> arguments) {
    if (arguments.size() < 3) {
      throw CommandException.badArguments(
          "role grant command requires role name, permission type, and key [endkey] as its"
              + " argument");
    }
    KeyRange range = range(session.flags(), arguments.subList(2, arguments.size()));
    Permission permission =
        Permission.newBuilder()
            .setPermType(type(arguments.get(1)))
            .setKey(range.key())
            .setRangeEnd(range.end())
            .build();
    String role = UserInput.text("the role", arguments.get(0));
    AuthRoleGrantPermissionRequest request =
        AuthRoleGrantPermissionRequest.newBuilder().setName(role).setPerm(permission).build();
    AuthRoleGrantPermissionResponse response =
        session.connect().call(RpcMethods.ROLE_GRANT_PERMISSION, request);
    print(session, response, response.getHeader(), "Role " + role + " updated");
  }

  private static Permission.Type type(String name) {
    return switch (name.toUpperCase(Locale.ROOT)) {
      case "READ" -> Permission.Type.READ;
      case "WRITE" -> Permission.Type.WRITE;
      case "READWRITE" -> Permission.Type.READWRITE;
      default -> throw CommandException.badArguments("invalid permission type: " + name);
    };
  }

  private static void revoke(Session session, List<String> arguments) {
    if (arguments.size() < 2) {
      throw CommandException.badArguments(
          "role revoke-permission command requires role name and key [endkey] as its argument");
    }
    String role = UserInput.text("the role", arguments.get(0));
    KeyRange range = range(session.flags(), arguments.subList(1, arguments.size()));
    AuthRoleRevokePermissionRequest request =
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(role)
            .setKey(range.key())
            .setRangeEnd(range.end())
            .build();
    AuthRoleRevokePermissionResponse response =
        session.connect().call(RpcMethods.ROLE_REVOKE_PERMISSION, request);
    String which =
        range.end().isEmpty()
            ? "key " + arguments.get(1)
            : "range " + PermissionText.range(arguments.get(1), range.end());
    String text = "Permission of " + which + " is revoked from role " + role;
    print(session, response, response.getHeader(), text);
  }

  /** Reads {@code <key> [endkey]}; an empty key with a flag means all keys. */
  private static KeyRange range(Flags flags, List<String> keys) {
    boolean isPrefix = flags.isSet(PREFIX.name());
    boolean isFromKey = flags.isSet(FROM_KEY.name());
    String key = keys.get(0);
    if (isPrefix && isFromKey && (key.isEmpty() || keys.size() == 1)) {
      throw CommandException.badArguments("--from-key and --prefix flags are mutually exclusive");
    }
    if (key.isEmpty()) {
      KeyRange all = KeyRange.prefix("");
      return isPrefix || isFromKey ? all : new KeyRange(all.key(), ByteString.EMPTY);
    }
    if (keys.size() > 1 && (isPrefix || isFromKey)) {
      throw CommandException.badArguments(
          "unexpected endkey argument with --" + (isPrefix ? "prefix" : "from-key") + " flag");
    }
    if (keys.size() > 1) {
      return new KeyRange(UserInput.bytes(key), UserInput.bytes(keys.get(1)));
    }
    return KeyRange.of(flags, keys);
  }
}
