package io.quorate.compat.bench;

import java.util.concurrent.atomic.AtomicLongArray;

/** A histogram of latencies. The width of each bucket is at most a thirty-second of its value. */
final class Latencies {
  private static final int PARTS = 32;
  private static final int PARTS_BITS = 5;

  private final AtomicLongArray counts = new AtomicLongArray(Long.SIZE * PARTS);

  /** Adds a latency. Thread-safe. */
  void add(long nanos) {
    counts.incrementAndGet(indexOf(Math.max(0, nanos)));
  }

  /** The quantile {@code share} in microseconds; 0 without calls. */
  double micros(double share) {
    long all = 0;
    for (int i = 0; i < counts.length(); i++) {
      all += counts.get(i);
    }
    long below = 0;
    for (int i = 0; i < counts.length(); i++) {
      below += counts.get(i);
      if (below > 0 && below >= all * share) {
        return middleOf(i) / 1_000;
      }
    }
    return 0;
  }

  private static int indexOf(long nanos) {
    if (nanos < PARTS) {
      return (int) nanos;
    }
    int exponent = Long.SIZE - 1 - Long.numberOfLeadingZeros(nanos);
    return exponent * PARTS + (int) (nanos >>> (exponent - PARTS_BITS)) % PARTS;
  }

  private static double middleOf(int index) {
    int exponent = index / PARTS;
    return index < PARTS ? index : Math.scalb(1 + (index % PARTS + 0.5) / PARTS, exponent);
  }
}
