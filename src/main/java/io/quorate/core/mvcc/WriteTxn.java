package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A write transaction. All its rows share one main revision, one above the store's, and each has a
 * sub revision. The transaction sees its own writes; readers see none of them before {@link #end}.
 * {@link #check} refuses an operation before the first write, so that a transaction is never partly
 * executed.
 *
 * <p>Its memory does not depend on what it finds in the store. Its caller pauses when {@link
 * #isStepFull}, so that the memtable can go to disk. It reads previous values only for its events,
 * if a watch wants them, and gives the events up when they exceed {@link WriteLimits#eventBytes}.
 */
public final class WriteTxn {
  /**
   * The reads after which a step is full, so that the member can answer others in between. A
   * condition or a range is one, and so is each call of the monitor of a {@link StoreView}.
   */
  private static final int STEP_READS_MAX = 256;

  private final KvStore store;
  private final LeaseIndex leases;
  private final WriteLimits limits;
  private final Consumer<MvccKeyValue> onWrite;
  private final long next;
  private final boolean withPrevious;
  private int rows;
  private long putBytes;
  private long stepBeginBytes;
  private int stepReads;
  private @Nullable List<Event> events = new ArrayList<>(0);
  private long eventBytes;

  WriteTxn(KvStore store, LeaseIndex leases, WriteLimits limits, Consumer<MvccKeyValue> onWrite) {
    this.store = store;
    this.leases = leases;
    this.limits = limits;
    this.onWrite = onWrite;
    this.next = store.revision() + 1;
    this.withPrevious = store.readsPrevious();
    beginStep();
  }

  /** Begins the next step, after a pause in which the memtable may have been replaced. */
  public void beginStep() {
    stepBeginBytes = store.activeMemtable().heapBytes();
    stepReads = 0;
  }

  /** Counts a read towards the step at hand. */
  void countRead() {
    stepReads++;
  }

  /** Whether the step at hand has written or read as much as it may. */
  public boolean isStepFull() {
    return stepReads >= STEP_READS_MAX
        || store.activeMemtable().heapBytes() - stepBeginBytes >= limits.stepBytes();
  }

  /** Ends the transaction; the store takes its revision if it has written anything. */
  public WrittenRevision end() {
    if (rows == 0) {
      return WrittenRevision.NONE;
    }
    store.advance(next);
    return events == null
        ? new WrittenRevision(next, rows, putBytes, List.of(), 0, withPrevious)
        : new WrittenRevision(
            next, rows, putBytes, Collections.unmodifiableList(events), eventBytes, withPrevious);
  }

  private boolean readsPrevious() {
    return withPrevious && events != null;
  }

  /**
   * The revision for the response header: that of this transaction if it has written, else the
   * store's.
   */
  long headerRevision() {
    return rows == 0 ? next - 1 : next;
  }

  /** How many rows it has written. */
  int rows() {
    return rows;
  }

  /** The store with the writes of this transaction above its revision; valid for one step. */
  StoreView view() {
    return store.view(this::countRead);
  }

  /**
   * Refuses a put whose lease does not exist, or that keeps the value or lease of a key that does
   * not exist. It also refuses a value that was damaged after its compression: if that happened on
   * the way to this member only, the digests of the members then differ.
   *
   * @throws io.quorate.base.EtcdException {@code LEASE_NOT_FOUND}, {@code KEY_NOT_FOUND} or {@code
   *     CORRUPT}
   */
  void check(KvOp.Put put) {
    if (!put.value().isIntact()) {
      throw EtcdError.CORRUPT.exception();
    }
    if (put.lease() != 0 && !leases.exists(put.lease())) {
      throw EtcdError.LEASE_NOT_FOUND.exception();
    }
    if (put.ignoreValue() || put.ignoreLease()) {
      RevisionRow old = store.newest(put.key(), false);
      if (old == null || old.isTombstone()) {
        throw EtcdError.KEY_NOT_FOUND.exception();
      }
    }
  }

  /**
   * Writes a pair; the caller has called {@link #check}.
   *
   * @return the pair that was there before, with its value if the put asks for it; or null
   */
  public @Nullable MvccKeyValue put(KvOp.Put put) {
    RevisionRow old = store.newest(put.key(), readsPrevious() || put.prevKv() || put.ignoreValue());
    MvccKeyValue before = old == null || old.isTombstone() ? null : old.kv();
    Value value = put.ignoreValue() && before != null ? before.value() : put.value();
    long oldLease = before == null ? 0 : before.lease();
    long lease = put.ignoreLease() ? oldLease : put.lease();
    long create = before == null ? next : before.createRevision();
    long version = before == null ? 1 : before.version() + 1;
    write(new MvccKeyValue(put.key(), create, next, version, value, lease), old);
    putBytes += put.key().size() + (long) value.size();
    if (lease != oldLease) {
      if (oldLease != 0) {
        leases.detach(oldLease, put.key());
      }
      if (lease != 0) {
        leases.attach(lease, put.key());
      }
    }
    return before;
  }

  /**
   * Deletes one key.
   *
   * @return the pair that was there, with its value if {@code withValue}; or null
   */
  public @Nullable MvccKeyValue delete(Bytes key, boolean withValue) {
    RevisionRow row = store.newest(key, withValue || readsPrevious());
    if (row == null || row.isTombstone()) {
      return null;
    }
    delete(row);
    return row.kv();
  }

  /**
   * Deletes live keys of {@code keys} in key order, until the step is full.
   *
   * @param selects is asked for each row, which may lack its value, whether to delete it
   * @return the keys that are left for the next step; null if there are none
   */
  public @Nullable KeyRange deleteSome(KeyRange keys, Predicate<RevisionRow> selects) {
    StoreView view = view();
    try (StoreView.Scan scan = view.scan(keys, next, false)) {
      while (scan.next()) {
        RevisionRow row = scan.row();
        if (isStepFull()) {
          return new KeyRange(row.key(), keys.to());
        }
        if (selects.test(row)) {
          delete(
              readsPrevious()
                  ? new RevisionRow(view.withValue(row), row.sub(), row.previous())
                  : row);
        }
      }
    }
    return null;
  }

  private void delete(RevisionRow live) {
    write(MvccKeyValue.tombstone(live.key(), next), live);
    if (live.kv().lease() != 0) {
      leases.detach(live.kv().lease(), live.key());
    }
  }

  /** Appends {@code kv}; {@code old} has its value if the event needs it. */
  private void write(MvccKeyValue kv, @Nullable RevisionRow old) {
    RevisionRow row = new RevisionRow(kv, rows++, old == null ? null : old.revision());
    store.append(row);
    onWrite.accept(kv);
    List<Event> collected = events;
    if (collected != null) {
      Event event = new Event(kv, withPrevious ? previous(row, old) : null);
      collected.add(event);
      eventBytes += event.heapBytes();
      if (eventBytes > limits.eventBytes()) {
        events = null;
      }
    }
  }

  private @Nullable MvccKeyValue previous(RevisionRow row, @Nullable RevisionRow old) {
    if (old != null && old.main() == next) {
      return EventReader.previous(store.view(), row);
    }
    return old == null || old.isTombstone() ? null : old.kv();
  }
}
