package io.quorate.core.statemachine;

import io.quorate.base.Bytes;
import io.quorate.core.auth.AuthCodec;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.core.mvcc.WriteTxn;
import io.quorate.core.mvcc.value.Value;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes revisions that another member has written to a copy of its store, as a watch delivered
 * them. The store computes every field of a pair anew. If one differs from what was delivered, the
 * revisions do not belong to this store, and the copy must be discarded.
 *
 * <p>Used like a {@link StateMachine}, by one thread: {@link #setLease} and {@link #write} within
 * batches, and a checkpoint of {@link #switchMemtable} with {@link #meta} between them.
 */
public final class HistoryReplay {
  private static final WriteLimits WITHOUT_EVENTS = new WriteLimits(Long.MAX_VALUE, 0);

  private final StoreMeta from;
  private final KvStore store;
  private final LeaseTable leases;
  private final AuthTable auth;
  private final boolean compresses;

  /**
   * Continues a checkpoint.
   *
   * @param from the metadata of the checkpoint
   * @param disk its rows, read within this call only
   * @param diskBytes what the rows on disk count against the quota, in bytes
   * @param compresses whether to compress values, which a watch delivers plain
   */
  public HistoryReplay(StoreMeta from, DiskView disk, long diskBytes, boolean compresses) {
    this.compresses = compresses;
    this.from = from;
    this.store = new KvStore(from.revision(), from.compacted(), diskBytes);
    this.leases = new LeaseTable(disk, store, 0);
    this.auth = new AuthTable(disk, store);
  }

  /** Begins a batch, which reads from {@code disk} until {@link #endBatch}. */
  public void beginBatch(DiskView disk) {
    store.beginBatch(disk);
  }

  /** Ends the batch. */
  public void endBatch() {
    store.endBatch();
  }

  /** Whether the lease {@code id} exists. */
  public boolean hasLease(long id) {
    return leases.exists(id);
  }

  /**
   * Adds or replaces the lease {@code id}, with a time to live of {@code ttl} seconds, or with
   * {@link EndedLeases#UNKNOWN_TTL} until {@link #leasesWithoutTtl}.
   */
  public void setLease(long id, long ttl) {
    ReplicatedLease known = leases.find(id);
    if (known == null || known.ttl() != ttl || known.grantedAfter() > store.revision()) {
      leases.set(new ReplicatedLease(id, ttl, 0, store.revision()));
    }
  }

  /** The leases that have keys, but still need a time to live. Ends the others that have none. */
  public List<Long> leasesWithoutTtl() {
    List<Long> needed = new ArrayList<>();
    for (ReplicatedLease lease : List.copyOf(leases.all())) {
      if (lease.ttl() == EndedLeases.UNKNOWN_TTL && hasKeys(lease.id())) {
        needed.add(lease.id());
      } else if (lease.ttl() == EndedLeases.UNKNOWN_TTL) {
        leases.remove(lease.id());
      }
    }
    return needed;
  }

  /**
   * Gives the leases their full time to live, since they may have been renewed after the
   * checkpoint. Ends those without keys: no revision tells whether they were revoked.
   */
  public void restartLeases() {
    for (ReplicatedLease lease : List.copyOf(leases.all())) {
      if (!hasKeys(lease.id())) {
        leases.remove(lease.id());
      } else if (lease.remainingTtl() != 0) {
        leases.set(lease.withRemaining(0));
      }
    }
  }

  private boolean hasKeys(long lease) {
    List<Bytes> first = new ArrayList<>(1);
    AttachedKeys.forEach(store.view(), lease, key -> !first.add(key));
    return !first.isEmpty();
  }

  /** See {@link RevisionTimes#stamp}. */
  public void setTime(long unixSeconds) {
    RevisionTimes.stamp(store, unixSeconds);
  }

  /** Moves the compact revision up to {@code revision}, which exists. */
  public void compact(long revision) {
    if (revision > store.compacted()) {
      store.compact(revision);
    }
  }

  /**
   * Writes the next revision.
   *
   * @param pairs what it wrote, in order; the leases of all pairs exist
   * @throws IllegalArgumentException if this store, with the same writes, would hold something else
   */
  public void write(List<MvccKeyValue> pairs) {
    long last = store.revision();
    List<MvccKeyValue> written = new ArrayList<>(pairs.size());
    WriteTxn txn = store.beginTxn(leases, WITHOUT_EVENTS, written::add);
    for (MvccKeyValue pair : pairs) {
      if (pair.isTombstone()) {
        txn.delete(pair.key(), false);
      } else {
        Value value = compresses ? pair.value().compressed() : pair.value();
        txn.put(new KvOp.Put(pair.key(), value, pair.lease(), false, false, false));
      }
    }
    txn.end();
    if (!written.equals(pairs)) {
      throw new IllegalArgumentException(
          "the changes do not belong to this snapshot, which has revision " + last);
    }
  }

  /** The users and roles. */
  public AuthState auth() {
    return auth.state();
  }

  /** Replaces the users and roles, unless they are the same. */
  public void set(AuthState users) {
    if (!AuthCodec.encode(users).equals(AuthCodec.encode(auth.state()))) {
      auth.replace(users);
    }
  }

  /** The keys as they are now; within a batch only. */
  public StoreView view() {
    return store.view();
  }

  /** The heap that the changes since the last checkpoint take, in bytes. */
  public long heapBytes() {
    return store.activeMemtable().heapBytes();
  }

  /** Makes the memtable immutable, for a checkpoint with {@link #meta}. */
  public Memtable switchMemtable() {
    return store.switchMemtable();
  }

  /** The checkpoint is durable; the rows on disk count {@code diskBytes} against the quota. */
  public void dropImmutableMemtable(long diskBytes) {
    store.dropImmutableMemtable(diskBytes);
  }

  /** The metadata for a checkpoint: that of the first one, at the present revision. */
  public StoreMeta meta() {
    return new StoreMeta(
        from.appliedIndex(),
        from.appliedTerm(),
        store.revision(),
        store.compacted(),
        from.digest(),
        from.membership());
  }
}
