package io.quorate.storage.lmdb;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.lmdbjava.DbiFlags.MDB_CREATE;
import static org.lmdbjava.EnvFlags.MDB_NOLOCK;
import static org.lmdbjava.EnvFlags.MDB_NOMETASYNC;
import static org.lmdbjava.EnvFlags.MDB_NORDAHEAD;
import static org.lmdbjava.EnvFlags.MDB_NOSUBDIR;
import static org.lmdbjava.EnvFlags.MDB_NOSYNC;
import static org.lmdbjava.EnvFlags.MDB_NOTLS;
import static org.lmdbjava.EnvFlags.MDB_RDONLY_ENV;

import io.quorate.platform.files.DiskFullException;
import io.quorate.platform.files.FileSpace;
import io.quorate.platform.files.LockLocation;
import io.quorate.platform.files.MappedFiles;
import io.quorate.platform.files.Volume;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Dbi;
import org.lmdbjava.DbiFlagSet;
import org.lmdbjava.Env;
import org.lmdbjava.EnvFlags;
import org.lmdbjava.EnvInfo;
import org.lmdbjava.LmdbNativeException;
import org.lmdbjava.Stat;
import org.lmdbjava.Txn;

/**
 * One LMDB environment with its tables and its pool of read transactions. Defragmentation replaces
 * a generation by a smaller one; the old one closes with its last reader.
 */
final class LmdbGeneration {
  /** The most views that may be open at once. */
  static final int READERS_MAX = 126;

  /** The most snapshots that may be read at once. */
  static final int SNAPSHOTS_MAX = 16;

  private static final String REVS = "revs";

  /** The key of table {@code revs} in LMDB's table of tables. */
  private static final ByteBuffer REVS_KEY =
      ByteBuffer.allocateDirect(REVS.length()).put(REVS.getBytes(StandardCharsets.US_ASCII)).flip();

  /** Reader slots of LMDB for compaction, for a defragmentation, and for the search for damage. */
  private static final int SPARE_READERS = 3;

  /** LMDB alternates between two meta pages. */
  private static final int META_PAGES = 2;

  /** What LMDB returns if only a part of a write had room, and for failing devices. */
  private static final int EIO = 5;

  /** Below this free space, in bytes, {@link #EIO} means a full disk. */
  private static final long FULL_BYTES_MAX = 32L << 20;

  /** More than a transaction adds to the file, in bytes. */
  private static final long GROWTH_BYTES_MAX = 4L << 30;

  /** All that are open, so that the simulator can close those of a process that has crashed. */
  static final Set<LmdbGeneration> OPEN = ConcurrentHashMap.newKeySet();

  /** Changes the store within a transaction. */
  interface Change<E extends Exception> {
    void writeTo(Txn<ByteBuffer> txn) throws E;
  }

  private final Path dir;
  private final Env<ByteBuffer> env;
  private final int pageBytes;
  private final boolean isOnXfs;
  private final Dbi<ByteBuffer> tables;
  private final Dbi<ByteBuffer> keys;
  private final Dbi<ByteBuffer> revs;
  private final Dbi<ByteBuffer> longKeys;
  private final Dbi<ByteBuffer> systemTables;
  private final ConcurrentLinkedDeque<LmdbView> idle = new ConcurrentLinkedDeque<>();
  private final Semaphore slots = new Semaphore(READERS_MAX);
  private final Semaphore snapshotSlots = new Semaphore(SNAPSHOTS_MAX);
  private final AtomicInteger references = new AtomicInteger(1); // the store itself holds one
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
  // The deleted file, once another generation has replaced this one.
  private volatile @Nullable FileChannel replaced;
  private volatile boolean deletesOnClose;

  /** Opens a generation in which each commit is durable when it returns. */
  LmdbGeneration(Path dir, long mapBytes) {
    this(dir, mapBytes, MDB_NOTLS, MDB_NORDAHEAD);
  }

  /** Opens a generation for an import: a crash may lose the last commit, and no more. */
  static LmdbGeneration openForImport(Path dir, long mapBytes) {
    return new LmdbGeneration(dir, mapBytes, MDB_NOTLS, MDB_NORDAHEAD, MDB_NOMETASYNC);
  }

  /** Opens a generation that nobody uses before a final sync. */
  static LmdbGeneration openForBuild(Path dir, long mapBytes) {
    return new LmdbGeneration(dir, mapBytes, MDB_NOTLS, MDB_NORDAHEAD, MDB_NOSYNC);
  }

  /** Opens a single file read-only; nobody may write it. */
  static LmdbGeneration openReadOnly(Path file, long mapBytes) {
    return new LmdbGeneration(
        file, mapBytes, MDB_NOTLS, MDB_NORDAHEAD, MDB_RDONLY_ENV, MDB_NOLOCK, MDB_NOSUBDIR);
  }

  /**
   * Waits for the readers that keep an earlier environment in {@code dir} open. LMDB allows one in
   * a process: a late close would free the reader slots of the next one. An environment that is
   * still in use after {@code limit} therefore stays open for good.
   */
  static void awaitClosed(Path dir, Duration limit) {
    for (LmdbGeneration earlier : OPEN) {
      if (earlier.dir.equals(dir)
          && !earlier.closed.copy().completeOnTimeout(false, limit.toNanos(), NANOSECONDS).join()
          && !earlier.retain()) {
        earlier.closed.join();
      }
    }
  }

  private LmdbGeneration(Path dir, long mapBytes, EnvFlags... flags) {
    NativeLibraries.load(dir.toAbsolutePath().resolveSibling(""));
    this.dir = dir;
    this.env = openEnv(dir, mapBytes, flags);
    this.pageBytes = env.stat().pageSize;
    this.isOnXfs = !env.isReadOnly() && Volume.typeOf(dir).equals("xfs");
    boolean opened = false;
    // One transaction for all, since each commit is synced.
    try (Txn<ByteBuffer> txn = env.isReadOnly() ? env.txnRead() : env.txnWrite()) {
      if (!env.isReadOnly()) {
        confirm(GenerationDirs.dataFile(dir));
      }
      env.readerCheck();
      this.tables = env.dbiBuilder().unnamed().nativeComparator().txn(txn).open();
      this.keys = openDbi(txn, "keys");
      this.revs = openDbi(txn, REVS);
      this.longKeys = openDbi(txn, "long");
      this.systemTables = openDbi(txn, "small");
      txn.commit();
      opened = true;
      OPEN.add(this);
    } catch (LmdbNativeException e) {
      throw named(e);
    } finally {
      if (!opened) {
        closeEnv();
      }
    }
  }

  private static Env<ByteBuffer> openEnv(Path dir, long mapBytes, EnvFlags... flags) {
    Path file = GenerationDirs.dataFile(dir);
    boolean isReadOnly = List.of(flags).contains(MDB_RDONLY_ENV);
    try {
      return AddressSpace.open(
          isReadOnly ? mapBytes : MappedFiles.prepare(file, mapBytes),
          file.toFile().length(),
          size -> {
            Env.Builder<ByteBuffer> env =
                Env.builder(BufferProxies.proxy())
                    .mapSize(size)
                    .maxDbs(4)
                    .maxReaders(READERS_MAX + SNAPSHOTS_MAX + SPARE_READERS)
                    .flags(flags);
            return isReadOnly ? env.open(dir) : LockLocation.open(file, env::open);
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
  }

  private void closeEnv() {
    if (!MappedFiles.ARE_PINNED || env.isClosed() || env.isReadOnly()) {
      env.close();
      return;
    }
    long usedBytes = fileBytes();
    env.close();
    if (deletesOnClose) {
      GenerationDirs.remove(dir);
    } else if (usedBytes > 0) {
      MappedFiles.trim(GenerationDirs.dataFile(dir), usedBytes);
    }
  }

  /**
   * Makes {@code change} in one transaction.
   *
   * @throws DiskFullException if it does not fit. The store is unchanged then, and its file is no
   *     longer than before, so the change can be repeated
   */
  <E extends Exception> void write(Change<E> change) throws E {
    write(change, nanos -> {});
  }

  /** The same; {@code onCommit} gets the duration of the commit, in nanoseconds. */
  <E extends Exception> void write(Change<E> change, LongConsumer onCommit) throws E {
    extendOnXfs(GROWTH_BYTES_MAX);
    try (Txn<ByteBuffer> txn = env.txnWrite()) {
      change.writeTo(txn);
      long begin = System.nanoTime();
      txn.commit();
      onCommit.accept(System.nanoTime() - begin);
    } catch (LmdbNativeException e) {
      RuntimeException failure = named(e);
      if (failure instanceof DiskFullException) {
        confirm(file());
      }
      throw failure;
    } finally {
      extendOnXfs(0);
    }
  }

  /**
   * Ends the file {@code bytes} after its last page. For a write beyond the end of a file, XFS
   * reserves as many blocks as the file has. Those count as used, and LMDB's writes to another file
   * fail before XFS takes them back. A write within the length of a sparse file reserves nothing.
   */
  private void extendOnXfs(long bytes) {
    if (isOnXfs) {
      try (RandomAccessFile open = new RandomAccessFile(file().toFile(), "rw")) {
        open.setLength(fileBytes() + bytes);
      } catch (IOException e) {
        // Any length from the last page on is valid.
      }
    }
  }

  /** Calls a full disk by its name. */
  private RuntimeException named(LmdbNativeException e) {
    int error = e.resultCode();
    boolean full =
        DiskFullException.isErrorNumber(error)
            || (error == EIO && Volume.of(dir).freeBytes() < FULL_BYTES_MAX);
    return full ? new DiskFullException(dir) : e;
  }

  /**
   * Brings to the device what the last process may have left only in the page cache, because it
   * ended before a sync or because of a failed one. No other sync would write that.
   *
   * <ul>
   *   <li>The meta pages are written again. All pages that they refer to were synced before them.
   *   <li>The pages after the last one in use are cut off. If a write to new blocks fails, ext4
   *       reads these blocks as zeros after a loss of power, even if a later write to the same
   *       pages was synced. New pages get new blocks.
   * </ul>
   *
   * <p>Pages in use and free pages before the last one stay. The latter have the same problem if
   * LMDB has never written them, which is rare.
   */
  private void confirm(Path file) {
    byte[] metaPages = new byte[META_PAGES * pageBytes];
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      if (!MappedFiles.ARE_PINNED && open.length() > fileBytes()) {
        open.setLength(fileBytes());
      }
      open.readFully(metaPages);
      open.seek(0);
      open.write(metaPages);
      open.getFD().sync();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Dbi<ByteBuffer> openDbi(Txn<ByteBuffer> txn, String name) {
    byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
    DbiFlagSet flags = txn.isReadOnly() ? DbiFlagSet.empty() : MDB_CREATE;
    return env.dbiBuilder().name(bytes).nativeComparator().flags(flags).txn(txn).open();
  }

  Path dir() {
    return dir;
  }

  Env<ByteBuffer> env() {
    return env;
  }

  Dbi<ByteBuffer> keys() {
    return keys;
  }

  Dbi<ByteBuffer> revs() {
    return revs;
  }

  Dbi<ByteBuffer> longKeys() {
    return longKeys;
  }

  /** All system tables; the first byte of a key is the code of its table. */
  Dbi<ByteBuffer> systemTables() {
    return systemTables;
  }

  /** LMDB's own record of table {@code revs}; valid until {@code txn} reads again. */
  ByteBuffer revsRecord(Txn<ByteBuffer> txn) {
    return Objects.requireNonNull(tables.get(txn, REVS_KEY), "the table is open");
  }

  /** The file with all pages. */
  Path file() {
    return env.isReadOnly() ? dir : GenerationDirs.dataFile(dir);
  }

  /** The size of a page, in bytes. */
  int pageBytes() {
    return pageBytes;
  }

  /** The size of the file, without space that LMDB has never used, in bytes. */
  long fileBytes() {
    EnvInfo info = env.info();
    return (info.lastPageNumber + 1) * (long) pageBytes;
  }

  /** The size of the pages that no table uses in {@code txn}, in bytes. */
  long freeBytes(Txn<ByteBuffer> txn) {
    long bytes = fileBytes();
    for (Dbi<ByteBuffer> table : List.of(keys, revs, longKeys, systemTables)) {
      bytes -= bytesOf(table.stat(txn));
    }
    return bytes;
  }

  /** The size of the pages of a table, in bytes. */
  static long bytesOf(Stat table) {
    return (table.branchPages + table.leafPages + table.overflowPages) * table.pageSize;
  }

  /** Takes a reference, which keeps this generation open; false when it is closed already. */
  boolean retain() {
    while (true) {
      int now = references.get();
      if (now == 0) {
        return false;
      }
      if (references.compareAndSet(now, now + 1)) {
        return true;
      }
    }
  }

  /** Releases a reference; the last one closes the environment. */
  void release() {
    if (references.decrementAndGet() == 0) {
      for (LmdbView view = idle.poll(); view != null; view = idle.poll()) {
        view.dispose();
      }
      try {
        closeEnv();
      } finally {
        OPEN.remove(this);
        closed.complete(true);
      }
      FileChannel file = replaced;
      if (file != null) {
        FileSpace.free(file);
      }
    }
  }

  /**
   * Deletes this generation, which another one has replaced, and releases the reference of the
   * store. Readers keep the file until the last one has finished.
   */
  void replaced() {
    if (MappedFiles.ARE_PINNED) {
      deletesOnClose = true;
    } else {
      replaced = GenerationDirs.unlink(dir).orElse(null);
    }
    release();
  }

  /**
   * A view of the newest commit. It releases a reference that the caller has taken, also if LMDB
   * cannot open it.
   */
  LmdbView view() {
    slots.acquireUninterruptibly();
    boolean opened = false;
    try {
      LmdbView view = idle.poll();
      if (view == null) {
        view = new LmdbView(this);
      } else {
        view.renew();
      }
      opened = true;
      return view;
    } finally {
      if (!opened) {
        slots.release();
        release();
      }
    }
  }

  /** One permit for each snapshot that may be opened. */
  Semaphore snapshotSlots() {
    return snapshotSlots;
  }

  /** How many views are open. */
  int openViews() {
    return READERS_MAX - slots.availablePermits();
  }

  /** Returns a view to the pool. */
  void returnView(LmdbView view) {
    idle.push(view);
    slots.release();
    release();
  }
}
