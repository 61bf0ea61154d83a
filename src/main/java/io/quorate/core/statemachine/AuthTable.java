package io.quorate.core.statemachine;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.auth.AuthState;
import io.quorate.core.auth.Role;
import io.quorate.core.auth.User;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.SystemTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The users and roles. All of them are in memory, as an {@link AuthState}; a change writes the rows
 * that differ. Used by one thread.
 */
final class AuthTable {
  /** The key of the row that says whether authentication is enabled, and the revision. */
  private static final Bytes STATE = Bytes.wrap(new byte[] {0});

  private static final Bytes USER = Bytes.wrap(new byte[] {1});
  private static final Bytes ROLE = Bytes.wrap(new byte[] {2});

  /** What a user or role counts against the quota beyond its row, in bytes. */
  private static final int ROW_OVERHEAD_BYTES = 64;

  private final KvStore store;
  private AuthState state;
  private long countedBytes;

  /** Reads the table from {@code disk}; changes go to {@code store}. */
  AuthTable(DiskView disk, KvStore store) {
    this.store = store;
    this.state = read(disk);
    state.users().forEach(user -> countedBytes += countedBytes(user.encode()));
    state.roles().forEach(role -> countedBytes += countedBytes(role.encode()));
  }

  /** The users and roles on {@code disk}. */
  static AuthState read(DiskView disk) {
    List<User> users = new ArrayList<>();
    List<Role> roles = new ArrayList<>();
    List<Bytes> states = new ArrayList<>(1);
    disk.scan(
        SystemTable.AUTH,
        Bytes.EMPTY,
        (key, value) -> {
          if (key.startsWith(USER)) {
            users.add(User.decode(value));
          } else if (key.startsWith(ROLE)) {
            roles.add(Role.decode(value));
          } else {
            states.add(value);
          }
          return true;
        });
    if (states.isEmpty()) {
      return AuthState.INITIAL;
    }
    ByteReader in = new ByteReader(states.get(0));
    return AuthState.restore(in.getBoolean(), in.getVarLong(), users, roles);
  }

  /** Writes all of {@code auth} to {@code store}, which has no users and roles. */
  static void writeAll(KvStore store, AuthState auth) {
    auth.users().forEach(user -> put(store, USER, user.name(), user.encode()));
    auth.roles().forEach(role -> put(store, ROLE, role.name(), role.encode()));
    writeState(store, auth);
  }

  private static void writeState(KvStore store, AuthState auth) {
    store.putTable(
        SystemTable.AUTH,
        STATE,
        new ByteWriter(16).put(auth.isEnabled()).putVarLong(auth.revision()).toBytes());
  }

  /** The users and roles. */
  AuthState state() {
    return state;
  }

  /** What users and roles count against the quota, in bytes. */
  long countedBytes() {
    return countedBytes;
  }

  /** Applies {@code change}, or refuses it; false if it changes nothing. */
  boolean change(AuthChange change) {
    AuthState next = state.after(change);
    if (next == state) {
      return false;
    }
    replace(next);
    return true;
  }

  /** Replaces all users and roles. */
  void replace(AuthState next) {
    write(USER, state.users(), next.users(), User::name, User::encode);
    write(ROLE, state.roles(), next.roles(), Role::name, Role::encode);
    writeState(store, next);
    state = next;
  }

  private <T> void write(
      Bytes prefix,
      Collection<T> before,
      Collection<T> after,
      Function<T, String> name,
      Function<T, Bytes> encode) {
    SortedMap<String, T> known = new TreeMap<>();
    before.forEach(each -> known.put(name.apply(each), each));
    for (T each : after) {
      T old = known.remove(name.apply(each));
      if (!each.equals(old)) {
        Bytes row = encode.apply(each);
        put(store, prefix, name.apply(each), row);
        countedBytes += countedBytes(row) - (old == null ? 0 : countedBytes(encode.apply(old)));
      }
    }
    known.forEach((deleted, old) -> {
      put(store, prefix, deleted, null);
      countedBytes -= countedBytes(encode.apply(old));
    });
  }

  private static void put(KvStore store, Bytes prefix, String name, @Nullable Bytes row) {
    store.putTable(SystemTable.AUTH, LongKeys.of(prefix, Bytes.utf8(name)), row);
  }

  private static long countedBytes(Bytes row) {
    return ROW_OVERHEAD_BYTES + (long) row.size();
  }
}
