package io.quorate.net.discovery;

import com.typesafe.config.Config;
import io.quorate.base.LogSanitizer;
import io.quorate.platform.threads.Failures;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Lists the running pods of a service through the Kubernetes API, whether they are ready or not.
 * The service account needs the verb {@code list} on pods.
 */
final class PodsApi {
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
  private static final JsonMapper JSON = JsonMapper.shared();

  private final Config settings;
  private final KubernetesApi api;

  PodsApi(DiscoverySettings settings, Map<String, String> env) {
    this.settings = settings.kubernetes();
    this.api = new KubernetesApi(settings, env, REQUEST_TIMEOUT, "cannot list the pods");
  }

  /** The pods of {@code service}, at its named port or else at {@code defaultPort}. Blocks. */
  List<ServiceTarget> targets(ServiceName service, int defaultPort) throws DiscoveryException {
    List<ServiceTarget> targets = new ArrayList<>();
    for (JsonNode pod : list(service.name())) {
      String address = pod.at("/status/podIP").asString("");
      if (!address.isEmpty() && isRunning(pod)) {
        service
            .port()
            .map(name -> ports(pod, name))
            .orElseGet(() -> Stream.of(defaultPort))
            .forEach(port -> targets.add(new ServiceTarget(host(address), port, address)));
      }
    }
    return targets;
  }

  private JsonNode list(String service) throws DiscoveryException {
    String selector = settings.getString("pod-label-selector").replace("%s", service);
    String resource = "pods?labelSelector=" + URLEncoder.encode(selector, StandardCharsets.UTF_8);
    try {
      HttpResponse<String> response = api.send("api/v1", resource, HttpRequest.newBuilder()).join();
      if (response.statusCode() != HttpURLConnection.HTTP_OK) {
        throw api.refused(response);
      }
      return JSON.readTree(response.body()).path("items");
    } catch (CompletionException e) {
      throw new DiscoveryException(String.valueOf(Failures.unwrap(e).getMessage()));
    } catch (JacksonException e) {
      throw api.failed(LogSanitizer.sanitize(e.getOriginalMessage()));
    }
  }

  private boolean isRunning(JsonNode pod) {
    String container = settings.getString("container-name");
    return !pod.path("metadata").hasNonNull("deletionTimestamp")
        && pod.at("/status/phase").asString("").equals("Running")
        && (container.isEmpty()
            || named(pod.at("/status/containerStatuses"), container)
                .anyMatch(status -> !status.path("state").has("waiting")));
  }

  private static Stream<Integer> ports(JsonNode pod, String name) {
    return pod.at("/spec/containers")
        .valueStream()
        .flatMap(container -> named(container.path("ports"), name))
        .map(port -> port.path("containerPort").asInt(0));
  }

  private static Stream<JsonNode> named(JsonNode array, String name) {
    return array.valueStream().filter(element -> element.path("name").asString("").equals(name));
  }

  /** The name that the cluster's DNS has for the pod with {@code address}. */
  private String host(String address) {
    return settings.getBoolean("use-raw-ip")
        ? address
        : String.join(
            ".",
            address.replaceAll("[.:]", "-"),
            api.namespace(),
            "pod",
            settings.getString("pod-domain"));
  }
}
