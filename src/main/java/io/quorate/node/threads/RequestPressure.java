package io.quorate.node.threads;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Says whether requests need the processors: a member has lately served many between two questions,
 * and its machine has none to spare. One that is far behind may serve none for seconds. For one
 * thread at a time.
 */
public final class RequestPressure implements BooleanSupplier {
  /** Probes and consoles send fewer requests per second. */
  private static final int REQUESTS_MIN = 5;

  private final LongSupplier requests;
  private final LongSupplier nanoTime;
  private final BooleanSupplier hasIdleProcessors;
  private long seen;
  private long seenNanos;
  private long quietFromNanos;

  /**
   * @param requests a number that grows with each request
   */
  public RequestPressure(LongSupplier requests) {
    // Lazily, since the management classes would delay a start.
    this(requests, System::nanoTime, () -> IdleProcessors.OF_MACHINE.getAsBoolean());
  }

  RequestPressure(LongSupplier requests, LongSupplier nanoTime, BooleanSupplier hasIdleProcessors) {
    this.requests = requests;
    this.nanoTime = nanoTime;
    this.hasIdleProcessors = hasIdleProcessors;
    this.seen = requests.getAsLong();
    this.seenNanos = nanoTime.getAsLong();
    this.quietFromNanos = seenNanos;
  }

  @Override
  public boolean getAsBoolean() {
    long served = requests.getAsLong() - seen;
    long nanos = nanoTime.getAsLong() - seenNanos;
    seen += served;
    seenNanos += nanos;
    if (served > REQUESTS_MIN * nanos / TimeUnit.SECONDS.toNanos(1)) {
      quietFromNanos = seenNanos + RecentRequests.QUIET.toNanos();
    }
    return seenNanos - quietFromNanos < 0 && !hasIdleProcessors.getAsBoolean();
  }
}
