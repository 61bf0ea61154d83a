package io.quorate.client.codec;

import io.quorate.client.Client;
import io.quorate.client.ClientPublisherTck;
import io.quorate.client.Range;
import java.util.concurrent.Flow.Publisher;
import java.util.stream.LongStream;
import org.testng.annotations.Test;

/** The Reactive Streams TCK for {@link TypedClient#stream}. */
@Test
public class TypedRangePublisherTckTest extends ClientPublisherTck<TypedValue<String>> {
  private static final long KEYS_MAX = 1_000;

  @Override
  public long maxElementsFromPublisher() {
    return KEYS_MAX;
  }

  @Override
  public Publisher<TypedValue<String>> createFlowPublisher(long elements) {
    store().putAll(LongStream.range(0, elements).mapToObj(i -> "k/" + i).toList(), "v");
    return client().typed(Codec.TEXT).stream(Range.prefix("k/"));
  }

  @Override
  public Publisher<TypedValue<String>> failed(Client closed) {
    return closed.typed(Codec.TEXT).stream(Range.prefix("k/"));
  }
}
