package io.quorate.net.grpc;

import static io.quorate.testkit.Waits.take;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.quorate.net.http.ConnectionPolicy;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Calls that wait for other clients, as that for a lock does. */
class WaitingCallTest {
  private static final GrpcLimits ONE_MILLISECOND =
      new GrpcLimits(1024, 1024, 2, Duration.ofMillis(1), ConnectionPolicy.DEFAULT);

  private final BlockingQueue<UnaryReply> waiting = new LinkedBlockingQueue<>();
  private final AtomicInteger done = new AtomicInteger();
  private final MethodTable methods =
      MethodTable.builder()
          .waitingUnary("t.T", "Lock", (context, array, offset, length, reply) -> keep(reply))
          .unary("t.T", "Read", (context, array, offset, length, reply) -> {})
          .build();

  private void keep(UnaryReply reply) {
    reply.onDone(done::incrementAndGet);
    waiting.add(reply);
  }

  @Test
  void hasNoLimitOfTime() throws Exception {
    try (TestServer server = new TestServer(methods, HttpRoutes.NONE, ONE_MILLISECOND)) {
      TestCall lock = TestCall.unary(server.channel(), "t.T/Lock", new byte[0]);
      UnaryReply reply = take(waiting);
      TestCall read = TestCall.unary(server.channel(), "t.T/Read", new byte[0]);
      await().until(read::isOver);
      assertThat(read.status().getCode()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
      assertThat(lock.isOver()).isFalse();
      assertThat(done).hasValue(0);
      reply.ok(FramedMessage.raw(new byte[FramedMessage.PREFIX_BYTES]));
      await().until(lock::isOver);
      assertThat(lock.status().isOk()).isTrue();
      assertThat(done).hasValue(1);
    }
  }

  @Test
  void hearsThatTheClientHasGivenUp() throws Exception {
    try (TestServer server = new TestServer(methods, HttpRoutes.NONE, ONE_MILLISECOND)) {
      TestCall lock = TestCall.unary(server.channel(), "t.T/Lock", new byte[0]);
      UnaryReply reply = take(waiting);
      lock.cancel();
      await().until(() -> done.get() == 1);
      reply.onDone(done::incrementAndGet);
      assertThat(done).hasValue(2);
    }
  }
}
