package io.quorate.core.auth;

/** Estimates how much of the heap users and roles take, in bytes and rather too much. Stateless. */
public final class AuthHeap {
  /** The objects of a user or a role, without the content of its name. */
  private static final int NAMED_BYTES = 320;

  /** The objects of a permission, and its place among the readable and the writable keys. */
  private static final int PERMISSION_BYTES = 384;

  /** The objects of a role's name in a user. */
  private static final int GRANT_BYTES = 64;

  /** A hash up to this size, such as one of bcrypt, is part of {@link #NAMED_BYTES}. */
  private static final int HASH_BYTES = 64;

  private AuthHeap() {}

  /** What {@code state} takes. */
  public static long of(AuthState state) {
    long bytes = 0;
    for (User user : state.users()) {
      bytes += named(user.name()) + hash(user.password().hash().size());
      bytes += user.roles().stream().mapToLong(AuthHeap::grant).sum();
    }
    for (Role role : state.roles()) {
      bytes += named(role.name()) + role.permissions().stream().mapToLong(AuthHeap::of).sum();
    }
    return bytes;
  }

  /** What {@code change} adds at most; 0 for a removal, and for a new password. */
  public static long addedBy(AuthChange change) {
    return switch (change) {
      case AuthChange.UserAdd add -> named(add.user()) + hash(add.password().hash().size());
      case AuthChange.UserChangePassword password -> hash(password.hash().size());
      case AuthChange.UserGrantRole grant -> grant(grant.role());
      case AuthChange.RoleAdd add -> named(add.role());
      case AuthChange.RoleGrantPermission grant -> of(grant.permission());
      case AuthChange.Enable _,
          AuthChange.Disable _,
          AuthChange.UserDelete _,
          AuthChange.UserRevokeRole _,
          AuthChange.RoleDelete _,
          AuthChange.RoleRevokePermission _ ->
          0;
    };
  }

  /** A single key is kept three times: as it was granted, and as the end of two ranges. */
  private static long of(Permission permission) {
    return PERMISSION_BYTES + 3L * permission.key().size() + permission.rangeEnd().size();
  }

  private static long named(String name) {
    return NAMED_BYTES + (long) Character.BYTES * name.length();
  }

  private static long grant(String role) {
    return GRANT_BYTES + (long) Character.BYTES * role.length();
  }

  private static long hash(int size) {
    return Math.max(0, size - HASH_BYTES);
  }
}
