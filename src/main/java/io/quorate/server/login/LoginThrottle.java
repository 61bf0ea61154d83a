package io.quorate.server.login;

import io.quorate.base.Bytes;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Slows down those who guess passwords. After some attempts without a success, each further one
 * waits for the one before it and a pause that doubles. Attempts are counted for each user and host
 * together, so nobody can delay the logins of others. Thread-safe.
 */
final class LoginThrottle {
  /** The attempts without a pause; a success starts the count again. */
  static final int FREE_ATTEMPTS = 10;

  /** The first pause. */
  static final Duration PAUSE_MIN = Duration.ofMillis(100);

  /** The longest pause. */
  static final Duration PAUSE_MAX = Duration.ofSeconds(2);

  /** The longest wait of an attempt; one that would have to wait longer is refused. */
  static final Duration WAIT_MAX = Duration.ofSeconds(5);

  /** The count starts again after this time without an attempt. */
  static final Duration MEMORY = Duration.ofMinutes(1);

  /** The most counts; a further one replaces the oldest. */
  static final int COUNTS_MAX = 10_000;

  /** The result of {@link #attempt} for a refused attempt. */
  static final long REFUSED = -1;

  private record Count(int attempts, long freeNanos) {}

  private final Map<Bytes, Count> counts = new LinkedHashMap<>();

  /**
   * Counts an attempt and returns the nanoseconds until it may start, or {@link #REFUSED}.
   *
   * @param who a digest of the user and the host
   */
  synchronized long attempt(Bytes who, long nowNanos) {
    Count last = counts.remove(who);
    if (last == null || nowNanos - last.freeNanos() > MEMORY.toNanos()) {
      last = new Count(0, nowNanos);
    }
    long wait = Math.max(0, last.freeNanos() - nowNanos);
    boolean isRefused = wait > WAIT_MAX.toNanos();
    counts.put(
        who,
        isRefused
            ? last
            : new Count(last.attempts() + 1, nowNanos + wait + pauseNanos(last.attempts() + 1)));
    if (counts.size() > COUNTS_MAX) {
      counts.remove(counts.keySet().iterator().next());
    }
    return isRefused ? REFUSED : wait;
  }

  /** An attempt had the right password. */
  synchronized void succeeded(Bytes who) {
    counts.remove(who);
  }

  private static long pauseNanos(int attempts) {
    int excess = attempts - FREE_ATTEMPTS;
    if (excess < 0) {
      return 0;
    }
    long doubled = PAUSE_MIN.toNanos() << Math.min(excess, 30);
    return Math.min(doubled, PAUSE_MAX.toNanos());
  }
}
