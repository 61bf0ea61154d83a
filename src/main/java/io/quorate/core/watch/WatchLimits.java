package io.quorate.core.watch;

import io.quorate.base.Heap;
import io.quorate.core.mvcc.WriteLimits;

/**
 * The limits of a {@link WatchHub}.
 *
 * @param recentBytesMax how many bytes of events to keep in memory for watches that catch up: the
 *     recent events, and the parts of history that full streams have not taken yet
 * @param historyBytesMax how many bytes one read of history returns, unless a stream accepts a
 *     larger response
 * @param revisionBytesMax the size above which a revision is sent from the store, in parts
 * @param catchUpWatchersMax how many watches one slice of history is delivered to
 * @param progressIntervalNanos how long a watch is idle until it gets a progress notification; each
 *     stream adds a random part of up to a tenth
 */
public record WatchLimits(
    int recentBytesMax,
    int historyBytesMax,
    long revisionBytesMax,
    int catchUpWatchersMax,
    long progressIntervalNanos) {
  private static final int MIB = 1 << 20;
  private static final long PROGRESS_NANOS_MIN = 100_000_000L;
  private static final long PROGRESS_NANOS = 600_000_000_000L;

  /** The limits of a server; progress notifications every ten minutes, as by default in etcd. */
  public static final WatchLimits DEFAULT =
      new WatchLimits(
          (int) Heap.scaled(4L * MIB),
          (int) Heap.scaled(MIB),
          WriteLimits.DEFAULT.eventBytes(),
          4096,
          PROGRESS_NANOS);

  /** How much of {@link #recentBytesMax} the slices of history may take. */
  long keptBytesMax() {
    return recentBytesMax / 4L * 3;
  }

  /** How many bytes to read for a stream that accepts a response of {@code responseBytes}. */
  int sliceBytes(long responseBytes) {
    return (int) Math.max(historyBytesMax, Math.min(keptBytesMax(), responseBytes));
  }

  /** These limits with another interval; a shorter one than 100 ms becomes 100 ms, as in etcd. */
  public WatchLimits withProgressInterval(long nanos) {
    return new WatchLimits(
        recentBytesMax,
        historyBytesMax,
        revisionBytesMax,
        catchUpWatchersMax,
        Math.max(nanos, PROGRESS_NANOS_MIN));
  }
}
