package io.quorate.client;

import io.grpc.Status;
import io.quorate.base.Bytes;
import io.quorate.client.fake.FakeMaintenance;
import java.util.concurrent.Flow.Publisher;
import org.testng.annotations.Test;

/** The Reactive Streams TCK for {@link Maintenance#snapshot}. */
@Test
public class SnapshotPublisherTckTest extends ClientPublisherTck<Bytes> {
  private static final int PARTS_MAX = 1_000;

  @Override
  public long maxElementsFromPublisher() {
    return PARTS_MAX;
  }

  /** The last element is the digest, so there is always at least one. */
  @Override
  public Publisher<Bytes> createFlowPublisher(long elements) {
    byte[] content = new byte[(int) Math.max(0, elements - 1)];
    member().maintenance().snapshot(FakeMaintenance.parts(content, 1), Status.OK);
    return snapshot(client());
  }

  @Override
  public Publisher<Bytes> failed(Client closed) {
    return snapshot(closed);
  }

  Publisher<Bytes> snapshot(Client client) {
    return client.maintenance().snapshot();
  }
}
