package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.core.watch.Delivery;
import io.quorate.core.watch.WatchRequest;
import io.quorate.core.watch.WatchSink;
import io.quorate.node.config.NodeLimits;
import io.quorate.node.watch.WatchActor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Watches of a revision whose events are too large for memory. */
class LargeRevisionWatchTest extends SimulatedCluster {
  private static final long STREAM = 1;
  private static final int VALUE_BYTES = 1 << 20;
  private static final Duration BUSY = Duration.ofSeconds(2);

  @Test
  void compactionDoesNotCancelAWatchThatOnlyALargeRevisionHasPutBehind() {
    bootstrap(1);
    Node node = leader();
    for (int i = 0; i <= NodeLimits.DEFAULT.writes().eventBytes() / VALUE_BYTES; i++) {
      put(node, "k" + i, "v".repeat(VALUE_BYTES));
    }
    Sink sink = new Sink();
    // Only the previous pairs make the deletion too large for memory.
    var withPrevious = new WatchRequest.Options(false, false, true, false, false);
    WatchRequest request = new WatchRequest(0, KeyRange.prefix(Bytes.utf8("k")), 0, withPrevious);
    node.watches().tell(new WatchActor.Open(STREAM, sink));
    node.watches().tell(new WatchActor.Create(STREAM, request));
    await(() -> sink.deliveries.size() == 1);

    // The actor of the watches is busy until after the compaction.
    node.watches().tell(new WatchActor.Fence(() -> node.threads().clock().park(BUSY)));
    KeyRange all = new KeyRange(Bytes.utf8("k"), null);
    propose(node, new StateMachineCommand.Write(new KvOp.DeleteRange(all, false)));
    long large = node.revision();
    put(node, "later", "v");
    propose(node, new StateMachineCommand.Compact(node.revision()));
    assertThat(sink.deliveries).hasSize(1);

    await(() -> sink.deliveries.size() > 1);
    assertThat(sink.deliveries.get(1))
        .isInstanceOfSatisfying(
            Delivery.Stored.class, sent -> assertThat(sent.span().revision()).isEqualTo(large));
    await(() -> node.readAccess().holds().size() == 0);
  }

  /** A stream that is never full. */
  static final class Sink implements WatchSink {
    final List<Delivery> deliveries = new ArrayList<>();

    @Override
    public long writableBytes() {
      return VALUE_BYTES;
    }

    @Override
    public long responseBytes() {
      return VALUE_BYTES;
    }

    @Override
    public void send(Delivery delivery) {
      deliveries.add(delivery);
    }

    @Override
    public boolean reserve(long bytes) {
      return true;
    }

    @Override
    public void release(long bytes) {}
  }
}
