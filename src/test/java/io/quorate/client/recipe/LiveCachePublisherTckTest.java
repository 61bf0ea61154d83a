package io.quorate.client.recipe;

import io.quorate.client.Client;
import io.quorate.client.ClientPublisherTck;
import io.quorate.client.fake.FakeStore;
import io.quorate.testkit.Stages;
import java.util.concurrent.Flow.Publisher;
import org.jspecify.annotations.Nullable;
import org.testng.annotations.Test;

/** The Reactive Streams TCK for {@link Cache#snapshots()} of keys that keep changing. */
@Test
public class LiveCachePublisherTckTest extends ClientPublisherTck<Cache.Snapshot> {
  @Override
  public long maxElementsFromPublisher() {
    return publisherUnableToSignalOnComplete();
  }

  @Override
  public Publisher<Cache.Snapshot> createFlowPublisher(long elements) {
    FakeStore store = store();
    keepRunning(() -> store.put("k", "v"));
    return Stages.get(Cache.open(client(), "k")).snapshots();
  }

  /** There is no failed publisher, since the last snapshot comes before the error. */
  @Override
  public @Nullable Publisher<Cache.Snapshot> failed(Client closed) {
    return null;
  }
}
