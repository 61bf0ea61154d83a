package io.quorate.storage.lmdb;

import static io.quorate.storage.lmdb.LmdbGeneration.bytesOf;

import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.MemtableView;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.platform.files.DiskFullException;
import io.quorate.platform.files.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/**
 * The store on disk: the current LMDB environment, and every commit to it. One thread writes
 * checkpoints, removes the rows that {@link Compactor} finds, and switches to a {@link StoreCopy}
 * or a {@link StoreImport}; any thread opens views. Each commit is synced before its call returns,
 * and LMDB's own copy-on-write keeps the last commit whole through a power cut (neither MDB_NOSYNC
 * nor MDB_WRITEMAP is used).
 */
public final class LmdbStore implements AutoCloseable {
  /** How long an open waits for a reader of a store that this process has closed. */
  private static final Duration LAST_READER_WAIT_MAX = Duration.ofSeconds(5);

  private final Path dir;
  private final long mapBytes;
  private volatile LmdbGeneration current;
  private @Nullable StoreMeta meta;
  private volatile long diskBytes;
  private Compactor compactor = new Compactor(CompactionProgress.NONE, false);
  // What findObsolete has found up to which row, and compact has not removed yet.
  private long obsoleteBytes;
  private Revision obsoleteCursor = Revision.START;
  private long installedIndex;
  private volatile Pages pages = new Pages(0, 0, 0);
  private volatile KeyCount keyCount = KeyCount.EMPTY;
  private volatile LongConsumer commitObserver = nanos -> {};
  private volatile Consumer<Optional<Path>> fileObserver = file -> {};
  private volatile ValuePieces.Rule splitting = ValuePieces.Rule.NEVER;
  private volatile BooleanSupplier compresses = () -> false;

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
    Path generation = GenerationDirs.openCurrent(dir);
    LmdbGeneration.awaitClosed(generation, LAST_READER_WAIT_MAX);
    this.current = new LmdbGeneration(generation, mapBytes);
    try {
      try (DiskView view = openView()) {
        readMeta(view);
      }
      diskBytes = new Rollback(this).run();
      countPages();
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

  /** Makes the file of {@link #createFirst} the store in {@code dir}, durably. */
  public static void useFirst(Path dir) throws IOException {
    GenerationDirs.makeCurrent(dir, createFirst(dir).resolveSibling(""));
  }

  /** Whether {@code dir} has no file of any generation, and no store in quarantine. */
  public static boolean isLost(Path dir) throws IOException {
    return GenerationDirs.isLost(dir);
  }

  /** Makes a hard link to {@code file} the store in {@code dir}, which {@link #isLost}, durably. */
  public static void relink(Path dir, Path file) throws IOException {
    Path link = createFirst(dir);
    // The link comes last, so that a crash leaves the store either lost or complete.
    useFirst(dir);
    DurableFile.syncName(Files.createLink(link, file));
    DurableFile.syncName(dir);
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
          if (key.equals(MetaRows.STATE)) {
            meta = StoreMeta.decode(value);
          } else if (key.equals(MetaRows.DISK_BYTES)) {
            diskBytes = value.longAt(0);
          } else if (key.equals(MetaRows.INSTALLED)) {
            installedIndex = value.longAt(0);
          }
          return true;
        });
    keyCount = KeyCount.read(view, meta);
    CompactionProgress stored = MetaRows.compactionProgress(view);
    compactor = new Compactor(stored, meta != null && meta.compacted() > stored.finished());
  }

  /** The metadata of the last checkpoint; null when there was none. */
  public @Nullable StoreMeta meta() {
    return meta;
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
   * A step of a compaction.
   *
   * @param removed how many revisions it has removed
   * @param finished whether all obsolete rows are removed
   */
  public record CompactionStep(int removed, boolean finished) {}

  /** The size of the rows on disk as the quota counts it, in bytes. */
  public long diskBytes() {
    return diskBytes;
  }

  /** The same without what {@link #findObsolete} has found. For the writer's thread. */
  public long countedBytes() {
    return Math.max(0, diskBytes - obsoleteBytes);
  }

  /**
   * The number of keys on disk and in {@code memtables}; empty until {@link #countKeys} has
   * finished. Any thread; reads no row.
   */
  public OptionalLong keyCount(MemtableView memtables) {
    // Read after the memtables were taken, so it includes those that were dropped before.
    KeyCount count = keyCount;
    return count.isComplete()
        ? OptionalLong.of(count.keys() + memtables.keysAddedAfter(count.last()))
        : OptionalLong.empty();
  }

  /**
   * Counts up to {@code rowsMax} more keys, if the store was opened or installed without their
   * number; returns whether all are counted. Writes nothing. For the writer's thread.
   */
  public boolean countKeys(int rowsMax) {
    if (!keyCount.isComplete()) {
      try (DiskView view = openView()) {
        keyCount = keyCount.step(view, rowsMax);
      }
    }
    return keyCount.isComplete();
  }

  /** Forgets the number of keys, durably, before they change without a new revision. */
  void forgetKeyCount() {
    current.write(txn -> {
      new LmdbWriter(current).putTable(txn, SystemTable.META, MetaRows.KEY_COUNT, null);
    });
    keyCount = new KeyCount(0, keyCount.last(), Bytes.EMPTY);
  }

  /** The progress of the physical compaction. */
  public CompactionProgress compactionProgress() {
    return compactor.progress();
  }

  /** Whether a step of the compaction has work to do before it scans revision {@code scanTo}. */
  public boolean canCompactBefore(long scanTo) {
    return compactor.hasWorkBefore(scanTo);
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

  /**
   * The pages of the file, in bytes.
   *
   * @param freeBytes those that no table uses, which a reader may still need
   * @param keyBytes those of the table of keys
   */
  public record Pages(long fileBytes, long freeBytes, long keyBytes) {}

  /** The pages after the last checkpoint or compaction. Any thread. */
  public Pages pages() {
    return pages;
  }

  private void countPages() {
    try (Txn<ByteBuffer> txn = current.env().txnRead()) {
      long keyBytes = bytesOf(current.keys().stat(txn));
      pages = new Pages(current.fileBytes(), current.freeBytes(txn), keyBytes);
    }
  }

  /** About how many bytes of pages a checkpoint of {@code memtable} writes. */
  public long pageBytesFor(Memtable memtable) {
    long[] keys = {0};
    memtable.forEachKey(row -> keys[0]++);
    long[] rowBytes = {0};
    memtable.forEachRevision(row -> rowBytes[0] += row.storedBytes());
    return rowBytes[0] + Math.min(keys[0] * current.pageBytes(), pages.keyBytes());
  }

  /** About how large a defragmented copy would be, in bytes. Any thread. */
  public long copyBytes() {
    return estimate(false);
  }

  /** About how much disk space an import of this store takes, in bytes. Any thread. */
  public long importBytes() {
    return estimate(true);
  }

  private long estimate(boolean sortsKeys) {
    LmdbGeneration generation = retained();
    try (LmdbView view = generation.view()) {
      Stat keys = view.stat(generation.keys());
      Stat revs = view.stat(generation.revs());
      long used =
          bytesOf(keys)
              + bytesOf(revs)
              + bytesOf(view.stat(generation.longKeys()))
              + bytesOf(view.stat(generation.systemTables()));
      // The sorter of an import has a row of the table of keys for each revision.
      long sorted = sortsKeys ? bytesOf(keys) / Math.max(1, keys.entries) * revs.entries : 0;
      // Pages may be far from full. A copy fills them, and has each byte at most twice.
      return Math.min(used, 2 * diskBytes) + Math.min(sorted, diskBytes);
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

  /**
   * Sets the observer of the store's file, which is called now and whenever another file replaces
   * it, on the writer's thread. It gets no file while the store has applied no entry.
   */
  public void observeFile(Consumer<Optional<Path>> observer) {
    fileObserver = observer;
    announceFile();
  }

  /** Sets the rule for large values. */
  public void splitValues(ValuePieces.Rule rule) {
    splitting = rule;
  }

  /**
   * Once {@code isAgreed}, checkpoints declare that rows may be compressed, also before any is. A
   * restore knows by this that it may compress what it adds to a copy of the store.
   */
  public void allowCompression(BooleanSupplier isAgreed) {
    compresses = isAgreed;
  }

  private void announceFile() {
    boolean hasState = meta != null && meta.appliedIndex() > 0;
    fileObserver.accept(hasState ? Optional.of(current.file()) : Optional.empty());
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
   * @throws DiskFullException if it does not fit; nothing has changed then
   */
  public long writeCheckpoint(Memtable memtable, StoreMeta state) {
    LmdbGeneration into = current;
    LmdbWriter writer = new LmdbWriter(into);
    if (compresses.getAsBoolean()) {
      writer.allowCompression();
    }
    long bytes = diskBytes + memtable.countedBytes();
    KeyCount count = keyCount.plus(memtable);
    into.write(
        txn -> {
          writer.putMemtable(txn, memtable, splitting);
          writer.putState(txn, state);
          writer.putMeta(txn, MetaRows.DISK_BYTES, Bytes.ofLong(bytes));
          writer.putTable(txn, SystemTable.META, MetaRows.KEY_COUNT, count.rowFor(state));
        },
        commitObserver);
    keyCount = count;
    meta = state;
    diskBytes = bytes;
    countPages();
    GenerationDirs.sweep(dir, into.dir());
    return countedBytes();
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
    into.write(txn -> {
      members.forEach(member -> writer.putTable(txn, SystemTable.MEMBER, member, null));
      writer.putMemtable(txn, memtable, ValuePieces.Rule.NEVER);
      writer.putState(txn, state);
      writer.putTable(txn, SystemTable.META, MetaRows.KEY_COUNT, keyCount.rowFor(state));
      // This store was not installed from a leader's snapshot, even if the one that it is a
      // copy of
      // was.
      writer.putTable(txn, SystemTable.META, MetaRows.INSTALLED, null);
    });
    meta = state;
    installedIndex = 0;
  }

  /**
   * Removes the revisions above {@code revision}, which is not compacted, and their times. Leases
   * and users stay as they are. Only for a store that no member uses.
   */
  public void rewind(long revision) {
    new Rollback(this).lowerRevision(revision);
    try (DiskView view = openView()) {
      readMeta(view);
    }
    diskBytes = new Rollback(this).run();
  }

  /** Removes all rows of {@code table}. Only for a store that no member uses. */
  public void clear(SystemTable table) {
    LmdbWriter writer = new LmdbWriter(current);
    try (DiskView view = openView()) {
      current.write(txn ->
          view.scan(
              table,
              Bytes.EMPTY,
              (key, _) -> {
                writer.putTable(txn, table, key, null);
                return true;
              }));
    }
  }

  /**
   * Declares the log lost, durably: the next start begins a new one after this store, as after a
   * snapshot that was just installed. Only for a sole member.
   */
  public void detachFromLog() {
    long applied = Objects.requireNonNull(meta, "the store has no checkpoint").appliedIndex();
    current.write(txn -> {
      new LmdbWriter(current).putMeta(txn, MetaRows.INSTALLED, Bytes.ofLong(applied));
    });
    installedIndex = applied;
  }

  /**
   * Finds some of the rows that a compaction at {@code at} makes obsolete, or removes some in one
   * synced transaction. A checkpoint with that compact revision must have been written.
   *
   * @param rowsMax how many rows to remove at most
   */
  public CompactionStep compact(long at, int rowsMax) {
    return compact(at, Long.MAX_VALUE, rowsMax);
  }

  /** The same, but only what the writes up to revision {@code scanTo} have made obsolete. */
  public CompactionStep compact(long at, long scanTo, int rowsMax) {
    StoreMeta state = meta;
    Check.that(state != null && state.compacted() >= at, "compaction before its checkpoint");
    Compactor.Removal removal = compactor.next(current, at, scanTo, rowsMax).orElse(null);
    if (removal == null) {
      return new CompactionStep(0, false);
    }
    LmdbWriter writer = new LmdbWriter(current);
    long bytes = Math.max(0, diskBytes - removal.countedBytes());
    current.write(
        txn -> {
          removal.write(writer, txn);
          writer.putMeta(txn, MetaRows.DISK_BYTES, Bytes.ofLong(bytes));
        },
        commitObserver);
    compactor.committed(removal);
    diskBytes = bytes;
    countPages();
    boolean isFinished = removal.progress().finished() == at;
    obsoleteBytes = isFinished ? 0 : Math.max(0, obsoleteBytes - removal.countedBytes());
    return new CompactionStep(removal.rows().size(), isFinished);
  }

  /**
   * Removes compacted {@code rows} without reading them, in one synced transaction. A later row of
   * its key must have superseded each. Only for a store that no member uses.
   *
   * @param countedBytes what they count against the quota
   */
  public void removeSuperseded(List<Revision> rows, long countedBytes) {
    LmdbWriter writer = new LmdbWriter(current);
    long bytes = Math.max(0, diskBytes - countedBytes);
    current.write(txn -> {
      writer.removeRevisions(txn, rows);
      writer.putMeta(txn, MetaRows.DISK_BYTES, Bytes.ofLong(bytes));
    });
    diskBytes = bytes;
    countPages();
  }

  /**
   * Finds some of the rows that {@link #compact} will remove, and takes them out of {@link
   * #countedBytes}; returns whether all are found. Writes nothing.
   */
  public boolean findObsolete(long at, int rowsMax) {
    CompactionProgress removed = compactor.progress();
    Revision from = Collections.max(List.of(obsoleteCursor, removed.cursor()));
    Compactor.Slice slice =
        Compactor.scan(current, new CompactionProgress(removed.finished(), from), at, at, rowsMax);
    boolean isFinished = slice.progress().finished() == at;
    obsoleteBytes += slice.countedBytes();
    obsoleteCursor = isFinished ? Revision.firstOf(at + 1) : slice.progress().cursor();
    return isFinished;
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
   *
   * @throws DiskFullException if that does not fit; the copy is deleted then
   */
  public void finishDefragmentation(Path copied) throws IOException {
    LmdbGeneration next = new LmdbGeneration(copied, mapBytes);
    LmdbGeneration old = current;
    try (LmdbView view = retained().view()) {
      new LmdbWriter(next).catchUp(view);
    } catch (DiskFullException e) {
      next.release();
      GenerationDirs.free(copied);
      throw e;
    }
    GenerationDirs.makeCurrent(dir, copied);
    current = next;
    countPages();
    announceFile();
    old.replaced();
  }

  /** The imports next to this store, one of which may then be {@linkplain #install installed}. */
  public StoreImports imports() {
    return new StoreImports(dir, mapBytes);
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
    obsoleteBytes = 0;
    obsoleteCursor = Revision.START;
    try (DiskView view = openView()) {
      readMeta(view);
    }
    countPages();
    announceFile();
    old.replaced();
  }

  @Override
  public void close() {
    current.release();
  }
}
