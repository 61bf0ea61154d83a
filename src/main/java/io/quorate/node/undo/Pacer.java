package io.quorate.node.undo;

import io.quorate.platform.time.Clock;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Spreads the work for one compaction over a few seconds while the member has requests, since all
 * members do that work at the same time. For one thread.
 */
final class Pacer {
  private static final Duration SLICE = Duration.ofMillis(1);
  private static final Duration PAUSE = Duration.ofMillis(7);

  /** A client may be waiting for a physical compaction. */
  static final Duration PAUSED_MAX = Duration.ofSeconds(3);

  private final Clock clock;
  private final LongSupplier requests;
  private long requestsAtBegin;
  private long sliceBeginNanos;
  private Duration paused = Duration.ZERO;

  /**
   * @param requests changes with each request
   */
  Pacer(Clock clock, LongSupplier requests) {
    this.clock = clock;
    this.requests = requests;
  }

  void beginCompaction() {
    requestsAtBegin = requests.getAsLong();
    paused = Duration.ZERO;
  }

  void beginSlice() {
    sliceBeginNanos = clock.nanoTime();
  }

  /** Blocks if a slice is over. */
  void pauseIfDue() {
    if (clock.nanoTime() - sliceBeginNanos >= SLICE.toNanos()) {
      if (paused.compareTo(PAUSED_MAX) < 0 && requests.getAsLong() != requestsAtBegin) {
        clock.park(PAUSE);
        paused = paused.plus(PAUSE);
      }
      beginSlice();
    }
  }
}
