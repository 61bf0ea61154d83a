package io.quorate.net.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.WaitLimit;
import io.quorate.net.tls.TestAuthority;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StatefulSetApiTest {
  private static final String FAILED =
      "cannot query Kubernetes for the replica count of StatefulSet q: ";

  @TempDir Path folder;

  @AutoClose private StubKubernetes kubernetes;
  private final Map<String, String> env = new HashMap<>();

  @BeforeEach
  void open() throws Exception {
    kubernetes = new StubKubernetes(folder);
    env.putAll(kubernetes.environment());
  }

  private StatefulSetApi api() {
    return new StatefulSetApi(kubernetes.settings(), env, "q", WaitLimit.MAX);
  }

  private void answers(String json) {
    kubernetes.answers(
        "/apis/apps/v1/namespaces/" + StubKubernetes.NAMESPACE + "/statefulsets/q", () -> json);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"spec\":{\"replicas\":3},\"status\":{\"replicas\":1}} | 0 | 3",
        "{\"spec\":{\"replicas\":0,\"ordinals\":{}}} | 0 | 0",
        "{\"spec\":{\"replicas\":3,\"ordinals\":{\"start\":5}}} | 5 | 3",
      })
  void readsOrdinals(String json, int first, int replicas) {
    answers(json);
    assertThat(api().ordinals())
        .succeedsWithin(WaitLimit.MAX)
        .isEqualTo(new PodOrdinals(first, replicas));
  }

  @Test
  void readsTheScaleIfItMayReadNothingElse() {
    kubernetes.answers(
        "/apis/apps/v1/namespaces/" + StubKubernetes.NAMESPACE + "/statefulsets/q/scale",
        () -> "{\"kind\":\"Scale\",\"spec\":{\"replicas\":3}}");
    assertThat(api().ordinals()).succeedsWithin(WaitLimit.MAX).isEqualTo(new PodOrdinals(0, 3));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{} | the response has no replicas",
        "{\"spec\":{\"replicas\":\"three\"}} | the response has no replicas",
        "<html> | Unexpected character",
      })
  void refusesMalformedAnswers(String json, String text) {
    answers(json);
    assertFails(api(), text);
  }

  private static void assertFails(StatefulSetApi api, String text) {
    assertThatThrownBy(() -> api.ordinals().toCompletableFuture().join())
        .hasCauseInstanceOf(DiscoveryException.class)
        .hasMessageContaining(FAILED + text);
  }

  @Test
  void reportsRefusalsAndReadsTheTokenAnew() throws Exception {
    StatefulSetApi api = api();
    assertFails(api, "403 {\"kind\":\"Status\",\"message\":\"forbidden\"}");
    answers("{\"spec\":{\"replicas\":3}}");
    Path token = folder.resolve("token");
    String good = Files.readString(token);
    Files.writeString(token, "old");
    assertFails(api, "401 ");
    // Tokens are renewed every hour.
    Files.writeString(token, good);
    assertThat(api.ordinals().toCompletableFuture().join().replicas()).isEqualTo(3);
  }

  @Test
  void reloadsTheCaAfterAFailure() throws Exception {
    answers("{\"spec\":{\"replicas\":3}}");
    Path ca = folder.resolve("ca.crt");
    String good = Files.readString(ca);
    new TestAuthority("other").writeTo(ca);
    StatefulSetApi api = api();
    assertFails(api, "javax.net.ssl.SSLHandshakeException");
    Files.writeString(ca, good);
    assertThat(api.ordinals().toCompletableFuture().join().replicas()).isEqualTo(3);
  }

  @Test
  void reportsThatItRunsOutsideAPod() {
    env.clear();
    assertFails(api(), "KUBERNETES_SERVICE_HOST is not set; is this process in a pod?");
  }

  @Test
  void reportsAnUnreachableApi() throws Exception {
    // A bound socket refuses connections, and keeps other tests from listening at its port.
    try (Socket closed = new Socket()) {
      closed.bind(new InetSocketAddress("127.0.0.1", 0));
      env.put("KUBERNETES_SERVICE_PORT", String.valueOf(closed.getLocalPort()));
      assertFails(api(), "java.net.ConnectException");
    }
  }
}
