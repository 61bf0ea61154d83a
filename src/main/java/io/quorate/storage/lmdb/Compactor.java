package io.quorate.storage.lmdb;

import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.DiskView.RowHead;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.lmdbjava.Txn;

/**
 * Finds the rows that a compaction removes. It scans the revisions since the last compaction, so
 * its cost depends on what was written since, and not on the size of the store. It reads no large
 * value.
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
    private void add(RowHead obsolete) {
      if (revisions.add(obsolete.row().revision())) {
        countedBytes += obsolete.countedBytes();
      }
    }

    void remove(Txn<ByteBuffer> txn) {
      LmdbWriter writer = new LmdbWriter(generation);
      writer.removeRevisions(txn, revisions);
      keys.forEach(row -> writer.removeKey(txn, row));
    }
  }

  /**
   * Scans rows up to C from where the last step ended, until {@code rowsMax} are to be removed. It
   * ends earlier where it finds few of them, or large ones, and after revision {@code scanTo}.
   */
  Slice slice(CompactionProgress before, long at, long scanTo, int rowsMax) {
    Slice slice = new Slice(before);
    long scannedMax = (long) rowsMax * SCANNED_PER_REMOVED_MAX;
    try (Txn<ByteBuffer> txn = generation.env().txnRead()) {
      DiskView view = new LmdbView(generation, txn);
      try (DiskView.RevisionCursor rows = view.revisions(before.cursor())) {
        long scannedBytes = 0;
        RowHead head = rows.nextHead();
        for (long scanned = 0; head != null && head.row().main() <= at; scanned++) {
          if (scanned >= scannedMax
              || head.row().main() > scanTo
              || slice.removed() >= rowsMax
              || scannedBytes + slice.countedBytes >= STEP_BYTES_MAX) {
            return slice;
          }
          scannedBytes += Math.min(head.countedBytes(), generation.pageBytes());
          collectObsolete(slice, view, head, at);
          slice.progress = new CompactionProgress(before.finished(), head.row().revision().next());
          head = rows.nextHead();
        }
      }
    }
    slice.progress = CompactionProgress.finishedAt(at);
    return slice;
  }

  private static void collectObsolete(Slice slice, DiskView view, RowHead head, long at) {
    RowHead superseded = view.superseded(head.row());
    if (superseded != null) {
      slice.add(superseded);
    }
    if (head.row().isTombstone() && head.row().main() < at) {
      slice.add(head);
      slice.keys.add(head.row());
    }
  }
}
