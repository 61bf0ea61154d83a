package io.quorate.client.namespace;

import io.quorate.client.Client;
import io.quorate.client.ClientPublisherTck;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import java.util.concurrent.Flow.Publisher;
import org.testng.annotations.Test;

/** The Reactive Streams TCK for {@link Client#monitoredWatch}, in a namespace. */
@Test
public class MonitoredWatchPublisherTckTest extends ClientPublisherTck<WatchSignal> {
  private static final int REVISIONS = 100;

  @Override
  public long maxElementsFromPublisher() {
    return publisherUnableToSignalOnComplete();
  }

  @Override
  public Publisher<WatchSignal> createFlowPublisher(long elements) {
    for (int i = 0; i < Math.min(elements, REVISIONS); i++) {
      store().put("app/k", "v" + i);
    }
    return watch(client());
  }

  @Override
  public Publisher<WatchSignal> failed(Client closed) {
    return watch(closed);
  }

  private static Publisher<WatchSignal> watch(Client client) {
    Watch silent = Watch.of("k").at(1).quiet(Watch.QUIET_FOREVER);
    return client.namespace("app/").monitoredWatch(silent, new Watch.Monitor() {});
  }
}
