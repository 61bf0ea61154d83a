package io.quorate.net.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.quorate.base.WaitLimit;
import io.quorate.net.http.HttpServer;
import io.quorate.net.tls.SelfSignedCertificate;
import io.quorate.net.tls.TlsContext;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What clients and operators observe while a server is withdrawn, or starts. */
class WithdrawnServerTest {
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
  private static final int SETTINGS = 4;
  private static final int MAX_HEADER_LIST_SIZE = 6;

  private final Queue<UnaryReply> held = new ConcurrentLinkedQueue<>();
  private final Queue<HttpRoutes.Reply> probes = new ConcurrentLinkedQueue<>();

  @AutoClose
  private final TestServer server =
      new TestServer(
          MethodTable.builder()
              .unary("t.T", "Hold", (c, a, o, n, reply) -> held.add(reply))
              .build(),
          path -> path.equals("/health") ? (call, reply) -> probes.add(reply) : null,
          GrpcLimits.defaults());

  private TestCall hold() {
    TestCall call = TestCall.unary(server.channel(), "t.T/Hold", new byte[1]);
    await().until(() -> held.size() == 1);
    return call;
  }

  private Socket send(String text) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port());
    socket.setSoTimeout((int) WaitLimit.MAX.toMillis());
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private Socket get(String path) throws IOException {
    return send("GET " + path + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
  }

  @Test
  void aCallInFlightLosesItsConnectionAndIsNotRepeated() {
    TestCall call = hold();
    server.server().setWithdrawn(true);
    server.server().setWithdrawn(false);
    assertThat(call.status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    await().until(held.remove()::isDone);
    assertThat(held).isEmpty();
  }

  @Test
  void servesAgainAfterwards() {
    server.server().setWithdrawn(true);
    assertThat(TestCall.unary(server.channel(), "t.T/Hold", new byte[1]).status().getCode())
        .isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(held).isEmpty();
    server.server().setWithdrawn(false);
    TestCall call = hold();
    held.remove().ok(FramedMessage.ofEncoded(new byte[5], 5));
    assertThat(call.status().isOk()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"'', false", "00040000f071, false", "000400100000f07100000001, true"})
  void onlyADirectConnectionGetsSettings(String settings, boolean isAnswered) throws IOException {
    server.server().setWithdrawn(true);
    try (Socket socket = send(PREFACE)) {
      socket.setTcpNoDelay(true);
      for (byte each : RawHttp2.encode(SETTINGS, 0, 0, HexFormat.of().parseHex(settings))) {
        socket.getOutputStream().write(each);
      }
      assertThat(socket.getInputStream().read() >= 0).isEqualTo(isAnswered);
    }
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void aStartingServerAnswersOnlyClientsThatDoNotWait(boolean withdraws) throws Exception {
    GrpcServer starting =
        GrpcServer.bindStarting(
            server.system(),
            HttpServer.Endpoint.plain(new InetSocketAddress("127.0.0.1", 0)),
            MethodTable.builder().build(),
            HttpRoutes.NONE,
            GrpcLimits.defaults(),
            server.clients());
    int port = ((InetSocketAddress) starting.address()).getPort();
    try (RawHttp2 waiting = new RawHttp2(port);
        RawHttp2 direct = new RawHttp2(port, HexFormat.of().parseHex("f07100000001"));
        RawHttp2 hasty = new RawHttp2(port)) {
      direct.setting(MAX_HEADER_LIST_SIZE);
      assertThat(hasty.headers(true, "/t.T/None").status()).isEqualTo("12");
      if (withdraws) {
        starting.setWithdrawn(true);
        waiting.awaitClose();
        assertThat(waiting.hasSetting(MAX_HEADER_LIST_SIZE)).isFalse();
      } else {
        starting.endStart();
        assertThat(waiting.setting(MAX_HEADER_LIST_SIZE)).isPositive();
      }
    } finally {
      Stages.get(starting.stop(Duration.ZERO));
    }
  }

  @Test
  void aProbeWithTlsNegotiatesHttp1(@TempDir Path folder) throws Exception {
    TlsContext.Protocol usual =
        new TlsContext.Protocol(List.of("TLSv1.3"), List.of(), List.of("h2", "http/1.1"));
    TlsContext tls =
        TlsContext.open(
            TlsContext.Settings.selfSigned(
                SelfSignedCertificate.loadOrCreate(folder, List.of("127.0.0.1"), 1), usual));
    HttpServer.Endpoint at =
        new HttpServer.Endpoint(
            new InetSocketAddress("127.0.0.1", 0), Optional.of(tls::serverEngine), false);
    GrpcServer secure =
        GrpcServer.bind(
            server.system(),
            at,
            MethodTable.builder().build(),
            HttpRoutes.NONE,
            GrpcLimits.defaults(),
            server.clients());
    assertThat(negotiate(tls, secure, "h2", "http/1.1")).isEqualTo("h2");
    secure.setWithdrawn(true);
    assertThat(negotiate(tls, secure, "h2", "http/1.1")).isEqualTo("http/1.1");
    assertThat(negotiate(tls, secure, "h2")).as("for direct connections").isEqualTo("h2");
    Stages.get(secure.stop(Duration.ZERO));
  }

  private static String negotiate(TlsContext tls, GrpcServer to, String... offered)
      throws IOException {
    try (SSLSocket socket =
        (SSLSocket) tls.context("127.0.0.1").getSocketFactory().createSocket()) {
      socket.connect(to.address());
      SSLParameters parameters = socket.getSSLParameters();
      parameters.setApplicationProtocols(offered);
      socket.setSSLParameters(parameters);
      socket.startHandshake();
      return socket.getApplicationProtocol();
    }
  }

  @Test
  void answersOnlyOperatorsOverHttp1() throws IOException {
    try (Socket earlier = get("/health")) {
      await().until(() -> probes.size() == 1);
      server.server().setWithdrawn(true);
      try (Socket later = get("/health");
          Socket api = get("/v3/kv/range")) {
        assertThat(api.getInputStream().readAllBytes()).isEmpty();
        await().until(() -> probes.size() == 2);
        probes.forEach(reply -> reply.send(503, "", new byte[0]));
        assertThat(earlier.getInputStream().readAllBytes()).asString().startsWith("HTTP/1.1 503");
        assertThat(later.getInputStream().readAllBytes()).asString().startsWith("HTTP/1.1 503");
      }
    }
  }

  @Test
  void answersAProbeThatHasOnlyBegunToArrive() throws IOException {
    try (Socket probe = send("GET /health HT")) {
      TestCall call = hold();
      server.server().setWithdrawn(true);
      assertThat(call.status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      String rest = "TP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
      probe.getOutputStream().write(rest.getBytes(StandardCharsets.US_ASCII));
      await().until(() -> probes.size() == 1);
      probes.remove().send(503, "", new byte[0]);
      assertThat(probe.getInputStream().readAllBytes()).asString().startsWith("HTTP/1.1 503");
    }
  }
}
