package io.quorate.net.grpc;

import static io.quorate.net.grpc.TestMessages.framed;
import static io.quorate.testkit.MetricsPages.page;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.quorate.base.EtcdError;
import io.quorate.net.http.ConnectionPolicy;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Counts the calls of a real client, for each way in which they end. */
class CallMetricsTest {
  private static final GrpcLimits LIMITS =
      new GrpcLimits(1 << 20, 1 << 20, 1 << 20, Duration.ofSeconds(30), ConnectionPolicy.DEFAULT);

  private static final CallMetrics METRICS = new CallMetrics(true);
  @AutoClose private static TestServer server;
  private static ManagedChannel channel;

  @BeforeAll
  static void start() {
    MethodTable methods =
        MethodTable.builder(METRICS)
            .unary("t.T", "Echo", (c, a, o, n, reply) -> reply.ok(zeros(n)))
            .unary("t.T", "Refuse", (c, a, o, n, reply) -> reply.fail(EtcdError.EMPTY_KEY))
            .unary("t.T", "Late", (c, a, o, n, reply) -> {})
            .unary("t.T", "Hold", (c, a, o, n, reply) -> {})
            .unary("t.T", "Parts", (c, a, o, n, reply) -> parts(reply))
            .bidiStream("t.T", "Talk", (c, out) -> talk(out))
            .bidiStream("t.T", "Mute", (c, out) -> talk(out))
            .build();
    METRICS.initialize();
    server = new TestServer(methods, HttpRoutes.NONE, LIMITS);
    channel = server.channel();
  }

  private static FramedMessage zeros(int bytes) {
    return framed(new byte[bytes]);
  }

  private static void parts(UnaryReply reply) {
    ResponseStream out = reply.stream(() -> {});
    out.offer(FramedMessage.firstPart(8, new byte[4]));
    out.offer(FramedMessage.raw(new byte[4]));
    out.close();
  }

  /** Answers each message twice, and closes the stream when the client does. */
  private static StreamHandler talk(ResponseStream out) {
    return new TestStreamHandler(
        out,
        message -> {
          out.offer(zeros(message.length));
          out.offer(zeros(message.length));
        });
  }

  private static String of(String name, String labels, long value) {
    return "\n" + name + "{" + labels + "} " + value + "\n";
  }

  private static String labels(String method, String type) {
    return "grpc_method=\"" + method + "\",grpc_service=\"t.T\",grpc_type=\"" + type + "\"";
  }

  private static void awaitHandled(String method, String type, String code, long calls) {
    String handled = "grpc_code=\"" + code + "\"," + labels(method, type);
    await()
        .untilAsserted(() ->
            assertThat(page(METRICS))
                .contains(
                    of("grpc_server_handled_total", handled, calls),
                    of("grpc_server_started_total", labels(method, type), calls),
                    of("grpc_server_handling_seconds_count", labels(method, type), calls)));
  }

  private static void assertMessages(String method, String type, long received, long sent) {
    assertThat(page(METRICS))
        .contains(
            of("grpc_server_msg_received_total", labels(method, type), received),
            of("grpc_server_msg_sent_total", labels(method, type), sent));
  }

  @Test
  void countsCallsAndMessages() {
    for (int i = 0; i < 3; i++) {
      TestCall.unary(channel, "t.T/Echo", new byte[10]).only();
    }
    awaitHandled("Echo", "unary", "OK", 3);
    assertMessages("Echo", "unary", 3, 3);
  }

  @Test
  void countsRefusalsByTheirCode() {
    assertThat(TestCall.unary(channel, "t.T/Refuse", new byte[1]).status().isOk()).isFalse();
    awaitHandled("Refuse", "unary", "InvalidArgument", 1);
    assertThat(page(METRICS))
        .contains(
            of("grpc_server_handled_total", "grpc_code=\"OK\"," + labels("Refuse", "unary"), 0));
  }

  @Test
  void countsACallPastItsDeadlineOnce() {
    await().until(() -> channel.getState(true) == ConnectivityState.READY);
    CallOptions soon = CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.SECONDS);
    TestCall.unary(channel, "t.T/Hold", new byte[1], soon).status();
    // The client may have reset the call before the server saw its deadline.
    await()
        .until(() ->
            page(METRICS)
                .contains(of("grpc_server_handling_seconds_count", labels("Hold", "unary"), 1)));
    assertThat(page(METRICS)).contains(of("grpc_server_started_total", labels("Hold", "unary"), 1));
  }

  @Test
  void countsACallThatArrivesPastItsDeadlineAsRefused() throws Exception {
    try (RawHttp2 client = new RawHttp2(server.port())) {
      client.headers(false, "/t.T/Late", "grpc-timeout", "0n");
      client.data(true, RawHttp2.grpc(0)).response();
    }
    awaitHandled("Late", "unary", "DeadlineExceeded", 1);
    assertMessages("Late", "unary", 0, 1);
  }

  @Test
  void countsAStreamedResponseAsOneMessage() {
    assertThat(TestCall.unary(channel, "t.T/Parts", new byte[2]).only()).hasSize(8);
    awaitHandled("Parts", "unary", "OK", 1);
    assertMessages("Parts", "unary", 1, 1);
  }

  @Test
  void countsEachMessageOfAStream() {
    TestCall talk = TestCall.stream(channel, "t.T/Talk").read(10);
    talk.send(new byte[3]).send(new byte[3]).end();
    assertThat(talk.status().isOk()).isTrue();
    awaitHandled("Talk", "bidi_stream", "OK", 1);
    assertMessages("Talk", "bidi_stream", 2, 4);
  }

  @Test
  void countsAStreamThatItsClientCancels() {
    TestCall mute = TestCall.stream(channel, "t.T/Mute").read(2).send(new byte[1]);
    await()
        .until(() ->
            page(METRICS)
                .contains(of("grpc_server_msg_sent_total", labels("Mute", "bidi_stream"), 2)));
    assertThat(page(METRICS))
        .contains(of("grpc_server_handling_seconds_count", labels("Mute", "bidi_stream"), 0));
    mute.cancel();
    awaitHandled("Mute", "bidi_stream", "Canceled", 1);
  }

  @Test
  void listsMethodsOfLateServicesOnceTheyAreCalled() {
    CallMetrics alone = new CallMetrics(true);
    alone.method("t.T", "Early", CallMetrics.MethodType.UNARY);
    alone.initialize();
    MethodMetrics late = alone.method("t.T", "Late", CallMetrics.MethodType.UNARY);
    assertThat(page(alone))
        .contains(
            of("grpc_server_started_total", labels("Early", "unary"), 0),
            of("grpc_server_handled_total", "grpc_code=\"Aborted\"," + labels("Early", "unary"), 0))
        .doesNotContain("grpc_method=\"Late\"");
    late.started();
    late.handled(EtcdError.Code.OK, System.nanoTime());
    assertThat(page(alone))
        .contains(
            of("grpc_server_started_total", labels("Late", "unary"), 1),
            of("grpc_server_handled_total", "grpc_code=\"OK\"," + labels("Late", "unary"), 1),
            of("grpc_server_handling_seconds_count", labels("Late", "unary"), 1))
        .doesNotContain("grpc_code=\"Aborted\"," + labels("Late", "unary"));
  }

  @Test
  void countsBytesOfMessagesWithoutTheirFrames() {
    CallMetrics alone = new CallMetrics(false);
    MethodMetrics method = alone.method("t.T", "M", CallMetrics.MethodType.SERVER_STREAM);
    method.received(6);
    method.sent(20);
    method.sentBytes(7);
    assertThat(page(alone))
        .contains(
            "\netcd_network_client_grpc_received_bytes_total 6\n",
            "\netcd_network_client_grpc_sent_bytes_total 27\n",
            "grpc_type=\"server_stream\"")
        .doesNotContain("grpc_server_handling_seconds");
  }
}
