package io.quorate.server.ops.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorate.base.WaitLimit;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.testkit.Programs;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A Prometheus in a child process on loopback, which scrapes and evaluates every second. */
final class Prometheus implements AutoCloseable {
  private final HttpClient http = HttpClient.newHttpClient();
  private final String address;
  private final Path log;
  private final Process process;

  /** The program that {@code QUORATE_PROMETHEUS} names or the PATH has; else skips the test. */
  static Path program() {
    return Programs.require("prometheus", "QUORATE_PROMETHEUS");
  }

  /** Starts it without waiting until it answers. */
  Prometheus(Path folder, String job, List<String> targets, String rules) throws IOException {
    Files.writeString(folder.resolve("rules.yml"), rules);
    Path configuration =
        Files.writeString(
            folder.resolve("prometheus.yml"),
            """
            global: {scrape_interval: 1s, evaluation_interval: 1s}
            rule_files: [rules.yml]
            scrape_configs:
              - job_name: %s
                static_configs:
                  - targets: %s
            """
                .formatted(job, targets));
    address = "127.0.0.1:" + FreePorts.find(1).get(0);
    log = folder.resolve("prometheus.log");
    process =
        new ProcessBuilder(
                program().toString(),
                "--config.file=" + configuration,
                "--storage.tsdb.path=" + folder.resolve("tsdb"),
                "--web.listen-address=" + address)
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
  }

  /** The series that {@code expression} has now. */
  JsonNode query(String expression) throws InterruptedException, IOException {
    return get("query?query=" + URLEncoder.encode(expression, UTF_8)).path("result");
  }

  /** The data at {@code path} of the API; an {@link AssertionError} if there is none. */
  JsonNode get(String path) throws InterruptedException, IOException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1/" + path))
            .timeout(WaitLimit.MAX)
            .build();
    HttpResponse<String> response;
    try {
      response = http.send(request, HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new AssertionError("Prometheus does not answer\n" + Files.readString(log), e);
    }
    if (response.statusCode() != 200) {
      throw new AssertionError(path + ": " + response.body());
    }
    return new ObjectMapper().readTree(response.body()).path("data");
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
