package io.quorate.node.store;

import io.quorate.platform.time.Clock;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a compaction yields to requests. All members hash, copy and remove the same rows
 * at the same time, so no majority could hide the delay. The work is therefore done in short slices
 * with long pauses, unless its result is needed. Any thread.
 */
public final class CompactionPacer {
  /** How long paced work runs at a time. */
  public static final Duration SLICE = Duration.ofMillis(1);

  /** How many times as long as a slice the pause after it is. */
  public static final int PAUSE_FACTOR = 30;

  /** After this time, a compaction continues at full speed. */
  public static final Duration PACED_MAX = Duration.ofMinutes(2);

  /** It also does once the store has grown by this much, or by this part of the free quota. */
  static final long GROWTH_BYTES_MAX = 64L << 20;

  private static final int FREE_QUOTA_PARTS = 4;

  private record Allowance(long requests, long endNanos, long storeBytesMax) {}

  private final Clock clock;
  private final LongSupplier requests;
  private final LongSupplier storeBytes;
  private final long quotaBytes;
  private final BooleanSupplier isAwaited;
  private volatile @Nullable Allowance allowance;

  /**
   * @param requests changes with each request
   * @param quotaBytes negative for no quota
   * @param isAwaited whether a call waits for the end of the compaction
   */
  public CompactionPacer(
      Clock clock,
      LongSupplier requests,
      LongSupplier storeBytes,
      long quotaBytes,
      BooleanSupplier isAwaited) {
    this.clock = clock;
    this.requests = requests;
    this.storeBytes = storeBytes;
    this.quotaBytes = quotaBytes < 0 ? Long.MAX_VALUE : quotaBytes;
    this.isAwaited = isAwaited;
  }

  /** A compaction begins, and the previous one has finished. */
  void begin() {
    long bytes = storeBytes.getAsLong();
    long growth = Math.min(GROWTH_BYTES_MAX, (quotaBytes - bytes) / FREE_QUOTA_PARTS);
    allowance =
        new Allowance(requests.getAsLong(), clock.nanoTime() + PACED_MAX.toNanos(), bytes + growth);
  }

  /** A compaction begins before the previous one has finished. */
  void overtaken() {
    allowance = null;
  }

  /** Whether the work pauses after each slice. */
  public boolean isPaced() {
    Allowance left = allowance;
    return left != null
        && requests.getAsLong() != left.requests()
        && clock.nanoTime() - left.endNanos() < 0
        && storeBytes.getAsLong() < left.storeBytesMax()
        && !isAwaited.getAsBoolean();
  }
}
