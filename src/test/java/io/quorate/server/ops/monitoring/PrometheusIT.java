package io.quorate.server.ops.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.quorate.base.WaitLimit;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The files in {@code conf/monitoring}, with a real Prometheus and its {@code promtool}. */
@Tag("kubernetes")
class PrometheusIT {
  private static final Path FILES = Path.of("conf/monitoring").toAbsolutePath();
  private static final int QUOTA_BYTES = 1 << 20;
  private static final int VALUE_BYTES = QUOTA_BYTES / 64;
  private static final Duration POLL = Duration.ofMillis(500);
  private static final Pattern LABEL_VALUES = Pattern.compile("label_values\\((.+), (\\w+)\\)");

  /** A busy machine can fire these, so only the tests of promtool judge them. */
  private static final Set<String> ABOUT_SPEED =
      Set.of("QuorateSlowDisk", "QuorateLeaderChanges", "QuorateMemberLagging");

  private final TestAuthority authority = new TestAuthority("ca");
  private final KeyPair keys = TestAuthority.keyPair("EC");
  private final List<ServerProcess> members = new ArrayList<>();
  private final List<String> targets = new ArrayList<>();
  @TempDir Path folder;

  @AfterEach
  void stop() {
    members.forEach(ServerProcess::close);
  }

  @Test
  void promtoolAcceptsTheConfigurationAndPassesTheTests() throws Exception {
    promtool("check", "config", "--lint-fatal", "prometheus.yml");
    promtool("test", "rules", "alerts.test.yml");
  }

  @Test
  void theDashboardHasDataAndEachFaultFiresItsAlerts() throws Exception {
    Prometheus.program();
    startMembers();
    String job = YamlFile.read(FILES.resolve("prometheus.yml")).findValue("job_name").asString();
    String rules =
        Files.readString(FILES.resolve("alerts.yml")).replaceAll("(?m)^( +for:) .*", "$1 2s");
    try (Prometheus prometheus = new Prometheus(folder, job, targets, rules);
        EtcdClient client = new EtcdClient(members.get(0).endpoint())) {
      awaitDashboard(prometheus, client, job);
      awaitAlerts(prometheus);

      issueCertificate(Duration.ofDays(10));
      String certificate = "QuorateCertificateExpiring warning " + targets.get(2);
      awaitAlerts(prometheus, certificate);
      issueCertificate(Duration.ofDays(365));
      awaitAlerts(prometheus);

      assertThatThrownBy(() -> fillQuota(client)).hasMessageContaining("database space exceeded");
      String nearlyFull = "QuorateQuotaNearlyFull warning";
      String full = "QuorateQuotaFull critical";
      awaitAlerts(prometheus, nearlyFull, full);

      members.get(2).kill();
      String down = "QuorateMemberDown warning ";
      awaitAlerts(prometheus, nearlyFull, full, down + targets.get(2));

      members.get(1).kill();
      awaitAlerts(
          prometheus,
          nearlyFull,
          full,
          down + targets.get(2),
          down + targets.get(1),
          "QuorateNoLeader critical");
    }
  }

  /** Starts three members, of which the last serves clients with TLS. */
  private void startMembers() throws IOException {
    List<String> common = List.of("--quota-backend-bytes=" + QUOTA_BYTES, "--metrics=extensive");
    for (ServerProcess member : ServerProcess.cluster(3, Servers.underTest(), folder, common)) {
      String target = "127.0.0.1:" + FreePorts.find(1).get(0);
      targets.add(target);
      members.add(member.withFlags(List.of("--listen-metrics-urls=http://" + target)));
    }
    TlsContext.KeyFiles files = issueCertificate(Duration.ofDays(365));
    List<String> tls =
        List.of("--cert-file", files.certificate().toString(), "--key-file=" + files.key());
    members.set(2, members.get(2).withFlags(tls));
    ServerProcess.startAll(members);
  }

  private TlsContext.KeyFiles issueCertificate(Duration validity) throws IOException {
    Instant now = Instant.now();
    TestAuthority.Subject subject =
        new TestAuthority.Subject(
            "m3", List.of("127.0.0.1"), now.minus(Duration.ofDays(1)), now.plus(validity));
    return authority.issue(folder.resolve("tls"), subject, keys);
  }

  /** Writes until every query of the dashboard has a number, with variables as Grafana has them. */
  private static void awaitDashboard(Prometheus prometheus, EtcdClient client, String job)
      throws Exception {
    JsonNode dashboard =
        new ObjectMapper()
            .readTree(
                Files.readString(FILES.resolve("dashboard.json"))
                    .replace("$job", job)
                    .replace("$namespace", "")
                    .replace("$__rate_interval", "1m"));
    List<String> queries = dashboard.findValuesAsString("expr");
    assertThat(queries).isNotEmpty();
    await()
        .pollInterval(POLL)
        .untilAsserted(() -> {
          client.start(EtcdClient.PUT, put("small", 1));
          assertThat(prometheus.query("up == 1")).hasSize(3);
          for (String query : queries) {
            assertThat(prometheus.query("(" + query + ") >= 0")).as(query).isNotEmpty();
          }
        });
    List<String> choices = new ArrayList<>();
    for (String variable : dashboard.path("templating").findValuesAsString("query")) {
      Matcher values = LABEL_VALUES.matcher(variable);
      if (values.matches()) {
        JsonNode series = prometheus.query(values.group(1));
        assertThat(series).as(variable).isNotEmpty();
        choices.addAll(series.findValuesAsString(values.group(2)));
      }
    }
    assertThat(choices).containsOnly(job);
  }

  /** Waits until all rules were evaluated, exactly these alerts fire, and none is pending. */
  private static void awaitAlerts(Prometheus prometheus, String... expected) {
    await()
        .pollInterval(POLL)
        .untilAsserted(() -> {
          JsonNode rules = prometheus.get("rules");
          assertThat(rules.findValuesAsString("health")).containsOnly("ok");
          List<String> active = new ArrayList<>();
          for (JsonNode alert : rules.findParents("activeAt")) {
            JsonNode labels = alert.path("labels");
            String name = labels.path("alertname").asString();
            if (!ABOUT_SPEED.contains(name)) {
              assertThat(alert.path("state").asString()).as(name).isEqualTo("firing");
              assertThat(alert.at("/annotations/summary").asString()).doesNotContain("<");
              String severity = labels.path("severity").asString();
              String instance = labels.path("instance").asString();
              active.add(String.join(" ", name, severity, instance).strip());
            }
          }
          assertThat(active).containsExactlyInAnyOrder(expected);
        });
  }

  private static void fillQuota(EtcdClient client) {
    for (int i = 0; i < 2 * QUOTA_BYTES / VALUE_BYTES; i++) {
      client.call(EtcdClient.PUT, put("large/" + i, VALUE_BYTES));
    }
  }

  private static PutRequest put(String key, int valueBytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(new byte[valueBytes]))
        .build();
  }

  private void promtool(String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Prometheus.program().resolveSibling("promtool").toString());
    command.addAll(List.of(arguments));
    ProgramRunner.Result result =
        ProgramRunner.run(command, FILES, folder.resolve("promtool.log"), "", WaitLimit.MAX);
    assertThat(result.exit()).as(result.output()).isZero();
  }
}
