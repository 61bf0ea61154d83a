package io.quorate.storage.lmdb;

import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the ordinal of a new bucket of long keys. If none is free at its place, the smallest
 * surrounding range that is sparse enough is spread evenly. So a new bucket moves a logarithmic
 * number of others on average, in any order of insertions (Bender et al., Two simplified algorithms
 * for maintaining order in a list, 2002).
 */
final class BucketOrdinals {
  /** The ordinal of the first bucket of a prefix. */
  static final long FIRST = 1L << 40;

  /** Follows the last bucket. */
  static final long END = Long.MAX_VALUE;

  /** The largest distance of a new bucket from the one before it. */
  private static final long STEP = 1L << 32;

  /** A range of 2^n ordinals is sparse enough with up to this to the power of n buckets. */
  private static final double CAPACITY_BASE = 1.4;

  private static final int BITS_MAX = 63;

  /** The buckets of one prefix. */
  interface Buckets {
    /** The lowest ordinal of a bucket above {@code ordinal}, or {@link #END}. */
    long after(long ordinal);

    /** Gives a bucket a free ordinal that keeps it in order. */
    void move(long from, long to);
  }

  private BucketOrdinals() {}

  /** A free ordinal before the first bucket, which has the positive {@code ordinal}. */
  static long freeBeforeFirst(long ordinal) {
    return ordinal - Math.min(STEP, (ordinal + 1) / 2);
  }

  /** A free ordinal directly after the bucket that has {@code ordinal}, which may be moved. */
  static long freeAfter(Buckets buckets, long ordinal) {
    long gap = buckets.after(ordinal) - ordinal;
    if (gap > 1) {
      return ordinal + Math.min(STEP, gap / 2);
    }
    for (int bits = 2; ; bits++) {
      long mask = (1L << bits) - 1;
      long first = ordinal & ~mask;
      List<Long> taken = new ArrayList<>();
      for (long at = buckets.after(first - 1);
          at != END && at <= first + mask;
          at = buckets.after(at)) {
        taken.add(at);
      }
      if (bits == BITS_MAX || taken.size() + 1 <= Math.pow(CAPACITY_BASE, bits)) {
        return spread(buckets, taken, taken.indexOf(ordinal) + 1, first, mask / (taken.size() + 1));
      }
    }
  }

  /** Moves the buckets to even distances, and returns the place {@code free} among them. */
  private static long spread(
      Buckets buckets, List<Long> taken, int free, long first, long distance) {
    long[] targets = new long[taken.size()];
    for (int i = 0; i < targets.length; i++) {
      targets[i] = first + distance * (i < free ? i : i + 1);
    }
    // In this order none moves onto another one, or past it.
    for (int i = 0; i < targets.length; i++) {
      if (targets[i] < taken.get(i)) {
        buckets.move(taken.get(i), targets[i]);
      }
    }
    for (int i = targets.length - 1; i >= 0; i--) {
      if (targets[i] > taken.get(i)) {
        buckets.move(taken.get(i), targets[i]);
      }
    }
    return first + distance * free;
  }
}
