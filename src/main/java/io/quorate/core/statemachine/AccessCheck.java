package io.quorate.core.statemachine;

import io.quorate.base.Bytes;
import io.quorate.core.auth.AuthInfo;
import io.quorate.core.auth.AuthState;
import io.quorate.core.auth.Permission;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What one client may do with keys and leases, as of one state of users and roles. Every way to the
 * store asks here: reads and watches when they begin, writes when they are applied, so that rights
 * that were revoked in the meantime no longer count.
 *
 * <p>Whoever attaches a key to a lease, renews it or revokes it decides when its keys are deleted.
 * That takes the right to write all of them.
 *
 * @param auth the users and roles
 * @param client the client, or null if it has not logged in
 */
public record AccessCheck(AuthState auth, @Nullable AuthInfo client) {
  /** The keys that are attached to leases; there may be more of them than fit into memory. */
  public interface KeysOfLease {
    /** Passes each key of {@code lease} to {@code visitor}. */
    void forEach(long lease, Consumer<Bytes> visitor);
  }

  /**
   * Refuses {@code op} if any part of it is forbidden, whether or not that part will be executed.
   *
   * @param keysOfLease the keys that are attached to a lease
   */
  public void execute(KvOp op, KeysOfLease keysOfLease) {
    switch (op) {
      case KvOp.Range range -> read(range.keys());
      case KvOp.Put put -> {
        KeyRange key = KeyRange.single(put.key());
        check(Permission.Type.WRITE, key);
        writeKeysOf(put.lease(), keysOfLease);
        if (put.prevKv()) {
          read(key);
        }
      }
      case KvOp.DeleteRange delete -> {
        check(Permission.Type.WRITE, delete.keys());
        if (delete.prevKv()) {
          read(delete.keys());
        }
      }
      case KvOp.Txn txn -> {
        txn.compares().forEach(compare -> read(compare.keys()));
        txn.success().forEach(each -> execute(each, keysOfLease));
        txn.failure().forEach(each -> execute(each, keysOfLease));
      }
    }
  }

  /** Whether the client may do everything. */
  public boolean isRoot() {
    return auth.isRoot(client);
  }

  /** Whether the client has a role. */
  public boolean hasRole(String role) {
    return client != null
        && auth.user(client.username()).filter(user -> user.roles().contains(role)).isPresent();
  }

  /** Refuses to read or watch {@code keys}. */
  public void read(KeyRange keys) {
    check(Permission.Type.READ, keys);
  }

  /** Refuses to show {@code attached}, a key of a lease. */
  public void readKey(Bytes attached) {
    read(KeyRange.single(attached));
  }

  /** Refuses to decide about a lease with the key {@code attached}. */
  public void writeKey(Bytes attached) {
    check(Permission.Type.WRITE, KeyRange.single(attached));
  }

  /** Refuses to decide about {@code lease}. */
  void writeKeysOf(long lease, KeysOfLease keysOfLease) {
    if (lease != 0 && !isRoot()) {
      keysOfLease.forEach(lease, this::writeKey);
    }
  }

  private void check(Permission.Type type, KeyRange keys) {
    auth.checkKeys(client, type, keys.from(), keys.to());
  }
}
