package io.quorate.client.wire.transport;

import java.util.random.RandomGenerator;

/**
 * Exponential back-off with jitter: the delay doubles with each attempt, and is random, so that
 * clients that failed together do not retry together.
 *
 * @param initialMillis the longest delay before the first retry
 * @param maxMillis the longest delay before any retry
 */
public record Backoff(long initialMillis, long maxMillis) {
  private static final int DOUBLINGS_MAX = 20;

  /**
   * The delay before attempt {@code attempt}, counted from 1: between half of its maximum and its
   * maximum.
   */
  public long delayMillis(int attempt, RandomGenerator random) {
    int doublings = Math.min(Math.max(attempt, 1) - 1, DOUBLINGS_MAX);
    long ceilingMillis = Math.min(maxMillis, initialMillis << doublings);
    return ceilingMillis - random.nextLong(ceilingMillis / 2 + 1);
  }
}
