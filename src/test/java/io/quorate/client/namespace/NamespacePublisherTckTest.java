package io.quorate.client.namespace;

import io.quorate.client.Client;
import io.quorate.client.ClientPublisherTck;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import java.util.concurrent.Flow.Publisher;
import java.util.stream.LongStream;
import org.testng.annotations.Test;

/** The Reactive Streams TCK for the mapped publishers of a namespace. */
@Test
public class NamespacePublisherTckTest extends ClientPublisherTck<KeyValue> {
  private static final long KEYS_MAX = 1_000;

  @Override
  public long maxElementsFromPublisher() {
    return KEYS_MAX;
  }

  @Override
  public Publisher<KeyValue> createFlowPublisher(long elements) {
    store().putAll(LongStream.range(0, elements).mapToObj(i -> "app/" + i).toList(), "v");
    return client().namespace("app/").stream(Range.of(Interval.all()));
  }

  @Override
  public Publisher<KeyValue> failed(Client closed) {
    return closed.namespace("app/").stream(Range.of(Interval.all()));
  }
}
