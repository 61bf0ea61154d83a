package io.quorate.net.discovery;

import com.typesafe.config.Config;
import io.quorate.base.LogSanitizer;
import io.quorate.net.tls.TlsContext;
import io.quorate.platform.threads.Failures;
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
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests for the namespace of this pod to the Kubernetes API. Address and credentials are
 * those that Kubernetes provides in every pod, at the places that {@code quorate-discovery.conf}
 * names. Thread-safe.
 */
final class KubernetesApi {
  /** The maximum length of an error response in a message. */
  private static final int ERROR_CHARS_MAX = 200;

  private final Config settings;
  private final Map<String, String> env;
  private final Duration timeout;
  private final String errorPrefix;
  // Replaced after a failure, since the CA certificate may have changed.
  private @Nullable HttpClient client;

  KubernetesApi(
      DiscoverySettings settings, Map<String, String> env, Duration timeout, String errorPrefix) {
    this.settings = settings.kubernetes();
    this.env = env;
    this.timeout = timeout;
    this.errorPrefix = errorPrefix;
  }

  /** Fails with a {@link DiscoveryException} if there is no response. */
  CompletableFuture<HttpResponse<String>> send(
      String group, String resource, HttpRequest.Builder request) {
    try {
      return openClient()
          .sendAsync(addressed(group, resource, request), BodyHandlers.ofString())
          .orTimeout(2 * timeout.toMillis(), TimeUnit.MILLISECONDS)
          .exceptionally(failure -> {
            discardClient();
            throw new CompletionException(
                failed(LogSanitizer.sanitize(String.valueOf(Failures.unwrap(failure)))));
          });
    } catch (DiscoveryException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private HttpRequest addressed(String group, String resource, HttpRequest.Builder request)
      throws DiscoveryException {
    String host = variable("api-service-host-env-name");
    String port = variable("api-service-port-env-name");
    String token = text("api-token-path").orElse("").strip();
    String server = "https://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    try {
      request.uri(new URI(String.join("/", server, group, "namespaces", namespace(), resource)));
      if (!token.isEmpty()) {
        request.header("Authorization", "Bearer " + token);
      }
      return request.timeout(timeout).header("Accept", "application/json").build();
    } catch (URISyntaxException | IllegalArgumentException e) {
      throw failed(LogSanitizer.sanitize(String.valueOf(e.getMessage())));
    }
  }

  String namespace() {
    String given = settings.getString("pod-namespace");
    return given.isEmpty() ? text("pod-namespace-path").orElse("default").strip() : given;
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

  DiscoveryException refused(HttpResponse<String> response) {
    String body = response.body();
    String shown = body.substring(0, Math.min(body.length(), ERROR_CHARS_MAX));
    return failed(response.statusCode() + " " + LogSanitizer.sanitize(shown));
  }

  DiscoveryException failed(String why) {
    return new DiscoveryException(errorPrefix + ": " + why);
  }
}
