package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.base.VerificationCursor;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.DiskView.KeyCursor;
import io.quorate.core.mvcc.DiskView.RevisionCursor;
import io.quorate.core.mvcc.Revision;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * Reads every row of every table of a store, and verifies its checksum where it has one. LMDB does
 * not validate its pages, so a corrupt one can crash the process: run this only where that is
 * acceptable. Blocks until the whole store is read.
 */
public final class ChecksumVerifier {
  /** The number of its own scans, one for each table. */
  public static final int SCANS = 4;

  private ChecksumVerifier() {}

  /**
   * Verifies the store in {@code dir}, which must not be open.
   *
   * @param mapBytes the address space to reserve, in bytes
   * @param bookmark follows the scans, of which {@code check} may add its own
   * @param check runs once the revisions and the system tables are verified, and before the keys
   * @return what {@code check} has found; that ends the verification
   * @throws CorruptStoreException when it is corrupt; other exceptions may mean the same, see
   *     {@link CorruptStoreException#reason}
   * @throws IOException when the directory cannot be read
   */
  public static <T> Optional<T> verify(
      Path dir, long mapBytes, VerificationCursor bookmark, Function<DiskView, Optional<T>> check)
      throws IOException {
    LmdbGeneration generation = new LmdbGeneration(GenerationDirs.openCurrent(dir), mapBytes);
    generation.retain();
    try (LmdbView view = generation.view()) {
      sources(generation, view, bookmark);
      Optional<T> found = check.apply(view);
      if (found.isEmpty()) {
        derived(generation, view, bookmark);
      }
      return found;
    } finally {
      generation.release();
    }
  }

  /** Verifies {@code view} of an open store, in {@code generation}; returns the number of rows. */
  static long rows(LmdbGeneration generation, LmdbView view, VerificationCursor bookmark) {
    // The revisions come first, since their scan reads ahead. The keys refer to them in another
    // order, and would wait for each page that is not in the page cache.
    return sources(generation, view, bookmark) + derived(generation, view, bookmark);
  }

  private static long sources(
      LmdbGeneration generation, LmdbView view, VerificationCursor bookmark) {
    try (Txn<ByteBuffer> txn = generation.env().txnRead()) {
      return revisions(view, new Count("revs", generation.revs(), txn, bookmark))
          + raw(
              txn,
              generation.systemTables(),
              new Count("small", generation.systemTables(), txn, bookmark));
    }
  }

  private static long derived(
      LmdbGeneration generation, LmdbView view, VerificationCursor bookmark) {
    try (Txn<ByteBuffer> txn = generation.env().txnRead()) {
      return keys(view, new Count("keys", generation.keys(), txn, bookmark))
          + raw(
              txn, generation.longKeys(), new Count("long", generation.longKeys(), txn, bookmark));
    }
  }

  /**
   * Compares the number of rows that a scan reads with the number that LMDB reports: corrupt pages
   * may form a cycle. It begins where its {@link VerificationCursor} says.
   */
  private static final class Count {
    /** The rows between two positions of the bookmark. */
    static final int STEP_ROWS = 64;

    private final String table;
    private final long entries;
    private final VerificationCursor bookmark;
    private final Bytes from;
    private final boolean isDue;
    private long read;

    Count(String table, Dbi<ByteBuffer> dbi, Txn<ByteBuffer> txn, VerificationCursor bookmark) {
      VerificationCursor.Position first = bookmark.beginScan();
      this.table = table;
      this.entries = dbi.stat(txn).entries;
      this.bookmark = bookmark;
      this.isDue = first != null;
      this.from = first == null ? Bytes.EMPTY : first.next();
      this.read = first == null ? entries : first.done();
    }

    /** False if an earlier verification has read all rows. */
    boolean isDue() {
      return isDue;
    }

    /** The key of the first row to read; empty for all. */
    Bytes from() {
      return from;
    }

    /** Counts the row at {@code key}. */
    void one(Supplier<Bytes> key) {
      if (read >= entries) {
        throw new CorruptStoreException(
            "table " + table + " has more rows than the " + entries + " that LMDB reports");
      }
      if (read % STEP_ROWS == 0) {
        bookmark.reached(read, entries, key.get());
      }
      read++;
    }

    long all() {
      if (read != entries) {
        throw new CorruptStoreException(
            "table " + table + " has " + read + " rows, but LMDB reports " + entries);
      }
      return read;
    }
  }

  private static long keys(LmdbView view, Count count) {
    try (KeyCursor cursor = view.shortKeys(count.from())) {
      while (count.isDue() && cursor.next()) {
        count.one(() -> cursor.row(false).key());
        cursor.row(true);
      }
    }
    return count.all();
  }

  private static long revisions(LmdbView view, Count count) {
    Revision from =
        count.from().isEmpty()
            ? Revision.firstOf(0)
            : LmdbKeys.toRevision(ByteBuffer.wrap(count.from().unsafeArray()));
    LmdbKeys keys = new LmdbKeys();
    try (RevisionCursor cursor = view.revisions(from)) {
      while (count.isDue() && cursor.next()) {
        Revision revision = cursor.row().revision();
        count.one(() -> Bytes.copyOf(keys.ofRevision(revision)));
      }
    }
    return count.all();
  }

  private static long raw(Txn<ByteBuffer> txn, Dbi<ByteBuffer> dbi, Count count) {
    try (Cursor<ByteBuffer> cursor = dbi.openCursor(txn)) {
      ByteBuffer from = new RowCodec().unencoded(count.from());
      boolean found = from.hasRemaining() ? cursor.get(from, GetOp.MDB_SET_RANGE) : cursor.first();
      for (; found && count.isDue(); found = cursor.next()) {
        count.one(() -> Bytes.copyOf(cursor.key()));
        // Copied to read all pages of a large value.
        Bytes.copyOf(cursor.key());
        Bytes.copyOf(cursor.val());
      }
    }
    return count.all();
  }
}
