package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * Prefetches the values of a scan of {@code keys} that are stored only in {@code revs}. They lie in
 * the order of revisions, all over the file, and a device reads many pages at once much sooner than
 * one after the other.
 *
 * <p>When the scan has waited for a value, the kernel is asked for the pages of the next ones, and
 * for no others. These are at most as many values as the scan has read, so a short scan pays for
 * few. A scan within the page cache asks only if its thread is held up. One thread.
 */
final class ValuePrefetch {
  /** The most rows of one prefetch. Their leaf pages are as large as a block of read-ahead. */
  static final int ROWS_MAX = ReadAhead.BLOCK_BYTES / ReadAhead.PAGE_BYTES;

  /** Checking and copying a value in memory takes less, in nanoseconds a byte. */
  private static final long COPY_NANOS_PER_BYTE = 1;

  private final LmdbGeneration generation;
  private final Txn<ByteBuffer> txn;
  private final LmdbKeys keys;
  private final RowCodec codec;
  private final @Nullable Bytes to;
  private final ReadAhead.Kernel kernel;
  private long valuesRead;
  private int valuesAhead;

  /** For a scan in {@code txn} that ends before the key {@code to}. */
  ValuePrefetch(
      LmdbGeneration generation,
      Txn<ByteBuffer> txn,
      LmdbKeys keys,
      RowCodec codec,
      @Nullable Bytes to,
      ReadAhead.Kernel kernel) {
    this.generation = generation;
    this.txn = txn;
    this.keys = keys;
    this.codec = codec;
    this.to = to;
    this.kernel = kernel;
  }

  /** The scan has read {@code row} from {@code revs}, which took {@code nanos}. */
  void read(RevisionRow row, long nanos) {
    int rows = (int) Math.min(valuesRead++, ROWS_MAX);
    long copyNanos = row.kv().value().stored().size() * COPY_NANOS_PER_BYTE;
    if (valuesAhead > 0) {
      valuesAhead--;
    } else if (nanos - copyNanos > ReadAhead.PAGE_NANOS_MAX && rows > 1) {
      valuesAhead = prefetch(row.key(), rows);
    }
  }

  /** Asks for the values of {@code rows} rows after {@code key}; returns for how many it did. */
  private int prefetch(Bytes key, int rows) {
    try (Cursor<ByteBuffer> cursor = generation.keys().openCursor(txn)) {
      if (!cursor.get(keys.ofKey(key), GetOp.MDB_SET_KEY)) {
        return 0;
      }
      BranchPages branches = BranchPages.of(generation, txn, cursor.key());
      List<Revision> revisions = nextRevisions(cursor, rows);
      if (branches != null) {
        prefetchLeaves(branches, revisions);
      }
      return prefetchOverflowPages(revisions);
    }
  }

  /** The revisions of the values that the next {@code rows} rows lack. */
  private List<Revision> nextRevisions(Cursor<ByteBuffer> cursor, int rows) {
    List<Revision> revisions = new ArrayList<>(rows);
    try {
      for (int row = 0; row < rows && cursor.next() && isInRange(cursor.key()); row++) {
        Revision revision = codec.revisionOfValue(cursor.key(), cursor.val());
        if (revision != null) {
          revisions.add(revision);
        }
      }
    } catch (CorruptStoreException e) {
      // The scan reports this row if it gets there.
    }
    return revisions;
  }

  private boolean isInRange(ByteBuffer lmdbKey) {
    return to == null || LmdbKeys.compare(lmdbKey, to) < 0;
  }

  private void prefetchLeaves(BranchPages branches, List<Revision> revisions) {
    for (Revision revision : revisions) {
      long leaf = branches.leafOf(keys.ofRevision(revision));
      if (leaf != BranchPages.NOWHERE) {
        kernel.willNeed(leaf, generation.pageBytes());
      }
    }
  }

  /**
   * Waits for the leaves, which tell where the large values are, and asks for up to a block of
   * these. LMDB may put a value of more than a third of a page into overflow pages.
   *
   * @return for how many of {@code revisions} all pages were asked for
   */
  private int prefetchOverflowPages(List<Revision> revisions) {
    int done = 0;
    for (long bytes = 0; done < revisions.size() && bytes < ReadAhead.BLOCK_BYTES; done++) {
      Revision revision = revisions.get(done);
      ByteBuffer row = generation.revs().get(txn, keys.ofRevision(revision));
      if (row != null && row.remaining() > generation.pageBytes() / 3) {
        kernel.willNeed(BufferProxies.address(row), row.remaining());
        bytes += row.remaining();
      }
    }
    return done;
  }
}
