package io.quorate.node.undo;

import io.quorate.base.Heap;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.RowSize;
import io.quorate.core.undo.Evictions;
import io.quorate.core.undo.FairShares;
import io.quorate.core.undo.Harvest;
import io.quorate.core.undo.Reencryptions;
import io.quorate.core.undo.VersionSample;
import io.quorate.node.config.UndoSettings;
import io.quorate.storage.lmdb.LmdbStore;
import java.util.LongSummaryStatistics;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * What to copy of the writes from revision {@code first} to {@code last}, so that copying costs
 * about as much as removing them. That always includes what each key held before these writes and
 * before its deletion. The versions in between get fair shares of a limit.
 *
 * @param bytes the size of all retired versions
 * @param reencrypted what these writes erase
 */
record CopyPlan(long first, long last, long bytes, FairShares shares, Reencryptions reencrypted) {
  /** Any compaction may copy so much, or this part of the budget if that is more. */
  private static final long COPIED_BYTES_MIN = 32L << 20;

  private static final int BUDGET_PARTS = 8;

  /** What can be copied in the time that the removal of a row takes. */
  private static final int COPIED_BYTES_PER_ROW = 1024;

  /** Bounds how long a view of the store stays open. */
  private static final long VIEW_ROWS_MAX = 10_000;

  /** A plan ends early once its re-encrypted keys take so much of the heap. */
  private static final long REENCRYPTED_BYTES_MAX = Heap.MAX_BYTES / 64;

  /**
   * Reads the sizes and the encryption of the versions that are retired up to revision {@code
   * lastMax}. Blocks.
   */
  static CopyPlan of(
      LmdbStore store, Revision from, long lastMax, UndoSettings settings, Runnable onProgress) {
    VersionSample sample = new VersionSample(lastMax);
    Reencryptions reencrypted = new Reencryptions();
    AtomicLong last = new AtomicLong(lastMax);
    LongSummaryStatistics sizes = new LongSummaryStatistics();
    for (Revision at = Revision.START, next = from; at.isBefore(next); ) {
      at = next;
      try (DiskView view = store.openView()) {
        Predicate<RevisionRow> measure =
            row -> {
              onProgress.run();
              if (row.main() > last.get()) {
                return false;
              }
              reencrypted.add(view, row);
              if (reencrypted.heapBytes() > REENCRYPTED_BYTES_MAX) {
                last.set(row.main());
              }
              RowSize size = view.sizeOf(row.storedPrevious());
              long bytes =
                  (long) Harvest.ROW_BYTES
                      + row.key().size()
                      + (size == null ? 0 : size.valueBytes());
              sizes.accept(bytes);
              if (isOptional(row, from.main())) {
                sample.add(row.kv(), row.main(), 0, (double) bytes);
              }
              return false;
            };
        next =
            Harvest.read(
                    view,
                    at,
                    last.get(),
                    settings.excluded(),
                    VIEW_ROWS_MAX * Harvest.ROW_BYTES,
                    measure)
                .to();
      }
    }
    long limit =
        Math.max(COPIED_BYTES_MIN, settings.bytesMax() / BUDGET_PARTS)
            + Math.min(sizes.getCount() * COPIED_BYTES_PER_ROW, settings.bytesMax() / 2);
    return new CopyPlan(
        from.main(),
        last.get(),
        sizes.getSum(),
        new FairShares(sample, (double) limit),
        reencrypted);
  }

  /** The values of keys with a lease are not kept, so they take no share. */
  private static boolean isOptional(RevisionRow row, long first) {
    return !row.isTombstone() && row.storedPrevious().main() >= first && row.kv().lease() == 0;
  }

  /** Whether to copy the version that {@code row} has retired. If not, it is recorded. */
  boolean admit(RevisionRow row, Evictions evicted) {
    if (isOptional(row, first) && shares.evicts(row.key(), row.main())) {
      evicted.add(row.key(), Evictions.Last.of(row.main(), false));
      return false;
    }
    return true;
  }
}
