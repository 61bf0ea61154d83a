package io.quorate.platform.metrics;

import io.quorate.base.Check;
import java.math.BigDecimal;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;

/**
 * A histogram, as in Prometheus: a count for each bucket, whose upper bound {@code le} is
 * inclusive. Most of them are of durations: they observe nanoseconds and show seconds. Thread-safe;
 * observing neither blocks nor allocates.
 */
public final class Histogram {
  /** The decimals of a nanosecond in seconds. */
  private static final int NANO_DECIMALS = 9;

  /** The decimals of a nanosecond in milliseconds. */
  private static final int MILLI_DECIMALS = 6;

  private final int decimals;
  private final double[] bounds;
  private final long[] observableBounds;
  private final LongAdder[] buckets;

  /** A long would overflow after 107 days of a thousand concurrent calls. */
  private final DoubleAdder sum = new DoubleAdder();

  /**
   * An empty histogram of durations.
   *
   * @param boundsSeconds the upper bounds, ascending; the bucket {@code +Inf} is added
   */
  public Histogram(double... boundsSeconds) {
    this(NANO_DECIMALS, boundsSeconds.clone());
  }

  /**
   * @param decimals how many decimals of the shown unit one observed unit has
   */
  private Histogram(int decimals, double[] bounds) {
    this.decimals = decimals;
    this.bounds = bounds;
    this.observableBounds = new long[bounds.length];
    this.buckets = new LongAdder[bounds.length + 1];
    for (int i = 0; i < bounds.length; i++) {
      observableBounds[i] = Math.round(bounds[i] * Math.pow(10, decimals));
      Check.that(
          i == 0 || observableBounds[i] > observableBounds[i - 1], "bounds that do not ascend");
    }
    for (int i = 0; i < buckets.length; i++) {
      buckets[i] = new LongAdder();
    }
  }

  /** An empty histogram of durations with {@code count} bounds; each is twice the one before. */
  public static Histogram exponential(double firstSeconds, int count) {
    return new Histogram(NANO_DECIMALS, doubled(firstSeconds, count));
  }

  /** The same, but shown in milliseconds. */
  public static Histogram exponentialMillis(double firstMillis, int count) {
    return new Histogram(MILLI_DECIMALS, doubled(firstMillis, count));
  }

  /** An empty histogram of whole numbers with {@code count} bounds: 1, 2, 4 and so on. */
  public static Histogram exponentialOfWhole(int count) {
    return new Histogram(0, doubled(1, count));
  }

  private static double[] doubled(double first, int count) {
    double[] bounds = new double[count];
    double bound = first;
    for (int i = 0; i < count; i++) {
      bounds[i] = bound;
      bound *= 2;
    }
    return bounds;
  }

  /** Observes a duration of {@code nanos} nanoseconds, 0 or more. */
  public void observeNanos(long nanos) {
    observe(nanos);
  }

  /** Observes a whole number, 0 or more. */
  public void observe(long value) {
    int bucket = 0;
    while (bucket < observableBounds.length && value > observableBounds[bucket]) {
      bucket++;
    }
    buckets[bucket].increment();
    sum.add((double) value);
  }

  /** Observes how long {@code stage} takes from now on, whether it fails or not; returns it. */
  public <T> CompletionStage<T> timing(CompletionStage<T> stage) {
    long begin = System.nanoTime();
    stage.whenComplete((done, failure) -> observeNanos(System.nanoTime() - begin));
    return stage;
  }

  /** The number of bounds, without {@code +Inf}. */
  int bounds() {
    return bounds.length;
  }

  double bound(int bucket) {
    return bounds[bucket];
  }

  /** The count of one bucket, not cumulative; the index of {@code +Inf} is {@link #bounds}. */
  long countOf(int bucket) {
    return buckets[bucket].sum();
  }

  /** The number of observations. */
  public long count() {
    long all = 0;
    for (LongAdder bucket : buckets) {
      all += bucket.sum();
    }
    return all;
  }

  /** The sum of all observations, in the shown unit. */
  BigDecimal sum() {
    return BigDecimal.valueOf(sum.sum()).movePointLeft(decimals);
  }
}
