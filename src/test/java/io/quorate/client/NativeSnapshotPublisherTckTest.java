package io.quorate.client;

import io.quorate.base.Bytes;
import java.util.concurrent.Flow.Publisher;
import org.testng.annotations.Test;

/** The Reactive Streams TCK for {@link Maintenance#nativeSnapshot()}. */
@Test
public class NativeSnapshotPublisherTckTest extends SnapshotPublisherTckTest {
  @Override
  Publisher<Bytes> snapshot(Client client) {
    return client.maintenance().nativeSnapshot();
  }
}
