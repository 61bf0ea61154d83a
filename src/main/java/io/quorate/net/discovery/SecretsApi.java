package io.quorate.net.discovery;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import tools.jackson.databind.JsonNode;

/** Finds and creates secrets in the namespace of this pod. It cannot change one. Blocks. */
public final class SecretsApi {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
  private static final int OK = 200;
  private static final int CREATED = 201;
  private static final int NOT_FOUND = 404;
  private static final int CONFLICT = 409;
  private static final Set<Integer> TRANSIENT = Set.of(408, CONFLICT, 429, 500, 502, 503, 504);
  private static final int PAUSE_SECONDS_MAX = 10;
  static final int ATTEMPTS_MAX = 60;

  private final KubernetesApi api;

  /** A client for the process with the environment variables {@code env}. */
  public SecretsApi(DiscoverySettings settings, Map<String, String> env) {
    api = new KubernetesApi(settings, env, REQUEST_TIMEOUT, "cannot create the secrets");
  }

  /** Whether the secret exists. Fails if Kubernetes does not tell. */
  public boolean exists(String name) throws DiscoveryException {
    return find(name).isPresent();
  }

  private Optional<String> find(String name) throws DiscoveryException {
    HttpResponse<String> response = send("secrets/" + name, HttpRequest.newBuilder());
    if (response.statusCode() != OK && response.statusCode() != NOT_FOUND) {
      throw api.refused(response);
    }
    return response.statusCode() == OK ? Optional.of(response.body()) : Optional.empty();
  }

  /**
   * Creates a secret from a manifest with random {@code stringData}, which no later process could
   * produce again. So it retries after transient failures. Fails if another secret has its name.
   */
  public void create(JsonNode secret) throws DiscoveryException {
    HttpRequest.Builder post =
        HttpRequest.newBuilder()
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(secret.toString()));
    String name = secret.at("/metadata/name").asString("");
    for (int attempt = 1; ; attempt++) {
      boolean mayRetry = attempt < ATTEMPTS_MAX;
      int pauseSeconds = Math.min(attempt, PAUSE_SECONDS_MAX);
      try {
        HttpResponse<String> response = send("secrets", post.copy());
        // An attempt whose response was lost may have created it.
        Optional<String> found = response.statusCode() == CONFLICT ? find(name) : Optional.empty();
        if (response.statusCode() == CREATED
            || (found.isPresent() && hasData(found.get(), secret))) {
          return;
        }
        mayRetry &= found.isEmpty() && TRANSIENT.contains(response.statusCode());
        String asked = response.headers().firstValue("Retry-After").orElse("");
        pauseSeconds = asked.matches("[0-9]{1,2}") ? Integer.parseInt(asked) : pauseSeconds;
        throw api.refused(response);
      } catch (DiscoveryException e) {
        if (!mayRetry) {
          throw e;
        }
      }
      LockSupport.parkNanos(Duration.ofSeconds(pauseSeconds).toNanos());
    }
  }

  private static boolean hasData(String stored, JsonNode secret) {
    return secret
        .path("stringData")
        .valueStream()
        .map(value -> value.asString("").getBytes(StandardCharsets.UTF_8))
        .allMatch(value -> stored.contains(Base64.getEncoder().encodeToString(value)));
  }

  private HttpResponse<String> send(String resource, HttpRequest.Builder request)
      throws DiscoveryException {
    try {
      return api.send("api/v1", resource, request).join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof DiscoveryException known) {
        throw known;
      }
      throw e;
    }
  }
}
