package io.quorate.node.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.freeports.FreePorts;
import io.quorate.proto.etcd.MemberRemoveRequest;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the fleet of members through {@code /fleet} and {@code /metrics}. */
@Tag("clusters")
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
  void showsUnreachableMembersUntilRaftRemovesThem() throws Exception {
    servers = ServerProcess.cluster(3, Servers.underTest(), folder, List.of());
    ServerProcess.startAll(servers);
    for (ServerProcess server : servers) {
      awaitFleet(server, 3, 0);
      Awaitility.await("one leader")
          .until(() -> count(get(server, "/fleet"), "\"leads\":true") == 1);
    }
    ServerProcess first = servers.get(0);
    ServerProcess lost = servers.get(2);
    long lostId = GrpcCalls.memberId(lost);
    lost.kill();
    awaitFleet(first, 3, 1);
    put(first);
    lost.start();
    awaitFleet(first, 3, 0);
    awaitFleet(lost, 3, 0);
    try (EtcdClient client = new EtcdClient(first.endpoint())) {
      client.call(EtcdClient.MEMBER_REMOVE, MemberRemoveRequest.newBuilder().setID(lostId).build());
    }
    awaitFleet(first, 2, 0);
    awaitFleet(servers.get(1), 2, 0);
    assertThat(count(get(first, "/fleet"), "\"id\":")).isEqualTo(2);
    put(first);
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
  }

  @Test
  void membersServeWithoutAFleetWhosePortIsTaken() throws Exception {
    servers = new ArrayList<>(ServerProcess.cluster(3, Servers.underTest(), folder, List.of()));
    int port = FreePorts.find(1).get(0);
    // Accepts connections, but never sends a byte.
    try (ServerSocket silent = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
      ServerProcess blocked =
          servers.get(0).withFlags(List.of("--fleet-port=" + silent.getLocalPort()));
      servers.set(0, blocked);
      ServerProcess.startAll(servers);
      for (ServerProcess server : servers) {
        put(server);
        assertThat(GrpcCalls.range(server, "k", false).getCount()).isEqualTo(1);
      }
      Awaitility.await("a warning")
          .atMost(WITHIN)
          .until(() -> log(blocked).contains("serving without a fleet"));
      awaitFleet(servers.get(1), 2, 0);
      awaitFleet(servers.get(2), 2, 0);
      assertThat(get(blocked, "/fleet")).contains("\"running\":false");
      assertThat(count(log(blocked), "serving without a fleet")).isEqualTo(1);
      put(blocked);
    }
  }

  @Test
  void singleMemberOpensNoFleetPort() throws Exception {
    int port = FreePorts.find(1).get(0);
    servers =
        List.of(ServerProcess.start(Servers.underTest(), folder, List.of("--fleet-port=" + port)));
    ServerProcess server = servers.get(0);
    Awaitility.await("nothing")
        .during(Duration.ofSeconds(5))
        .atMost(WITHIN)
        .until(() -> isFree(port));
    assertThat(get(server, "/fleet")).contains("\"running\":false", "\"members\":[]");
    assertThat(get(server, "/metrics")).contains("\nquorate_fleet_members 0\n");
    assertThat(log(server)).doesNotContain("fleet.Fleet");
  }

  private void awaitFleet(ServerProcess server, int members, int unreachable) throws Exception {
    Awaitility.await(members + " members, " + unreachable + " of them unreachable")
        .atMost(WITHIN)
        .pollInterval(Duration.ofMillis(500))
        .until(
            () -> {
              String metrics = get(server, "/metrics");
              return metrics.contains("\nquorate_fleet_members " + members + "\n")
                  && metrics.contains("\nquorate_fleet_unreachable " + unreachable + "\n")
                  && count(get(server, "/fleet"), "\"reach\":\"unreachable\"") == unreachable;
            });
  }

  private String get(ServerProcess server, String path) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(URI.create(server.clientUrl() + path)).build();
    return http.send(request, BodyHandlers.ofString()).body();
  }

  private static long count(String text, String part) {
    return Pattern.compile(Pattern.quote(part)).matcher(text).results().count();
  }

  private static String log(ServerProcess server) throws IOException {
    return Files.readString(server.logFile());
  }

  private static void put(ServerProcess server) {
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      assertThat(client.call(EtcdClient.PUT, GrpcCalls.putRequest("k", "v")).hasHeader()).isTrue();
    }
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
