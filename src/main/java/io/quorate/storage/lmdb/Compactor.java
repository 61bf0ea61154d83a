package io.quorate.storage.lmdb;

import io.quorate.base.Heap;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.DiskView.RowHead;
import io.quorate.core.mvcc.Revision;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import org.lmdbjava.Txn;

/**
 * Decides which rows a compaction removes, and when. It scans the revisions since the last
 * compaction, so its cost depends on what was written since, and not on the size of the store. It
 * reads no large value. For the writer's thread.
 *
 * <p>A row at or below the compact revision C makes the row that it superseded obsolete. A
 * tombstone below C is obsolete itself. A tombstone at C stays, since a watch may still start
 * there; the next compaction removes it, whose scan therefore begins at C. Example, C = 5: {@code
 * put a @2, put a @3, delete a @4, put b @5, delete c @5} removes a@2 (superseded by 3), a@3 (by
 * 4), a@4 (a tombstone below 5) and the row that c@5 superseded; b@5 and the tombstone c@5 stay.
 *
 * <p>Superseded rows lie anywhere, so removing them as they are found would copy a page for each.
 * They are collected in a <i>window</i> instead, and removed in the order of their revisions. The
 * stored cursor stays at the beginning of the window until that is empty, and a restart scans from
 * there again. No row is missed then, because none goes before its predecessor, to which it has the
 * only link.
 */
final class Compactor {
  /** How many rows a step scans at most for each one that it may remove. */
  private static final int SCANNED_PER_REMOVED_MAX = 20;

  /** The bytes of scanned and removed rows after which a step ends: checkpoints wait for it. */
  static final long STEP_BYTES_MAX = 8L << 20;

  /** The rows of a window, each of which takes 64 bytes of the heap. */
  private static final long WINDOW_ROWS_MAX = Heap.scaled(8L << 20) / 64;

  /** Their size, so that large rows leave the quota soon, and are still cached when they go. */
  private static final long WINDOW_BYTES_MAX = 16 * STEP_BYTES_MAX;

  /** How fast the windows of a resumed compaction grow. */
  private static final int WINDOW_GROWTH = 8;

  private final NavigableSet<Revision> window = new TreeSet<>();
  private long windowBytes;
  private long windowRowsMax;
  private boolean isRemoving;
  private long compactingAt;
  // Up to where the obsolete rows are removed, and up to where they are removed or in the window.
  private CompactionProgress progress;
  private CompactionProgress scanned;

  /**
   * @param isResumed whether a compaction was interrupted. Its first step then commits, so that it
   *     ends even if the process keeps crashing
   */
  Compactor(CompactionProgress stored, boolean isResumed) {
    progress = stored;
    scanned = stored;
    windowRowsMax = isResumed ? 0 : WINDOW_ROWS_MAX;
  }

  /** The obsolete rows that a scan has found, with their sizes, and where the next continues. */
  record Slice(Map<Revision, Long> obsolete, long countedBytes, CompactionProgress progress) {}

  /** What one transaction removes, and the progress after it. */
  record Removal(List<RowHead> rows, long countedBytes, CompactionProgress progress) {
    void write(LmdbWriter writer, Txn<ByteBuffer> txn) {
      writer.removeRevisions(txn, rows.stream().map(head -> head.row().revision()).toList());
      for (RowHead head : rows) {
        if (head.row().isTombstone()) {
          writer.removeKey(txn, head.row());
        }
      }
      writer.putMeta(txn, MetaRows.COMPACTION, progress.rewound().encode());
    }
  }

  CompactionProgress progress() {
    return progress;
  }

  /** Whether a step has work to do without scanning revision {@code scanTo} or a later one. */
  boolean hasWorkBefore(long scanTo) {
    return isRemoving || scanned.cursor().main() < scanTo;
  }

  /**
   * Takes a step of the compaction at {@code at}; empty if it has only scanned. A removal is
   * offered again until it is {@linkplain #committed committed}.
   */
  Optional<Removal> next(LmdbGeneration generation, long at, long scanTo, int rowsMax) {
    if (at != compactingAt) {
      // An earlier compaction may have stopped within its own revision, whose tombstones it kept.
      progress = progress.rewound();
      scanned = scanned.rewound();
      compactingAt = at;
    }
    if (!isRemoving) {
      Slice slice = scan(generation, scanned, at, scanTo, rowsMax);
      slice.obsolete().forEach((row, bytes) -> windowBytes += window.add(row) ? bytes : 0);
      scanned = slice.progress();
      isRemoving =
          scanned.finished() == at
              || window.size() >= windowRowsMax
              || windowBytes >= WINDOW_BYTES_MAX;
    }
    return isRemoving ? Optional.of(lowest(generation, rowsMax)) : Optional.empty();
  }

  private Removal lowest(LmdbGeneration generation, int rowsMax) {
    List<RowHead> rows = new ArrayList<>();
    long bytes = 0;
    try (Txn<ByteBuffer> txn = generation.env().txnRead()) {
      DiskView view = new LmdbView(generation, txn);
      for (Revision revision : window) {
        if (rows.size() >= rowsMax || bytes >= STEP_BYTES_MAX) {
          break;
        }
        RowHead head = view.headAt(revision);
        if (head == null) {
          throw new CorruptStoreException("revision " + revision + " has vanished");
        }
        rows.add(head);
        bytes += head.countedBytes();
      }
    }
    return new Removal(rows, bytes, rows.size() == window.size() ? scanned : progress);
  }

  /** The last removal of {@link #next} is durable. */
  void committed(Removal removal) {
    removal.rows().forEach(_ -> window.removeFirst());
    progress = removal.progress();
    if (window.isEmpty()) {
      isRemoving = false;
      windowBytes = 0;
      windowRowsMax =
          progress.finished() == compactingAt
              ? WINDOW_ROWS_MAX
              : Math.min(
                  WINDOW_ROWS_MAX,
                  WINDOW_GROWTH * Math.max(windowRowsMax + 1, removal.rows().size()));
    }
  }

  /**
   * Scans rows up to C from {@code from} on, until it has found {@code rowsMax} obsolete ones. It
   * ends earlier where it finds few of them, or large ones, and after revision {@code scanTo}.
   */
  static Slice scan(
      LmdbGeneration generation, CompactionProgress from, long at, long scanTo, int rowsMax) {
    // A superseded tombstone is found twice, and counts once.
    Map<Revision, Long> found = new LinkedHashMap<>();
    long foundBytes = 0;
    long scannedMax = (long) rowsMax * SCANNED_PER_REMOVED_MAX;
    try (Txn<ByteBuffer> txn = generation.env().txnRead()) {
      DiskView view = new LmdbView(generation, txn);
      try (DiskView.RevisionCursor rows = view.revisions(from.cursor())) {
        Revision cursor = from.cursor();
        long scannedBytes = 0;
        RowHead head = rows.nextHead();
        for (long scanned = 0; head != null && head.row().main() <= at; scanned++) {
          if (scanned >= scannedMax
              || head.row().main() > scanTo
              || found.size() >= rowsMax
              || scannedBytes + foundBytes >= STEP_BYTES_MAX) {
            return new Slice(found, foundBytes, new CompactionProgress(from.finished(), cursor));
          }
          scannedBytes += Math.min(head.countedBytes(), generation.pageBytes());
          RowHead superseded = view.superseded(head.row());
          if (superseded != null) {
            foundBytes += add(superseded, found);
          }
          if (head.row().isTombstone() && head.row().main() < at) {
            foundBytes += add(head, found);
          }
          cursor = head.row().revision().next();
          head = rows.nextHead();
        }
      }
    }
    return new Slice(found, foundBytes, CompactionProgress.finishedAt(at));
  }

  /** Returns the bytes that {@code found} has gained. */
  private static long add(RowHead obsolete, Map<Revision, Long> found) {
    long bytes = obsolete.countedBytes();
    return found.put(obsolete.row().revision(), bytes) == null ? bytes : 0;
  }
}
