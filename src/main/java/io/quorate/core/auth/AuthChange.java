package io.quorate.core.auth;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.CodedEnum;

/** A change of users, roles or authentication itself, as a log entry carries it. */
public sealed interface AuthChange {
  /** The kinds of changes; the log holds the codes, so they never change. */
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

  /** The kind of this change. */
  Kind kind();

  /** Refuses requests without a login from then on. */
  record Enable() implements AuthChange {
    @Override
    public Kind kind() {
      return Kind.ENABLE;
    }
  }

  /** Permits everything to everybody from then on. */
  record Disable() implements AuthChange {
    @Override
    public Kind kind() {
      return Kind.DISABLE;
    }
  }

  /** Adds a user without roles. */
  record UserAdd(String user, User.Password password) implements AuthChange {
    @Override
    public Kind kind() {
      return Kind.USER_ADD;
    }
  }

  /** Deletes a user. */
  record UserDelete(String user) implements AuthChange {
    @Override
    public Kind kind() {
      return Kind.USER_DELETE;
    }
  }

  /** Replaces the hash of a user's password; ignored for a user without one. */
  record UserChangePassword(String user, Bytes hash) implements AuthChange {
    @Override
    public Kind kind() {
      return Kind.USER_CHANGE_PASSWORD;
    }

    /** Keeps the hash out of logs. */
    @Override
    public String toString() {
      return "UserChangePassword[user=" + user + "]";
    }
  }

  /** Gives a role to a user. */
  record UserGrantRole(String user, String role) implements AuthChange {
    @Override
    public Kind kind() {
      return Kind.USER_GRANT_ROLE;
    }
  }

  /** Takes a role from a user. */
  record UserRevokeRole(String user, String role) implements AuthChange {
    @Override
    public Kind kind() {
      return Kind.USER_REVOKE_ROLE;
    }
  }

  /** Adds a role without permissions. */
  record RoleAdd(String role) implements AuthChange {
    @Override
    public Kind kind() {
      return Kind.ROLE_ADD;
    }
  }

  /** Deletes a role, and takes it from all users. */
  record RoleDelete(String role) implements AuthChange {
    @Override
    public Kind kind() {
      return Kind.ROLE_DELETE;
    }
  }

  /** Adds a permission to a role, or changes the one for exactly the same range. */
  record RoleGrantPermission(String role, Permission permission) implements AuthChange {
    @Override
    public Kind kind() {
      return Kind.ROLE_GRANT_PERMISSION;
    }
  }

  /** Takes the permission for exactly this range from a role. */
  record RoleRevokePermission(String role, Bytes key, Bytes rangeEnd) implements AuthChange {
    @Override
    public Kind kind() {
      return Kind.ROLE_REVOKE_PERMISSION;
    }
  }

  /** Writes this to {@code out}. */
  default void encode(ByteWriter out) {
    out.put(kind().code());
    switch (kind()) {
      case ENABLE, DISABLE -> {
        // They have no fields.
      }
      case USER_ADD -> {
        UserAdd add = (UserAdd) this;
        out.putText(add.user()).put(add.password().disabled()).putBytes(add.password().hash());
      }
      case USER_DELETE -> out.putText(((UserDelete) this).user());
      case USER_CHANGE_PASSWORD -> {
        UserChangePassword change = (UserChangePassword) this;
        out.putText(change.user()).putBytes(change.hash());
      }
      case USER_GRANT_ROLE -> {
        UserGrantRole grant = (UserGrantRole) this;
        out.putText(grant.user()).putText(grant.role());
      }
      case USER_REVOKE_ROLE -> {
        UserRevokeRole revoke = (UserRevokeRole) this;
        out.putText(revoke.user()).putText(revoke.role());
      }
      case ROLE_ADD -> out.putText(((RoleAdd) this).role());
      case ROLE_DELETE -> out.putText(((RoleDelete) this).role());
      case ROLE_GRANT_PERMISSION -> {
        RoleGrantPermission grant = (RoleGrantPermission) this;
        grant.permission().encode(out.putText(grant.role()));
      }
      case ROLE_REVOKE_PERMISSION -> {
        RoleRevokePermission revoke = (RoleRevokePermission) this;
        out.putText(revoke.role()).putBytes(revoke.key()).putBytes(revoke.rangeEnd());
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
