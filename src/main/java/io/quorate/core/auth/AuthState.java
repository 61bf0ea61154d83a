package io.quorate.core.auth;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All users and roles, and whether authentication is enabled: who may do what. The rules and errors
 * are etcd's (server/auth/store.go). Immutable; a change leads to another state.
 *
 * <p>Each change increases the revision, and a request carries the revision at which its user was
 * known. If rights have changed before the request is executed, it is refused with "revision of
 * auth store is old", and the client asks again.
 */
public final class AuthState {
  /** No users, no roles, and authentication is disabled. */
  public static final AuthState INITIAL = restore(false, 1, List.of(), List.of());

  /**
   * A role with the keys that it permits. Its users share them, so that memory grows with the sum
   * of users and permissions, not with their product.
   */
  private record Rights(Role role, KeyRanges readable, KeyRanges writable) {
    static Rights of(Role role) {
      return new Rights(
          role,
          new KeyRanges(role.permissions(), Permission.Type.READ),
          new KeyRanges(role.permissions(), Permission.Type.WRITE));
    }
  }

  private final boolean enabled;
  private final long revision;
  private final SortedMap<String, User> users;
  private final SortedMap<String, Rights> roles;

  private AuthState(
      boolean enabled,
      long revision,
      SortedMap<String, User> users,
      SortedMap<String, Rights> roles) {
    this.enabled = enabled;
    this.revision = revision;
    this.users = users;
    this.roles = roles;
  }

  /** The state with these parts, as read from disk. */
  public static AuthState restore(
      boolean enabled, long revision, Collection<User> users, Collection<Role> roles) {
    SortedMap<String, Rights> roleMap = new TreeMap<>();
    roles.forEach(role -> roleMap.put(role.name(), Rights.of(role)));
    SortedMap<String, User> userMap = new TreeMap<>();
    users.forEach(user -> userMap.put(user.name(), user));
    return new AuthState(enabled, revision, userMap, roleMap);
  }

  /** Whether requests need a login. */
  public boolean isEnabled() {
    return enabled;
  }

  /** The number of changes so far, from 1. */
  public long revision() {
    return revision;
  }

  /** All users, by name. */
  public List<User> users() {
    return List.copyOf(users.values());
  }

  /** The user {@code name}, if there is one. */
  public Optional<User> user(String name) {
    return Optional.ofNullable(users.get(name));
  }

  /** All roles, by name. */
  public Collection<Role> roles() {
    return roles.values().stream().map(Rights::role).toList();
  }

  /** What a role permits; {@code root} permits everything, whatever was granted to it. */
  public List<Permission> permissionsOf(String role) {
    return role(role).name().equals(Role.ROOT)
        ? List.of(Permission.EVERYTHING)
        : role(role).permissions();
  }

  /**
   * Refuses a login that a password cannot allow.
   *
   * @return the user, whose password is still to be compared
   */
  public User checkLogin(String name) {
    if (!enabled) {
      throw EtcdError.AUTH_NOT_ENABLED.exception();
    }
    return user(name)
        .filter(user -> !user.password().disabled())
        .orElseThrow(EtcdError.AUTH_FAILED::exception);
  }

  /** Refuses a client that has not logged in. */
  public void checkLoggedIn(@Nullable AuthInfo client) {
    if (enabled && client == null) {
      throw EtcdError.USER_EMPTY.exception();
    }
  }

  /** Refuses a client without the role {@code root}. */
  public void checkRoot(@Nullable AuthInfo client) {
    if (!enabled) {
      return;
    }
    if (client == null || client.username().isEmpty()) {
      throw EtcdError.USER_EMPTY.exception();
    }
    if (!existing(client.username()).isRoot()) {
      throw EtcdError.PERMISSION_DENIED.exception();
    }
  }

  /** Whether {@link #checkRoot} lets {@code client} pass. */
  public boolean isRoot(@Nullable AuthInfo client) {
    if (!enabled) {
      return true;
    }
    User user = client == null ? null : users.get(client.username());
    return user != null && user.isRoot();
  }

  /**
   * Refuses a client without access to all keys of a range.
   *
   * @param type {@code READ} or {@code WRITE}
   * @param to the first key above the range, or null for all keys from {@code from} on
   */
  public void checkKeys(
      @Nullable AuthInfo client, Permission.Type type, Bytes from, @Nullable Bytes to) {
    if (!enabled) {
      return;
    }
    if (client == null || client.revision() == 0) {
      throw EtcdError.USER_EMPTY.exception();
    }
    if (client.revision() < revision) {
      throw EtcdError.AUTH_OLD_REVISION.exception();
    }
    User user = users.get(client.username());
    if (user == null || !(user.isRoot() || KeyRanges.contain(keysOf(user, type), from, to))) {
      throw EtcdError.PERMISSION_DENIED.exception();
    }
  }

  private List<KeyRanges> keysOf(User user, Permission.Type type) {
    List<KeyRanges> keys = new ArrayList<>(user.roles().size());
    for (String name : user.roles()) {
      Rights rights = roles.get(name);
      if (rights != null) {
        keys.add(type == Permission.Type.READ ? rights.readable() : rights.writable());
      }
    }
    return keys;
  }

  /** The state after {@code change}; this one if there is nothing to change. */
  public AuthState after(AuthChange change) {
    return switch (change) {
      case AuthChange.Enable _ -> enable();
      case AuthChange.Disable _ ->
          enabled ? new AuthState(false, revision + 1, users, roles) : this;
      case AuthChange.UserAdd add -> addUser(add);
      case AuthChange.UserDelete delete -> deleteUser(delete.user());
      case AuthChange.UserChangePassword password ->
          with(existing(password.user()).withHash(password.hash()));
      case AuthChange.UserGrantRole grant -> grant(grant);
      case AuthChange.UserRevokeRole revoke -> revoke(revoke);
      case AuthChange.RoleAdd add -> addRole(add.role());
      case AuthChange.RoleDelete delete -> deleteRole(delete.role());
      case AuthChange.RoleGrantPermission grant -> grant(grant);
      case AuthChange.RoleRevokePermission revoke -> revoke(revoke);
    };
  }

  private AuthState enable() {
    if (enabled) {
      return this;
    }
    User root = user(User.ROOT).orElseThrow(EtcdError.ROOT_USER_NOT_EXIST::exception);
    if (!root.isRoot()) {
      throw EtcdError.ROOT_ROLE_NOT_EXIST.exception();
    }
    return new AuthState(true, revision, users, roles);
  }

  private AuthState addUser(AuthChange.UserAdd add) {
    if (add.user().isEmpty()) {
      throw EtcdError.USER_EMPTY.exception();
    }
    if (users.containsKey(add.user())) {
      throw EtcdError.USER_ALREADY_EXIST.exception();
    }
    return with(new User(add.user(), add.password(), List.of()));
  }

  private AuthState deleteUser(String name) {
    refuseIfEnabled(name.equals(User.ROOT));
    SortedMap<String, User> fewer = new TreeMap<>(users);
    fewer.remove(existing(name).name());
    return next(fewer, roles);
  }

  private AuthState grant(AuthChange.UserGrantRole grant) {
    User user = existing(grant.user());
    if (!grant.role().equals(Role.ROOT)) {
      role(grant.role());
    }
    return user.roles().contains(grant.role()) ? this : with(user.with(grant.role()));
  }

  private AuthState revoke(AuthChange.UserRevokeRole revoke) {
    refuseIfEnabled(revoke.user().equals(User.ROOT) && revoke.role().equals(Role.ROOT));
    User user = existing(revoke.user());
    if (!user.roles().contains(revoke.role())) {
      throw EtcdError.ROLE_NOT_GRANTED.exception();
    }
    return with(user.without(revoke.role()));
  }

  private AuthState addRole(String name) {
    if (name.isEmpty()) {
      throw EtcdError.ROLE_EMPTY.exception();
    }
    if (roles.containsKey(name)) {
      throw EtcdError.ROLE_ALREADY_EXIST.exception();
    }
    return with(new Role(name, List.of()));
  }

  private AuthState deleteRole(String name) {
    refuseIfEnabled(name.equals(Role.ROOT));
    SortedMap<String, Rights> fewer = new TreeMap<>(roles);
    fewer.remove(role(name).name());
    SortedMap<String, User> changed = new TreeMap<>(users);
    changed.replaceAll((each, user) -> user.roles().contains(name) ? user.without(name) : user);
    return next(changed, fewer);
  }

  private AuthState grant(AuthChange.RoleGrantPermission grant) {
    if (!grant.permission().isValid()) {
      throw EtcdError.INVALID_AUTH_MGMT.exception();
    }
    return with(role(grant.role()).with(grant.permission()));
  }

  private AuthState revoke(AuthChange.RoleRevokePermission revoke) {
    Role role = role(revoke.role());
    Role less = role.without(revoke.key(), revoke.rangeEnd());
    if (less.equals(role)) {
      throw EtcdError.PERMISSION_NOT_GRANTED.exception();
    }
    return with(less);
  }

  private void refuseIfEnabled(boolean affectsRoot) {
    if (enabled && affectsRoot) {
      throw EtcdError.INVALID_AUTH_MGMT.exception();
    }
  }

  private User existing(String name) {
    return user(name).orElseThrow(EtcdError.USER_NOT_FOUND::exception);
  }

  private Role role(String name) {
    Rights rights = roles.get(name);
    if (rights == null) {
      throw EtcdError.ROLE_NOT_FOUND.exception();
    }
    return rights.role();
  }

  private AuthState with(User user) {
    SortedMap<String, User> changed = new TreeMap<>(users);
    changed.put(user.name(), user);
    return next(changed, roles);
  }

  private AuthState with(Role role) {
    SortedMap<String, Rights> changed = new TreeMap<>(roles);
    changed.put(role.name(), Rights.of(role));
    return next(users, changed);
  }

  private AuthState next(SortedMap<String, User> nextUsers, SortedMap<String, Rights> nextRoles) {
    return new AuthState(enabled, revision + 1, nextUsers, nextRoles);
  }
}
