package io.quorate.client.codec;

import io.quorate.client.Client;
import io.quorate.client.ClientPublisherTck;
import io.quorate.client.Watch;
import java.util.concurrent.Flow.Publisher;
import org.testng.annotations.Test;

/** The Reactive Streams TCK for {@link TypedClient#watch}, which never completes. */
@Test
public class TypedWatchPublisherTckTest extends ClientPublisherTck<TypedSignal<String>> {
  private static final int REVISIONS = 100;

  @Override
  public long maxElementsFromPublisher() {
    return publisherUnableToSignalOnComplete();
  }

  @Override
  public Publisher<TypedSignal<String>> createFlowPublisher(long elements) {
    for (int i = 0; i < Math.min(elements, REVISIONS); i++) {
      store().put("k", "v" + i);
    }
    return client().typed(Codec.TEXT).watch(Watch.of("k").at(1));
  }

  @Override
  public Publisher<TypedSignal<String>> failed(Client closed) {
    return closed.typed(Codec.TEXT).watch(Watch.of("k"));
  }
}
