package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.base.EtcdError;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The key-value store as its writer sees it. It owns the memtables and the current revision, and is
 * used by one thread, the one that applies the log.
 *
 * <p>Invariants: {@code compacted <= revision}; each write transaction that changes anything raises
 * the revision by exactly one; all rows in the immutable memtable precede those in the active one;
 * only the open write transaction has rows above the revision. The immutable memtable is dropped
 * only when all of it is durable on disk.
 */
public final class KvStore {
  /** The revision of an empty store. */
  public static final long FIRST_REVISION = 1;

  /** The value of {@link #compacted} before the first compaction. */
  public static final long NEVER_COMPACTED = -1;

  private long epoch;
  private long revision;
  private long compacted;
  private long diskBytes;
  private Memtable activeMemtable = new Memtable();
  private @Nullable Memtable immutable;
  private @Nullable DiskView disk;
  private boolean readsPrevious = true;

  /**
   * A store that continues from a checkpoint.
   *
   * @param revision the newest revision on disk
   * @param compacted the compact revision, or {@link #NEVER_COMPACTED}
   * @param diskBytes what the rows on disk count against the quota, in bytes
   */
  public KvStore(long revision, long compacted, long diskBytes) {
    this.revision = revision;
    this.compacted = compacted;
    this.diskBytes = diskBytes;
  }

  /** Opens the disk for the reads of a batch of writes; {@link #endBatch} must follow. */
  public void beginBatch(DiskView view) {
    Check.that(disk == null, "a batch is already open");
    disk = view;
  }

  /** Sets whether the events of transactions that begin from now on have their previous pairs. */
  public void readPrevious(boolean isWanted) {
    readsPrevious = isWanted;
  }

  boolean readsPrevious() {
    return readsPrevious;
  }

  /** Ends the batch; the caller may close its view then. */
  public MemtableView endBatch() {
    disk = null;
    return memtables();
  }

  /** The current state of the memtables, for readers. */
  public MemtableView memtables() {
    Memtable below = immutable;
    return new MemtableView(
        epoch,
        revision,
        compacted,
        activeMemtable.layer(),
        below == null ? MemtableView.Layer.EMPTY : below.layer());
  }

  /** The newest revision. */
  public long revision() {
    return revision;
  }

  /** The compact revision, or {@link #NEVER_COMPACTED}. */
  public long compacted() {
    return compacted;
  }

  /** What all rows on disk and in memory count against the quota, in bytes. */
  public long countedBytes() {
    Memtable below = immutable;
    return diskBytes + activeMemtable.countedBytes() + (below == null ? 0 : below.countedBytes());
  }

  /** Compaction has removed rows; those left on disk count {@code bytes} against the quota. */
  public void setDiskBytes(long bytes) {
    diskBytes = bytes;
  }

  /** The memtable that takes writes. */
  public Memtable activeMemtable() {
    return activeMemtable;
  }

  /** An estimate of the heap that both memtables take, in bytes. */
  public long memtablesHeapBytes() {
    Memtable below = immutable;
    return activeMemtable.heapBytes() + (below == null ? 0 : below.heapBytes());
  }

  /** Whether an immutable memtable waits for its checkpoint. */
  public boolean hasImmutableMemtable() {
    return immutable != null;
  }

  /**
   * Makes the active memtable immutable and opens a new one. There must be no immutable memtable.
   */
  public Memtable switchMemtable() {
    Check.that(immutable == null, "the immutable memtable is not on disk yet");
    Memtable full = activeMemtable;
    immutable = full;
    activeMemtable = new Memtable();
    epoch++;
    return full;
  }

  /**
   * Drops the immutable memtable, which is durable on disk; the rows there count {@code bytes}
   * against the quota.
   */
  public void dropImmutableMemtable(long bytes) {
    Check.that(immutable != null, "there is no immutable memtable");
    immutable = null;
    diskBytes = bytes;
    epoch++;
  }

  /**
   * Makes {@code at} the compact revision; rows are removed later.
   *
   * @throws io.quorate.base.EtcdException {@code COMPACTED} or {@code FUTURE_REV}
   */
  public void compact(long at) {
    if (at <= compacted) {
      throw EtcdError.COMPACTED.exception();
    }
    if (at > revision) {
      throw EtcdError.FUTURE_REV.exception();
    }
    compacted = at;
  }

  /** Continues at the later revision {@code first} with the same keys, and compacts there. */
  public void skipTo(long first) {
    Check.that(first > revision, "revision %d follows %d", first, revision);
    revision = first;
    compacted = first;
  }

  /** A view for reads of the writing thread; valid until the next write. */
  public StoreView view() {
    return view(() -> {});
  }

  /** The same with a monitor of long reads. */
  StoreView view(Runnable monitor) {
    return new StoreView(memtables(), openDisk(), monitor);
  }

  /**
   * Opens a write transaction; one at a time. It may last for several batches.
   *
   * @param onWrite is told each pair that it writes, tombstones included
   */
  public WriteTxn beginTxn(LeaseIndex leases, WriteLimits limits, Consumer<MvccKeyValue> onWrite) {
    return new WriteTxn(this, leases, limits, onWrite);
  }

  /** Sets a row of a system table, or removes it when {@code value} is null. */
  public void putTable(SystemTable table, Bytes key, @Nullable Bytes value) {
    activeMemtable.putTable(table, key, value);
  }

  /**
   * The newest row of {@code key}, or null; it may lack its value unless {@code withValue}. A
   * tombstone below the compact revision is treated as removed: members remove it at different
   * times, and the rows that follow it must be the same on all.
   */
  @Nullable RevisionRow newest(Bytes key, boolean withValue) {
    RevisionRow row = activeMemtable.keys().get(key);
    Memtable below = immutable;
    if (row == null && below != null) {
      row = below.keys().get(key);
    }
    if (row == null) {
      row = openDisk().newest(key, withValue);
    }
    return row != null && row.isTombstone() && row.main() < compacted ? null : row;
  }

  void append(RevisionRow row) {
    activeMemtable.put(row);
  }

  void advance(long to) {
    Check.that(to == revision + 1, "revision %d follows %d", to, revision);
    revision = to;
  }

  private DiskView openDisk() {
    return java.util.Objects.requireNonNull(disk, "no batch is open");
  }
}
