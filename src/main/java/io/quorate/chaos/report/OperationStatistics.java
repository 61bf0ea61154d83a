package io.quorate.chaos.report;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.OperationOutcome;
import java.util.EnumMap;
import java.util.Map;
import org.HdrHistogram.Histogram;

/** The outcomes and latencies of some operations. */
final class OperationStatistics {
  /** Latencies are at most 1 % too large. Each bucket of the timeline has a histogram. */
  private static final int SIGNIFICANT_DIGITS = 2;

  private final Map<OperationOutcome, Long> counts = new EnumMap<>(OperationOutcome.class);
  private final Histogram latencies = new Histogram(SIGNIFICANT_DIGITS);

  void add(Fact.Operation operation) {
    counts.merge(operation.outcome(), 1L, Long::sum);
    if (operation.outcome() == OperationOutcome.DONE) {
      latencies.recordValue(operation.span().end() - operation.span().begin());
    }
  }

  void addAll(OperationStatistics other) {
    other.counts.forEach((outcome, count) -> counts.merge(outcome, count, Long::sum));
    latencies.add(other.latencies);
  }

  long count(OperationOutcome outcome) {
    return counts.getOrDefault(outcome, 0L);
  }

  long all() {
    return counts.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the latencies of the answered operations. */
  Histogram latencies() {
    return latencies;
  }
}
