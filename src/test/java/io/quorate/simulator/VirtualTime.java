package io.quorate.simulator;

import java.util.Comparator;
import java.util.PriorityQueue;

/**
 * The virtual time of a simulation, in nanoseconds, with its queue of events. Events at the same
 * time run in the order in which they were added.
 */
public final class VirtualTime {
  public static final long MICROS = 1_000;
  public static final long MILLIS = 1_000_000;
  public static final long SECONDS = 1_000_000_000;

  private record Due(long at, long order, Runnable what) {}

  private final PriorityQueue<Due> dues =
      new PriorityQueue<>(Comparator.comparingLong(Due::at).thenComparingLong(Due::order));
  private long now;
  private long steps;
  private long orders;

  public long now() {
    return now;
  }

  /** The number of events so far. */
  public long steps() {
    return steps;
  }

  public void after(long nanos, Runnable what) {
    dues.add(new Due(now + nanos, orders++, what));
  }

  /** Runs all events of the next {@code nanos}. */
  public void run(long nanos) {
    long end = now + nanos;
    while (!dues.isEmpty() && dues.peek().at() <= end) {
      Due next = dues.remove();
      now = next.at();
      steps++;
      next.what().run();
    }
    now = end;
  }
}
