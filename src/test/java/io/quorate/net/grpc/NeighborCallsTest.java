package io.quorate.net.grpc;

import static io.quorate.net.grpc.TestMessages.framed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.net.grpc.RawHttp2.Response;
import io.quorate.testkit.InternalErrorCheck;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Calls that do something odd, and what the others on their connection notice: nothing. A stream
 * that was open before, a call that waits, and calls that follow go on, and the connection gets no
 * GOAWAY.
 */
class NeighborCallsTest {
  private static final Queue<UnaryReply> HELD = new ConcurrentLinkedQueue<>();
  private static final byte[] MESSAGE = RawHttp2.grpc(0, (byte) 'a');
  private static final int RST_STREAM = 3;
  private static final int WINDOW_UPDATE = 8;
  private static final int UNKNOWN_TYPE = 99;
  @AutoClose private static TestServer server;

  /** Sends an odd call on the current stream. */
  @FunctionalInterface
  private interface Odd {
    void send(RawHttp2 client) throws Exception;
  }

  private static StreamHandler echo(ResponseStream out) {
    return new TestStreamHandler(out, message -> out.offer(framed(message)));
  }

  @BeforeAll
  static void start() {
    server =
        new TestServer(
            MethodTable.builder()
                .unary("t.T", "Echo", (c, a, o, n, reply) -> reply.ok(framed(a, o, n)))
                .unary("t.T", "Hold", (c, a, o, n, reply) -> HELD.add(reply))
                .bidiStream("t.T", "Talk", (c, out) -> echo(out))
                .unary("t.T", "Fail", (c, a, o, n, reply) -> fail(reply.stream(() -> {})))
                .build());
  }

  /** Sends a response that has an error of its programmer once the connection takes it. */
  private static void fail(ResponseStream out) {
    out.offer(framed(MESSAGE, 0, 1));
    out.onWritable(
        0,
        () -> {
          throw new IllegalStateException("an error of the test");
        });
  }

  private static Arguments call(String what, String answer, Odd odd) {
    return Arguments.of(what, answer, odd);
  }

  private static Odd echo(String... headers) {
    return client -> client.headers(false, "/t.T/Echo", headers).data(true, MESSAGE);
  }

  private static Odd manyHeaders(int count, int valueChars) {
    String[] headers = new String[2 * count];
    for (int i = 0; i < count; i++) {
      headers[2 * i] = "x-" + i;
      headers[2 * i + 1] = "v".repeat(valueChars);
    }
    return echo(headers);
  }

  static Stream<Arguments> oddHeaders() {
    return Stream.of(
        call("a header value of 9,000 bytes", "status 0", echo("x", "v".repeat(9_000))),
        call("a header value of 1 MB", "status 0", echo("x", "v".repeat(1_000_000))),
        call("1,000 headers", "status 0", manyHeaders(1_000, 10)),
        call("a header name of 200 characters", "status 0", echo("n".repeat(200), "v")),
        call("3 MB of metadata", "status 8", manyHeaders(30, 100_000)),
        call("an authority of two addresses", "status 0", echo(":authority", "a:1,b:2")),
        call("an authority with brackets", "status 0", echo(":authority", "#initially=[a:1;b]")),
        call("no authority", "status 0", echo(":authority", "")),
        call("a header name in capitals", "reset 1", echo("X-Upper", "v")),
        call("a header of HTTP/1", "reset 1", echo("connection", "close")),
        call("no path", "reset 1", echo(":path", "")),
        call("a path that does not exist", "status 12", echo(":path", "/t.T/Nope")),
        call("a path with spaces", "status 12", echo(":path", "/t.T/ Echo %")),
        call("an unknown compression", "status 12", echo("grpc-encoding", "snappy")),
        call("a malformed time-out", "status 13", echo("grpc-timeout", "soon")),
        call("a deadline that has passed", "status 4", echo("grpc-timeout", "0n")),
        call("a false content length", "reset 1", echo("content-length", "7")));
  }

  static Stream<Arguments> oddFrames() {
    byte[] overflow = {127, -1, -1, -1};
    return Stream.of(
        call(
            "a message that is no gzip",
            "status 13",
            client ->
                client
                    .headers(false, "/t.T/Echo", "grpc-encoding", "gzip")
                    .data(true, RawHttp2.grpc(1, MESSAGE))),
        call(
            "a message of 4 GiB",
            "status 8",
            client ->
                client.headers(false, "/t.T/Echo").data(false, new byte[] {0, -1, -1, -1, -1})),
        call(
            "a hundred empty frames",
            "status 0",
            client -> {
              client.headers(false, "/t.T/Echo");
              for (int i = 0; i < 100; i++) {
                client.data(false);
              }
              client.data(true, MESSAGE);
            }),
        call(
            "a frame of an unknown type",
            "status 0",
            client ->
                client
                    .headers(false, "/t.T/Echo")
                    .frame(UNKNOWN_TYPE, 0, MESSAGE)
                    .data(true, MESSAGE)),
        call(
            "data after the end",
            "reset 5",
            client -> client.headers(false, "/t.T/Hold").data(true, MESSAGE).data(false, MESSAGE)),
        call(
            "a window update of zero",
            "reset 1",
            client -> client.headers(false, "/t.T/Talk").frame(WINDOW_UPDATE, 0, new byte[4])),
        call(
            "a window that overflows",
            "reset 3",
            client -> client.headers(false, "/t.T/Talk").frame(WINDOW_UPDATE, 0, overflow)),
        call(
            "a reset in the middle of a message",
            "",
            client ->
                client
                    .headers(false, "/t.T/Echo")
                    .data(false, (byte) 0)
                    .frame(RST_STREAM, 0, (byte) 0, (byte) 0, (byte) 0, (byte) 8)),
        call(
            "a thousand calls that are reset at once",
            "",
            client -> {
              for (int i = 0; i < 1_000; i++) {
                client
                    .next()
                    .headers(false, "/t.T/Echo")
                    .frame(RST_STREAM, 0, (byte) 0, (byte) 0, (byte) 0, (byte) 8);
              }
            }));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource({"oddHeaders", "oddFrames"})
  void anOddCallIsAnsweredAloneAndItsNeighborsGoOn(String what, String answer, Odd odd)
      throws Exception {
    HELD.clear();
    try (RawHttp2 client = new RawHttp2(server.port())) {
      client.on(1).headers(false, "/t.T/Talk").data(false, MESSAGE).data(MESSAGE.length);
      client.on(3).headers(false, "/t.T/Hold").data(true, MESSAGE);
      await().until(() -> !HELD.isEmpty());
      UnaryReply waiting = HELD.remove();

      odd.send(client.on(5));
      if (!answer.isEmpty()) {
        Response response = client.response();
        String status = "status " + response.get("grpc-status");
        assertThat(response.end.equals("end") ? status : response.end).isEqualTo(answer);
      }

      waiting.ok(framed(MESSAGE, 0, 1));
      assertThat(client.on(3).response().get("grpc-status")).isEqualTo("0");
      Response talk = client.on(1).data(false, MESSAGE).data(2 * MESSAGE.length);
      assertThat(talk.data.size()).isEqualTo(2 * MESSAGE.length);
      assertThat(talk.end).isEmpty();
      Response next = client.on(9_001).headers(false, "/t.T/Echo").data(true, MESSAGE).response();
      assertThat(next.get("grpc-status")).isEqualTo("0");
    }
  }

  @Test
  @InternalErrorCheck.Expected
  void aResponseThatFailsIsResetAloneAndItsNeighborsGoOn() throws Exception {
    anOddCallIsAnsweredAloneAndItsNeighborsGoOn(
        "", "reset 2", client -> client.headers(false, "/t.T/Fail").data(true, MESSAGE));
  }

  @Test
  void anErrorOfTheConnectionLeavesOpenWhichStreamsWereProcessed() throws Exception {
    try (RawHttp2 client = new RawHttp2(server.port())) {
      client.on(1).headers(false, "/t.T/Echo").data(true, MESSAGE).response();
      client.on(7).headers(false, "/t.T/Talk").data(false, MESSAGE).data(MESSAGE.length);
      // Data of a stream that was never opened.
      assertThat(client.on(99).data(false, MESSAGE).response().end)
          .isEqualTo("goaway " + Integer.MAX_VALUE);
    }
  }

  @Test
  void servesTheLastStreamIdsOfAConnection() throws Exception {
    try (RawHttp2 client = new RawHttp2(server.port())) {
      client.headers(false, "/t.T/Talk");
      for (int id : new int[] {Integer.MAX_VALUE - 2, Integer.MAX_VALUE}) {
        echo().send(client.on(id));
        assertThat(client.status()).isEqualTo("0");
        client.reset();
      }
      Response older = client.on(1).data(false, MESSAGE).data(MESSAGE.length);
      assertThat(older.data.toByteArray()).isEqualTo(MESSAGE);
      assertThat(older.end).isEmpty();
    }
  }
}
