package io.quorate.client;

import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.concurrent.Flow.Publisher;
import org.jspecify.annotations.Nullable;
import org.testng.annotations.Test;

/**
 * The Reactive Streams TCK for {@link Lease#states()} of a lease that is renewed continuously. A
 * slow subscriber gets only the latest state, so the stream has no end and no fixed sequence.
 */
@Test
public class RenewedLeasePublisherTckTest extends ClientPublisherTck<LeaseState> {
  private static final Duration TTL = Duration.ofSeconds(60);

  @Override
  public long maxElementsFromPublisher() {
    return publisherUnableToSignalOnComplete();
  }

  @Override
  public Publisher<LeaseState> createFlowPublisher(long elements) {
    Lease lease = Stages.get(client().lease(TTL));
    keepRunning(() -> lease.renewed(TTL, System.nanoTime() + TTL.toNanos()));
    return lease.states();
  }

  /** There is no failed publisher, since the loss of a lease is not an error. */
  @Override
  public @Nullable Publisher<LeaseState> failed(Client closed) {
    return null;
  }
}
