package io.quorate.net.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.InternalErrorCheck;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Plain HTTP requests to the gRPC port, from clients of HTTP/1.1 and HTTP/2. */
class HttpRouterTest {
  @AutoClose private static TestServer server;

  @BeforeAll
  static void start() {
    Map<String, HttpRoutes.Handler> routes =
        Map.of(
            "/version",
            (call, reply) -> reply.send(200, "application/json", utf8("{}")),
            "/echo",
            (call, reply) ->
                reply.send(
                    201,
                    "text/plain; charset=UTF-8",
                    utf8(call.method() + " " + call.query("a") + " " + call.queryAll("b"))),
            "/throw",
            (call, reply) -> {
              throw new IllegalStateException("x");
            });
    server = new TestServer(MethodTable.builder().build(), routes::get, GrpcLimits.defaults());
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static HttpRequest.Builder request(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
        .timeout(Duration.ofSeconds(20));
  }

  private static HttpResponse<String> send(Version version, HttpRequest.Builder request)
      throws Exception {
    HttpClient client = HttpClient.newBuilder().version(version).build();
    HttpResponse<String> response = client.send(request.build(), BodyHandlers.ofString());
    // The HTTP/2 client asks for an h2c upgrade, which neither this server nor etcd supports.
    assertThat(response.version()).isEqualTo(Version.HTTP_1_1);
    return response;
  }

  @ParameterizedTest
  @EnumSource(Version.class)
  void servesRoutes(Version version) throws Exception {
    HttpResponse<String> response = send(version, request("/version"));
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.body()).isEqualTo("{}");
    assertThat(response.headers().firstValue("content-type")).hasValue("application/json");
    assertThat(response.headers().firstValue("server")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(Version.class)
  void answersUnknownPathsAsGoDoes(Version version) throws Exception {
    HttpResponse<String> response = send(version, request("/nope"));
    assertThat(response.statusCode()).isEqualTo(404);
    assertThat(response.body()).isEqualTo("404 page not found\n");
  }

  @ParameterizedTest
  @EnumSource(Version.class)
  void givesMethodAndQuery(Version version) throws Exception {
    HttpResponse<String> response =
        send(
            version,
            request("/echo?a=x%20y&b=1&b=2").POST(BodyPublishers.ofByteArray(new byte[200_000])));
    assertThat(response.statusCode()).isEqualTo(201);
    assertThat(response.body()).isEqualTo("POST x y [1, 2]");
  }

  @Test
  void ignoresMalformedParametersAsGoDoes() throws Exception {
    try (RawHttp2 client = new RawHttp2(server.port())) {
      RawHttp2.Response response =
          client.headers(true, "/echo?a=%zz&b=1", "content-type", "").response();
      assertThat(response.data.toString(StandardCharsets.UTF_8)).startsWith("POST null [1]");
    }
  }

  @ParameterizedTest
  @EnumSource(Version.class)
  @InternalErrorCheck.Expected
  void refusesLargeBodiesAndSurvivesFaults(Version version) throws Exception {
    byte[] large = new byte[GrpcLimits.defaults().httpBodyBytesMax() + 1];
    assertThat(send(version, request("/echo").POST(BodyPublishers.ofByteArray(large))).statusCode())
        .isEqualTo(413);
    assertThat(send(version, request("/throw")).statusCode()).isEqualTo(500);
  }
}
