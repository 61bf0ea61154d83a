package io.quorate.net.grpc;

import static io.quorate.net.grpc.TestMessages.framed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapHolder;
import io.quorate.platform.heap.HeapUse;
import io.quorate.platform.threads.ConnectionGuard;
import io.quorate.platform.threads.InternalErrors;
import io.quorate.testkit.InternalErrorCheck;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A bug in the code of one call costs its connection, and nothing else. */
class FailingCallTest {
  private static final byte[] MESSAGE = {'a'};
  private static final int LEAKED_BYTES = 1 << 20;

  private final HeapAccount account = HeapAccount.ofProcess();

  @AutoClose
  private final TestServer server =
      new TestServer(
          MethodTable.builder()
              .bidiStream(
                  "t.T", "Talk", (c, out) -> new TestStreamHandler(out, m -> out.offer(framed(m))))
              .unary("t.T", "Handler", (c, a, o, n, reply) -> leakAndRecurse(c.holder()))
              .unary(
                  "t.T",
                  "Sender",
                  (c, a, o, n, reply) -> failOnceWritten(c, reply.stream(() -> {})))
              .unary("t.T", "Pool", (c, a, o, n, reply) -> failOnAnotherThread(c))
              .unary("t.T", "Future", (c, a, o, n, reply) -> failInAFuture(c, reply))
              .bidiStream("t.T", "Open", (c, out) -> leakAndRecurse(c.holder()))
              .build(),
          account);

  private static StreamHandler leakAndRecurse(HeapHolder holder) {
    holder.claim(HeapUse.RESPONSES).add(LEAKED_BYTES);
    throw new StackOverflowError("of the test");
  }

  private static void failOnceWritten(RequestContext context, ResponseStream out) {
    out.offer(framed(MESSAGE));
    out.onWritable(0, () -> leakAndRecurse(context.holder()));
  }

  private static void failOnAnotherThread(RequestContext context) {
    new Thread(() -> context.guard().execute(() -> leakAndRecurse(context.holder()))).start();
  }

  private static void failInAFuture(RequestContext context, UnaryReply reply) {
    var unused =
        CompletableFuture.runAsync(() -> leakAndRecurse(context.holder()))
            .whenComplete((done, failure) -> reply.fail(failure));
  }

  private static TestCall talk(ManagedChannel channel) {
    TestCall call = TestCall.stream(channel, "t.T/Talk").read(2).send(MESSAGE);
    await().until(() -> call.messages().size() == 1);
    return call;
  }

  @ParameterizedTest
  @ValueSource(strings = {"Handler", "Sender", "Pool", "Future", "Open"})
  @InternalErrorCheck.Expected
  void anErrorClosesOnlyItsConnectionAndReleasesItsMemory(String method) {
    long errors = InternalErrors.OF_PROCESS.count();
    TestCall neighbor = talk(server.channel());
    ManagedChannel channel = server.channel();
    TestCall sibling = talk(channel);

    assertThat(TestCall.unary(channel, "t.T/" + method, MESSAGE).status().isOk()).isFalse();

    assertThat(sibling.status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(InternalErrors.OF_PROCESS.count()).isEqualTo(errors + 1);
    await().until(() -> account.bytes(HeapUse.RESPONSES) == 0);
    await().until(() -> server.server().openStreams() == 1);
    neighbor.send(MESSAGE);
    await().until(() -> neighbor.messages().size() == 2);
  }

  @Test
  @InternalErrorCheck.Expected
  void aLackOfMemoryOrCodeIsPassedOn() {
    AtomicInteger aborts = new AtomicInteger();
    ConnectionGuard guard = new ConnectionGuard("client:1", aborts::incrementAndGet, () -> false);
    for (Error fatal :
        new Error[] {new OutOfMemoryError(), new NoClassDefFoundError(), new InternalError()}) {
      assertThatThrownBy(() ->
              guard.execute(() -> {
                throw fatal;
              }))
          .isSameAs(fatal);
    }
    assertThat(aborts).hasValue(3);
  }
}
