package io.quorate.core.auth;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;

/** A change of users, roles or authentication itself, as a log entry carries it. */
public sealed interface AuthChange {
  /** The codes of the changes in the log, which never change. */
  enum Kind implements CodedEnum {
    ENABLE(1),
    DISABLE(2),
    USER_ADD(3),
    USER_DELETE(4),
    USER_CHANGE_PASSWORD(5),
    USER_GRANT_ROLE(6),
    USER_REVOKE_ROLE(7),
    ROLE_ADD(8),
    ROLE_DELETE(9),
    ROLE_GRANT_PERMISSION(10),
    ROLE_REVOKE_PERMISSION(11);

    private final int code;

    Kind(int code) {
      this.code = code;
    }

    @Override
    public int code() {
      return code;
    }
  }

  /** Refuses requests without a login from then on. */
  record Enable() implements AuthChange {}

  /** Permits everything to everybody from then on. */
  record Disable() implements AuthChange {}

  /** Adds a user without roles. */
  record UserAdd(String user, User.Password password) implements AuthChange {}

  /** Deletes a user. */
  record UserDelete(String user) implements AuthChange {}

  /** Replaces the hash of a user's password; ignored for a user without one. */
  record UserChangePassword(String user, Bytes hash) implements AuthChange {
    /** Keeps the hash out of logs. */
    @Override
    public String toString() {
      return "UserChangePassword[user=" + user + "]";
    }
  }

  /** Gives a role to a user. */
  record UserGrantRole(String user, String role) implements AuthChange {}

  /** Takes a role from a user. */
  record UserRevokeRole(String user, String role) implements AuthChange {}

  /** Adds a role without permissions. */
  record RoleAdd(String role) implements AuthChange {}

  /** Deletes a role, and takes it from all users. */
  record RoleDelete(String role) implements AuthChange {}

  /** Adds a permission to a role, or changes the one for exactly the same range. */
  record RoleGrantPermission(String role, Permission permission) implements AuthChange {}

  /** Takes the permission for exactly this range from a role. */
  record RoleRevokePermission(String role, Bytes key, Bytes rangeEnd) implements AuthChange {}

  /** Writes this to {@code out}. */
  default void encode(ByteWriter out) {
    switch (this) {
      case Enable _ -> out.put(Kind.ENABLE.code());
      case Disable _ -> out.put(Kind.DISABLE.code());
      case UserAdd(String user, User.Password password) -> {
        out.put(Kind.USER_ADD.code()).putText(user);
        out.put(password.disabled()).putBytes(password.hash());
      }
      case UserDelete(String user) -> out.put(Kind.USER_DELETE.code()).putText(user);
      case UserChangePassword(String user, Bytes hash) ->
          out.put(Kind.USER_CHANGE_PASSWORD.code()).putText(user).putBytes(hash);
      case UserGrantRole(String user, String role) ->
          out.put(Kind.USER_GRANT_ROLE.code()).putText(user).putText(role);
      case UserRevokeRole(String user, String role) ->
          out.put(Kind.USER_REVOKE_ROLE.code()).putText(user).putText(role);
      case RoleAdd(String role) -> out.put(Kind.ROLE_ADD.code()).putText(role);
      case RoleDelete(String role) -> out.put(Kind.ROLE_DELETE.code()).putText(role);
      case RoleGrantPermission(String role, Permission permission) ->
          permission.encode(out.put(Kind.ROLE_GRANT_PERMISSION.code()).putText(role));
      case RoleRevokePermission(String role, Bytes key, Bytes rangeEnd) -> {
        out.put(Kind.ROLE_REVOKE_PERMISSION.code()).putText(role);
        out.putBytes(key).putBytes(rangeEnd);
      }
    }
  }

  /** Reads what {@link #encode} wrote; {@link IllegalArgumentException} for anything else. */
  static AuthChange decode(ByteReader in) {
    return switch (CodedEnum.ofCode(Kind.values(), in.get())) {
      case ENABLE -> new Enable();
      case DISABLE -> new Disable();
      case USER_ADD -> {
        String user = in.getText();
        boolean disabled = in.getBoolean();
        yield new UserAdd(user, new User.Password(in.getBytes(), disabled));
      }
      case USER_DELETE -> new UserDelete(in.getText());
      case USER_CHANGE_PASSWORD -> new UserChangePassword(in.getText(), in.getBytes());
      case USER_GRANT_ROLE -> new UserGrantRole(in.getText(), in.getText());
      case USER_REVOKE_ROLE -> new UserRevokeRole(in.getText(), in.getText());
      case ROLE_ADD -> new RoleAdd(in.getText());
      case ROLE_DELETE -> new RoleDelete(in.getText());
      case ROLE_GRANT_PERMISSION -> new RoleGrantPermission(in.getText(), Permission.decode(in));
      case ROLE_REVOKE_PERMISSION ->
          new RoleRevokePermission(in.getText(), in.getBytes(), in.getBytes());
    };
  }
}
