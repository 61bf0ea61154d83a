package io.quorate.chaos.check;

import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.Span;
import java.util.List;

/** Measures time without the faults of a run, for rules that expect something to happen. */
final class FaultFreeTime {
  private final List<Span> faults;

  FaultFreeTime(History history) {
    faults = history.of(Fact.Fault.class).stream().map(Fact.Fault::span).toList();
  }

  /** Returns the nanoseconds from {@code begin} to {@code end} in which there was no fault. */
  long between(long begin, long end) {
    long nanos = end - begin;
    for (Span fault : faults) {
      nanos -= Math.max(0, Math.min(end, fault.end()) - Math.max(begin, fault.begin()));
    }
    return Math.max(0, nanos);
  }
}
