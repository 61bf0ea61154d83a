package io.quorate.net.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.net.grpc.TestServer;
import io.quorate.net.sockets.ConnectionLimit;
import io.quorate.platform.heap.HeapAccount;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Connections on which nothing happens any more, or seems to. */
class SilentClientTest {
  private static final Duration BRIEF = Duration.ofMillis(10);
  private static final HttpHandler EMPTY =
      (head, exchange) -> {
        exchange.respond(HeaderFields.response(200, Map.of()), null, null);
        return RequestReader.IGNORE;
      };

  @AutoClose("terminate")
  private final ActorSystem system = ActorSystem.create("silent", TestServer.config());

  @Test
  void aClientWithoutARequestIsDisconnected() throws Exception {
    HttpHandler none =
        (head, exchange) -> {
          throw new AssertionError("a request of nobody");
        };
    HttpServer server = bind(none, BRIEF);
    for (String said : List.of("", "PRI")) {
      try (Socket client = send(server, said)) {
        assertThat(client.getInputStream().read()).isEqualTo(-1);
      }
    }
  }

  /** The server stops reading a full pipeline, and would not notice that its client has left. */
  @Test
  void onlyAFullPipelineBehindASilentResponseIsClosed() throws Exception {
    List<String> cancelled = new CopyOnWriteArrayList<>();
    HttpHandler silent =
        (head, exchange) ->
            new RequestReader() {
              @Override
              public void onData(byte[] array, int offset, int length) {}

              @Override
              public void onEnd() {}

              @Override
              public void onCancel() {
                cancelled.add(head.path());
              }
            };
    HttpServer server = bind(silent, WaitLimit.MAX);
    Socket few = send(server, "GET /few HTTP/1.1\r\nHost: h\r\n\r\n".repeat(3));
    try (few) {
      send(server, "GET /many HTTP/1.1\r\nHost: h\r\n\r\n".repeat(20)).close();
      await().during(BRIEF.multipliedBy(20)).until(() -> cancelled.equals(List.of("/many")));
    }
  }

  @Test
  void answersAPipelineThatFillsSeveralReads() throws Exception {
    int count = 20_000;
    HttpServer server =
        bind(
            EMPTY,
            WaitLimit.MAX,
            new ConnectionPolicy.Pings(Duration.ZERO, Duration.ZERO, WaitLimit.MAX));
    String request = "GET / HTTP/1.1\r\nHost:\r\n";
    byte[] requests =
        ((request + "\r\n").repeat(count - 1) + request + "Connection: close\r\n\r\n")
            .getBytes(StandardCharsets.US_ASCII);

    try (Socket client = send(server, "")) {
      FutureTask<byte[]> responses = new FutureTask<>(client.getInputStream()::readAllBytes);
      Thread.ofVirtual().start(responses);
      client.getOutputStream().write(requests);
      String text = new String(responses.get(), StandardCharsets.US_ASCII);
      assertThat(text.lines().filter(line -> line.startsWith("HTTP/1.1 200")).count())
          .isEqualTo(count);
    }
  }

  /** Pekko's own scheduler refuses a delay of more than 248 days. */
  @Test
  void servesWithYearsBetweenPings() throws Exception {
    Duration years = Duration.ofDays(3_650);
    HttpServer server = bind(EMPTY, WaitLimit.MAX, new ConnectionPolicy.Pings(years, years, years));
    try (Socket client = send(server, "GET / HTTP/1.1\r\nHost: h\r\n\r\n")) {
      assertThat(client.getInputStream().readNBytes(12)).asString().isEqualTo("HTTP/1.1 200");
    }
  }

  private HttpServer bind(HttpHandler handler, Duration firstRequest) throws Exception {
    return bind(
        handler, firstRequest, new ConnectionPolicy.Pings(Duration.ZERO, Duration.ZERO, BRIEF));
  }

  private HttpServer bind(HttpHandler handler, Duration firstRequest, ConnectionPolicy.Pings pings)
      throws Exception {
    return HttpServer.bind(
        system,
        HttpServer.Endpoint.plain(new InetSocketAddress("127.0.0.1", 0)),
        handler,
        new ConnectionPolicy(1, firstRequest, pings, false, ConnectionLimit.CLIENT),
        new ClientConnections(HeapAccount.ofProcess()));
  }

  private static Socket send(HttpServer server, String text) throws IOException {
    Socket client = new Socket("127.0.0.1", ((InetSocketAddress) server.address()).getPort());
    client.setSoTimeout((int) WaitLimit.MAX.toMillis());
    client.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    return client;
  }
}
