package io.quorate.storage.lmdb;

import io.quorate.base.ByteReader;
import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.StoreMeta;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Txn;

/**
 * The store on disk. One thread writes checkpoints, compacts and completes defragmentations; any
 * thread opens views. Each commit is synced before its call returns, and LMDB's own copy-on-write
 * keeps the last commit whole through a power cut (neither MDB_NOSYNC nor MDB_WRITEMAP is used).
 */
public final class LmdbStore implements AutoCloseable {
  /**
   * The progress of the physical compaction.
   *
   * @param finished the revision of the last compaction whose rows are all removed
   * @param cursor the revision from which the next step scans
   */
  public record CompactionProgress(long finished, Revision cursor) {
    static final CompactionProgress NONE = finishedAt(KvStore.NEVER_COMPACTED);

    /** The next compaction begins with {@code finished}, whose tombstones this one has kept. */
    static CompactionProgress finishedAt(long finished) {
      return new CompactionProgress(finished, Revision.firstOf(Math.max(0, finished)));
    }

    static CompactionProgress decode(Bytes bytes) {
      ByteReader in = new ByteReader(bytes);
      return new CompactionProgress(in.getLong(), new Revision(in.getLong(), in.getInt()));
    }

    /** This progress, from the beginning of the cursor's transaction on. */
    CompactionProgress rewound() {
      return new CompactionProgress(finished, Revision.firstOf(cursor.main()));
    }

    Bytes encode() {
      return new ByteWriter(20)
          .putLong(finished)
          .putLong(cursor.main())
          .putInt(cursor.sub())
          .toBytes();
    }
  }

  static final Bytes META_STATE = Bytes.utf8("state");
  static final Bytes META_DISK_BYTES = Bytes.utf8("disk-bytes");
  static final Bytes META_INSTALLED = Bytes.utf8("installed");
  static final Bytes META_COMPACTION = Bytes.utf8("compaction");

  private final Path dir;
  private final long mapBytes;
  private volatile LmdbGeneration current;
  private @Nullable StoreMeta meta;
  private long diskBytes;
  private CompactionProgress compactionProgress = CompactionProgress.NONE;
  private long compactingAt;
  private long installedIndex;
  private volatile LongConsumer commitObserver = nanos -> {};

  /**
   * Opens the store in {@code dir}, an existing directory, or creates it there. Removes the rows of
   * an entry that the last process did not finish.
   *
   * @param mapBytes the address space to reserve, which bounds the size; see {@link AddressSpace}
   * @throws IOException when the directory cannot be read or written
   */
  public LmdbStore(Path dir, long mapBytes) throws IOException {
    this.dir = dir;
    this.mapBytes = mapBytes;
    this.current = new LmdbGeneration(GenerationDirs.openCurrent(dir), mapBytes);
    try {
      try (DiskView view = openView()) {
        readMeta(view);
      }
      diskBytes = new Rollback(this).run();
    } catch (RuntimeException e) {
      close();
      throw e;
    }
    GenerationDirs.opened(dir, current.dir());
  }

  /** The current generation. For the writer's thread. */
  LmdbGeneration generation() {
    return current;
  }

  /** Whether {@code dir} has a store. */
  public static boolean exists(Path dir) {
    return GenerationDirs.hasCurrent(dir);
  }

  /**
   * Begins a store in {@code dir}, which has none; returns the path for a copy of a store's file.
   */
  public static Path createFirst(Path dir) throws IOException {
    return GenerationDirs.createFirst(dir);
  }

  /** Removes the store in {@code dir}, which must not be open. */
  public static void discard(Path dir) throws IOException {
    GenerationDirs.discard(dir);
  }

  /** The file of the store in {@code dir}, which {@link SnapshotFile} reads if it is not open. */
  public static Path file(Path dir) throws IOException {
    return GenerationDirs.dataFile(GenerationDirs.current(dir));
  }

  private void readMeta(DiskView view) {
    view.scan(
        SystemTable.META,
        Bytes.EMPTY,
        (key, value) -> {
          if (key.equals(META_STATE)) {
            meta = StoreMeta.decode(value);
          } else if (key.equals(META_DISK_BYTES)) {
            diskBytes = value.longAt(0);
          } else if (key.equals(META_INSTALLED)) {
            installedIndex = value.longAt(0);
          } else if (key.equals(META_COMPACTION)) {
            compactionProgress = CompactionProgress.decode(value);
          }
          return true;
        });
  }

  /** The metadata of the last checkpoint; null when there was none. */
  public @Nullable StoreMeta meta() {
    return meta;
  }

  static StoreImport.TableRow installedMark(long index) {
    return new StoreImport.TableRow(META_INSTALLED, Bytes.ofLong(index));
  }

  /**
   * Whether the store holds just the snapshot that it was installed from. Then the log may end
   * before it, if a crash came between installing the snapshot and resetting the log.
   */
  public boolean isJustInstalled() {
    StoreMeta state = meta;
    return state != null && installedIndex != 0 && state.appliedIndex() == installedIndex;
  }

  /**
   * The metadata of a view.
   *
   * @param meta that of its checkpoint
   * @param compactionFinished the revision up to which compaction has removed all obsolete rows, or
   *     {@link KvStore#NEVER_COMPACTED}
   * @param unfinished whether the checkpoint is in the middle of an entry. It then has rows above
   *     its revision, and its keys of leases include their changes
   */
  public record DiskState(StoreMeta meta, long compactionFinished, boolean unfinished) {}

  /** The metadata of {@code view}; null if nothing was ever written. */
  public static @Nullable DiskState stateOf(DiskView view) {
    Map<Bytes, Bytes> rows = new TreeMap<>();
    view.scan(SystemTable.META, Bytes.EMPTY, (key, value) -> rows.put(key, value) == null);
    Bytes state = rows.get(META_STATE);
    Bytes progress = rows.get(META_COMPACTION);
    long finished =
        progress == null ? KvStore.NEVER_COMPACTED : CompactionProgress.decode(progress).finished();
    return state == null
        ? null
        : new DiskState(StoreMeta.decode(state), finished, StoreMeta.isUnfinished(state));
  }

  /**
   * A step of a compaction.
   *
   * @param removed how many revisions it has removed
   * @param finished whether all obsolete rows are removed
   */
  public record CompactionStep(int removed, boolean finished) {}

  /** What the rows on disk count against the quota, in bytes. */
  public long diskBytes() {
    return diskBytes;
  }

  /** The progress of the physical compaction. */
  public CompactionProgress compactionProgress() {
    return compactionProgress;
  }

  /** The size of the file, without space that LMDB has never used, in bytes. Any thread. */
  public long fileBytes() {
    LmdbGeneration generation = retained();
    try {
      return generation.fileBytes();
    } finally {
      generation.release();
    }
  }

  /** How many views are open. Any thread. */
  public int openViews() {
    return current.openViews();
  }

  /**
   * Sets the observer that gets the duration of each commit, in nanoseconds, on the writer's
   * thread.
   */
  public void observeCommits(LongConsumer observer) {
    commitObserver = observer;
  }

  private void commit(Txn<ByteBuffer> txn) {
    long begin = System.nanoTime();
    txn.commit();
    commitObserver.accept(System.nanoTime() - begin);
  }

  /** Opens a view of the newest commit; waits when all reader slots are taken. Any thread. */
  public DiskView openView() {
    return retained().view();
  }

  private LmdbGeneration retained() {
    while (true) {
      LmdbGeneration generation = current;
      if (generation.retain()) {
        return generation;
      }
      Check.that(generation != current, "the store is closed");
    }
  }

  /**
   * Writes a checkpoint in one synced transaction.
   *
   * @return what the rows on disk then count against the quota, in bytes
   */
  public long writeCheckpoint(Memtable memtable, StoreMeta state) {
    LmdbGeneration into = current;
    LmdbWriter writer = new LmdbWriter(into);
    long bytes = diskBytes + memtable.countedBytes();
    try (Txn<ByteBuffer> txn = into.env().txnWrite()) {
      writer.putMemtable(txn, memtable);
      writer.putState(txn, state);
      writer.putMeta(txn, META_DISK_BYTES, Bytes.ofLong(bytes));
      commit(txn);
    }
    meta = state;
    diskBytes = bytes;
    return bytes;
  }

  /**
   * Makes this the store of another cluster, in one synced transaction: replaces the metadata and
   * the members, and keeps keys and leases.
   *
   * @param memtable holds the new members, and no keys
   * @param state the new metadata; its revision is not below the present one
   */
  public void replaceMembership(Memtable memtable, StoreMeta state) {
    LmdbGeneration into = current;
    LmdbWriter writer = new LmdbWriter(into);
    List<Bytes> members = new ArrayList<>();
    try (DiskView view = openView()) {
      view.scan(SystemTable.MEMBER, Bytes.EMPTY, (key, value) -> members.add(key));
    }
    try (Txn<ByteBuffer> txn = into.env().txnWrite()) {
      members.forEach(member -> writer.putTable(txn, SystemTable.MEMBER, member, null));
      writer.putMemtable(txn, memtable);
      writer.putState(txn, state);
      // This store was not installed from a leader's snapshot, even if the one that it is a copy of
      // was.
      writer.putTable(txn, SystemTable.META, META_INSTALLED, null);
      txn.commit();
    }
    meta = state;
    installedIndex = 0;
  }

  /**
   * Declares the log lost, durably: the next start begins a new one after this store, as after a
   * snapshot that was just installed. Only for a sole member.
   */
  public void detachFromLog() {
    long applied = Objects.requireNonNull(meta, "the store has no checkpoint").appliedIndex();
    try (Txn<ByteBuffer> txn = current.env().txnWrite()) {
      new LmdbWriter(current).putMeta(txn, META_INSTALLED, Bytes.ofLong(applied));
      txn.commit();
    }
    installedIndex = applied;
  }

  /**
   * Removes some of the rows that a compaction at {@code at} makes obsolete, in one synced
   * transaction. A checkpoint with that compact revision must have been written.
   *
   * @param rowsMax how many rows to remove at most
   */
  public CompactionStep compact(long at, int rowsMax) {
    StoreMeta state = meta;
    Check.that(state != null && state.compacted() >= at, "compaction before its checkpoint");
    if (at != compactingAt) {
      // An earlier compaction may have stopped within its own revision, whose tombstones it kept.
      compactionProgress = compactionProgress.rewound();
      compactingAt = at;
    }
    Compactor.Slice slice = new Compactor(current).slice(compactionProgress, at, rowsMax);
    CompactionProgress next = slice.progress();
    if (slice.removed() == 0 && next.finished() != at) {
      // After a restart these rows are scanned again.
      compactionProgress = next;
      return new CompactionStep(0, false);
    }
    LmdbWriter writer = new LmdbWriter(current);
    long bytes = Math.max(0, diskBytes - slice.countedBytes());
    try (Txn<ByteBuffer> txn = current.env().txnWrite()) {
      slice.remove(txn);
      writer.putMeta(txn, META_DISK_BYTES, Bytes.ofLong(bytes));
      writer.putMeta(txn, META_COMPACTION, next.rewound().encode());
      commit(txn);
    }
    diskBytes = bytes;
    compactionProgress = next;
    return new CompactionStep(slice.removed(), next.finished() == at);
  }

  /**
   * Begins a defragmentation: a copy of the newest commit beside the current generation. Any
   * thread, one at a time. The writer continues, but must not compact until {@link
   * #finishDefragmentation}.
   */
  public StoreCopy beginDefragmentation() throws IOException {
    return StoreCopy.begin(retained(), dir, mapBytes);
  }

  /** Opens a snapshot of the newest commit. Any thread. */
  public SnapshotPages openSnapshot() throws IOException {
    while (true) {
      LmdbGeneration generation = retained();
      try {
        return SnapshotPages.open(generation);
      } catch (NoSuchFileException e) {
        if (generation == current) {
          throw e;
        }
        // Another generation has just replaced it.
      }
    }
  }

  /**
   * Completes a defragmentation: copies what the copy still lacks, and makes the copy the current
   * generation. Called by the writer's thread.
   */
  public void finishDefragmentation(Path copied) throws IOException {
    LmdbGeneration next = new LmdbGeneration(copied, mapBytes);
    LmdbGeneration old = current;
    try (LmdbView view = retained().view()) {
      new LmdbWriter(next).catchUp(view);
    }
    GenerationDirs.makeCurrent(dir, copied);
    current = next;
    old.replaced();
    GenerationDirs.removeOthers(dir, copied);
  }

  /**
   * Begins to import a store beside this one; discards a suspended import. Any thread, one at a
   * time.
   */
  public StoreImport beginImport() throws IOException {
    return new StoreImport(GenerationDirs.createImport(dir), mapBytes, Revision.START);
  }

  /**
   * An import that was suspended, perhaps by the end of the process.
   *
   * @param index the applied index of its snapshot
   * @param lastRevision the revision of its last row
   */
  public record SuspendedImport(long index, Revision lastRevision) {}

  /**
   * The suspended import; null if there is none that can be resumed. Any thread, while no import is
   * open.
   */
  public @Nullable SuspendedImport suspendedImport() throws IOException {
    Path partial = GenerationDirs.partialImport(dir);
    if (partial == null) {
      return null;
    }
    LmdbGeneration generation = new LmdbGeneration(partial, mapBytes);
    try {
      generation.retain();
      try (LmdbView view = generation.view()) {
        StoreMeta state = view.storeMeta();
        Revision last = view.lastRevision();
        return state == null || last == null
            ? null
            : new SuspendedImport(state.appliedIndex(), last);
      }
    } finally {
      generation.release();
    }
  }

  /**
   * Resumes a suspended import. Any thread, while no import is open.
   *
   * @param last the revision of its last row, as in {@link #suspendedImport}
   * @throws IllegalStateException when that is no longer its last row
   */
  public StoreImport resumeImport(Revision last) throws IOException {
    SuspendedImport held = suspendedImport();
    Path partial = GenerationDirs.partialImport(dir);
    if (held == null || partial == null || !held.lastRevision().equals(last)) {
      throw new IllegalStateException("no import ends at " + last);
    }
    return new StoreImport(partial, mapBytes, last);
  }

  /** Discards a suspended import. Any thread, while no import is open. */
  public void discardImport() throws IOException {
    GenerationDirs.removePartial(dir);
  }

  /**
   * Replaces the whole store by an imported one, which is finished. This is atomic: a crash leaves
   * one or the other. Called by the writer's thread.
   *
   * @param imported the import; it is empty afterwards
   */
  public void install(StoreImport imported) throws IOException {
    LmdbGeneration old = current;
    Path adopted = GenerationDirs.adopt(dir, imported.dir(), old.dir());
    LmdbGeneration next = new LmdbGeneration(adopted, mapBytes);
    GenerationDirs.makeCurrent(dir, adopted);
    current = next;
    meta = null;
    diskBytes = 0;
    compactionProgress = CompactionProgress.NONE;
    try (DiskView view = openView()) {
      readMeta(view);
    }
    old.replaced();
    GenerationDirs.removeOthers(dir, adopted);
  }

  @Override
  public void close() {
    current.release();
  }
}
