package io.quorate.server.gateway;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.EtcdError;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.Gateway;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.HttpAccess;
import io.quorate.net.grpc.HttpRoutes;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.net.grpc.TestServer;
import io.quorate.net.grpc.TestStreamHandler;
import io.quorate.net.grpc.UnaryReply;
import io.quorate.net.http.RequestHead;
import io.quorate.net.http.RequestReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebGatewayTest {
  private static final String BINARY = "application/grpc-web+proto";
  private static final String TEXT = "application/grpc-web-text";
  private static final String ORIGIN = "https://console.example";
  private static final String OK = "grpc-status:0\r\ngrpc-message:\r\n";
  private static final int REQUEST_BYTES_MAX = 1024 + GrpcLimits.REQUEST_OVERHEAD_BYTES;
  private static final MethodTable METHODS =
      MethodTable.builder()
          .unary(
              "t.T",
              "Echo",
              (context, array, offset, length, reply) ->
                  reply.ok(
                      frame(
                          new String(array, offset, length, US_ASCII) + context.metadata("token"))))
          .unary(
              "t.T",
              "Refuse",
              (context, array, offset, length, reply) ->
                  reply.fail(EtcdError.Code.NOT_FOUND, "no ä\r\n"))
          .unary(
              "t.T", "Parts", (context, array, offset, length, reply) -> parts(reply, length == 0))
          .bidiStream("t.T", "Talk", (context, out) -> repeater(out))
          .build();
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @AutoClose private static TestServer server;

  @BeforeAll
  static void start() {
    server = serve(new HttpAccess(Set.of(ORIGIN), Set.of("127.0.0.1")));
  }

  private static TestServer serve(HttpAccess access) {
    GrpcLimits limits = GrpcLimits.ofMaxRequestBytes(1024);
    Gateway gateway = new WebGateway(new JsonGateway(METHODS, limits));
    return new TestServer(METHODS, HttpRoutes.NONE.withGateway(gateway).withAccess(access), limits);
  }

  private static FramedMessage frame(String text) {
    byte[] array = ("     " + text).getBytes(US_ASCII);
    return FramedMessage.ofEncoded(array, array.length);
  }

  private static void parts(UnaryReply reply, boolean whole) {
    ResponseStream out = reply.stream(() -> {});
    out.offer(FramedMessage.firstPart(200_001, new byte[] {'x'}));
    out.offer(FramedMessage.raw("x".repeat(whole ? 200_000 : 199_990).getBytes(US_ASCII)));
    out.close(whole ? EtcdError.Code.OK : EtcdError.Code.UNAVAILABLE, "");
  }

  private static StreamHandler repeater(ResponseStream out) {
    return new TestStreamHandler(
        out, message -> out.offer(frame(new String(message, US_ASCII).repeat(2))));
  }

  private static HttpRequest.Builder request(TestServer to, String method) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + to.port() + "/t.T/" + method))
        .header("origin", ORIGIN);
  }

  private static HttpResponse<byte[]> send(HttpRequest.Builder request) throws Exception {
    return CLIENT.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
  }

  private static HttpResponse<byte[]> post(TestServer to, String method, String type, byte[] body)
      throws Exception {
    return send(
        request(to, method)
            .header("content-type", type)
            .header("token", "!")
            .POST(HttpRequest.BodyPublishers.ofByteArray(body)));
  }

  /** The frames of the response; the last one has the status. */
  private static List<String> call(String method, String type, String... messages)
      throws Exception {
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    for (String message : messages) {
      byte[] framed = frame(message).unsafeArray();
      body.write(type.equals(TEXT) ? Base64.getEncoder().encode(framed) : framed);
    }
    return frames(post(server, method, type, body.toByteArray()));
  }

  private static List<String> frames(HttpResponse<byte[]> response) throws IOException {
    byte[] body = response.body();
    if (response.headers().firstValue("content-type").orElseThrow().startsWith(TEXT)) {
      ByteArrayOutputStream decoded = new ByteArrayOutputStream();
      for (int i = 0; i < body.length; i += 4) {
        decoded.write(Base64.getDecoder().decode(Arrays.copyOfRange(body, i, i + 4)));
      }
      body = decoded.toByteArray();
    }
    List<String> frames = new ArrayList<>();
    for (ByteBuffer in = ByteBuffer.wrap(body); in.hasRemaining(); ) {
      byte flags = in.get();
      byte[] frame = new byte[in.getInt()];
      in.get(frame);
      assertThat(flags).isEqualTo(in.hasRemaining() ? 0 : (byte) 0x80);
      frames.add(new String(frame, US_ASCII));
    }
    return frames;
  }

  @ParameterizedTest
  @ValueSource(strings = {BINARY, TEXT})
  void servesEveryKindOfResponse(String type) throws Exception {
    assertThat(call("Echo", type, "ab")).containsExactly("ab!", OK);
    assertThat(call("Refuse", type, ""))
        .containsExactly("grpc-status:5\r\ngrpc-message:no %C3%A4%0D%0A\r\n");
    assertThat(call("Parts", type, "")).containsExactly("x".repeat(200_001), OK);
    assertThat(call("Talk", type, "ab", "cde", "")).containsExactly("abab", "cdecde", "", OK);
    assertThat(call("Other", type, "").get(0)).contains("unknown method Other for service t.T");
  }

  @ParameterizedTest
  @ValueSource(strings = {BINARY, TEXT})
  void boundsRequests(String type) throws Exception {
    assertThat(call("Echo", type, "x".repeat(REQUEST_BYTES_MAX))).endsWith(OK);
    assertThat(call("Echo", type, "x".repeat(REQUEST_BYTES_MAX + 1)).get(0))
        .startsWith("grpc-status:8");
  }

  @Test
  void resetsAResponseThatFailsWithinAMessage() {
    assertThatThrownBy(() -> post(server, "Parts", BINARY, frame("fail").unsafeArray()))
        .isInstanceOf(IOException.class);
  }

  @ParameterizedTest
  @CsvSource({"Echo,AAA*", "Echo,AAAAAA", "Talk,AAA*", "Talk,AAAAAA"})
  void refusesMalformedText(String method, String body) throws Exception {
    assertThat(frames(post(server, method, TEXT, body.getBytes(US_ASCII))))
        .containsExactly("grpc-status:3\r\ngrpc-message:illegal base64 data\r\n");
  }

  @Test
  void onlyAllowedOriginsPassThePreflight() throws Exception {
    HttpRequest.Builder preflight =
        request(server, "Echo").method("OPTIONS", HttpRequest.BodyPublishers.noBody());
    assertThat(send(preflight).headers().firstValue("access-control-allow-headers").orElseThrow())
        .contains("x-grpc-web", "token");
    assertThat(post(server, "Echo", BINARY, frame("").unsafeArray()).headers().map())
        .containsEntry("access-control-allow-origin", List.of(ORIGIN));
    assertThat(send(preflight.setHeader("origin", "https://other.example")).headers().map())
        .doesNotContainKey("access-control-allow-origin");
  }

  @Test
  void obeysTheHostWhitelistAndTheSwitchOfTheGateway() throws Exception {
    byte[] body = frame("").unsafeArray();
    try (TestServer otherHosts = serve(new HttpAccess(Set.of("*"), Set.of("etcd.example")));
        TestServer noGateway = new TestServer(METHODS)) {
      assertThat(post(otherHosts, "Echo", BINARY, body).statusCode()).isEqualTo(421);
      assertThat(post(noGateway, "Echo", BINARY, body).statusCode()).isEqualTo(415);
    }
  }

  @Test
  void aClientCertificateIsNoLogin() throws Exception {
    SSLSession session = SSLContext.getDefault().createSSLEngine().getSession();
    RequestHead head =
        new RequestHead(
            true, "POST", "/t.T/Echo", Map.of("content-type", BINARY)::get, "", session);
    List<RequestHead> calls = new ArrayList<>();
    new WebGateway(new JsonGateway(METHODS, GrpcLimits.defaults()))
        .handle(
            head,
            null,
            (call, out) -> {
              calls.add(call);
              return RequestReader.IGNORE;
            });
    assertThat(calls).singleElement().extracting(RequestHead::tls).isNull();
  }

  @Test
  void acceptSelectsTheEncodingOfTheResponse() throws Exception {
    HttpResponse<byte[]> response =
        send(
            request(server, "Talk")
                .header("content-type", BINARY)
                .header("accept", "text/html, " + TEXT)
                .POST(HttpRequest.BodyPublishers.ofByteArray(frame("a").unsafeArray())));
    assertThat(response.headers().firstValue("content-type").orElseThrow()).startsWith(TEXT);
    assertThat(frames(response)).containsExactly("aa", OK);
  }
}
