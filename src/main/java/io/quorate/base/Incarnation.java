package io.quorate.base;

import java.util.random.RandomGenerator;

/**
 * Tells clusters apart that were bootstrapped with the same flags, and so have the same cluster id
 * and member ids. That happens if a majority starts with empty disks while the other members are
 * down. The first member that publishes its attributes draws the number, and it never changes.
 */
public final class Incarnation {
  /** That of a state in which no member has started yet. */
  public static final long UNKNOWN = 0;

  /** That of every cluster that an earlier release has bootstrapped. */
  public static final long UNNUMBERED = 1;

  private Incarnation() {}

  /** Whether both are known, and are not the same. */
  public static boolean differ(long one, long other) {
    return one != UNKNOWN && other != UNKNOWN && one != other;
  }

  /** The number for a new cluster. */
  public static long draw(RandomGenerator random) {
    return random.nextLong(UNNUMBERED + 1, Long.MAX_VALUE);
  }
}
