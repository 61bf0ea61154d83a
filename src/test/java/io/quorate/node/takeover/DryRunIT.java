package io.quorate.node.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.node.etcdformat.EtcdDirs;
import io.quorate.node.etcdformat.bbolt.BoltCursor;
import io.quorate.node.etcdformat.bbolt.BoltFile;
import io.quorate.platform.files.Volume;
import io.quorate.testkit.BulkData;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.SmallVolume;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code serve --dry-run} beside real etcd members. */
@Tag("takeover")
class DryRunIT {
  @TempDir Path folder;
  private List<ServerProcess> etcd = List.of();

  @AfterEach
  void stop() {
    etcd.forEach(ServerProcess::close);
  }

  /** The obstacles in a report, whose verdict and exit status must agree with them. */
  static List<String> obstacles(ProgramRunner.Result report) {
    List<String> obstacles =
        report
            .output()
            .lines()
            .dropWhile(line -> !line.equals("Obstacles:"))
            .filter(line -> line.startsWith("  - "))
            .map(line -> line.substring("  - ".length()))
            .toList();
    assertThat(report.output()).contains(obstacles.isEmpty() ? "is ready" : "is NOT ready");
    assertThat(report.exit()).isEqualTo(obstacles.isEmpty() ? 0 : 1);
    return obstacles;
  }

  private ServerProcess startEtcd(int members, String... flags) throws IOException {
    etcd = ServerProcess.cluster(members, Servers.etcd(), folder, List.of(flags));
    ServerProcess.startAll(etcd);
    return etcd.get(0);
  }

  private ProgramRunner.Result dryRun(String... flags) throws Exception {
    return dryRun(etcd.get(0).withCommand(Servers.underTest()).withFlags(List.of(flags)));
  }

  private ProgramRunner.Result dryRun(ServerProcess quorate) throws Exception {
    List<String> command = quorate.withFlags(List.of("--dry-run")).commandLine();
    return ProgramRunner.run(command, folder, folder.resolve("report"), "", WaitLimit.MAX);
  }

  @Test
  void reportsAllObstaclesAtOnce() throws Exception {
    ServerProcess first = startEtcd(3);
    try (Client client = TakeoverIT.client(etcd)) {
      client.blocking().put("k", "the right value");
    }
    TakeoverIT.hashOf(etcd);
    String other = etcd.get(1).peerUrl();
    ProgramRunner.Result mixedUp =
        dryRun("--listen-peer-urls=" + other, "--initial-advertise-peer-urls=" + other);
    assertThat(obstacles(mixedUp)).isEmpty();
    assertThat(mixedUp.output()).contains("lacks the port", "belongs to another member");

    first.terminate();
    Path db = first.dataDir().resolve("member/snap/db");
    String pages = Files.readString(db, StandardCharsets.ISO_8859_1);
    Files.writeString(db, pages.replace("the right", "the wrong"), StandardCharsets.ISO_8859_1);
    first.start();
    etcd.get(2).kill();
    Files.createDirectories(first.dataDir().resolve("member/etcd/snap"));

    List<String> obstacles =
        obstacles(
            dryRun(
                "--no-such-flag",
                "--max-txn-ops=many",
                "--log-outputs=no/log",
                "--listen-metrics-urls=https://127.0.0.1:0",
                "--cert-file=missing.crt",
                "--key-file=missing.key",
                "--quota-backend-bytes=10"));
    assertThat(obstacles).hasSize(8);
    assertThat(String.join("\n", obstacles))
        .contains(
            "no-such-flag",
            "max-txn-ops",
            "no/log is not writable",
            "left from an earlier takeover",
            "missing.",
            "raise --quota-backend-bytes",
            etcd.get(2).peerUrl() + " does not respond",
            "the hashes of the members differ");

    stop();
    assertThat(dryRun().output()).contains("needs a running etcd").doesNotContain("member remove");
  }

  @Test
  void statedSpaceSufficesAndIsAskedForOnce() throws Exception {
    ServerProcess member =
        ServerProcess.cluster(1, List.of(), folder, List.of(BulkData.TXN_OPS_FLAG)).get(0);
    try (SmallVolume volume = new SmallVolume(member.dataDir(), 500);
        ServerProcess old = member.withCommand(volume.enter(Servers.etcd()));
        ServerProcess quorate = member.withCommand(volume.enter(Servers.underTest()))) {
      old.start();
      write(old, new BulkData("/a/", 50_000, 0, 300, 0));
      old.terminate();
      long stated =
          Long.parseLong(dryRun(quorate).output().replaceFirst("(?s).* (\\d+) MiB needed.*", "$1"));

      leaveFree(volume, stated - 1);
      assertThatThrownBy(quorate::start).hasMessageContaining("provide 1 MiB more");
      leaveFree(volume, stated);
      quorate.start();
      write(quorate, new BulkData("/b/", 1_000, 0, 300, 0));
      long spare = Volume.of(volume.path()).spareBytes() >> 20;
      assertThat(spare).isBetween(0L, stated / 3);
    }
  }

  private static void write(ServerProcess server, BulkData data) {
    try (EtcdClient client = new EtcdClient(server.endpoint())) {
      data.write(client);
    }
  }

  private static void leaveFree(SmallVolume volume, long mib) throws IOException {
    Path ballast = Files.write(volume.path().resolve("ballast"), new byte[0]);
    while (Volume.of(volume.path()).freeBytes() >> 20 > mib) {
      Files.write(ballast, new byte[1 << 20], StandardOpenOption.APPEND);
    }
  }

  @Test
  void reportsUsersThatExceedTheHeap() throws Exception {
    EtcdDirs dir = new EtcdDirs(1, 1);
    for (int user = 0; user < 50_000; user++) {
      Bytes name = Bytes.utf8("user" + user);
      dir.row("authUsers", name, EtcdDirs.field(1, name.unsafeArray()));
    }
    List<String> command = new ArrayList<>(List.of("env", "QUORATE_HEAP=128m"));
    command.addAll(Servers.underTest());
    List<String> flags = List.of("--data-dir=" + dir.write(folder));
    assertThat(obstacles(dryRun(ServerProcess.cluster(1, command, folder, flags).get(0))))
        .anyMatch(line -> line.endsWith("raise QUORATE_HEAP"));
  }

  @Test
  void reportsAProbeThatWouldInterruptTheTakeover() throws Exception {
    String probes = "{\"startupProbe\": {\"exec\": {}, \"periodSeconds\": 1}}";
    List<String> command = new ArrayList<>(List.of("env", "QUORATE_PROBES=" + probes));
    command.addAll(Servers.underTest());
    assertThat(obstacles(dryRun(startEtcd(1).withCommand(command))))
        .singleElement()
        .asString()
        .contains("the startupProbe allows 3 s", "raise its failureThreshold");
  }

  @Test
  void changesNoFile() throws Exception {
    ServerProcess member = startEtcd(1);
    member.terminate();
    Map<String, Integer> before = TakeoverIT.contents(member.dataDir());
    ProgramRunner.Result report =
        dryRun(
            "--auto-tls",
            "--peer-auto-tls",
            "--enable-v2",
            "--force-new-cluster",
            "--log-outputs=" + member.dataDir().resolve("etcd.log"));
    assertThat(obstacles(report)).isEmpty();
    assertThat(report.output())
        .contains("--enable-v2", "drops all other members", "MiB needed", "Expected downtime");
    assertThat(TakeoverIT.contents(member.dataDir())).isEqualTo(before);
  }

  @Test
  void readsABackendWhosePagesAreReusedMeanwhile() throws Exception {
    ServerProcess member = startEtcd(1, "--backend-batch-limit=1", "--unsafe-no-fsync");
    Map<String, Long> written = new ConcurrentHashMap<>();
    try (Client client = TakeoverIT.client(etcd)) {
      TakeoverIT.write(client, "k", 0, written);
      await().until(() -> written.size() > 1_000);
      try (BoltFile file = BoltFile.openLive(member.dataDir().resolve("member/snap/db"))) {
        BoltCursor rows = file.bucket("key");
        for (long revision = 2; revision < 1_000; revision++) {
          assertThat(rows.next()).isTrue();
          assertThat(rows.key().longAt(0)).isEqualTo(revision);
          if (revision % 97 == 0) {
            int enough = written.size() + 10;
            await().until(() -> written.size() > enough);
          }
        }
      }
      assertThat(obstacles(dryRun())).isEmpty();
    }
  }
}
