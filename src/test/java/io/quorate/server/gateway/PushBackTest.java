package io.quorate.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.quorate.base.EtcdError;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.HttpRoutes;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.TestCall;
import io.quorate.net.grpc.TestServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Clients learn when to come back after a refusal. */
class PushBackTest {
  private static final String SERVICE = "etcdserverpb.KV";

  private final AtomicInteger calls = new AtomicInteger();
  private final MethodTable methods =
      MethodTable.builder()
          .unary(
              SERVICE,
              "Range",
              (context, array, offset, length, reply) -> {
                if (calls.incrementAndGet() == 1) {
                  reply.pushBack(EtcdError.REQUEST_TOO_MANY_REQUESTS, 1);
                } else {
                  reply.ok(FramedMessage.ofEncoded(new byte[5], 5));
                }
              })
          .build();
  private final GrpcLimits limits = GrpcLimits.defaults();

  @AutoClose
  private final TestServer server =
      new TestServer(
          methods, HttpRoutes.NONE.withGateway(new JsonGateway(methods, limits)), limits);

  /** Its own pause would be longer than any test may take. */
  @Test
  void clientWithARetryPolicyComesBackWhenItIsTold() {
    Map<String, ?> retries =
        Map.of(
            "maxAttempts",
            2.0,
            "initialBackoff",
            "100000s",
            "maxBackoff",
            "100000s",
            "backoffMultiplier",
            1.0,
            "retryableStatusCodes",
            List.of("RESOURCE_EXHAUSTED"));
    Map<String, ?> config =
        Map.of(
            "methodConfig",
            List.of(Map.of("name", List.of(Map.of("service", SERVICE)), "retryPolicy", retries)));
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.port())
            .usePlaintext()
            .enableRetry()
            .defaultServiceConfig(config)
            .build();
    try {
      assertThat(TestCall.unary(channel, SERVICE + "/Range", new byte[0]).only()).isEmpty();
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void clientOfTheJsonGatewayGetsRetryAfter() throws Exception {
    HttpResponse<String> response =
        HttpClient.newHttpClient()
            .send(
                HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + server.port() + "/v3/kv/range"))
                    .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
                    .build(),
                HttpResponse.BodyHandlers.ofString());
    assertThat(response.statusCode()).isEqualTo(429);
    assertThat(response.headers().firstValue("retry-after")).hasValue("1");
    assertThat(response.body()).contains(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());
  }
}
