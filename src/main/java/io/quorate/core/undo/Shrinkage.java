package io.quorate.core.undo;

import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.RowSize;
import org.jspecify.annotations.Nullable;

/**
 * By how many bytes a span of writes has shrunk the live data, counted as for the quota.
 *
 * @param sinceStart negative if the data has grown
 * @param sincePeak compared with the largest size during the span
 */
public record Shrinkage(long sinceStart, long sincePeak) {
  /** That of no writes. */
  public static final Shrinkage NONE = of(0);

  /** That of one write. */
  public static Shrinkage of(long bytes) {
    return new Shrinkage(bytes, Math.max(0, bytes));
  }

  /** That of the write of {@code row}, whose predecessor is still on {@code disk}. */
  private static Shrinkage of(RevisionRow row, DiskView disk) {
    Revision previous = row.previous();
    return of(
        liveBytes(row, previous == null ? null : disk.sizeOf(previous))
            - liveBytes(row, disk.sizeOf(row.revision())));
  }

  private static long liveBytes(RevisionRow row, @Nullable RowSize size) {
    return size == null || size.isTombstone()
        ? 0
        : RevisionRow.countedBytes(row.key().size(), size.valueBytes());
  }

  /** That of the writes from {@code from} up to, but without, {@code to}. */
  public static Shrinkage between(DiskView disk, Revision from, Revision to, Runnable onProgress) {
    Shrinkage sum = NONE;
    try (DiskView.RevisionCursor rows = disk.revisions(from)) {
      while (rows.next()) {
        RevisionRow row = rows.row(false);
        if (!row.revision().isBefore(to)) {
          break;
        }
        onProgress.run();
        sum = sum.plus(of(row, disk));
      }
    }
    return sum;
  }

  /** That of this span and the one that follows it. */
  public Shrinkage plus(Shrinkage next) {
    return new Shrinkage(
        sinceStart + next.sinceStart, Math.max(sincePeak + next.sinceStart, next.sincePeak));
  }
}
