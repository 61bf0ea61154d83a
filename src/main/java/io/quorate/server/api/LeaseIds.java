package io.quorate.server.api;

import io.quorate.base.MigrationLease;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The IDs that a member chooses for leases. As in etcd, they are positive and rise, also across
 * restarts. Thread-safe.
 *
 * <pre>
 * 0 | the end of the member's ID (15 bits) | its start in milliseconds (40) | a counter (8)
 * </pre>
 *
 * <p>The counter overflows into the time, which a member would overtake only with more than 256
 * grants in each millisecond.
 */
final class LeaseIds {
  private static final int COUNTER_BITS = 8;
  private static final int SUFFIX_BITS = 48;
  private static final long SUFFIX_MASK = (1L << SUFFIX_BITS) - 1;

  private final long prefix;
  private final AtomicLong suffix;

  LeaseIds(long memberId, long unixMillis) {
    this.prefix = (memberId << SUFFIX_BITS) & Long.MAX_VALUE;
    this.suffix = new AtomicLong(unixMillis << COUNTER_BITS);
  }

  /**
   * The next ID, after {@code taken} earlier ones have turned out to exist. A clock that was set
   * back can meet a long run of them, so each step is four times as long as the one before.
   */
  long next(int taken) {
    long id = prefix | (suffix.addAndGet(1L << (2 * taken)) & SUFFIX_MASK);
    return id == 0 || id == MigrationLease.ID ? next(0) : id;
  }
}
