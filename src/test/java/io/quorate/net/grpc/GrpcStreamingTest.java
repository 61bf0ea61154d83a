package io.quorate.net.grpc;

import static io.quorate.net.grpc.TestMessages.framed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.net.http.ConnectionPolicy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Streaming calls of a real gRPC client. */
class GrpcStreamingTest {
  private static final GrpcLimits LIMITS =
      new GrpcLimits(2 << 20, 4 << 20, 1 << 20, Duration.ofSeconds(30), ConnectionPolicy.DEFAULT);

  /** Records all events of a stream, and echoes its messages in capitals. */
  private static final class Recorder implements StreamHandler {
    private final ResponseStream out;
    private final Queue<String> events = new ConcurrentLinkedQueue<>();
    private final AtomicInteger inside = new AtomicInteger();
    private final AtomicInteger overlaps = new AtomicInteger();

    Recorder(ResponseStream out) {
      this.out = out;
    }

    @Override
    public void onMessage(byte[] message) {
      within(() -> {
        String text = new String(message, StandardCharsets.UTF_8);
        events.add(text);
        switch (text) {
          case "bye" -> out.close();
          case "refuse" -> out.close(EtcdError.PERMISSION_DENIED);
          case "throw" -> throw EtcdError.COMPACTED.exception();
          case "hold" -> out.pauseRequests();
          default -> out.offer(utf8(text.toUpperCase(Locale.ROOT)));
        }
      });
    }

    @Override
    public void onHalfClose() {
      within(() -> events.add("<half>"));
      out.close();
    }

    @Override
    public void onCancel() {
      within(() -> events.add("<cancel>"));
    }

    private void within(Runnable action) {
      if (inside.getAndIncrement() != 0) {
        overlaps.incrementAndGet();
      }
      try {
        action.run();
      } finally {
        inside.decrementAndGet();
      }
    }
  }

  private final Queue<Recorder> opened = new ConcurrentLinkedQueue<>();
  private TestServer server;
  private ManagedChannel channel;

  @BeforeEach
  void start() {
    StreamMethod record =
        (context, out) -> {
          Recorder recorder = new Recorder(out);
          opened.add(recorder);
          return recorder;
        };
    StreamMethod refuse =
        (context, out) -> {
          throw EtcdError.INVALID_AUTH_TOKEN.exception();
        };
    MethodTable methods =
        MethodTable.builder()
            .bidiStream("t.T", "Talk", record)
            .serverStream("t.T", "Ask", record)
            .bidiStream("t.T", "Refuse", refuse)
            .unary("t.T", "Echo", (c, a, o, n, reply) -> reply.ok(utf8("echo")))
            .build();
    server = new TestServer(methods, HttpRoutes.NONE, LIMITS);
    channel = server.channel();
  }

  @AfterEach
  void stop() {
    server.close();
    assertThat(opened).allMatch(recorder -> recorder.overlaps.get() == 0);
    assertThat(server.server().openStreams()).isZero();
  }

  private static FramedMessage utf8(String text) {
    return framed(text.getBytes(StandardCharsets.UTF_8));
  }

  private static byte[] text(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private Recorder talk(TestCall call) {
    call.read(Integer.MAX_VALUE / 2).send(text("hello"));
    await().until(() -> opened.size() == 1 && call.messages().size() == 1);
    return opened.element();
  }

  @Test
  void streamsInBothDirectionsUntilTheClientHalfCloses() {
    TestCall call = TestCall.stream(channel, "t.T/Talk");
    Recorder recorder = talk(call);
    for (int i = 0; i < 1000; i++) {
      call.send(text("m" + i));
    }
    call.end();
    assertThat(call.status().isOk()).isTrue();
    assertThat(call.messages()).hasSize(1001);
    assertThat(call.messages().get(1000)).isEqualTo(text("M999"));
    await().until(() -> recorder.events.contains("<cancel>"));
    assertThat(recorder.events).hasSize(1003).endsWith("<half>", "<cancel>");
  }

  @Test
  void endsWithTheStatusThatTheHandlerGives() {
    TestCall bye = TestCall.stream(channel, "t.T/Talk");
    Recorder recorder = talk(bye);
    bye.send(text("bye"));
    assertThat(bye.status().isOk()).isTrue();
    await().until(() -> recorder.events.contains("<cancel>"));
    assertThat(recorder.events).containsExactly("hello", "bye", "<cancel>");

    TestCall refused = TestCall.stream(channel, "t.T/Talk").read(9).send(text("refuse"));
    assertThat(refused.status().getDescription()).isEqualTo("etcdserver: permission denied");
    TestCall thrown = TestCall.stream(channel, "t.T/Talk").read(9).send(text("throw"));
    assertThat(thrown.status().getCode()).isEqualTo(Status.Code.OUT_OF_RANGE);
    TestCall unopened = TestCall.stream(channel, "t.T/Refuse").read(9).send(text("x"));
    assertThat(unopened.status().getCode()).isEqualTo(Status.Code.UNAUTHENTICATED);
  }

  @Test
  void notifiesTheHandlerOnceOfACancellation() {
    TestCall call = TestCall.stream(channel, "t.T/Talk");
    Recorder recorder = talk(call);
    call.cancel();
    await().until(() -> recorder.events.contains("<cancel>"));
    assertThat(recorder.events).containsExactly("hello", "<cancel>");
    assertThat(recorder.out.isClosed()).isTrue();
    assertThat(recorder.out.offer(utf8("x"))).isFalse();
  }

  @Test
  void notifiesTheHandlerOfAClosedConnection() {
    TestCall call = TestCall.stream(channel, "t.T/Talk");
    Recorder recorder = talk(call);
    channel.shutdownNow();
    await().until(() -> recorder.events.contains("<cancel>"));
  }

  @Test
  void notifiesTheHandlerAtTheDeadline() {
    // On a busy machine, a call may reach its deadline before it reaches the server.
    await()
        .until(() -> {
          CallOptions soon = CallOptions.DEFAULT.withDeadlineAfter(300, TimeUnit.MILLISECONDS);
          TestCall call =
              new TestCall(channel, "t.T/Talk", MethodType.BIDI_STREAMING, soon, new Metadata());
          call.read(2).send(text("hello"));
          assertThat(call.status().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
          return !opened.isEmpty();
        });
    await().until(() -> opened.element().events.contains("<cancel>"));
    await().until(() -> server.server().pendingCalls() == 0);
  }

  @Test
  void aSlowReaderFillsTheQueueAndNoMore() {
    TestCall call = TestCall.stream(channel, "t.T/Talk");
    call.send(text("hello"));
    await().until(() -> opened.size() == 1);
    ResponseStream out = opened.element().out;
    FramedMessage part = framed(new byte[10_000]);
    AtomicLong taken = new AtomicLong();
    // Socket buffers and flow control windows take some messages; then the queue fills.
    await()
        .during(Duration.ofMillis(300))
        .until(() -> {
          boolean any = false;
          while (out.offer(part)) {
            taken.incrementAndGet();
            any = true;
          }
          return !any;
        });
    assertThat(out.queuedBytes()).isGreaterThanOrEqualTo(LIMITS.outboundBytesMax());
    assertThat(out.queuedBytes()).isLessThan(LIMITS.outboundBytesMax() + part.length());
    AtomicInteger called = new AtomicInteger();
    long bytesLow = LIMITS.outboundBytesMax() / 4;
    out.onWritable(bytesLow, called::incrementAndGet);
    assertThat(called).hasValue(0);
    call.read(1_000_000);
    await().until(() -> called.get() == 1 && out.queuedBytes() <= bytesLow);
    out.close();
    assertThat(call.status().isOk()).isTrue();
    assertThat(call.messages()).hasSize((int) taken.get() + 1);
  }

  @Test
  void anEmptyQueueAcceptsAnyMessage() {
    TestCall call = TestCall.stream(channel, "t.T/Talk");
    Recorder recorder = talk(call);
    await().until(() -> recorder.out.queuedBytes() == 0);
    assertThat(recorder.out.offer(framed(new byte[5 << 20]))).isTrue();
    recorder.out.close();
    assertThat(call.status().isOk()).isTrue();
    assertThat(call.messages().get(1)).hasSize(5 << 20);
  }

  @Test
  void messagesOfManyThreadsArriveWholeAndInOrder() throws InterruptedException {
    TestCall call = TestCall.stream(channel, "t.T/Talk");
    ResponseStream out = talk(call).out;
    List<Thread> producers = new ArrayList<>();
    for (int p = 0; p < 4; p++) {
      int producer = p;
      Thread thread = new Thread(() -> produce(out, producer));
      thread.start();
      producers.add(thread);
    }
    for (Thread thread : producers) {
      thread.join();
    }
    out.close();
    assertThat(call.status().isOk()).isTrue();
    int[] next = new int[4];
    for (byte[] message : call.messages().subList(1, call.messages().size())) {
      ByteBuffer b = ByteBuffer.wrap(message);
      int producer = b.getInt();
      assertThat(b.getInt()).isEqualTo(next[producer]++);
    }
    assertThat(next).containsOnly(2000);
  }

  private static void produce(ResponseStream out, int producer) {
    for (int i = 0; i < 2000; i++) {
      byte[] message = new byte[8 + (i % 50)];
      ByteBuffer.wrap(message).putInt(producer).putInt(i);
      FramedMessage framed = framed(message);
      while (!out.offer(framed)) {
        Thread.onSpinWait();
      }
    }
  }

  @Test
  void pausedRequestsHoldTheClientByFlowControl() {
    TestCall call = TestCall.stream(channel, "t.T/Talk");
    Recorder recorder = talk(call);
    call.send(text("hold"));
    await().until(() -> recorder.events.contains("hold"));
    for (int i = 0; i < 200; i++) {
      call.send(new byte[60_000]);
    }
    // The flow control window of a stream is 64 KiB; the client keeps the rest.
    await().during(Duration.ofMillis(300)).until(() -> recorder.events.size() < 20);
    recorder.out.resumeRequests();
    call.end();
    assertThat(call.status().isOk()).isTrue();
    await().until(() -> recorder.events.size() == 204);
  }

  @Test
  void aServerStreamingCallNeedsExactlyOneRequest() {
    TestCall one = TestCall.stream(channel, "t.T/Ask").read(9).send(text("a")).end();
    assertThat(one.status().isOk()).isTrue();
    TestCall two =
        TestCall.stream(channel, "t.T/Ask").read(9).send(text("a")).send(text("b")).end();
    assertThat(two.status().getDescription())
        .isEqualTo(
            "cardinality violation: received multiple request messages for "
                + "non-client-streaming RPC");
    TestCall none = TestCall.stream(channel, "t.T/Ask").read(9).end();
    assertThat(none.status().getDescription())
        .isEqualTo(
            "cardinality violation: received no request message from non-client-streaming RPC");
  }

  @Test
  void refusesMessagesOverTheLimit() {
    TestCall call = TestCall.stream(channel, "t.T/Talk").read(9).send(new byte[3 << 20]);
    assertThat(call.status().getDescription())
        .isEqualTo("grpc: received message larger than max (3145728 vs. 2097152)");
  }

  @Test
  void carriesAThousandStreamsOnOneConnection() {
    List<TestCall> calls = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      calls.add(TestCall.stream(channel, "t.T/Talk").read(9).send(text("a")));
    }
    await().until(() -> calls.stream().allMatch(call -> call.messages().size() == 1));
    assertThat(server.server().openStreams()).isEqualTo(1000);
    calls.subList(0, 500).forEach(TestCall::cancel);
    calls.subList(500, 1000).forEach(TestCall::end);
    assertThat(calls.subList(500, 1000)).allMatch(call -> call.status().isOk());
    await().untilAsserted(() -> assertThat(server.server().openStreams()).isZero());
  }

  @Test
  void stopEndsStreamsWithAStatusAndRefusesNewCalls() {
    TestCall call = TestCall.stream(channel, "t.T/Talk");
    Recorder recorder = talk(call);
    server.server().stop(WaitLimit.MAX).toCompletableFuture().join();
    assertThat(call.status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(call.status().getDescription()).isEqualTo("etcdserver: server stopped");
    assertThat(recorder.events).endsWith("<cancel>");
    assertThat(TestCall.unary(channel, "t.T/Echo", text("x")).status().getCode())
        .isEqualTo(Status.Code.UNAVAILABLE);
  }
}
