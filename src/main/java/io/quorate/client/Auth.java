package io.quorate.client;

import io.quorate.base.Bytes;
import io.quorate.client.wire.RpcMethods;
import io.quorate.client.wire.transport.Transport;
import io.quorate.proto.etcd.AuthDisableRequest;
import io.quorate.proto.etcd.AuthEnableRequest;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthRoleDeleteRequest;
import io.quorate.proto.etcd.AuthRoleGetRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.AuthRoleListRequest;
import io.quorate.proto.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.proto.etcd.AuthStatusRequest;
import io.quorate.proto.etcd.AuthUserAddRequest;
import io.quorate.proto.etcd.AuthUserChangePasswordRequest;
import io.quorate.proto.etcd.AuthUserDeleteRequest;
import io.quorate.proto.etcd.AuthUserGetRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.proto.etcd.AuthUserListRequest;
import io.quorate.proto.etcd.AuthUserRevokeRoleRequest;
import io.quorate.proto.etcd.AuthenticateRequest;
import io.quorate.proto.etcd.AuthenticateResponse;
import io.quorate.proto.etcd.UserAddOptions;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Users, roles and permissions. A user has the permissions of all of its roles; the role {@code
 * root} has all permissions.
 *
 * <p>The cluster requires credentials only once authentication is enabled. Enabling it requires a
 * user {@code root} with the role {@code root}. From then on only users with this role may call
 * most of these methods, so open the client with {@link ClientBuilder#user}.
 *
 * <p>Changes are never retried after their outcome is unknown; they fail with {@link
 * ClientException.Ambiguous}.
 */
public final class Auth {
  private final Transport channel;

  /**
   * The authentication status of the cluster.
   *
   * @param isEnabled whether authentication is enabled
   * @param revision the revision of users and roles, which increases with each change to them
   */
  public record Status(boolean isEnabled, long revision) {}

  /** A permission of a role on a key range. */
  public record Permission(Access access, Interval keys) {
    /** Kinds of access. */
    public enum Access {
      /** Reads and watches. */
      READ,
      /** Writes and deletions. */
      WRITE,
      /** Both. */
      READ_WRITE
    }
  }

  Auth(Transport channel) {
    this.channel = channel;
  }

  /** Enables authentication; from now on every call requires credentials. */
  public CompletionStage<Void> enable() {
    return channel.call(
        RpcMethods.AUTH_ENABLE, AuthEnableRequest.getDefaultInstance(), response -> null);
  }

  /** Disables authentication; users and roles are kept. */
  public CompletionStage<Void> disable() {
    return channel.call(
        RpcMethods.AUTH_DISABLE, AuthDisableRequest.getDefaultInstance(), response -> null);
  }

  /** Reads whether authentication is enabled. */
  public CompletionStage<Status> status() {
    return channel.call(
        RpcMethods.AUTH_STATUS,
        AuthStatusRequest.getDefaultInstance(),
        response -> new Status(response.getEnabled(), response.getAuthRevision()));
  }

  /**
   * Logs a user in, and returns a token for other programs. The client itself does not need this
   * call: it logs in automatically as the user given to {@link ClientBuilder#user}.
   */
  public CompletionStage<String> authenticate(String user, String password) {
    return channel.call(
        RpcMethods.AUTHENTICATE,
        AuthenticateRequest.newBuilder().setName(user).setPassword(password).build(),
        AuthenticateResponse::getToken);
  }

  // Users.

  /** Adds a user with a password of at most 72 bytes, and without roles. */
  public CompletionStage<Void> addUser(String user, String password) {
    return add(AuthUserAddRequest.newBuilder().setName(user).setPassword(password));
  }

  /**
   * Adds a user without a password, who authenticates with a client certificate whose common name
   * is the user name.
   */
  public CompletionStage<Void> addUserWithoutPassword(String user) {
    return add(
        AuthUserAddRequest.newBuilder()
            .setName(user)
            .setOptions(UserAddOptions.newBuilder().setNoPassword(true)));
  }

  private CompletionStage<Void> add(AuthUserAddRequest.Builder user) {
    return channel.call(RpcMethods.USER_ADD, user.build(), response -> null);
  }

  /** Changes the password of a user, and invalidates its tokens. */
  public CompletionStage<Void> changePassword(String user, String password) {
    return channel.call(
        RpcMethods.USER_CHANGE_PASSWORD,
        AuthUserChangePasswordRequest.newBuilder().setName(user).setPassword(password).build(),
        response -> null);
  }

  /** Deletes a user, and invalidates its tokens. */
  public CompletionStage<Void> deleteUser(String user) {
    return channel.call(
        RpcMethods.USER_DELETE,
        AuthUserDeleteRequest.newBuilder().setName(user).build(),
        response -> null);
  }

  /** Lists the names of all users. */
  public CompletionStage<List<String>> users() {
    return channel.call(
        RpcMethods.USER_LIST,
        AuthUserListRequest.getDefaultInstance(),
        response -> List.copyOf(response.getUsersList()));
  }

  /** Lists the roles of a user. A user may list its own roles. */
  public CompletionStage<List<String>> rolesOf(String user) {
    return channel.call(
        RpcMethods.USER_GET,
        AuthUserGetRequest.newBuilder().setName(user).build(),
        response -> List.copyOf(response.getRolesList()));
  }

  /** Grants a role to a user. */
  public CompletionStage<Void> grantRole(String user, String role) {
    return channel.call(
        RpcMethods.USER_GRANT_ROLE,
        AuthUserGrantRoleRequest.newBuilder().setUser(user).setRole(role).build(),
        response -> null);
  }

  /** Revokes a role from a user. */
  public CompletionStage<Void> revokeRole(String user, String role) {
    return channel.call(
        RpcMethods.USER_REVOKE_ROLE,
        AuthUserRevokeRoleRequest.newBuilder().setName(user).setRole(role).build(),
        response -> null);
  }

  // Roles.

  /** Adds a role without permissions. */
  public CompletionStage<Void> addRole(String role) {
    return channel.call(
        RpcMethods.ROLE_ADD,
        AuthRoleAddRequest.newBuilder().setName(role).build(),
        response -> null);
  }

  /** Deletes a role and revokes it from all users. */
  public CompletionStage<Void> deleteRole(String role) {
    return channel.call(
        RpcMethods.ROLE_DELETE,
        AuthRoleDeleteRequest.newBuilder().setRole(role).build(),
        response -> null);
  }

  /** Lists the names of all roles. */
  public CompletionStage<List<String>> roles() {
    return channel.call(
        RpcMethods.ROLE_LIST,
        AuthRoleListRequest.getDefaultInstance(),
        response -> List.copyOf(response.getRolesList()));
  }

  /** Lists the permissions of a role. A user may list those of its own roles. */
  public CompletionStage<List<Permission>> permissions(String role) {
    return channel.call(
        RpcMethods.ROLE_GET,
        AuthRoleGetRequest.newBuilder().setRole(role).build(),
        response -> response.getPermList().stream().map(Auth::permission).toList());
  }

  /** Grants a role a permission on a key range, replacing any permission on the same range. */
  public CompletionStage<Void> permit(String role, Permission permission) {
    return channel.call(
        RpcMethods.ROLE_GRANT_PERMISSION,
        AuthRoleGrantPermissionRequest.newBuilder()
            .setName(role)
            .setPerm(message(permission))
            .build(),
        response -> null);
  }

  /** Revokes a permission; {@code keys} must match its range exactly. */
  public CompletionStage<Void> forbid(String role, Interval keys) {
    return channel.call(
        RpcMethods.ROLE_REVOKE_PERMISSION,
        AuthRoleRevokePermissionRequest.newBuilder()
            .setRole(role)
            .setKey(EtcdRequests.bytes(keys.key()))
            .setRangeEnd(EtcdRequests.bytes(keys.end()))
            .build(),
        response -> null);
  }

  private static Permission permission(io.quorate.proto.etcd.Permission message) {
    return new Permission(
        switch (message.getPermType()) {
          case WRITE -> Permission.Access.WRITE;
          case READWRITE -> Permission.Access.READ_WRITE;
          case READ -> Permission.Access.READ;
          case UNRECOGNIZED ->
              throw new IllegalStateException(
                  "the client does not support permissions of type " + message.getPermTypeValue());
        },
        // Only the role root has an interval without a first key.
        message.getKey().isEmpty()
            ? Interval.all()
            : new Interval(
                Bytes.wrap(message.getKey().toByteArray()),
                Bytes.wrap(message.getRangeEnd().toByteArray())));
  }

  private static io.quorate.proto.etcd.Permission message(Permission permission) {
    return io.quorate.proto.etcd.Permission.newBuilder()
        .setPermType(
            switch (permission.access()) {
              case READ -> io.quorate.proto.etcd.Permission.Type.READ;
              case WRITE -> io.quorate.proto.etcd.Permission.Type.WRITE;
              case READ_WRITE -> io.quorate.proto.etcd.Permission.Type.READWRITE;
            })
        .setKey(EtcdRequests.bytes(permission.keys().key()))
        .setRangeEnd(EtcdRequests.bytes(permission.keys().end()))
        .build();
  }
}
