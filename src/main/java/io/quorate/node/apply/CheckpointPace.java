package io.quorate.node.apply;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;

/**
 * Decides when a memtable that is not full is written. Syncs of the log wait for a checkpoint, and
 * the memtable and LMDB's dirty pages take memory, so checkpoints should be small. But small ones
 * write the same pages more often. So under a light load they are as frequent as a small share of
 * the time allows, and one follows as soon as writes pause.
 *
 * <p>A checkpoint copies a page for each changed key, which costs far more than a small row. If the
 * table of keys is small enough that the rows of one memtable share its pages, small rows therefore
 * wait until they outweigh that table.
 *
 * <p>Used by one thread; times are monotonic, in nanoseconds.
 */
final class CheckpointPace {
  /** The age at which any memtable is written. With its size, this bounds the replay of a start. */
  private static final Duration DEFERRED_AGE_MAX = Duration.ofMinutes(1);

  /** The same if waiting saves no pages. */
  private static final Duration AGE_MAX = Duration.ofSeconds(10);

  /** Rows are small below this much heap on average. */
  private static final long SMALL_ROW_BYTES = 1_500;

  /** They wait until they take this many times the size of the table of keys. */
  private static final int KEY_TABLE_FACTOR = 2;

  /** They do not wait for a table that is larger than this many memtables. */
  private static final int KEY_TABLE_MEMTABLES_MAX = 2;

  private static final Duration AGE_MIN = Duration.ofSeconds(1);

  /** Writes have paused after this time, and a copy of the store's file should have them. */
  private static final Duration PAUSE_MIN = Duration.ofMillis(250);

  /** A smaller memtable waits for {@link #AGE_MAX}. */
  private static final long EARLY_BYTES_MIN = 1 << 20;

  /** With more rows per second, early checkpoints would cost a fifth of the throughput. */
  private static final int LIGHT_ROWS_MAX = 1_000;

  /** How many times as long as the last checkpoint the next one waits. */
  private static final int PAUSE_FACTOR = 20;

  /**
   * Members apply the same rows, so with equal thresholds all would sync at once, and no majority
   * could hide the delay. Each checkpoint therefore lowers its thresholds by up to this part.
   */
  private static final double JITTER = 0.5;

  private final DoubleSupplier random;
  private final long memtableBytes;
  private double scale = 1;
  private long beganNanos;
  private long tookNanos;
  private long appliedNanos;

  /**
   * @param memtableBytes the heap of a full memtable
   * @param random gives numbers from 0 to 1 that differ between members
   */
  CheckpointPace(long nowNanos, long memtableBytes, DoubleSupplier random) {
    this.memtableBytes = memtableBytes;
    this.random = random;
    this.beganNanos = nowNanos;
    this.appliedNanos = nowNanos;
  }

  /** A new memtable has become the active one. */
  void began(long nowNanos) {
    beganNanos = nowNanos;
    scale = 1 - JITTER * random.getAsDouble();
  }

  /** The previous memtable is on disk. */
  void written(long nowNanos) {
    tookNanos = nowNanos - beganNanos;
  }

  /** Entries were applied. */
  void applied(long nowNanos) {
    appliedNanos = nowNanos;
  }

  /**
   * Whether the active memtable, with so many rows and bytes of heap, is to be written.
   *
   * @param keyTableBytes the size of the table of keys on disk
   */
  boolean isDue(long nowNanos, int rows, long heapBytes, long keyTableBytes) {
    long age = nowNanos - beganNanos;
    if (nowNanos - appliedNanos >= PAUSE_MIN.toNanos()) {
      return true;
    }
    if (heapBytes < rows * SMALL_ROW_BYTES
        && keyTableBytes <= KEY_TABLE_MEMTABLES_MAX * memtableBytes
        && heapBytes < scaled(Math.min(KEY_TABLE_FACTOR * keyTableBytes, memtableBytes))) {
      return age >= scaled(DEFERRED_AGE_MAX.toNanos());
    }
    return age >= AGE_MAX.toNanos()
        || (heapBytes >= scaled(EARLY_BYTES_MIN)
            && rows <= LIGHT_ROWS_MAX * TimeUnit.NANOSECONDS.toMillis(age) / 1_000
            && age >= Math.max(scaled(AGE_MIN.toNanos()), PAUSE_FACTOR * tookNanos));
  }

  private long scaled(long threshold) {
    return (long) (scale * (double) threshold);
  }
}
