package io.quorate.net.grpc;

import static io.quorate.testkit.Waits.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.quorate.base.EtcdError;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a port does when the heap account is short. */
class HeapPressureTest {
  private static final int MIB = 1 << 20;
  private static final FramedMessage EMPTY = FramedMessage.raw(RawHttp2.grpc(0));

  private final HeapAccount account = new HeapAccount(48 * MIB, 0);
  private final BlockingQueue<UnaryReply> replies = new LinkedBlockingQueue<>();
  private final BlockingQueue<ResponseStream> paused = new LinkedBlockingQueue<>();
  private final AtomicInteger messages = new AtomicInteger();
  private final TestServer server =
      new TestServer(
          MethodTable.builder()
              .unary("t.T", "Keep", (context, array, offset, length, reply) -> replies.add(reply))
              .unary("t.T", "Echo", (context, array, offset, length, reply) -> reply.ok(EMPTY))
              .bidiStream("t.T", "Pause", (context, out) -> pausingAtEachMessage(out))
              .build(),
          account);

  private StreamHandler pausingAtEachMessage(ResponseStream out) {
    return new TestStreamHandler(
        out,
        message -> {
          messages.incrementAndGet();
          out.pauseRequests();
          paused.add(out);
        });
  }

  @AfterEach
  void everythingIsReleased() {
    replies.forEach(reply -> reply.ok(EMPTY));
    server.close();
    await().until(() -> Arrays.stream(HeapUse.values()).allMatch(use -> account.bytes(use) == 0));
  }

  private void assertANewClientIsServed() {
    assertThat(TestCall.unary(server.channel(), "t.T/Echo", new byte[100]).status().isOk())
        .isTrue();
  }

  @Test
  void largeRequestsWaitForRoomInsteadOfBeingRefused() throws Exception {
    ManagedChannel channel = server.channel();
    byte[] request = new byte[MIB];
    List<TestCall> calls =
        Stream.generate(() -> TestCall.unary(channel, "t.T/Keep", request)).limit(40).toList();
    await().until(() -> account.pollShortage() && account.bytes(HeapUse.PARTIAL_REQUESTS) == 0);
    assertANewClientIsServed();

    for (int i = 0; i < calls.size(); i++) {
      UnaryReply reply = take(replies);
      assertThat(account.bytes(HeapUse.REQUESTS)).isLessThanOrEqualTo(16 * MIB);
      reply.ok(EMPTY);
    }
    assertThat(calls).allMatch(call -> call.status().isOk());
  }

  @Test
  void aCancelledRequestCountsUntilItsHandlerHasAnswered() throws Exception {
    TestCall call = TestCall.unary(server.channel(), "t.T/Keep", new byte[100_000]);
    UnaryReply reply = take(replies);
    call.cancel();
    await().until(reply::isDone);
    assertThat(account.bytes(HeapUse.REQUESTS)).isEqualTo(100_000);
    assertThat(account.bytes(HeapUse.CALLS)).isPositive();
    reply.ok(EMPTY);
    assertThat(account.bytes(HeapUse.REQUESTS)).isZero();
  }

  private static byte[] gzip(int bytes) throws IOException {
    return RawHttp2.grpc(1, TestMessages.gzip(new byte[bytes]));
  }

  @Test
  void inflatedRequestsCountWithTheirSize() throws Exception {
    try (RawHttp2 client = new RawHttp2(server.port())) {
      byte[] request = gzip(2_000_000);
      for (int i = 0; i < 40; i++) {
        client.next().headers(false, "/t.T/Keep", "grpc-encoding", "gzip").data(true, request);
      }
      assertThat(client.response().get("grpc-message"))
          .isEqualTo(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());
      assertThat(replies.size()).isBetween(4, 12);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aPausedStreamGetsNoFurtherMessageOfItsFrame(boolean isCompressed) throws Exception {
    ByteArrayOutputStream frame = new ByteArrayOutputStream();
    for (int i = 0; i < 5; i++) {
      frame.write(isCompressed ? gzip(2_000_000) : RawHttp2.grpc(0));
    }
    try (RawHttp2 client = new RawHttp2(server.port())) {
      client.headers(false, "/t.T/Pause", "grpc-encoding", "gzip").data(true, frame.toByteArray());
      for (int i = 1; i <= 5; i++) {
        ResponseStream out = take(paused);
        // The connection handles its frames in order.
        client.on(1 + 2 * i).headers(false, "/t.T/Echo").data(true, RawHttp2.grpc(0)).response();
        assertThat(messages).hasValue(i);
        out.resumeRequests();
      }
      assertThat(client.on(1).status()).isEqualTo("0");
    }
  }

  @Test
  void whatWaitsOnPausedStreamsIsBounded() throws Exception {
    byte[] full = RawHttp2.grpc(0, new byte[16_000]);
    try (RawHttp2 client = new RawHttp2(server.port())) {
      for (int i = 0; i < 1000; i++) {
        client.next().headers(false, "/t.T/Pause").data(false, RawHttp2.grpc(0));
        client.data(false, full).data(false, full).data(false, full);
      }
      // Even the last stream may find room, since the codec's buffer shrinks and grows with the
      // reads. The connection handles its frames in order, so this response follows all refusals.
      client.next().headers(false, "/t.T/Echo").data(true, RawHttp2.grpc(0)).response();
      assertThat(client.count(EtcdError.REQUEST_TOO_MANY_REQUESTS.text())).isGreaterThan(500);
      assertThat(account.bytes(HeapUse.BUFFERS)).isBetween(8L * MIB, 20L * MIB);
      assertANewClientIsServed();
    }
  }

  @Test
  void aClientWithTooManyStreamsStillMakesCalls() throws Exception {
    try (RawHttp2 client = new RawHttp2(server.port());
        HeapClaim leases = account.newHolder().claim(HeapUse.LEASES)) {
      leases.add(28 * MIB);
      for (int i = 0; i < 2000; i++) {
        client.next().headers(false, "/t.T/Pause");
      }
      assertThat(client.response().get("grpc-message"))
          .isEqualTo(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());
      client.next().headers(false, "/t.T/Echo").data(true, RawHttp2.grpc(0));
      assertThat(client.status()).isEqualTo("0");
      assertANewClientIsServed();
    }
  }

  /** Begins a message of 1 MiB; returns once the server has read enough to admit it. */
  private static RawHttp2 beginLargeMessage(RawHttp2 client) throws Exception {
    byte[] begin = new byte[16_000];
    begin[2] = 0x10;
    client.next().headers(false, "/t.T/Keep").data(false, begin);
    client.next().headers(false, "/t.T/Echo").data(true, RawHttp2.grpc(0));
    assertThat(client.status()).isEqualTo("0");
    return client;
  }

  @Test
  void afterALargeMessageTheNextFitsIntoTheWindowOfAsManyConnectionsAsTheHeapAllows()
      throws Exception {
    int initialWindow = 4;
    // The account has room for two such connections.
    try (RawHttp2 other = new RawHttp2(server.port());
        RawHttp2 second = new RawHttp2(server.port())) {
      beginLargeMessage(other);
      try (RawHttp2 first = new RawHttp2(server.port())) {
        assertThat(beginLargeMessage(first).hasSetting(initialWindow)).isTrue();
        assertThat(first.setting(initialWindow)).isEqualTo(2 * MIB);
        assertThat(beginLargeMessage(second).hasSetting(initialWindow)).isFalse();
      }
      await().until(() -> beginLargeMessage(second).hasSetting(initialWindow));
    }
  }

  @Test
  void largeMetadataCounts() throws Exception {
    String large = "m".repeat(MIB);

    try (RawHttp2 client = new RawHttp2(server.port())) {
      for (int i = 0; i < 30; i++) {
        client.next().headers(false, "/t.T/Keep", "large", large).data(true, RawHttp2.grpc(0));
      }
      assertThat(client.status()).isEqualTo("8");
    }
  }

  @Test
  void aBurstOfMediumRequestsWaitsInTheClientAndOlderStreamsGoOn() throws Exception {
    ManagedChannel channel = server.channel();
    TestCall older = TestCall.stream(channel, "t.T/Pause");
    // More than a narrow window, but too little for an update of the usual one.
    older.send(new byte[15_000]);
    take(paused).resumeRequests();

    byte[] request = new byte[60_000];
    List<TestCall> calls = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      Stream.generate(() -> TestCall.unary(channel, "t.T/Keep", request))
          .limit(10)
          .forEach(calls::add);
      assertThat(TestCall.unary(channel, "t.T/Echo", new byte[1]).status().isOk()).isTrue();
    }
    assertThat(replies.size()).isLessThan(calls.size());
    for (int i = 0; i < calls.size(); i++) {
      take(replies).ok(EMPTY);
    }
    assertThat(calls).allMatch(call -> call.status().isOk());
    older.send(new byte[1]);
    take(paused);
  }

  @Test
  void discardedFramesDoNotCount() throws Exception {
    try (RawHttp2 client = new RawHttp2(server.port())) {
      client.next().headers(false, "/t.T/Keep").reset();
      for (int i = 0; i < 2_000; i++) {
        client.data(false, new byte[16_000]);
      }
      client.next().headers(false, "/t.T/Echo").data(true, RawHttp2.grpc(0));
      assertThat(client.response().get("grpc-status")).isEqualTo("0");
    }
  }
}
