package io.quorate.lmdb;

import io.quorate.mvcc.RevisionRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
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
    private final List<Revision> revisions = new ArrayList<>();
    private final List<RevisionRow> keys = new ArrayList<>();
    private long countedBytes;
    private LmdbStore.CompactionProgress progress;

    private Slice(LmdbStore.CompactionProgress progress) {
      this.progress = progress;
    }

    LmdbStore.CompactionProgress progress() {
      return progress;
    }

    long countedBytes() {
      return countedBytes;
    }

    /** How many revisions it removes. */
    int removed() {
      return revisions.size();
    }

    void remove(Txn<ByteBuffer> txn) {
      LmdbKeys lmdbKeys = new LmdbKeys();
      for (Revision revision : revisions) {
        generation.revs().delete(txn, lmdbKeys.ofRevision(revision.main(), revision.sub()));
      }
      LmdbWriter writer = new LmdbWriter(generation);
      keys.forEach(row -> writer.removeKey(txn, row));
    }
  }

  /**
   * Scans rows below C from where the last step ended, until {@code rowsMax} are to be removed, and
   * all at C. It ends earlier where it finds few of them, or large ones.
   */
  Slice slice(LmdbStore.CompactionProgress before, long at, int rowsMax) {
    Slice slice = new Slice(before);
    long scannedMax = (long) rowsMax * SCANNED_PER_REMOVED_MAX;
    try (Txn<ByteBuffer> txn = generation.env().txnRead();
        Cursor<ByteBuffer> cursor = generation.revs().openCursor(txn)) {
      ReadAhead readAhead = new ReadAhead();
      long fromMain = Math.max(before.cursorMain(), Math.max(0, before.finished()));
      boolean found =
          cursor.get(scannedKeys.ofRevision(fromMain, before.cursorSub()), GetOp.MDB_SET_RANGE);
      long scannedBytes = 0;
      for (long scanned = 0; found; scanned++) {
        long main = LmdbKeys.main(cursor.key());
        boolean full =
            scanned >= scannedMax
                || slice.removed() >= rowsMax
                || scannedBytes + slice.countedBytes >= STEP_BYTES_MAX;
        // A step never ends within revision C: a later compaction would continue behind the
        // tombstones there, and never remove them.
        if (main > at || (full && main < at)) {
          break;
        }
        readAhead.reached(cursor.key(), cursor.val());
        scannedBytes += cursor.val().remaining();
        RevisionRow row = codec.decodeWithoutValue(cursor.key(), cursor.val());
        collectObsolete(slice, txn, row, at);
        slice.progress =
            new LmdbStore.CompactionProgress(before.finished(), row.main(), row.sub() + 1);
        found = cursor.next();
      }
      if (!found || LmdbKeys.main(cursor.key()) > at) {
        slice.progress = new LmdbStore.CompactionProgress(at, at, 0);
      }
    }
    return slice;
  }

  private void collectObsolete(Slice slice, Txn<ByteBuffer> txn, RevisionRow row, long at) {
    if (row.hasPrevious()) {
      ByteBuffer key = obsoleteKeys.ofRevision(row.prevMain(), row.prevSub());
      ByteBuffer found = generation.revs().get(txn, key);
      if (found != null) {
        RevisionRow obsolete = codec.decode(key, ReadAhead.whole(found));
        // The scan has already counted a superseded tombstone. Removing it twice is harmless,
        // counting it twice is not.
        boolean counted =
            obsolete.isTombstone() && obsolete.main() < at && wasScanned(slice, obsolete);
        if (!counted) {
          slice.revisions.add(new Revision(obsolete.main(), obsolete.sub()));
          slice.countedBytes += obsolete.countedBytes();
        }
      }
    }
    if (row.isTombstone() && row.main() < at) {
      slice.revisions.add(new Revision(row.main(), row.sub()));
      slice.countedBytes += row.countedBytes();
      slice.keys.add(row);
    }
  }

  private static boolean wasScanned(Slice slice, RevisionRow row) {
    return row.main() >= Math.max(0, slice.progress.finished());
  }
}
