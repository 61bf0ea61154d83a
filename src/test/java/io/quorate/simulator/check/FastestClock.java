package io.quorate.simulator.check;

import io.quorate.simulator.VirtualTime;
import java.util.Map;
import java.util.TreeMap;

/**
 * The time that has passed by the fastest clock of all processes, whose clocks run at different
 * rates. A process measures a promise, such as a TTL, by its own clock, so the promise must hold by
 * the fastest one.
 */
public final class FastestClock {
  private final VirtualTime time;
  private final Map<Long, Double> rates = new TreeMap<>();
  private double fastest = 1;
  private long sinceNanos;
  private double passedNanos;

  FastestClock(VirtualTime time) {
    this.time = time;
  }

  /** Sets the rate of the clock of {@code member}; 1 is correct. */
  public void set(long member, double rate) {
    passedNanos = fastestNanos();
    sinceNanos = time.now();
    rates.put(member, rate);
    fastest = Math.max(1, rates.values().stream().mapToDouble(Double::doubleValue).max().orElse(1));
  }

  /** The time that has passed by the fastest clock of each moment, in nanoseconds. */
  public double fastestNanos() {
    return passedNanos + (time.now() - sinceNanos) * fastest;
  }

  /** The virtual time, in nanoseconds. */
  public long now() {
    return time.now();
  }
}
