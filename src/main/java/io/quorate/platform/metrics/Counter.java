package io.quorate.platform.metrics;

import java.util.concurrent.atomic.LongAdder;

/** A counter. Thread-safe; counting neither blocks nor allocates. */
public final class Counter {
  private final LongAdder value = new LongAdder();

  /** A counter at 0. */
  public Counter() {}

  /** Adds 1. */
  public void increment() {
    value.increment();
  }

  /** Adds {@code more}, 0 or more. */
  public void add(long more) {
    value.add(more);
  }

  /** The current value; concurrent increments may be missing. */
  public long value() {
    return value.sum();
  }
}
