package io.quorate.client.recipe;

import io.quorate.client.Client;
import io.quorate.client.ClientPublisherTck;
import io.quorate.client.KeyValue;
import io.quorate.testkit.Stages;
import java.util.concurrent.Flow.Publisher;
import java.util.stream.LongStream;
import org.testng.annotations.Test;

/**
 * The Reactive Streams TCK for {@link Cache#changes()}. A closed cache has a change for each key.
 */
@Test
public class CacheChangesPublisherTckTest extends ClientPublisherTck<CacheChange<KeyValue>> {
  private static final long KEYS_MAX = 1_000;

  @Override
  public long maxElementsFromPublisher() {
    return KEYS_MAX;
  }

  @Override
  public Publisher<CacheChange<KeyValue>> createFlowPublisher(long elements) {
    store().putAll(LongStream.range(0, elements).mapToObj(i -> "k/" + i).toList(), "v");
    Cache cache = Stages.get(Cache.open(client(), "k/"));
    cache.close();
    return cache.changes();
  }

  /** An empty cache, which ends with its client. */
  @Override
  public Publisher<CacheChange<KeyValue>> failed(Client closed) {
    Cache cache = Stages.get(Cache.open(client(), "k/"));
    client().close();
    Stages.failure(cache.ended());
    return cache.changes();
  }
}
