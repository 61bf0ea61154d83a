package io.quorate.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.HttpRoutes;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.TestServer;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The gateway over HTTP, with services that say how they were called. */
class JsonGatewayTest {
  /** Keys that make the Range method behave in a special way. */
  private static final String IN_PARTS = "in parts";

  private static final String FAILS_HALFWAY = "fails halfway";

  /** A watch with this id outlives its request. */
  private static final long STAYS_OPEN = 6;

  /** The responses to a watch with this id are large, and each comes in two parts. */
  private static final long LARGE = 7;

  /** Too much for two parts in one chunk. */
  private static final int PART_BYTES = 50_000;

  private static final String SECOND = "x".repeat(4 * PART_BYTES);

  @AutoClose private static TestServer server;

  @BeforeAll
  static void start() {
    MethodTable methods =
        MethodTable.builder()
            .unary("etcdserverpb.KV", "Range", JsonGatewayTest::range)
            .bidiStream("etcdserverpb.Watch", "Watch", Watch::new)
            .build();
    GrpcLimits limits = GrpcLimits.ofMaxRequestBytes(1024);
    server =
        new TestServer(
            methods, HttpRoutes.NONE.withGateway(new JsonGateway(methods, limits)), limits);
  }

  /** Answers with the key, and the client's token as its value. */
  private static void range(
      RequestContext context, byte[] array, int offset, int length, UnaryReply reply)
      throws IOException {
    String key = RangeRequest.parser().parseFrom(array, offset, length).getKey().toStringUtf8();
    FramedMessage response =
        FramedMessage.of(
            RangeResponse.newBuilder()
                .addKvs(pair(key, context.metadata("authorization")))
                .addKvs(pair("second", SECOND))
                .setCount(2)
                .build());
    if (!key.equals(IN_PARTS) && !key.equals(FAILS_HALFWAY)) {
      reply.ok(response);
      return;
    }
    ResponseStream out = reply.stream(() -> {});
    for (int i = 0; i < response.length(); i += PART_BYTES) {
      int end = Math.min(response.length(), i + PART_BYTES);
      out.offer(FramedMessage.raw(Arrays.copyOfRange(response.unsafeArray(), i, end)));
    }
    out.close(key.equals(IN_PARTS) ? EtcdError.Code.OK : EtcdError.Code.UNAVAILABLE, "");
  }

  private static KeyValue pair(String key, String value) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFromUtf8(String.valueOf(value)))
        .build();
  }

  /** Answers each request with its watch id twice; refuses the id 5. */
  private static final class Watch implements StreamHandler {
    private final RequestContext context;
    private final ResponseStream out;
    private boolean staysOpen;

    private Watch(RequestContext context, ResponseStream out) {
      this.context = context;
      this.out = out;
    }

    @Override
    public void onMessage(byte[] message) throws IOException {
      long id = WatchRequest.parseFrom(message).getCreateRequest().getWatchId();
      if (id == 5) {
        out.close(EtcdError.INVALID_AUTH_TOKEN);
        return;
      }
      staysOpen = id == STAYS_OPEN;
      WatchResponse response =
          WatchResponse.newBuilder()
              .setWatchId(id)
              .setCancelReason(
                  id == LARGE ? SECOND : String.valueOf(context.metadata("authorization")))
              .build();
      offer(FramedMessage.of(response), id == LARGE ? 10 : 0);
      offer(FramedMessage.of(response), id == LARGE ? 2 : 0);
    }

    /** Offers a response, with its first {@code bytes} as a part of their own. */
    private void offer(FramedMessage response, int bytes) {
      byte[] all = response.unsafeArray();
      out.offer(FramedMessage.raw(Arrays.copyOf(all, bytes)));
      out.offer(FramedMessage.raw(Arrays.copyOfRange(all, bytes, response.length())));
    }

    @Override
    public void onHalfClose() {
      if (!staysOpen) {
        out.close();
      }
    }

    @Override
    public void onCancel() {}
  }

  /** Sends a request by HTTP/1.1, and returns the response until the server closes. */
  private static String send(String path, String body, String... headers) throws IOException {
    try (Socket socket = new Socket("127.0.0.1", server.port())) {
      socket.setSoTimeout((int) WaitLimit.MAX.toMillis());
      String head =
          "POST %s HTTP/1.1\r\nHost: x\r\nConnection: close\r\nContent-Length: %d\r\n%s\r\n"
              .formatted(path, body.length(), String.join("", headers));
      socket.getOutputStream().write((head + body).getBytes(StandardCharsets.US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(utf8(text));
  }

  private static String rangeBody(String key) {
    return "{\"key\":\"" + base64(key) + "\"}";
  }

  private static String rangeAnswer(String key, String token) {
    return "{\"kvs\":[{\"key\":\"%s\",\"value\":\"%s\"},{\"key\":\"%s\",\"value\":\"%s\"}],"
            .formatted(base64(key), base64(token), base64("second"), base64(SECOND))
        + "\"count\":\"2\"}";
  }

  @Test
  void passesTheTokenOn() throws IOException {
    assertThat(send("/v3/kv/range", rangeBody("a"), "Authorization: t0ken\r\n"))
        .startsWith("HTTP/1.1 200 OK\r\n")
        .contains("Content-Type: application/json\r\n")
        .endsWith("\r\n\r\n" + rangeAnswer("a", "t0ken"));
  }

  @Test
  void takesTheTokenAsMetadataButNoEncoding() throws IOException {
    String metadata = "Grpc-Metadata-Authorization: t0ken\r\nGrpc-Metadata-Grpc-Encoding: x\r\n";
    assertThat(send("/v3/kv/range", rangeBody("a"), metadata)).endsWith(rangeAnswer("a", "t0ken"));
  }

  @ParameterizedTest
  @CsvSource({
    "x, 400", "5, 400", "5s, 400", "1.5S, 400", "99999999999999999999S, 400",
    "999999999m, 200", "60000000000n, 200", "+60S, 200", "0S, 200", "-1S, 504"
  })
  void readsTheTimeOutAsEtcd(String timeout, int status) throws IOException {
    assertThat(send("/v3/kv/range", rangeBody("a"), "Grpc-Timeout: " + timeout + "\r\n"))
        .startsWith("HTTP/1.1 " + status)
        .contains(status == 400 ? "\"invalid grpc-timeout: " + timeout + "\"" : "");
  }

  @Test
  void skipsLineBreaksInBase64AndTakesZeroWithAnExponent() throws IOException {
    assertThat(send("/v3/kv/range", "{\"key\":\"Zm\\r\\n9v\\n\",\"limit\":0e30}"))
        .endsWith(rangeAnswer("foo", "null"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"[1 2]", "[1}", "01", "trux", "\"\\q\"", "{\"a\"}", "[1,]", "/**/1", "NaN"})
  void refusesWrongSyntaxInAnUnknownField(String value) throws IOException {
    assertThat(send("/v3/kv/range", "{\"key\":\"YQ==\",\"x\":" + value + "}"))
        .startsWith("HTTP/1.1 400")
        .contains("{\"code\":3,\"message\":\"malformed JSON: syntax error near byte ");
  }

  @ParameterizedTest
  @CsvSource({"'{\"key\":\"', 429", "'{key:\"', 400"})
  void wrongSyntaxComesBeforeTheSize(String beginning, int status) throws Exception {
    byte[] body = utf8(beginning + "k".repeat(4 << 20) + "\"}");
    URI uri = URI.create("http://127.0.0.1:" + server.port() + "/v3/kv/range");
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpRequest request = HttpRequest.newBuilder(uri).POST(withoutLength(body)).build();
      assertThat(client.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
          .isEqualTo(status);
    }
  }

  @Test
  void decodesPathsAndRedirectsToCleanOnes() throws IOException {
    assertThat(send("/%763/kv/%72ange", rangeBody("a"))).startsWith("HTTP/1.1 200");
    assertThat(send("/v3/kv/%7", rangeBody("a"))).startsWith("HTTP/1.1 400");
    for (String path : List.of("//v3/kv/range", "/v3//kv/range", "/v3/./a/../kv/range")) {
      assertThat(send(path + "?a=//", rangeBody("a")))
          .startsWith("HTTP/1.1 307")
          .contains("Location: /v3/kv/range?a=//\r\n");
    }
    assertThat(send("//\\host/", "")).contains("Location: /%5Chost/\r\n");
  }

  @Test
  void printsAMessageThatArrivesInParts() throws IOException {
    String response = send("/v3/kv/range", rangeBody(IN_PARTS));
    assertThat(unchunked(response)).isEqualTo(rangeAnswer(IN_PARTS, "null"));
  }

  @Test
  void breaksOffAMessageThatFailsHalfway() throws IOException {
    assertThat(send("/v3/kv/range", rangeBody(FAILS_HALFWAY))).doesNotContain("\r\n0\r\n\r\n");
  }

  private static String unchunked(String response) {
    StringBuilder body = new StringBuilder();
    int at = response.indexOf("\r\n\r\n") + 4;
    while (true) {
      int line = response.indexOf("\r\n", at);
      int length = Integer.parseInt(response.substring(at, line), 16);
      if (length == 0) {
        return body.toString();
      }
      body.append(response, line + 2, line + 2 + length);
      at = line + 4 + length;
    }
  }

  @Test
  void sendsEachDocumentOfAStreamInAChunkOfItsOwn() throws IOException {
    assertStreams(1, "null");
  }

  @Test
  void sendsALargeDocumentOfAStreamInOneChunk() throws IOException {
    assertStreams(LARGE, SECOND);
  }

  private static void assertStreams(long id, String reason) throws IOException {
    String line =
        "{\"result\":{\"watch_id\":\"%d\",\"cancel_reason\":\"%s\"}}\n".formatted(id, reason);
    String chunk = Integer.toHexString(line.length()) + "\r\n" + line + "\r\n";
    assertThat(send("/v3/watch", "{\"create_request\":{\"watch_id\":" + id + "}}"))
        .startsWith("HTTP/1.1 200 OK\r\n")
        .endsWith("\r\n\r\n" + chunk + chunk + "0\r\n\r\n");
  }

  @Test
  void endsAStreamWhoseClientIsGone() throws IOException {
    try (Socket socket = new Socket("127.0.0.1", server.port())) {
      socket.setSoTimeout((int) WaitLimit.MAX.toMillis());
      String request = "POST /v3/watch HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s";
      String watch = "{\"create_request\":{\"watch_id\":" + STAYS_OPEN + "}}";
      socket.getOutputStream().write(utf8(request.formatted(watch.length(), watch)));
      assertThat(socket.getInputStream().read()).isEqualTo('H');
      assertThat(server.server().openStreams()).isEqualTo(1);
    }
    await().until(() -> server.server().openStreams() == 0);
  }

  @Test
  void refusesAStreamByItsStatus() throws IOException {
    String response = send("/v3/watch", "{\"create_request\":{\"watch_id\":5}}");
    assertThat(response).startsWith("HTTP/1.1 401 Unauthorized\r\n");
    assertThat(unchunked(response))
        .isEqualTo("{\"error\":{\"code\":16,\"message\":\"etcdserver: invalid auth token\"}}\n");
  }

  /** Sends a body to a server whose limit for requests exceeds its heap. */
  private static HttpResponse<String> sendToSmallHeap(HttpRequest.BodyPublisher body)
      throws Exception {
    MethodTable methods =
        MethodTable.builder().unary("etcdserverpb.KV", "Range", JsonGatewayTest::range).build();
    GrpcLimits limits = GrpcLimits.ofMaxRequestBytes(16 << 20);
    HttpRoutes routes = HttpRoutes.NONE.withGateway(new JsonGateway(methods, limits));
    try (TestServer small = new TestServer(methods, routes, limits, new HeapAccount(20 << 20, 0))) {
      URI uri = URI.create("http://127.0.0.1:" + small.port() + "/v3/kv/range");
      return HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .build()
          .send(
              HttpRequest.newBuilder(uri).POST(body).build(), HttpResponse.BodyHandlers.ofString());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {30_000, 3_000_000})
  void aDocumentOfUnknownSizeNeedsNoRoomForTheLargestRequest(int keyBytes) throws Exception {
    byte[] body = utf8(rangeBody("k".repeat(keyBytes)));
    assertThat(sendToSmallHeap(withoutLength(body)).statusCode()).isEqualTo(200);
  }

  private static HttpRequest.BodyPublisher withoutLength(byte[] body) {
    return HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body));
  }

  @Test
  void aDocumentOfUnknownSizeThatOutgrowsTheHeapIsNotToBeRetried() throws Exception {
    byte[] body = utf8(rangeBody("k".repeat(6_000_000)));
    assertThat(sendToSmallHeap(withoutLength(body)).body())
        .contains("request is too large for the heap");
  }

  @Test
  void refusesADocumentThatTheHeapCanNeverHold() throws Exception {
    String body = rangeBody("k".repeat(6_000_000));
    assertThat(sendToSmallHeap(HttpRequest.BodyPublishers.ofString(body)).body())
        .contains("request is too large for the heap");
  }

  @Test
  void refusesADocumentThatIsTooLarge() throws IOException {
    String key = "A".repeat(4 * 600 * 1024);
    assertThat(send("/v3/kv/range", "{\"key\":\"" + key + "\"}"))
        .startsWith("HTTP/1.1 429")
        .contains("\"code\":8,\"message\":\"grpc: received message larger than max (");
  }

  /** Collects the messages of a web socket. */
  private static final class Messages implements WebSocket.Listener {
    private final BlockingQueue<String> texts = new LinkedBlockingQueue<>();
    private final StringBuilder begun = new StringBuilder();

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
      begun.append(data);
      if (last) {
        texts.add(begun.toString());
        begun.setLength(0);
      }
      socket.request(1);
      return null;
    }

    @Override
    public CompletionStage<?> onPong(WebSocket socket, ByteBuffer message) {
      texts.add("pong");
      socket.request(1);
      return null;
    }

    @Override
    public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
      texts.add("closed " + code);
      return null;
    }

    private String next() throws InterruptedException {
      return texts.poll(WaitLimit.SECONDS, TimeUnit.SECONDS);
    }
  }

  @Test
  void webSocketCarriesADocumentInEachMessage() throws Exception {
    Messages messages = new Messages();
    WebSocket socket =
        HttpClient.newHttpClient()
            .newWebSocketBuilder()
            .subprotocols("Bearer", "t0ken")
            .buildAsync(URI.create("ws://127.0.0.1:" + server.port() + "/v3/watch"), messages)
            .get(WaitLimit.SECONDS, TimeUnit.SECONDS);
    assertThat(socket.getSubprotocol()).isEqualTo("Bearer");
    socket.sendText("{\"create_request\":", false).join();
    socket.sendText("{\"watch_id\":1}}", true).join();
    String first = "{\"result\":{\"watch_id\":\"1\",\"cancel_reason\":\"Bearer t0ken\"}}";
    assertThat(messages.next()).isEqualTo(first);
    assertThat(messages.next()).isEqualTo(first);
    socket.sendPing(ByteBuffer.allocate(1)).join();
    assertThat(messages.next()).isEqualTo("pong");
    socket.sendText("{\"create_request\":{\"watch_id\":5}}", true).join();
    assertThat(messages.next()).contains("\"code\":16");
    assertThat(messages.next()).isEqualTo("closed 1000");
  }

  @ParameterizedTest
  @ValueSource(strings = {"whole", IN_PARTS})
  void webSocketCarriesALargeResponseInOneMessage(String key) throws Exception {
    Messages messages = new Messages();
    HttpClient.newHttpClient()
        .newWebSocketBuilder()
        .buildAsync(URI.create("ws://127.0.0.1:" + server.port() + "/v3/kv/range"), messages)
        .get(WaitLimit.SECONDS, TimeUnit.SECONDS)
        .sendText(rangeBody(key), true)
        .join();
    assertThat(messages.next()).isEqualTo(rangeAnswer(key, "null"));
    assertThat(messages.next()).isEqualTo("closed 1000");
  }

  @Test
  void namesItsVersionToAWebSocketOfAnother() throws IOException {
    String request =
        "GET /v3/watch HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
            + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 8\r\n\r\n";
    try (Socket socket = new Socket("127.0.0.1", server.port())) {
      socket.setSoTimeout((int) WaitLimit.MAX.toMillis());
      socket.getOutputStream().write(utf8(request));
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII))
          .startsWith("HTTP/1.1 400")
          .containsIgnoringCase("Sec-WebSocket-Version: 13\r\n");
    }
  }
}
