package io.quorate.node.commands;

import static io.quorate.node.commands.ProtoBytes.bytes;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.Permission;
import io.quorate.proto.etcd.AuthRoleAddRequest;
import io.quorate.proto.etcd.AuthRoleDeleteRequest;
import io.quorate.proto.etcd.AuthRoleGrantPermissionRequest;
import io.quorate.proto.etcd.AuthRoleRevokePermissionRequest;
import io.quorate.proto.etcd.AuthUserDeleteRequest;
import io.quorate.proto.etcd.AuthUserGrantRoleRequest;
import io.quorate.proto.etcd.AuthUserRevokeRoleRequest;
import java.util.Base64;

/** The conversion of requests to the Auth service into changes. */
public final class AuthRequests {
  private AuthRequests() {}

  /** What etcd says when a user without a password gets one or logs in with one. */
  public static EtcdException noPassword() {
    return new EtcdException(
        EtcdError.Code.UNKNOWN,
        "auth: authentication failed, password was given for no password user");
  }

  /** The change that UserDelete asks for. */
  public static AuthChange change(AuthUserDeleteRequest request) {
    return new AuthChange.UserDelete(request.getName());
  }

  /** The change that RoleAdd asks for. */
  public static AuthChange change(AuthRoleAddRequest request) {
    return new AuthChange.RoleAdd(request.getName());
  }

  /** The change that RoleDelete asks for. */
  public static AuthChange change(AuthRoleDeleteRequest request) {
    return new AuthChange.RoleDelete(request.getRole());
  }

  /** The change that UserGrantRole asks for. */
  public static AuthChange change(AuthUserGrantRoleRequest request) {
    return new AuthChange.UserGrantRole(request.getUser(), request.getRole());
  }

  /** The change that UserRevokeRole asks for. */
  public static AuthChange change(AuthUserRevokeRoleRequest request) {
    return new AuthChange.UserRevokeRole(request.getName(), request.getRole());
  }

  /** The change that RoleGrantPermission asks for. */
  public static AuthChange change(AuthRoleGrantPermissionRequest request) {
    if (!request.hasPerm()) {
      throw EtcdError.PERMISSION_NOT_GIVEN.exception();
    }
    Permission.Type type =
        switch (request.getPerm().getPermType()) {
          case READ -> Permission.Type.READ;
          case WRITE -> Permission.Type.WRITE;
          case READWRITE -> Permission.Type.READWRITE;
          case UNRECOGNIZED ->
              throw new EtcdException(
                  EtcdError.Code.INVALID_ARGUMENT,
                  "etcdserver: unknown permission type " + request.getPerm().getPermTypeValue());
        };
    return new AuthChange.RoleGrantPermission(
        request.getName(),
        new Permission(
            type, bytes(request.getPerm().getKey()), bytes(request.getPerm().getRangeEnd())));
  }

  /** The change that RoleRevokePermission asks for. */
  public static AuthChange change(AuthRoleRevokePermissionRequest request) {
    return new AuthChange.RoleRevokePermission(
        request.getRole(), bytes(request.getKey()), bytes(request.getRangeEnd()));
  }

  /** The hash that a client has computed itself, in base64. */
  public static Bytes hash(String base64) {
    try {
      return Bytes.wrap(Base64.getDecoder().decode(base64));
    } catch (IllegalArgumentException e) {
      throw noPassword();
    }
  }
}
