package io.quorate.net.grpc;

import static io.quorate.net.grpc.TestMessages.framed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.quorate.base.WaitLimit;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What clients observe when a server stops. */
class GrpcServerStopTest {
  private final Queue<UnaryReply> held = new ConcurrentLinkedQueue<>();
  @AutoClose private TestServer server;

  @BeforeEach
  void start() {
    server =
        new TestServer(
            MethodTable.builder()
                .unary("t.T", "Hold", (c, a, o, n, reply) -> held.add(reply))
                .unary("t.T", "Echo", (c, a, o, n, reply) -> reply.ok(framed(a, o, n)))
                .bidiStream("t.T", "Talk", (c, out) -> new TestStreamHandler(out, message -> {}))
                .build());
  }

  private TestCall hold() {
    TestCall call = TestCall.unary(server.channel(), "t.T/Hold", new byte[1]);
    await().until(() -> held.size() == 1);
    return call;
  }

  private CompletableFuture<Void> stop(Duration grace) {
    return server
        .server()
        .stop(grace)
        .toCompletableFuture()
        .orTimeout(WaitLimit.SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void aPendingCallIsAnsweredWithinTheGracePeriod() {
    TestCall call = hold();
    CompletableFuture<Void> stopped = stop(Duration.ofHours(1));
    held.remove().ok(FramedMessage.ofEncoded(new byte[5], 5));
    assertThat(call.status().isOk()).isTrue();
    stopped.join();
  }

  @Test
  void aCallThatCrossesTheGoAwayIsServedButAStreamIsNot() throws Exception {
    try (RawHttp2 client = new RawHttp2(server.port())) {
      assertThat(echo(client)).isEqualTo("0");
      CompletableFuture<Void> stopped = stop(Duration.ofHours(1));
      assertThat(client.next().response().end).isEqualTo("goaway " + Integer.MAX_VALUE);
      assertThat(echo(client.next())).isEqualTo("0");
      assertThat(client.next().headers(false, "/t.T/Talk").status()).isEqualTo("14");
      assertThat(stopped).isNotDone();
    }
  }

  private static String echo(RawHttp2 client) throws Exception {
    return client.headers(false, "/t.T/Echo").data(true, RawHttp2.grpc(0, new byte[1])).status();
  }

  @Test
  void aPendingCallIsRefusedAfterTheGracePeriod() {
    TestCall call = hold();
    stop(Duration.ofMillis(200)).join();
    assertThat(call.status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(call.status().getDescription()).isEqualTo("etcdserver: server stopped");
    assertThat(held.remove().isDone()).isTrue();
  }

  @Test
  void thePortIsFreeAfterwards() {
    int port = server.port();
    stop(Duration.ZERO).join();
    assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
        .isInstanceOf(ConnectException.class);
  }
}
