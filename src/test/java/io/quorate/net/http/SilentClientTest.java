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
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Connections on which nothing happens any more. */
class SilentClientTest {
  private static final Duration BRIEF = Duration.ofMillis(10);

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

  /** Pekko's own scheduler refuses a delay of more than 248 days. */
  @Test
  void servesWithYearsBetweenPings() throws Exception {
    Duration years = Duration.ofDays(3_650);
    HttpHandler empty =
        (head, exchange) -> {
          exchange.respond(HeaderFields.response(200, Map.of()), null, null);
          return RequestReader.IGNORE;
        };
    HttpServer server = bind(empty, WaitLimit.MAX, new ConnectionPolicy.Pings(years, years, years));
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
