package io.quorate.compat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusRuntimeException;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the metrics of clusters, which alert rules and dashboards for etcd use. */
@Tag("etcd")
class MonitoringIT {
  private static final Duration WITHIN = Duration.ofSeconds(60);
  private static final String STARTED = "grpc_server_started_total";
  private static final String HANDLED = "grpc_server_handled_total";
  private static final String RECEIVED = "grpc_server_msg_received_total";
  private static final String SENT = "grpc_server_msg_sent_total";
  private static final List<String> EXTENSIVE = List.of("--metrics", "extensive");

  private final HttpClient http = HttpClient.newHttpClient();
  private final List<ServerProcess> started = new ArrayList<>();

  @TempDir Path folder;

  @AfterEach
  void closeAll() {
    started.forEach(ServerProcess::close);
  }

  private List<ServerProcess> cluster(String name, List<String> command, List<String> flags)
      throws IOException {
    Path own = Files.createDirectory(folder.resolve(name));
    List<String> all = new ArrayList<>(ServerProcess.STABLE_LEADER);
    all.addAll(flags);
    List<ServerProcess> servers = ServerProcess.cluster(3, command, own, all);
    started.addAll(servers);
    ServerProcess.startAll(servers);
    return servers;
  }

  private String get(String url) throws Exception {
    HttpResponse<String> response =
        http.send(HttpRequest.newBuilder(URI.create(url)).build(), BodyHandlers.ofString());
    assertThat(response.statusCode()).as(url).isEqualTo(200);
    return response.body();
  }

  /** Scrapes all members after a write and a health check of each. */
  private ScrapedMetrics read(List<ServerProcess> servers) throws Exception {
    ScrapedMetrics reading = new ScrapedMetrics();
    for (ServerProcess server : servers) {
      try (EtcdClient client = new EtcdClient(server.endpoint())) {
        client.call(EtcdClient.PUT, GrpcCalls.putRequest("k", "v"));
        RangeRequest refused = RangeRequest.newBuilder().setRevision(1_000_000).build();
        assertThatThrownBy(() -> client.call(EtcdClient.RANGE, refused))
            .isInstanceOf(StatusRuntimeException.class);
      }
    }
    for (ServerProcess server : servers) {
      get(server.clientUrl() + "/health");
      // A linearizable read, after which all writes are applied there.
      get(server.clientUrl() + "/readyz");
    }
    for (ServerProcess server : servers) {
      reading.add(get(server.clientUrl() + "/metrics"));
    }
    return reading;
  }

  @Test
  void countsWhatAlertRulesAndDashboardsUse() throws Exception {
    List<ServerProcess> servers = cluster("ours", Servers.underTest(), EXTENSIVE);
    ScrapedMetrics reading = read(servers);
    EtcdMetrics listed = new EtcdMetrics();
    listed.checkQuorate(reading);
    listed.checkSamples(reading);
    assertThat(reading.samplesOf("etcd_server_has_leader"))
        .hasSize(3)
        .allSatisfy(sample -> assertThat(sample.value()).isEqualTo(1));
    assertThat(sum(reading, "etcd_server_is_leader")).isEqualTo(1);
    assertThat(sum(reading, "etcd_mvcc_put_total")).isEqualTo(9);
    assertThat(sum(reading, "etcd_network_known_peers")).isEqualTo(9);
    assertThat(sum(reading, "etcd_network_active_peers")).isEqualTo(6);
    assertThat(sum(reading, "etcd_server_health_success")).isEqualTo(3);
    String own = servers.get(0).clientUrl() + "/metrics";
    Awaitility.await("the count of metrics requests")
        .atMost(WITHIN)
        .until(() -> get(own).contains("\npromhttp_metric_handler_requests_total{code=\"200\"} "));
  }

  private static double sum(ScrapedMetrics reading, String name) {
    return reading.samplesOf(name).stream().mapToDouble(ScrapedMetrics.Sample::value).sum();
  }

  @Test
  void otherMembersReportALostPeer() throws Exception {
    List<ServerProcess> servers = cluster("ours", Servers.underTest(), List.of());
    ServerProcess lost = servers.get(2);
    String id = Long.toHexString(GrpcCalls.memberId(lost));
    lost.kill();
    Awaitility.await("send failures")
        .atMost(WITHIN)
        .until(() -> {
          ScrapedMetrics left = new ScrapedMetrics();
          left.add(get(servers.get(0).clientUrl() + "/metrics"));
          left.add(get(servers.get(1).clientUrl() + "/metrics"));
          return left.samplesOf("etcd_network_peer_sent_failures_total").stream()
                  .filter(sample -> id.equals(sample.labels().get("To")))
                  .anyMatch(sample -> sample.value() > 0)
              && left.samplesOf("etcd_network_active_peers").stream()
                  .filter(sample -> id.equals(sample.labels().get("Remote")))
                  .allMatch(sample -> sample.value() == 0);
        });
    assertThat(get(servers.get(0).clientUrl() + "/metrics"))
        .doesNotContain("grpc_server_handling_seconds");
  }

  @Test
  void metricsUrlServesOnlyMetricsAndHealth() throws Exception {
    int port = FreePorts.find(1).get(0);
    String url = "http://127.0.0.1:" + port;
    started.add(
        ServerProcess.start(Servers.underTest(), folder, List.of("--listen-metrics-urls", url)));
    assertThat(get(url + "/metrics")).contains("\netcd_server_has_leader 1\n");
    assertThat(get(url + "/health")).isEqualTo("{\"health\":\"true\",\"reason\":\"\"}");
    assertThat(get(url + "/readyz/linearizable_read")).isEqualTo("ok\n");
    HttpRequest version = HttpRequest.newBuilder(URI.create(url + "/version")).build();
    assertThat(http.send(version, BodyHandlers.ofString()).statusCode()).isEqualTo(404);
    assertThat(get(started.get(0).clientUrl() + "/metrics")).contains("etcd_server_has_leader 1");
    started.get(0).terminate();
    assertThat(isFree(port)).isTrue();
  }

  private static boolean isFree(int port) {
    try (java.net.ServerSocket socket =
        new java.net.ServerSocket(port, 1, java.net.InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }

  @Test
  void boundsAndLabelsEqualThoseOfEtcd() throws Exception {
    List<String> etcdCommand = Servers.etcd();
    ScrapedMetrics theirs = read(cluster("theirs", etcdCommand, EXTENSIVE));
    started.forEach(ServerProcess::close);
    ScrapedMetrics ours = read(cluster("ours", Servers.underTest(), EXTENSIVE));
    new EtcdMetrics().checkEtcd(theirs);
    for (String name : ours.names()) {
      if (theirs.names().contains(name)) {
        compare(name, ours, theirs);
      }
    }
    // The same calls have the same counts, including rejected ones.
    String received = "etcd_network_client_grpc_received_bytes_total";
    for (String name :
        List.of(STARTED, HANDLED, RECEIVED, SENT, received, "etcd_debugging_mvcc_keys_total")) {
      assertThat(sum(ours, name)).as(name).isEqualTo(sum(theirs, name)).isGreaterThan(0);
    }
  }

  private static void compare(String name, ScrapedMetrics ours, ScrapedMetrics theirs) {
    if (!theirs.samplesOf(name).isEmpty()) {
      assertThat(ours.valuesOf(name, "le")).as(name).isEqualTo(theirs.valuesOf(name, "le"));
    }
    for (String label : List.of("grpc_code", "grpc_method", "grpc_service", "grpc_type", "code")) {
      assertThat(ours.valuesOf(name, label)).as(name).isEqualTo(theirs.valuesOf(name, label));
    }
  }
}
