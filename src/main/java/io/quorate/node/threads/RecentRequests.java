package io.quorate.node.threads;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Says whether a member has served a request since this was created, and not longer than {@link
 * #QUIET} ago. It must be asked more often than that. For one thread at a time.
 */
final class RecentRequests implements BooleanSupplier {
  /** Long enough that requests which a busy disk holds up are not mistaken for no requests. */
  static final Duration QUIET = Duration.ofSeconds(10);

  private final LongSupplier requests;
  private final LongSupplier nanoTime;
  private long seen;
  private long quietFromNanos;

  /**
   * @param requests a number that changes with each request
   */
  RecentRequests(LongSupplier requests, LongSupplier nanoTime) {
    this.requests = requests;
    this.nanoTime = nanoTime;
    this.seen = requests.getAsLong();
    this.quietFromNanos = nanoTime.getAsLong();
  }

  @Override
  public boolean getAsBoolean() {
    long now = nanoTime.getAsLong();
    long count = requests.getAsLong();
    if (count != seen) {
      seen = count;
      quietFromNanos = now + QUIET.toNanos();
    }
    return now - quietFromNanos < 0;
  }
}
