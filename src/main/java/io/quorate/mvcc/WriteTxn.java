package io.quorate.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A write transaction. All its rows share one main revision, one above the store's, and each has a
 * sub revision. The transaction sees its own writes. {@link #check} refuses an operation before the
 * first write, so that a transaction is never partly executed.
 */
public final class WriteTxn {
  private final KvStore store;
  private final LeaseIndex leases;
  private final long next;
  private List<Event> events = List.of();

  WriteTxn(KvStore store, LeaseIndex leases) {
    this.store = store;
    this.leases = leases;
    this.next = store.revision() + 1;
  }

  /**
   * Ends the transaction; the store takes its revision if it has written anything.
   *
   * @return the events in the order of the writes, empty when there were none
   */
  public List<Event> end() {
    if (!events.isEmpty()) {
      store.advance(next);
    }
    return Collections.unmodifiableList(events);
  }

  /**
   * The revision for the response header: that of this transaction if it has written, else the
   * store's.
   */
  public long headerRevision() {
    return events.isEmpty() ? next - 1 : next;
  }

  /** Writes a pair; the caller has called {@link #check}. */
  public KvOpResult.Put put(KvOp.Put put) {
    RevisionRow old = store.newest(put.key());
    MvccKeyValue before = old == null || old.isTombstone() ? null : old.kv();
    Bytes value = put.ignoreValue() && before != null ? before.value() : put.value();
    long oldLease = before == null ? 0 : before.lease();
    long lease = put.ignoreLease() ? oldLease : put.lease();
    long create = before == null ? next : before.createRevision();
    long version = before == null ? 1 : before.version() + 1;
    MvccKeyValue kv = new MvccKeyValue(put.key(), create, next, version, value, lease);
    write(kv, old, before);
    if (lease != oldLease) {
      if (oldLease != 0) {
        leases.detach(oldLease, put.key());
      }
      if (lease != 0) {
        leases.attach(lease, put.key());
      }
    }
    return new KvOpResult.Put(next, put.prevKv() ? before : null);
  }

  /** Deletes the live keys of a range. */
  public KvOpResult.DeleteRange deleteRange(KvOp.DeleteRange delete) {
    List<RevisionRow> rows = liveRows(delete.keys());
    List<MvccKeyValue> previous = delete.prevKv() ? new ArrayList<>() : List.of();
    for (RevisionRow row : rows) {
      MvccKeyValue before = row.kv();
      if (delete.prevKv()) {
        previous.add(before);
      }
      write(MvccKeyValue.tombstone(before.key(), next), row, before);
      if (before.lease() != 0) {
        leases.detach(before.lease(), before.key());
      }
    }
    return new KvOpResult.DeleteRange(headerRevision(), rows.size(), previous);
  }

  /** Reads keys, with the writes of this transaction. */
  public KvOpResult.Range range(KvOp.Range range) {
    return RangeReader.read(store.view(), range, headerRevision());
  }

  private List<RevisionRow> liveRows(KeyRange keys) {
    if (keys.isSingle()) {
      RevisionRow row = store.newest(keys.from());
      return row == null || row.isTombstone() ? List.of() : List.of(row);
    }
    List<RevisionRow> rows = new ArrayList<>();
    try (StoreView.Scan scan = store.view().scan(keys, next, true)) {
      while (scan.next()) {
        rows.add(scan.row());
      }
    }
    return rows;
  }

  private void write(MvccKeyValue kv, @Nullable RevisionRow old, @Nullable MvccKeyValue before) {
    if (events.isEmpty()) {
      events = new ArrayList<>(4);
    }
    RevisionRow row = new RevisionRow(kv, events.size(), old == null ? null : old.revision());
    store.append(row);
    events.add(
        new Event(
            kv,
            kv.createRevision() == next
                ? null
                : old != null && old.main() == next ? beforeTxn(row) : before));
  }

  /**
   * As in etcd, an event carries the pair of the previous revision, never one that this transaction
   * wrote.
   */
  private @Nullable MvccKeyValue beforeTxn(RevisionRow row) {
    RevisionRow before = store.view().superseded(row);
    return before == null || before.isTombstone() ? null : before.kv();
  }

  /**
   * Refuses a put whose lease does not exist, or that keeps the value or lease of a key that does
   * not exist.
   *
   * @throws io.quorate.base.EtcdException {@code LEASE_NOT_FOUND} or {@code KEY_NOT_FOUND}
   */
  public void check(KvOp.Put put) {
    if (put.lease() != 0 && !leases.exists(put.lease())) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
    if (put.ignoreValue() || put.ignoreLease()) {
      RevisionRow old = store.newest(put.key());
      if (old == null || old.isTombstone()) {
        throw EtcdError.KEY_NOT_FOUND.exception();
      }
    }
  }
}
