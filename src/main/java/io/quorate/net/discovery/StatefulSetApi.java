package io.quorate.net.discovery;

import io.quorate.base.LogSanitizer;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads the ordinals that the pods of a StatefulSet are to have from the Kubernetes API. The
 * service account needs only the verb {@code get} on that StatefulSet. If it may only read the
 * subresource {@code scale}, which lacks the first ordinal, that is 0. Thread-safe.
 */
public final class StatefulSetApi {
  private static final String SCALE = "/scale";
  private static final int FORBIDDEN = 403;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  private static final JsonMapper JSON = JsonMapper.builderWithJackson2Defaults().build();

  private static final int OK = 200;

  private final KubernetesApi api;
  private final String name;

  /**
   * A client for the StatefulSet {@code name} in the namespace of this pod.
   *
   * @param env the environment variables of the process
   */
  public StatefulSetApi(DiscoverySettings settings, Map<String, String> env, String name) {
    this(settings, env, name, REQUEST_TIMEOUT);
  }

  StatefulSetApi(
      DiscoverySettings settings, Map<String, String> env, String name, Duration timeout) {
    this.api =
        new KubernetesApi(
            settings,
            env,
            timeout,
            "cannot query Kubernetes for the replica count of StatefulSet " + name);
    this.name = name;
  }

  /**
   * Requests the ordinals of the pods. Fails with a {@link DiscoveryException} whose message is one
   * line.
   */
  public CompletionStage<PodOrdinals> ordinals() {
    return ask("")
        .thenCompose(response ->
            response.statusCode() == FORBIDDEN
                ? ask(SCALE)
                : CompletableFuture.completedFuture(response))
        .thenApply(response -> {
          try {
            return ordinals(response);
          } catch (DiscoveryException e) {
            throw new CompletionException(e);
          }
        });
  }

  private CompletableFuture<HttpResponse<String>> ask(String subresource) {
    return api.send("apis/apps/v1", "statefulsets/" + name + subresource, HttpRequest.newBuilder());
  }

  private PodOrdinals ordinals(HttpResponse<String> response) throws DiscoveryException {
    if (response.statusCode() != OK) {
      throw api.refused(response);
    }
    try {
      JsonNode spec = JSON.readTree(response.body()).path("spec");
      // The API omits a zero.
      JsonNode replicas = spec.path("replicas");
      JsonNode first = spec.path("ordinals").path("start");
      if (spec.isObject() && isIntOrMissing(replicas) && isIntOrMissing(first)) {
        return new PodOrdinals(first.asInt(0), replicas.asInt(0));
      }
    } catch (JacksonException e) {
      throw api.failed(LogSanitizer.sanitize(e.getOriginalMessage()));
    }
    throw api.failed("the response has no replicas");
  }

  private static boolean isIntOrMissing(JsonNode node) {
    return node.isMissingNode() || node.canConvertToInt();
  }
}
