package io.quorate.storage.lmdb;

import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * Finds the rows that a compaction removes. It scans the revisions since the last compaction, so
 * its cost depends on what was written since, and not on the size of the store.
 *
 * <p>A row at or below the compact revision C makes the row that it superseded obsolete. A
 * tombstone below C is obsolete itself. A tombstone at C stays, since a watch may still start
 * there; the next compaction removes it, whose scan therefore begins at C. Example, C = 5: {@code
 * put a @2, put a @3, delete a @4, put b @5, delete c @5} removes a@2 (superseded by 3), a@3 (by
 * 4), a@4 (a tombstone below 5) and the row that c@5 superseded; b@5 and the tombstone c@5 stay.
 */
final class Compactor {
  /** How many rows a step scans at most for each one that it may remove. */
  private static final int SCANNED_PER_REMOVED_MAX = 20;

  /** The bytes of scanned and removed rows after which a step ends: checkpoints wait for it. */
  static final long STEP_BYTES_MAX = 8L << 20;

  private final LmdbGeneration generation;
  private final RowCodec codec = new RowCodec();
  private final LmdbKeys scannedKeys = new LmdbKeys();
  private final LmdbKeys obsoleteKeys = new LmdbKeys();

  Compactor(LmdbGeneration generation) {
    this.generation = generation;
  }

  /** What one step removes, and where the next one continues. */
  final class Slice {
    private final Set<Revision> revisions = new LinkedHashSet<>();
    private final List<RevisionRow> keys = new ArrayList<>();
    private long countedBytes;
    private CompactionProgress progress;

    private Slice(CompactionProgress progress) {
      this.progress = progress;
    }

    CompactionProgress progress() {
      return progress;
    }

    long countedBytes() {
      return countedBytes;
    }

    /** How many revisions it removes. */
    int removed() {
      return revisions.size();
    }

    /** A superseded tombstone is found twice, and counts once. */
    private void add(RevisionRow obsolete, int valueBytes) {
      if (revisions.add(obsolete.revision())) {
        countedBytes += RevisionRow.countedBytes(obsolete.key().size(), valueBytes);
      }
    }

    void remove(Txn<ByteBuffer> txn) {
      LmdbKeys lmdbKeys = new LmdbKeys();
      for (Revision revision : revisions) {
        generation.revs().delete(txn, lmdbKeys.ofRevision(revision));
      }
      LmdbWriter writer = new LmdbWriter(generation);
      keys.forEach(row -> writer.removeKey(txn, row));
    }
  }

  /**
   * Scans rows up to C from where the last step ended, until {@code rowsMax} are to be removed. It
   * ends earlier where it finds few of them, or large ones.
   */
  Slice slice(CompactionProgress before, long at, int rowsMax) {
    Slice slice = new Slice(before);
    long scannedMax = (long) rowsMax * SCANNED_PER_REMOVED_MAX;
    try (Txn<ByteBuffer> txn = generation.env().txnRead();
        Cursor<ByteBuffer> cursor = generation.revs().openCursor(txn)) {
      ReadAhead readAhead = new ReadAhead();
      boolean found = cursor.get(scannedKeys.ofRevision(before.cursor()), GetOp.MDB_SET_RANGE);
      long scannedBytes = 0;
      for (long scanned = 0; found && LmdbKeys.main(cursor.key()) <= at; scanned++) {
        if (scanned >= scannedMax
            || slice.removed() >= rowsMax
            || scannedBytes + slice.countedBytes >= STEP_BYTES_MAX) {
          return slice;
        }
        readAhead.reached(cursor.key(), cursor.val());
        scannedBytes += cursor.val().remaining();
        RevisionRow row = codec.decodeWithoutValue(cursor.key(), cursor.val());
        collectObsolete(slice, txn, row, at);
        slice.progress = new CompactionProgress(before.finished(), row.revision().next());
        found = cursor.next();
      }
      slice.progress = CompactionProgress.finishedAt(at);
    }
    return slice;
  }

  private void collectObsolete(Slice slice, Txn<ByteBuffer> txn, RevisionRow row, long at) {
    Revision previous = row.previous();
    if (previous != null) {
      ByteBuffer key = obsoleteKeys.ofRevision(previous);
      ByteBuffer found = generation.revs().get(txn, key);
      if (found != null) {
        slice.add(
            codec.decodeWithoutValue(key, ReadAhead.whole(found)),
            codec.size(key, found).valueBytes());
      }
    }
    if (row.isTombstone() && row.main() < at) {
      slice.add(row, 0);
      slice.keys.add(row);
    }
  }
}
