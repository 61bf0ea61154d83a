package io.quorate.core.undo;

import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.DiskView.RowHead;
import io.quorate.core.mvcc.Revision;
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

  private static long liveBytes(@Nullable RowHead head) {
    return head == null || head.row().isTombstone() ? 0 : head.countedBytes();
  }

  /** That of the writes from {@code from} up to, but without, {@code to}. */
  public static Shrinkage between(DiskView disk, Revision from, Revision to, Runnable onProgress) {
    Shrinkage sum = NONE;
    try (DiskView.RevisionCursor rows = disk.revisions(from)) {
      for (RowHead head = rows.nextHead();
          head != null && head.row().revision().isBefore(to);
          head = rows.nextHead()) {
        onProgress.run();
        sum = sum.plus(of(liveBytes(disk.superseded(head.row())) - liveBytes(head)));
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
