package io.quorate.net.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

class SecretsApiTest {
  private static final int NO_RESPONSE = 0;
  private static final String SECRET =
      "{\"metadata\":{\"name\":\"s\"},\"stringData\":{\"password\":\"ours\"}}";

  @TempDir Path folder;
  private final AtomicInteger posts = new AtomicInteger();
  private volatile String stored = "";

  /** Creates the secret on a server that answers with {@code statuses}, and repeats the last. */
  private void create(int... statuses) throws Exception {
    try (StubKubernetes kubernetes = new StubKubernetes(folder)) {
      kubernetes.handles(
          "/api/v1/namespaces/" + StubKubernetes.NAMESPACE + "/secrets",
          call -> answer(call, statuses));
      new SecretsApi(kubernetes.settings(), kubernetes.environment())
          .create(new ObjectMapper().readTree(SECRET));
    }
  }

  private void answer(HttpExchange call, int[] statuses) throws IOException {
    try (call) {
      call.getRequestBody().readAllBytes();
      if (call.getRequestURI().getPath().endsWith("/s")) {
        StubKubernetes.send(
            call, stored.isEmpty() ? 404 : 200, "{\"data\":{\"password\":\"" + stored + "\"}}");
        return;
      }
      int status = statuses[Math.min(posts.getAndIncrement(), statuses.length - 1)];
      if (status != NO_RESPONSE) {
        call.getResponseHeaders().set("Retry-After", "0");
        call.sendResponseHeaders(status, -1);
      }
    }
  }

  @Test
  void retriesTransientFailures() throws Exception {
    create(429, 500, 503, 409, 201);
    assertThat(posts).hasValue(5);
  }

  @Test
  void recognizesItsSecretAfterALostResponse() throws Exception {
    stored = "b3Vycw==";
    create(NO_RESPONSE, 409);
    assertThat(posts).hasValue(2);
  }

  @Test
  void refusesTheSecretOfAnotherJob() {
    stored = "dGhlaXJz";
    assertThatThrownBy(() -> create(503, 409)).hasMessageContaining("409");
    assertThat(posts).hasValue(2);
  }

  @Test
  void doesNotRetryADenial() {
    assertThatThrownBy(() -> create(403)).hasMessageContaining("403");
    assertThat(posts).hasValue(1);
  }

  @Test
  void boundsItsAttempts() {
    assertThatThrownBy(() -> create(429)).hasMessageContaining("429");
    assertThat(posts).hasValue(SecretsApi.ATTEMPTS_MAX);
  }
}
