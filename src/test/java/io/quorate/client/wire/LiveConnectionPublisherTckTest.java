package io.quorate.client.wire;

import io.quorate.client.Client;
import io.quorate.client.ClientPublisherTck;
import io.quorate.client.ConnectionState;
import io.quorate.client.ConnectionState.Status;
import java.util.concurrent.Flow.Publisher;
import org.jspecify.annotations.Nullable;
import org.testng.annotations.Test;

/**
 * The Reactive Streams TCK for the publisher of {@link Client#connectionStates()}, with a
 * connection that keeps breaking.
 */
@Test
public class LiveConnectionPublisherTckTest extends ClientPublisherTck<ConnectionState> {
  @Override
  public long maxElementsFromPublisher() {
    return publisherUnableToSignalOnComplete();
  }

  @Override
  public Publisher<ConnectionState> createFlowPublisher(long elements) {
    ConnectionStates states = new ConnectionStates();
    keepRunning(() ->
        states.update(
            states.current().status() == Status.READY ? Status.CONNECTING : Status.READY, ""));
    return states;
  }

  /** There is no failed publisher, since an outage is a state. */
  @Override
  public @Nullable Publisher<ConnectionState> failed(Client closed) {
    return null;
  }
}
