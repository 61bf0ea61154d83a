package io.quorate.net.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.net.http.ConnectionPolicy;
import io.quorate.net.http.StreamMemory;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapHolder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponseQueueTest {
  private static final GrpcLimits LIMITS =
      new GrpcLimits(1, 1, 200_000, Duration.ofSeconds(1), ConnectionPolicy.DEFAULT);

  private final List<String> events = new ArrayList<>();
  private final ResponseQueue queue =
      new ResponseQueue(
          LIMITS,
          new StreamMemory(HeapHolder.unlimited()),
          new ResponseQueue.Listener() {
            @Override
            public void onCancelled() {
              events.add("cancelled");
            }

            @Override
            public void onClosed(EtcdError.Code code) {
              events.add("closed");
            }
          });

  private static FramedMessage bytes(int count) {
    return FramedMessage.raw(new byte[count]);
  }

  @Test
  void putsManyMessagesIntoOneChunkUpToTheBatch() {
    for (int i = 0; i < 100; i++) {
      assertThat(queue.offer(bytes(1000))).isTrue();
    }
    assertThat(queue.poll().length()).isEqualTo(65_000);
    assertThat(queue.queuedBytes()).isEqualTo(35_000);
    assertThat(queue.poll().length()).isEqualTo(35_000);
    assertThat(queue.poll()).isNull();
  }

  @Test
  void sendsALargeMessageAloneAndWithoutACopy() {
    queue.offer(bytes(10));
    byte[] large = new byte[100_000];
    queue.offer(FramedMessage.raw(large));
    queue.offer(bytes(10));
    assertThat(queue.poll().length()).isEqualTo(10);
    assertThat(queue.poll().unsafeArray()).isSameAs(large);
    assertThat(queue.poll().length()).isEqualTo(10);
  }

  @Test
  void acceptsAMessageOfAnySizeUntilItIsFull() {
    assertThat(queue.offer(bytes(199_999))).isTrue();
    assertThat(queue.offer(bytes(300_000))).isTrue();
    assertThat(queue.offer(bytes(1))).isFalse();
    assertThat(queue.poll().length()).isEqualTo(199_999);
    assertThat(queue.offer(bytes(1))).isFalse();
    assertThat(queue.poll().length()).isEqualTo(300_000);
    assertThat(queue.offer(bytes(200_000))).isTrue();
    assertThat(queue.offer(bytes(1))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"10, 100", "10, 300000", "199999, 199999", "200000, 200000", "300000, 400000"})
  void neverRefusesAProducerThatItHasWoken(int queuedBytes, int lowBytes) {
    queue.offer(bytes(queuedBytes));
    queue.onWritable(lowBytes, () -> events.add("accepted: " + queue.offer(bytes(200_000))));
    queue.poll();
    assertThat(events).containsExactly("accepted: true");
  }

  @Test
  void wakesTheProducerOfAHugeMessageOnlyAfterItWasSent() {
    queue.offer(bytes(20 << 20));
    queue.onWritable(0, () -> events.add("accepted: " + queue.offer(bytes(10))));
    assertThat(queue.poll().length()).isEqualTo(20 << 20);
    assertThat(events).isEmpty();

    assertThat(queue.poll()).isNull();
    assertThat(events).containsExactly("accepted: true");
    assertThat(queue.poll().length()).isEqualTo(10);
    assertThat(queue.queuedBytes()).isZero();
  }

  @Test
  void callsTheProducerOnceAtTheLowWaterMark() {
    queue.onWritable(50_000, () -> events.add("at once"));
    for (int i = 0; i < 3; i++) {
      queue.offer(bytes(50_000));
    }
    queue.onWritable(50_000, () -> events.add("replaced"));
    queue.onWritable(50_000, () -> events.add("low"));
    queue.poll();
    assertThat(events).containsExactly("at once");
    queue.poll();
    queue.poll();
    assertThat(events).containsExactly("at once", "low");
  }

  @Test
  void wakesTheConnectionOnlyWhenItFoundNothing() {
    queue.attach(() -> events.add("wake"));
    queue.offer(bytes(1));
    assertThat(events).isEmpty();
    queue.poll();
    assertThat(queue.poll()).isNull();
    queue.offer(bytes(1));
    queue.offer(bytes(1));
    assertThat(events).containsExactly("wake");
  }

  @Test
  void endsAfterAllAcceptedMessages() {
    queue.offer(bytes(1));
    queue.close(EtcdError.NO_LEADER);
    queue.close();
    assertThat(queue.offer(bytes(1))).isFalse();
    assertThat(queue.pollStatus()).isNull();
    assertThat(queue.poll().length()).isEqualTo(1);
    assertThat(queue.pollStatus())
        .isEqualTo(new ResponseQueue.Status(EtcdError.Code.UNAVAILABLE, "etcdserver: no leader"));
    queue.cancel();
    assertThat(events).containsExactly("closed");
  }

  @Test
  void dropsAllWhenTheClientCancels() {
    queue.offer(bytes(100_000));
    queue.onWritable(50_000, () -> events.add("writable"));
    queue.cancel();
    queue.cancel();
    queue.close();
    assertThat(queue.queuedBytes()).isZero();
    assertThat(queue.poll()).isNull();
    assertThat(queue.isClosed()).isTrue();
    assertThat(events).containsExactly("cancelled", "closed");
  }

  @Test
  void pausesRequestsOnlyWhileItIsOpen() {
    queue.attach(() -> events.add("wake"));
    queue.pauseRequests();
    assertThat(queue.isRequestPaused()).isTrue();
    queue.resumeRequests();
    assertThat(queue.isRequestPaused()).isFalse();
    assertThat(events).containsExactly("wake");
    queue.pauseRequests();
    queue.pauseRequests();
    queue.resumeRequests();
    assertThat(queue.isRequestPaused()).isTrue();
    queue.close();
    assertThat(queue.isRequestPaused()).isFalse();
  }

  @Test
  void anEventForManyStreamsCountsOnceAndIsNotCopied() {
    HeapHolder client = new HeapAccount(4 << 20, 0).newHolder();
    FramedMessage event = bytes(20_000);
    for (int i = 0; i < 1_000; i++) {
      ResponseQueue stream = new ResponseQueue(LIMITS, new StreamMemory(client), () -> {});
      assertThat(stream.offer(bytes(10)) && stream.offer(event) && stream.offer(bytes(10)))
          .isTrue();
      assertThat(stream.poll().length()).isEqualTo(10);
      assertThat(stream.poll()).isSameAs(event);
    }
  }
}
