package io.quorate.server.login;

import io.quorate.base.Bytes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Limits the rate at which passwords are guessed, with a token bucket for each user and host. An
 * attempt takes a token before its password is compared, and returns it if the password was right.
 * The rate is high enough that a client which waits for each answer delays others at the same
 * address by at most two intervals. Not thread-safe.
 */
final class LoginThrottle {
  /** How many attempts may fail in a row without a pause. */
  static final int FREE_ATTEMPTS = 10;

  /** The time in which a bucket gains one token. */
  static final Duration INTERVAL = Duration.ofMillis(500);

  /** The longest wait of an attempt; one that would have to wait longer is refused. */
  static final Duration WAIT_MAX = Duration.ofSeconds(5);

  /** The most buckets; a further one replaces the one that was used longest ago. */
  static final int BUCKETS_MAX = 10_000;

  /** When each bucket is full again, by the digest of its user and host. */
  private final Map<Bytes, Long> fullNanos = new LinkedHashMap<>();

  /** Whether an attempt would have to wait too long. */
  boolean refuses(Bytes who, long nowNanos) {
    return waitNanos(who, nowNanos) > WAIT_MAX.toNanos();
  }

  /** Counts an attempt, and returns the nanoseconds until it may start. */
  long attempt(Bytes who, long nowNanos) {
    long wait = waitNanos(who, nowNanos);
    long full = nowNanos + refillNanos(who, nowNanos) + INTERVAL.toNanos();
    fullNanos.remove(who);
    fullNanos.put(who, full);
    if (fullNanos.size() > BUCKETS_MAX) {
      fullNanos.remove(fullNanos.keySet().iterator().next());
    }
    return wait;
  }

  /** An attempt had the right password. The failures of others at its address still count. */
  void succeeded(Bytes who) {
    fullNanos.computeIfPresent(who, (same, full) -> full - INTERVAL.toNanos());
  }

  private long waitNanos(Bytes who, long nowNanos) {
    return Math.max(0, refillNanos(who, nowNanos) - (FREE_ATTEMPTS - 1) * INTERVAL.toNanos());
  }

  private long refillNanos(Bytes who, long nowNanos) {
    return Math.max(0, fullNanos.getOrDefault(who, nowNanos) - nowNanos);
  }
}
