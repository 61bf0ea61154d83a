package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.DiskView.KeyCursor;
import io.quorate.core.mvcc.DiskView.RevisionCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;

/**
 * Reads every row of every table of a store, and verifies its checksum where it has one. LMDB does
 * not validate its pages, so a corrupt one can crash the process: run this only where that is
 * acceptable. Blocks until the whole store is read.
 */
public final class ChecksumVerifier {
  private ChecksumVerifier() {}

  /**
   * Verifies the store in {@code dir}, which must not be open.
   *
   * @param mapBytes the address space to reserve, in bytes
   * @param check runs once the revisions and the system tables are verified, and before the keys
   * @return what {@code check} has found; that ends the verification
   * @throws CorruptStoreException when it is corrupt; other exceptions may mean the same, see
   *     {@link CorruptStoreException#reason}
   * @throws IOException when the directory cannot be read
   */
  public static <T> Optional<T> verify(
      Path dir, long mapBytes, Function<DiskView, Optional<T>> check) throws IOException {
    LmdbGeneration generation = new LmdbGeneration(GenerationDirs.openCurrent(dir), mapBytes);
    generation.retain();
    try (LmdbView view = generation.view()) {
      sources(generation, view);
      Optional<T> found = check.apply(view);
      if (found.isEmpty()) {
        derived(generation, view);
      }
      return found;
    } finally {
      generation.release();
    }
  }

  /** Verifies {@code view} of an open store, in {@code generation}; returns the number of rows. */
  static long rows(LmdbGeneration generation, LmdbView view) {
    // The revisions come first, since their scan reads ahead. The keys refer to them in another
    // order, and would wait for each page that is not in the page cache.
    return sources(generation, view) + derived(generation, view);
  }

  private static long sources(LmdbGeneration generation, LmdbView view) {
    try (Txn<ByteBuffer> txn = generation.env().txnRead()) {
      return revisions(view, new Count("revs", generation.revs(), txn))
          + raw(txn, generation.systemTables(), new Count("small", generation.systemTables(), txn));
    }
  }

  private static long derived(LmdbGeneration generation, LmdbView view) {
    try (Txn<ByteBuffer> txn = generation.env().txnRead()) {
      return keys(view, new Count("keys", generation.keys(), txn))
          + raw(txn, generation.longKeys(), new Count("long", generation.longKeys(), txn));
    }
  }

  /**
   * Compares the number of rows read with the number that LMDB reports: corrupt pages may form a
   * cycle.
   */
  private static final class Count {
    private final String table;
    private final long entries;
    private long read;

    Count(String table, Dbi<ByteBuffer> dbi, Txn<ByteBuffer> txn) {
      this.table = table;
      this.entries = dbi.stat(txn).entries;
    }

    void one() {
      read++;
      if (read > entries) {
        throw new CorruptStoreException(
            "table " + table + " has more rows than the " + entries + " that LMDB reports");
      }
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
    try (KeyCursor cursor = view.shortKeys()) {
      while (cursor.next()) {
        count.one();
        cursor.row(true);
      }
    }
    return count.all();
  }

  private static long revisions(LmdbView view, Count count) {
    try (RevisionCursor cursor = view.revisions(0)) {
      while (cursor.next()) {
        count.one();
        cursor.row();
      }
    }
    return count.all();
  }

  private static long raw(Txn<ByteBuffer> txn, Dbi<ByteBuffer> dbi, Count count) {
    try (Cursor<ByteBuffer> cursor = dbi.openCursor(txn)) {
      for (boolean found = cursor.first(); found; found = cursor.next()) {
        count.one();
        // Copied to read all pages of a large value.
        Bytes.copyOf(cursor.key());
        Bytes.copyOf(cursor.val());
      }
    }
    return count.all();
  }
}
