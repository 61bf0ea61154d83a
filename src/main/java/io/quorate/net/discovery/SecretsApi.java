package io.quorate.net.discovery;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionException;

/** Finds and creates secrets in the namespace of this pod. It cannot change one. Blocks. */
public final class SecretsApi {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
  private static final int OK = 200;
  private static final int CREATED = 201;
  private static final int NOT_FOUND = 404;

  private final KubernetesApi api;

  /** A client for the process with the environment variables {@code env}. */
  public SecretsApi(DiscoverySettings settings, Map<String, String> env) {
    api = new KubernetesApi(settings, env, REQUEST_TIMEOUT, "cannot create the secrets");
  }

  /** Whether the secret exists. Fails if Kubernetes does not tell. */
  public boolean exists(String name) throws DiscoveryException {
    HttpResponse<String> response = send("secrets/" + name, HttpRequest.newBuilder());
    if (response.statusCode() != OK && response.statusCode() != NOT_FOUND) {
      throw api.refused(response);
    }
    return response.statusCode() == OK;
  }

  /** Creates a secret from its manifest. Fails if it exists. */
  public void create(JsonNode secret) throws DiscoveryException {
    HttpResponse<String> response =
        send(
            "secrets",
            HttpRequest.newBuilder()
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(secret.toString())));
    if (response.statusCode() != CREATED) {
      throw api.refused(response);
    }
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
