package io.quorate.node.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the fleet of members through {@code /fleet} and {@code /metrics}. */
@Tag("member")
class FleetIT {
  private static final Duration WITHIN = Duration.ofSeconds(90);

  private final HttpClient http = HttpClient.newHttpClient();

  @TempDir Path folder;

  private List<ServerProcess> servers = List.of();

  @AfterEach
  void closeAll() {
    servers.forEach(ServerProcess::close);
  }

  @Test
  void nobodyServesOrLeadsOnceTwoOfThreeAreKilled() throws Exception {
    servers = ServerProcess.cluster(3, Servers.underTest(), folder, List.of());
    ServerProcess.startAll(servers);
    boolean firstLeads = get(servers.get(0), "/metrics").contains("\netcd_server_is_leader 1\n");
    ServerProcess survivor = servers.get(firstLeads ? 1 : 0);
    Awaitility.await("all serve, and one leads")
        .atMost(WITHIN)
        .until(
            () -> get(survivor, "/fleet"),
            page -> count(page, "\"serving\":true") == 3 && count(page, "\"leads\":true") == 1);
    Awaitility.await("all have joined")
        .atMost(WITHIN)
        .until(() -> get(survivor, "/metrics").contains("\nquorate_fleet_members 3\n"));
    servers.stream().filter(server -> server != survivor).forEach(ServerProcess::kill);
    Pattern connected = Pattern.compile("\netcd_network_active_peers\\{.*} 1\n");
    Awaitility.await("Raft notices")
        .atMost(WITHIN)
        .until(
            () -> get(survivor, "/metrics"),
            page ->
                page.contains("\netcd_server_has_leader 0\n") && !connected.matcher(page).find());
    String page = get(survivor, "/fleet");
    assertThat(page).doesNotContain("\"serving\":true", "\"leads\":true");
    assertThat(count(page, "\"reach\":\"unreachable\"")).isEqualTo(2);
    assertThat(count(page, "\"age_ms\":")).isEqualTo(3);
    assertThat(get(survivor, "/metrics")).contains("\nquorate_fleet_unreachable 2\n");
    assertServesWithoutAFleet(servers.get(2));
  }

  private void assertServesWithoutAFleet(ServerProcess stopped) throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        ServerProcess blocked =
            stopped.withFlags(List.of("--fleet-port=" + taken.getLocalPort()))) {
      blocked.start();
      blocked.awaitLog("serving without a fleet");
      assertThat(get(blocked, "/fleet")).contains("\"running\":false");
      assertThat(GrpcCalls.range(blocked, "k", false).hasHeader()).isTrue();
    }
  }

  private String get(ServerProcess server, String path) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(URI.create(server.clientUrl() + path)).build();
    return http.send(request, BodyHandlers.ofString()).body();
  }

  private static long count(String text, String part) {
    return Pattern.compile(Pattern.quote(part)).matcher(text).results().count();
  }
}
