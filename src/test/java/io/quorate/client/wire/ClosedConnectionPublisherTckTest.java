package io.quorate.client.wire;

import io.quorate.client.Client;
import io.quorate.client.ClientPublisherTck;
import io.quorate.client.ConnectionState;
import java.util.concurrent.Flow.Publisher;
import org.jspecify.annotations.Nullable;
import org.testng.annotations.Test;

/**
 * The Reactive Streams TCK for {@link Client#connectionStates()} of a closed client, which has one
 * element.
 */
@Test
public class ClosedConnectionPublisherTckTest extends ClientPublisherTck<ConnectionState> {
  @Override
  public long maxElementsFromPublisher() {
    return 1;
  }

  @Override
  public Publisher<ConnectionState> createFlowPublisher(long elements) {
    return closed().connectionStates();
  }

  /** There is no failed publisher, since an outage is a state. */
  @Override
  public @Nullable Publisher<ConnectionState> failed(Client closed) {
    return null;
  }
}
