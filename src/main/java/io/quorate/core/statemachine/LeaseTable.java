package io.quorate.core.statemachine;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.lease.LeaseLimits;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.LeaseIndex;
import io.quorate.core.mvcc.SystemTable;
import java.util.Collection;
import java.util.Collections;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leases, and which keys are attached to them. All leases are in memory. Their keys may be as
 * many as those of the store; they are read only when a lease is revoked or queried.
 */
final class LeaseTable implements LeaseIndex {
  /** What a lease counts against the quota, in bytes. */
  static final int COUNTED_BYTES = 64;

  private final KvStore store;
  private final long ttlMinSeconds;
  private final TreeMap<Long, ReplicatedLease> leases = new TreeMap<>();

  /** A table without leases; changes go to {@code store}. */
  LeaseTable(KvStore store, long ttlMinSeconds) {
    this.store = store;
    this.ttlMinSeconds = ttlMinSeconds;
  }

  /** A table with the leases on {@code disk}. */
  LeaseTable(DiskView disk, KvStore store, long ttlMinSeconds) {
    this(store, ttlMinSeconds);
    disk.scan(
        SystemTable.LEASE,
        Bytes.EMPTY,
        (key, value) -> {
          leases.put(key.longAt(0), ReplicatedLease.decode(key.longAt(0), value));
          return true;
        });
  }

  Collection<ReplicatedLease> all() {
    return Collections.unmodifiableCollection(leases.values());
  }

  int size() {
    return leases.size();
  }

  @Nullable ReplicatedLease find(long id) {
    return leases.get(id);
  }

  ReplicatedLease grant(long id, long ttl) {
    if (id == 0) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
    if (ttl > LeaseLimits.TTL_SECONDS_MAX) {
      throw EtcdError.LEASE_TTL_TOO_LARGE.exception();
    }
    if (leases.containsKey(id)) {
      throw EtcdError.LEASE_EXIST.exception();
    }
    return set(new ReplicatedLease(id, Math.max(ttl, ttlMinSeconds), 0, store.revision()));
  }

  /** Sets the remaining seconds of a lease; false when there is no such lease. */
  boolean checkpoint(long id, long seconds) {
    ReplicatedLease lease = leases.get(id);
    if (lease != null) {
      set(lease.withRemaining(seconds));
    }
    return lease != null;
  }

  void remove(long id) {
    leases.remove(id);
    store.putTable(SystemTable.LEASE, Bytes.ofLong(id), null);
  }

  /** Passes the keys of a lease to {@code visitor}, in no useful order. */
  void forEachKey(long id, Consumer<Bytes> visitor) {
    AttachedKeys.forEach(
        store.view(),
        id,
        key -> {
          visitor.accept(key);
          return true;
        });
  }

  @Override
  public boolean exists(long lease) {
    return leases.containsKey(lease);
  }

  @Override
  public void attach(long lease, Bytes key) {
    store.putTable(
        SystemTable.LEASE_KEY, AttachedKeys.rowKey(lease, key), AttachedKeys.rowValue(key));
  }

  @Override
  public void detach(long lease, Bytes key) {
    store.putTable(SystemTable.LEASE_KEY, AttachedKeys.rowKey(lease, key), null);
  }

  /** Adds or replaces a lease. */
  ReplicatedLease set(ReplicatedLease lease) {
    leases.put(lease.id(), lease);
    store.putTable(SystemTable.LEASE, Bytes.ofLong(lease.id()), lease.encode());
    return lease;
  }

  /** Writes to {@code store} that the leases on {@code disk} have their full TTL. */
  static void restartAll(DiskView disk, KvStore store) {
    disk.scan(
        SystemTable.LEASE,
        Bytes.EMPTY,
        (id, row) -> {
          ReplicatedLease lease = ReplicatedLease.decode(id.longAt(0), row);
          if (lease.remainingTtl() > 0) {
            store.putTable(SystemTable.LEASE, id, lease.withRemaining(0).encode());
          }
          return true;
        });
  }
}
