package io.quorate.server.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A member as its monitoring sees it, at {@code --listen-metrics-urls}. A load may take all
 * connections of the client port, and an idle connection from its host may be evicted at any time.
 */
final class Member {
  private static final Pattern USED =
      Pattern.compile("(?m)^quorate_budget_used_bytes\\{budget=\"(.*)\"} (.*)$");
  private static final Pattern COLLECTED =
      Pattern.compile("Pause Full \\(Diagnostic Command\\) \\d+M->(\\d+)M");

  /** The metrics of one moment. */
  record Metrics(String page) {
    /** The bytes in the account, by use. */
    Map<String, Long> uses() {
      Map<String, Long> uses = new TreeMap<>();
      for (Matcher use = USED.matcher(page); use.find(); ) {
        uses.put(use.group(1), (long) Double.parseDouble(use.group(2)));
      }
      return uses;
    }

    long account() {
      return sum("quorate_budget_used_bytes");
    }

    /** The sum of the samples of a metric. */
    long sum(String name) {
      return page.lines()
          .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
          .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
          .sum();
    }
  }

  final ServerProcess process;
  private final String metricsUrl;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  Member(ServerProcess server) throws IOException {
    metricsUrl = "http://127.0.0.1:" + FreePorts.find(1).get(0);
    process = server.withFlags(List.of("--listen-metrics-urls=" + metricsUrl));
  }

  HttpResponse<String> get(String path) throws IOException, InterruptedException {
    URI uri = URI.create(metricsUrl + path);
    return http.send(
        HttpRequest.newBuilder(uri).timeout(WaitLimit.MAX).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  /** A member without memory refuses the page until it has closed stalled connections. */
  Metrics metrics() {
    HttpResponse<String> response =
        await().pollInSameThread().until(() -> get("/metrics"), page -> page.statusCode() != 503);
    assertThat(response.statusCode()).as("the status of /metrics").isEqualTo(200);
    return new Metrics(response.body());
  }

  /** Whether it has ever been so far behind its peers that it closed its connections. */
  boolean hasWithdrawn() {
    return contentOf(process.logFile().toFile()).contains("this member cannot serve");
  }

  /**
   * Runs a full collection, and returns the bytes that it has left. The metrics of a busy member
   * would already show a later collection, which leaves garbage.
   */
  long liveBytes() throws IOException, InterruptedException {
    Path log = Files.createTempFile(process.logFile().getParent(), "gc", ".log");
    String logging = "VM.log output='" + log + "' what=";
    String commands = String.join("\n", logging + "gc", "GC.run", logging + "all=off");
    String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    Process command =
        new ProcessBuilder(jcmd, "-J-XX:TieredStopAtLevel=1", "" + process.pid(), commands)
            .redirectErrorStream(true)
            .start();
    String output = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(command.waitFor()).as(output).isZero();
    Matcher collected = COLLECTED.matcher(Files.readString(log));
    assertThat(collected.find()).as("a full collection is logged: %s", output).isTrue();
    return Long.parseLong(collected.group(1)) << 20;
  }
}
