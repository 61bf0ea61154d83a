package io.quorate.tools.bench;

import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The figures of a turn, or their medians.
 *
 * @param rate answers in a second
 * @param p50Millis the median latency
 * @param p99Millis the latency that 99 % of the answers are within
 * @param cpuMicros the CPU time of all members for a request; NaN if unknown
 */
record Figures(double rate, double p50Millis, double p99Millis, double cpuMicros) {
  /** Returns the median of each figure. */
  static Figures median(List<Figures> turns) {
    return new Figures(
        median(turns, Figures::rate),
        median(turns, Figures::p50Millis),
        median(turns, Figures::p99Millis),
        median(turns, Figures::cpuMicros));
  }

  /**
   * Returns the median of a figure; the mean of the two middle ones if their number is even, and
   * NaN without turns.
   */
  static <T> double median(List<T> turns, ToDoubleFunction<T> figure) {
    double[] sorted = turns.stream().mapToDouble(figure).sorted().toArray();
    if (sorted.length == 0) {
      return Double.NaN;
    }
    int middle = sorted.length / 2;
    return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
  }
}
