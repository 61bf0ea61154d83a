package io.quorate.node.threads;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Says whether a member has served requests since this was created, and not longer than {@link
 * #QUIET} ago. It must be asked more often than that. For one thread at a time.
 */
public final class RecentRequests implements BooleanSupplier {
  /** Long enough that requests which a busy disk holds up are not mistaken for no requests. */
  static final Duration QUIET = Duration.ofSeconds(10);

  /** The most requests per second that probes and consoles send. */
  private static final int MONITORING_RATE = 5;

  private final LongSupplier requests;
  private final int ignoredRate;
  private final LongSupplier nanoTime;
  private long seen;
  private long seenNanos;
  private long quietFromNanos;

  /**
   * @param requests a number that grows with each request
   * @param ignoredRate how many requests per second between two questions count as none
   */
  RecentRequests(LongSupplier requests, int ignoredRate, LongSupplier nanoTime) {
    this.requests = requests;
    this.ignoredRate = ignoredRate;
    this.nanoTime = nanoTime;
    this.seen = requests.getAsLong();
    this.seenNanos = nanoTime.getAsLong();
    this.quietFromNanos = seenNanos;
  }

  /** Says whether clients keep a member busy while its machine has no processors to spare. */
  public static BooleanSupplier needProcessors(LongSupplier requests) {
    RecentRequests recent = new RecentRequests(requests, MONITORING_RATE, System::nanoTime);
    return () -> recent.getAsBoolean() && !IdleProcessors.OF_MACHINE.getAsBoolean();
  }

  @Override
  public boolean getAsBoolean() {
    long served = requests.getAsLong() - seen;
    long nanos = nanoTime.getAsLong() - seenNanos;
    seen += served;
    seenNanos += nanos;
    if (served > ignoredRate * nanos / TimeUnit.SECONDS.toNanos(1)) {
      quietFromNanos = seenNanos + QUIET.toNanos();
    }
    return seenNanos - quietFromNanos < 0;
  }
}
