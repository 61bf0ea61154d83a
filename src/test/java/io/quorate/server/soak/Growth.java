package io.quorate.server.soak;

import java.util.List;

/**
 * The verdict on a series of samples. The first quarter is the warm-up. A series keeps growing if
 * its median rises from the second quarter to the third, and again to the fourth. A table that
 * fills, or a file that grows once, rises only once.
 *
 * @param second the median of the second quarter
 * @param third that of the third
 * @param fourth that of the fourth
 * @param exceedsNoise whether the middle half of the fourth lies above that of the second
 */
record Growth(long second, long third, long fourth, boolean exceedsNoise) {
  static final int SAMPLES_MIN = 16;

  static Growth of(List<Long> samples) {
    if (samples.size() < SAMPLES_MIN) {
      throw new IllegalArgumentException("too few samples: " + samples.size());
    }
    return new Growth(
        percentile(samples, 2, 50),
        percentile(samples, 3, 50),
        percentile(samples, 4, 50),
        percentile(samples, 4, 25) > percentile(samples, 2, 75));
  }

  /** Whether both rises exceed {@code tolerance}. */
  boolean keepsGrowing(long tolerance) {
    return exceedsNoise && third - second > tolerance && fourth - third > tolerance;
  }

  private static long percentile(List<Long> samples, int quarter, int percent) {
    int size = samples.size();
    List<Long> sorted =
        samples.subList(size * (quarter - 1) / 4, size * quarter / 4).stream().sorted().toList();
    return sorted.get(sorted.size() * percent / 100);
  }
}
