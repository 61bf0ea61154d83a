package io.quorate.server.api.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.quorate.core.watch.Delivery;
import io.quorate.net.grpc.RequestContext;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.server.api.FakeMemberFacts;
import io.quorate.server.api.FakeResponseStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WatchResponseSenderTest {
  private static final int QUEUE_BYTES = 200;

  private static final class IdleHub implements WatchResponseSender.Hub {
    @Override
    public void writable() {}

    @Override
    public void undelivered(Delivery.Stored stored, Delivery last, Runnable then) {
      throw new AssertionError("nothing is sent from the store");
    }
  }

  @Test
  void keepsAResponseBehindOneThatTheStreamRefused() throws InvalidProtocolBufferException {
    FakeMemberFacts facts = new FakeMemberFacts();
    FakeResponseStream out = new FakeResponseStream();
    out.bytesMax = QUEUE_BYTES;
    out.read(false);
    WatchResponseSender sender =
        new WatchResponseSender(
            out,
            new WatchEncoder(facts, 1 << 20),
            new StoredEventsSender.Settings(null, facts, 0, null, null),
            new QueueBudget().open(out::queuedBytes),
            new IdleHub(),
            RequestContext.of("", Map.of()));
    sender.send(new Delivery.Refused(1, "x".repeat(QUEUE_BYTES)));
    sender.send(new Delivery.Created(1, 2));
    out.bytesMax = 2 * QUEUE_BYTES; // There is room before the sender is woken.
    sender.send(new Delivery.Canceled(1, 3));
    out.read(true);
    List<Long> revisions = new ArrayList<>();
    for (byte[] message : out.messages()) {
      revisions.add(WatchResponse.parseFrom(message).getHeader().getRevision());
    }
    assertThat(revisions).containsExactly(1L, 2L, 3L);
  }
}
