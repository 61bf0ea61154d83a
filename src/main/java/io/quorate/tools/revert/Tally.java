package io.quorate.tools.revert;

import java.util.EnumMap;
import java.util.Map;

/** Counts steps by their kind. Not thread-safe. */
public final class Tally {
  private final Map<Step.Kind, Long> counts = new EnumMap<>(Step.Kind.class);
  private long writes;

  /** Counts {@code step}, and returns how many of its kind there are now. */
  public long add(Step step) {
    writes += step.kind().writes() ? 1 : 0;
    return counts.merge(step.kind(), 1L, Long::sum);
  }

  /** The kinds that have occurred, in their order. */
  public Map<Step.Kind, Long> counts() {
    return counts;
  }

  /** The number of steps that write. */
  public long writes() {
    return writes;
  }
}
