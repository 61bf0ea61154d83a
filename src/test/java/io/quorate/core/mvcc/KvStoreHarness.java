package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Drives a {@link KvStore} on a {@link TestDisk} as the node does: it writes in batches, flushes
 * memtables, and takes the hash of a compaction before it removes rows.
 */
public final class KvStoreHarness {
  private static final int PAUSES_PER_CHECKPOINT = 7;

  private final TestDisk disk;
  private final TreeMap<Long, TreeSet<Bytes>> attached = new TreeMap<>();
  private final TreeSet<Long> leases = new TreeSet<>();
  private List<KeyValueHash> hashes = new ArrayList<>();
  private KvStore store;
  private Memtable unwritten;
  private int pauses;
  private long switchedRevision;
  private long switchedCompacted;

  /** A new store on an empty disk. */
  public KvStoreHarness(TestDisk disk) {
    this(disk, KvStore.FIRST_REVISION);
  }

  /** Continues a store that has {@code revision} on its disk, and was never compacted. */
  public KvStoreHarness(TestDisk disk, long revision) {
    this.disk = disk;
    this.store = new KvStore(revision, KvStore.NEVER_COMPACTED, 0);
  }

  /** The result of an operation, and its events. */
  public record Written(KvOpResult result, List<Event> events) {}

  /**
   * Executes {@code op}, which is not a range. It pauses after each row, and some of its pauses
   * have a checkpoint.
   */
  public Written write(KvOp op) {
    return write(op, () -> {});
  }

  /** The same; {@code inPause} sees the store with rows above its revision. */
  public Written write(KvOp op, Runnable inPause) {
    WriteTxn txn = store.beginTxn(new Index(), new WriteLimits(1, Long.MAX_VALUE), kv -> {});
    WriteExecution write = batch(() -> new WriteExecution(txn, op, PairMeter.UNLIMITED));
    KvOpResult result = batch(write::proceed);
    while (result == null) {
      if (++pauses % PAUSES_PER_CHECKPOINT == 0) {
        flush();
      }
      inPause.run();
      result = batch(write::proceed);
    }
    return new Written(result, txn.end().events());
  }

  private <T> T batch(Supplier<T> work) {
    try (DiskView view = disk.openView()) {
      store.beginBatch(view);
      try {
        return work.get();
      } finally {
        store.endBatch();
      }
    }
  }

  /** Runs {@code read} in a view of its own, as for a reader. */
  public <T> T inView(Function<StoreView, T> read) {
    try (DiskView view = disk.openView()) {
      return read.apply(new StoreView(store.memtables(), view));
    }
  }

  /** Executes {@code range} as for a reader. */
  public KvOpResult.Range range(KvOp.Range range) {
    try (DiskView view = disk.openView()) {
      return RangeReader.execute(new StoreView(store.memtables(), view), range);
    }
  }

  /** Executes a transaction of ranges as for a reader. */
  public KvOpResult.Txn read(KvOp.Txn txn) {
    try (DiskView view = disk.openView()) {
      return TxnPlan.read(new StoreView(store.memtables(), view), txn, PairMeter.UNLIMITED);
    }
  }

  /** A part of a range. */
  public RangeReader.Chunk chunk(KvOp.Range range, long limit, long wanted) {
    try (DiskView view = disk.openView()) {
      return RangeReader.chunk(
          new StoreView(store.memtables(), view), range, limit, wanted, Long.MAX_VALUE, true);
    }
  }

  /** A slice of the events. */
  public EventReader.Slice events(long from, long to, long bytesMax) {
    try (DiskView view = disk.openView()) {
      StoreView rows = new StoreView(store.memtables(), view);
      return EventReader.read(
          rows,
          rows.compacted(),
          from,
          to,
          bytesMax,
          Long.MAX_VALUE,
          new EventReader.Wanted(_ -> true, _ -> true));
    }
  }

  /** The hash at {@code revision}, computed from the rows. */
  public KeyValueHash hash(long revision) {
    try (DiskView view = disk.openView()) {
      return KeyValueHash.of(new StoreView(store.memtables(), view), store.compacted(), revision);
    }
  }

  /**
   * The hash at {@code revision} as HashKV returns it: the one that a compaction took there, if any
   * did.
   */
  public KeyValueHash hashKv(long revision) {
    return hashes.stream()
        .filter(hash -> hash.revision() == revision)
        .findFirst()
        .orElseGet(() -> hash(revision));
  }

  /** Compacts, flushes and takes the hash; removes no rows yet. */
  public void compact(long at) {
    long previous = store.compacted();
    store.compact(at);
    flush();
    try (DiskView view = disk.openView()) {
      KeyValueHash.Hasher hasher = KeyValueHash.Hasher.ofCompaction(view, previous, at);
      KeyValueHash hash = null;
      while (hash == null) {
        hash = hasher.step(view, () -> false);
      }
      hashes.add(hash);
    }
  }

  /** Removes some obsolete rows; returns whether none are left. */
  public boolean removeRows(int rowsMax) {
    if (store.compacted() == KvStore.NEVER_COMPACTED) {
      return true;
    }
    boolean all = disk.compact(store.compacted(), rowsMax);
    store.setDiskBytes(disk.bytes());
    return all;
  }

  /** Makes the active memtable immutable, unless there is an immutable one. */
  public void switchMemtable() {
    if (!store.hasImmutableMemtable()) {
      switchedRevision = store.revision();
      switchedCompacted = store.compacted();
      unwritten = store.switchMemtable();
    }
  }

  /** Writes the immutable memtable to disk, if there is one, and keeps it in memory. */
  public void writeImmutable() {
    if (unwritten != null) {
      disk.write(unwritten, switchedRevision, switchedCompacted);
      unwritten = null;
    }
  }

  /** Writes the immutable memtable to disk and drops it, if there is one. */
  public void dropImmutable() {
    if (store.hasImmutableMemtable()) {
      writeImmutable();
      store.dropImmutableMemtable(disk.bytes());
    }
  }

  /** Writes everything to disk. */
  public void flush() {
    dropImmutable();
    switchMemtable();
    dropImmutable();
  }

  /** Flushes, and restarts from the disk. */
  public void restart() {
    flush();
    disk.reopen();
    hashes = new ArrayList<>();
    store = new KvStore(store.revision(), store.compacted(), disk.bytes());
  }

  /** Grants lease {@code id}. */
  public void grant(long id) {
    leases.add(id);
  }

  /** The keys attached to each lease. */
  public TreeMap<Long, TreeSet<Bytes>> attached() {
    return attached;
  }

  /** The store. */
  public KvStore store() {
    return store;
  }

  /** The disk. */
  public TestDisk disk() {
    return disk;
  }

  private final class Index implements LeaseIndex {
    @Override
    public boolean exists(long lease) {
      return leases.contains(lease);
    }

    @Override
    public void attach(long lease, Bytes key) {
      attached.computeIfAbsent(lease, id -> new TreeSet<>()).add(key);
    }

    @Override
    public void detach(long lease, Bytes key) {
      TreeSet<Bytes> keys = attached.get(lease);
      if (keys == null || !keys.remove(key)) {
        throw new IllegalStateException("key " + key + " is not attached to lease " + lease);
      }
      if (keys.isEmpty()) {
        attached.remove(lease);
      }
    }
  }
}
