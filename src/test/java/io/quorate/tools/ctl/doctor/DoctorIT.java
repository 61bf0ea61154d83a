package io.quorate.tools.ctl.doctor;

import static io.quorate.tools.ctl.doctor.DoctorRun.ctl;
import static io.quorate.tools.ctl.doctor.DoctorRun.doctor;
import static io.quorate.tools.ctl.doctor.DoctorRun.finds;
import static io.quorate.tools.ctl.doctor.DoctorRun.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext.KeyFiles;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.SystemError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** {@code doctor} at processes of Quorate and of etcd that have faults. */
@Tag("tools")
class DoctorIT {
  private static final String SOON = "--command-timeout=2s";

  @TempDir Path folder;
  private final List<ServerProcess> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(ServerProcess::close);
  }

  private void create(String program, int count, String... flags) throws IOException {
    List<String> command = program.equals("etcd") ? Servers.etcd() : Servers.underTest();
    servers.addAll(ServerProcess.cluster(count, command, folder, List.of(flags)));
  }

  private static void ok(DoctorRun run) {
    assertThat(run.exit()).as(run.out() + run.err()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"quorate", "etcd"})
  void findsMixedTimeoutsAHungMemberAndALostQuorum(String program) throws Exception {
    create(program, 3);
    servers.set(2, servers.get(2).withFlags(List.of("--election-timeout=1500")));
    ServerProcess.startAll(servers);
    String endpoint = servers.get(0).endpoint();
    if (program.equals("etcd")) {
      assertThat(until(finds(), endpoint).text())
          .contains("leader etcd 3.", "time-outs, compaction settings: etcd 3.")
          .doesNotContain("clocks");
    } else {
      assertThat(until(finds("MixedTimeouts"), endpoint).text())
          .contains("m3: --heartbeat-interval=100 --election-timeout=1500");
    }

    String pid = Long.toString(servers.get(2).pid());
    assertThat(new ProcessBuilder("sh", "-c", "kill -STOP " + pid).start().waitFor()).isZero();
    DoctorRun hung = until(finds("QuorateMemberDown"), endpoint, SOON);
    assertThat(hung.exit()).isOne();
    assertThat(hung.text()).contains("m3 is down or cut off");

    servers.get(2).kill();
    servers.get(1).kill();
    Consumer<DoctorRun> explains =
        run ->
            assertThat(run.text())
                .contains(
                    "1 of 3 voters respond, and 2 are needed", SystemError.ECONNREFUSED.text());
    until(finds("QuorateNoLeader", "QuorateMemberDown").andThen(explains), endpoint, SOON);
  }

  @ParameterizedTest
  @ValueSource(strings = {"quorate", "etcd"})
  void findsAFullQuotaAndCertificatesThatExpire(String program) throws IOException {
    TestAuthority authority = new TestAuthority("ca");
    KeyFiles own = authority.issue(folder.resolve("tls"), "server", "127.0.0.1");
    String trust = "--cacert=" + authority.writeTo(folder.resolve("ca.pem"));
    create(
        program,
        1,
        "--quota-backend-bytes=500000",
        "--cert-file",
        own.certificate().toString(),
        "--key-file=" + own.key());
    ServerProcess.startAll(servers);
    String url = servers.get(0).clientUrl();
    assertThat(until(finds("QuorateCertificateExpiring"), url, trust).text())
        .containsPattern("certificate CN=server .*expires in 6d");

    String value = "x".repeat(30_000);
    await()
        .atMost(WaitLimit.MAX)
        .pollInterval(Duration.ofMillis(5))
        .until(() -> ctl(url, "put", "key", value, trust).err().contains("space exceeded"));
    until(
        finds("QuorateQuotaFull", "QuorateQuotaNearlyFull", "QuorateCertificateExpiring"),
        url,
        trust);

    Instant end = Instant.now().minus(Duration.ofHours(3));
    authority.issue(
        folder.resolve("tls"),
        new TestAuthority.Subject("old", List.of("127.0.0.1"), end.minusSeconds(60), end),
        TestAuthority.keyPair("EC"));
    until(
        run -> assertThat(run.text()).contains("certificate CN=old at " + url + " expired 3h ago"),
        url,
        trust,
        SOON);
  }

  @Test
  void learnsTheMembersFromAReadReplica() throws IOException {
    create("quorate", 2);
    ServerProcess voter = servers.get(0);
    servers.set(0, voter.withFlags(List.of("--initial-cluster=m1=" + voter.peerUrl())));
    List<String> flags = List.of("--initial-cluster-state=existing", "--read-replica");
    ServerProcess replica = servers.get(1).withFlags(flags);
    servers.set(1, replica);
    servers.get(0).start();
    String peer = "--peer-urls=" + replica.peerUrl();
    ok(ctl(voter.endpoint(), "member", "add", "m2", "--learner", peer));
    replica.start();
    assertThat(until(finds(), replica.endpoint()).text())
        .contains("leader Quorate", "replica Quorate", "ADVICE NoPassword")
        .doesNotContain("no member list");
  }

  @Test
  void doesNotTakeARejectedCertificateForAnOutage() throws IOException {
    TestAuthority authority = new TestAuthority("ca");
    KeyFiles own = authority.issue(folder.resolve("tls"), "server", "127.0.0.1");
    KeyFiles foreign = new TestAuthority("ca").issue(folder.resolve("other"), "me", "127.0.0.1");
    Path ca = authority.writeTo(folder.resolve("ca.pem"));
    create(
        "quorate",
        1,
        "--cert-file",
        own.certificate().toString(),
        "--key-file=" + own.key(),
        "--trusted-ca-file=" + ca);
    ServerProcess.startAll(servers);
    String url = servers.get(0).clientUrl();
    var denied = finds("NoAccess", "QuorateCertificateExpiring");
    until(denied, url, "--cacert=" + ca, SOON);
    String[] flags = {
      "--cacert=" + ca, "--cert=" + foreign.certificate(), "--key=" + foreign.key(), SOON
    };
    assertThat(until(denied, url, flags).text()).contains("certificate CN=me");
  }

  @ParameterizedTest
  @ValueSource(strings = {"quorate", "etcd"})
  void needsOnlyALoginAndKeepsSecretsOutOfTheBundle(String program) throws IOException {
    create(program, 1, "--initial-cluster-token=SECRET1", "--discovery-password", "SECRET2");
    String endpoint = servers.get(0).endpoint();
    String advertised = "--advertise-client-urls=http://user:SECRET3@" + endpoint;
    servers.set(0, servers.get(0).withFlags(List.of(advertised, "--bcrypt-cost=4")));
    ServerProcess.startAll(servers);
    ok(ctl(endpoint, "put", "health", "SECRET4"));
    ok(ctl(endpoint, "user", "add", "root:SECRET5"));
    ok(ctl(endpoint, "user", "add", "guest:SECRET6"));
    ok(ctl(endpoint, "auth", "enable"));
    assertThat(ctl(endpoint, "member", "list", "--user=root:SECRET5").out()).contains("SECRET3");
    until(finds("NoAccess"), endpoint);
    until(finds("NoAccess"), endpoint, "--user=root:wrong");
    until(finds(), endpoint, "--user=guest:SECRET6");

    Path bundle = folder.resolve("bundle.zip");
    DoctorRun run = doctor(endpoint, "--user=guest:SECRET6", "--bundle=" + bundle, "-w", "json");
    JsonNode report = new ObjectMapper().readTree(run.out());
    assertThat(report.at("/members/0/state").asString()).isEqualTo("leader");
    assertThat(report.at("/findings").findValuesAsString("name")).doesNotContain("NoPassword");
    assertThat(report.at("/not_checked").findValuesAsString("what")).contains("backups");
    assertThat(run.out() + unzipped(bundle))
        .contains("etcd_server_has_leader 1", "--discovery-password=(omitted)", "dbSize")
        .doesNotContain("SECRET");

    byte[] first = Files.readAllBytes(bundle);
    assertThat(doctor(endpoint, "--bundle=" + bundle).err()).contains("cannot write " + bundle);
    assertThat(bundle).hasBinaryContent(first);
  }

  private static String unzipped(Path file) throws IOException {
    StringBuilder all = new StringBuilder();
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        all.append(entry.getName()).append(new String(zip.readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    return all.toString();
  }
}
