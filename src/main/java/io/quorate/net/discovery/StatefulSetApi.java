package io.quorate.net.discovery;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import io.quorate.base.LogSanitizer;
import io.quorate.net.tls.TlsContext;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the ordinals that the pods of a StatefulSet are to have from the Kubernetes API. The
 * service account needs only the verb {@code get} on that StatefulSet. If it may only read the
 * subresource {@code scale}, which lacks the first ordinal, that is 0. Address and credentials are
 * those that Kubernetes provides in every pod, at the places that the settings of Pekko Discovery
 * define. Thread-safe.
 */
public final class StatefulSetApi {
  private static final String SCALE = "/scale";
  private static final int FORBIDDEN = 403;
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

  private static final ObjectMapper JSON = new ObjectMapper();

  /** The maximum length of an error response in a message. */
  private static final int ERROR_CHARS_MAX = 200;

  private static final int OK = 200;

  private final Config settings;
  private final Map<String, String> env;
  private final String name;
  private final Duration timeout;
  // Replaced after a failure, since the CA certificate may have changed.
  private @Nullable HttpClient client;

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
    this.timeout = timeout;
    this.settings = settings.config().getConfig("pekko.discovery.kubernetes-api");
    this.env = env;
    this.name = name;
  }

  /**
   * Requests the ordinals of the pods. Fails with a {@link DiscoveryException} whose message is one
   * line.
   */
  public CompletionStage<PodOrdinals> ordinals() {
    return ask("")
        .thenCompose(
            response ->
                response.statusCode() == FORBIDDEN
                    ? ask(SCALE)
                    : CompletableFuture.completedFuture(response))
        .handle(
            (response, failure) -> {
              try {
                if (failure == null) {
                  return ordinals(response);
                }
                if (cause(failure) instanceof DiscoveryException known) {
                  throw known;
                }
                discardClient();
                throw failed(LogSanitizer.sanitize(String.valueOf(cause(failure))));
              } catch (DiscoveryException e) {
                throw new CompletionException(e);
              }
            });
  }

  private CompletableFuture<HttpResponse<String>> ask(String subresource) {
    try {
      return openClient()
          .sendAsync(request(subresource), BodyHandlers.ofString())
          .orTimeout(2 * timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (DiscoveryException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  private PodOrdinals ordinals(HttpResponse<String> response) throws DiscoveryException {
    String body = response.body();
    if (response.statusCode() != OK) {
      String shown = body.substring(0, Math.min(body.length(), ERROR_CHARS_MAX));
      throw failed(response.statusCode() + " " + LogSanitizer.sanitize(shown));
    }
    try {
      JsonNode spec = JSON.readTree(body).path("spec");
      // The API omits a zero.
      JsonNode replicas = spec.path("replicas");
      JsonNode first = spec.path("ordinals").path("start");
      if (spec.isObject() && isIntOrMissing(replicas) && isIntOrMissing(first)) {
        return new PodOrdinals(first.asInt(0), replicas.asInt(0));
      }
    } catch (JsonProcessingException e) {
      throw failed(LogSanitizer.sanitize(e.getOriginalMessage()));
    }
    throw failed("the response has no replicas");
  }

  private static boolean isIntOrMissing(JsonNode node) {
    return node.isMissingNode() || node.canConvertToInt();
  }

  private HttpRequest request(String subresource) throws DiscoveryException {
    String host = variable("api-service-host-env-name");
    String port = variable("api-service-port-env-name");
    String namespace = text("pod-namespace-path").orElse("default").strip();
    String token = text("api-token-path").orElse("").strip();
    try {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(
                  new URI(
                      "https://"
                          + (host.contains(":") ? "[" + host + "]" : host)
                          + ":"
                          + port
                          + "/apis/apps/v1/namespaces/"
                          + namespace
                          + "/statefulsets/"
                          + name
                          + subresource))
              .timeout(timeout)
              .header("Accept", "application/json");
      if (!token.isEmpty()) {
        request.header("Authorization", "Bearer " + token);
      }
      return request.GET().build();
    } catch (URISyntaxException | IllegalArgumentException e) {
      throw failed(LogSanitizer.sanitize(String.valueOf(e.getMessage())));
    }
  }

  private String variable(String setting) throws DiscoveryException {
    String variable = settings.getString(setting);
    String value = env.getOrDefault(variable, "");
    if (value.isEmpty()) {
      throw failed(variable + " is not set; is this process in a pod?");
    }
    return value;
  }

  private Optional<String> text(String setting) {
    try {
      return Optional.of(Files.readString(Path.of(settings.getString(setting))));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private synchronized HttpClient openClient() throws DiscoveryException {
    HttpClient known = client;
    if (known == null) {
      Path authorities = Path.of(settings.getString("api-ca-path"));
      try {
        TlsContext tls = TlsContext.open(TlsContext.Settings.trustingCa(authorities));
        known =
            HttpClient.newBuilder()
                .sslContext(tls.context(variable("api-service-host-env-name")))
                .connectTimeout(timeout)
                .build();
        client = known;
      } catch (IOException e) {
        throw failed(LogSanitizer.sanitize(String.valueOf(e.getMessage())));
      }
    }
    return known;
  }

  private synchronized void discardClient() {
    client = null;
  }

  private DiscoveryException failed(String why) {
    return new DiscoveryException(
        "cannot query Kubernetes for the replica count of StatefulSet " + name + ": " + why);
  }
}
