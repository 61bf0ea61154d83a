package io.quorate.tools.console;

import io.quorate.base.Bytes;
import io.quorate.client.Interval;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.AuthRoleGetRequest;
import io.quorate.proto.etcd.AuthRoleGetResponse;
import io.quorate.proto.etcd.AuthRoleListRequest;
import io.quorate.proto.etcd.AuthStatusRequest;
import io.quorate.proto.etcd.AuthUserGetRequest;
import io.quorate.proto.etcd.AuthUserGetResponse;
import io.quorate.proto.etcd.AuthUserListRequest;
import io.quorate.proto.etcd.Permission;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The users and roles. */
final class AccessView {
  private static final int NAMES_MAX = 500;

  private AccessView() {}

  static Json of(BlockingChannel link) {
    List<String> users =
        link.call(RpcMethods.USER_LIST, AuthUserListRequest.getDefaultInstance()).getUsersList();
    List<String> roles =
        link.call(RpcMethods.ROLE_LIST, AuthRoleListRequest.getDefaultInstance()).getRolesList();
    boolean isEnabled =
        link.call(RpcMethods.AUTH_STATUS, AuthStatusRequest.getDefaultInstance()).getEnabled();
    return new Json()
        .flag("enabled", isEnabled)
        .objects("users", users(link, users.stream().limit(NAMES_MAX).toList()))
        .objects("roles", roles(link, roles.stream().limit(NAMES_MAX).toList()))
        .flag("truncated", Math.max(users.size(), roles.size()) > NAMES_MAX);
  }

  /** What the console's user may do: everything, or what its roles allow. */
  static Json own(Cluster cluster) {
    BlockingChannel link = cluster.any();
    try {
      link.call(RpcMethods.ROLE_LIST, AuthRoleListRequest.getDefaultInstance());
      return new Json().flag("root", true);
    } catch (Failure e) {
      if (e.code() != Failure.Code.DENIED) {
        throw e;
      }
    }
    List<String> names =
        cluster.user().stream()
            .map(user -> AuthUserGetRequest.newBuilder().setName(user).build())
            .flatMap(asked -> link.call(RpcMethods.USER_GET, asked).getRolesList().stream())
            .limit(NAMES_MAX)
            .toList();
    return new Json().objects("roles", roles(link, names));
  }

  private static List<Json> users(BlockingChannel link, List<String> names) {
    List<AuthUserGetResponse> found =
        link.callAll(
            RpcMethods.USER_GET,
            names.stream()
                .map(name -> AuthUserGetRequest.newBuilder().setName(name).build())
                .toList());
    List<Json> users = new ArrayList<>();
    for (int at = 0; at < names.size(); at++) {
      users.add(
          new Json().label("name", names.get(at)).labels("roles", found.get(at).getRolesList()));
    }
    return users;
  }

  private static List<Json> roles(BlockingChannel link, List<String> names) {
    List<AuthRoleGetResponse> found =
        link.callAll(
            RpcMethods.ROLE_GET,
            names.stream()
                .map(name -> AuthRoleGetRequest.newBuilder().setRole(name).build())
                .toList());
    List<Json> roles = new ArrayList<>();
    for (int at = 0; at < names.size(); at++) {
      List<Json> permissions = found.get(at).getPermList().stream().map(AccessView::json).toList();
      roles.add(new Json().label("name", names.get(at)).objects("permissions", permissions));
    }
    return roles;
  }

  private static Json json(Permission permission) {
    return new Json()
        .text("type", permission.getPermType().name().toLowerCase(Locale.ROOT))
        .bytes("key", permission.getKey())
        .bytes("rangeEnd", permission.getRangeEnd())
        .text("scope", scope(permission));
  }

  private static String scope(Permission permission) {
    Bytes key = Bytes.wrap(permission.getKey().toByteArray());
    Bytes end = Bytes.wrap(permission.getRangeEnd().toByteArray());
    if (end.isEmpty()) {
      return "key";
    }
    if (end.equals(Interval.all().end())) {
      return "from";
    }
    return end.equals(Interval.prefix(key).end()) ? "prefix" : "range";
  }
}
