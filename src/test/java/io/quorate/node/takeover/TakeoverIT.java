package io.quorate.node.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Cluster;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.client.Watch;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.threads.Daemons;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Starts Quorate on the directories of real etcd members. {@code -Dtakeover.runs} repeats it. */
@Tag("takeover")
class TakeoverIT {
  private static final int WRITERS = 4;

  @TempDir Path folder;
  private final List<ServerProcess> processes = new ArrayList<>();
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

  @AfterEach
  void stop() {
    processes.forEach(ServerProcess::close);
  }

  /** A checksum of each file below {@code dir}. */
  static Map<String, Integer> contents(Path dir) throws IOException {
    Map<String, Integer> sums = new TreeMap<>();
    try (Stream<Path> all = Files.walk(dir)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        sums.put(dir.relativize(file).toString(), Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return sums;
  }

  private List<ServerProcess> startEtcd(int members, String... flags) throws IOException {
    List<ServerProcess> etcd =
        ServerProcess.cluster(
            members, List.of(Servers.etcdProgram("etcd").toString()), folder, List.of(flags));
    processes.addAll(etcd);
    ServerProcess.startAll(etcd);
    return etcd;
  }

  private ServerProcess asQuorate(ServerProcess etcd) {
    ServerProcess quorate = etcd.withCommand(Servers.underTest());
    processes.add(quorate);
    return quorate;
  }

  static Client client(List<ServerProcess> members) {
    return Client.at(members.stream().map(ServerProcess::clientUrl).toList())
        .withoutMemberSync()
        .withoutConnectionLog()
        .callTimeout(WaitLimit.MAX)
        .open();
  }

  private void run(Object... command) throws Exception {
    ProgramRunner.Result result =
        ProgramRunner.run(
            Stream.of(command).map(String::valueOf).toList(),
            folder,
            folder.resolve("output"),
            "",
            WaitLimit.MAX);
    assertThat(result.exit()).as(result.output()).isZero();
  }

  private static int status(ServerProcess member, String path) throws IOException {
    var get = (HttpURLConnection) URI.create(member.clientUrl() + path).toURL().openConnection();
    return get.getResponseCode();
  }

  static IntStream seeds() {
    return IntStream.rangeClosed(1, Servers.intProperty("takeover.runs", 1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void killedClusterKeepsEveryWriteAndReturnsToEtcd(int seed) throws Exception {
    Random random = new Random(seed);
    List<ServerProcess> etcd = startEtcd(3);
    List<ServerProcess> quorate = etcd.stream().map(this::asQuorate).toList();
    List<Long> watched = new CopyOnWriteArrayList<>();
    long revision;
    try (Client client = client(etcd)) {
      List<Cluster.Member> members = Stages.get(client.cluster().members());
      long clusterId = Stages.get(client.cluster().id());
      client.watch(
          Watch.prefix("").at(1),
          signal -> signal.changes().forEach(change -> watched.add(change.kv().modRevision())),
          failure -> watched.add(-1L));
      killUnderLoad(etcd, random);
      if (seed % 2 == 1) {
        killDuringTheTakeover(quorate, random);
      }
      ServerProcess.startAll(quorate);

      try (Client fresh = client(quorate)) {
        revision = fresh.blocking().put("after", "").revision();
        assertThat(
                fresh.blocking().range(Range.prefix("")).kvs().stream()
                    .collect(Collectors.toMap(KeyValue::keyText, KeyValue::modRevision)))
            .containsAllEntriesOf(acknowledged);
        assertThat(Stages.get(fresh.cluster().id())).isEqualTo(clusterId);
        assertThat(Stages.get(fresh.cluster().members()))
            .extracting(Cluster.Member::id)
            .hasSameElementsAs(members.stream().map(Cluster.Member::id).toList());
      }
      await().until(() -> watched.contains(revision) || watched.contains(-1L));
      assertThat(watched).isEqualTo(LongStream.rangeClosed(2, revision).boxed().toList());
    }
    long hash = hashOf(quorate);
    restoreWithEtcdutl(quorate);
    ServerProcess.startAll(etcd);
    assertThat(hashOf(etcd)).isEqualTo(hash);
  }

  private void killUnderLoad(List<ServerProcess> etcd, Random random) throws Exception {
    List<ServerProcess> majority = new ArrayList<>(etcd);
    ServerProcess lagging = majority.remove(random.nextInt(etcd.size()));
    try (Client client = client(majority)) {
      IntStream.range(0, WRITERS).forEach(writer -> write(client, writer + "/", 0, acknowledged));
      await().until(() -> acknowledged.size() > 50);
      run("kill", "-STOP", lagging.pid());
      int enough = acknowledged.size() + 50 + random.nextInt(300);
      await().until(() -> acknowledged.size() > enough);
      run("kill", "-KILL", etcd.get(0).pid(), etcd.get(1).pid(), etcd.get(2).pid());
      await().until(() -> etcd.stream().noneMatch(ServerProcess::isAlive));
    }
  }

  /** Puts numbered keys until the client is closed, and records their revisions. */
  static void write(Client client, String prefix, int number, Map<String, Long> acknowledged) {
    String key = prefix + number;
    client
        .put(key, "v".repeat(2_000))
        .whenCompleteAsync(
            (result, failure) -> {
              if (failure == null) {
                acknowledged.put(key, result.revision());
              }
              if (failure == null
                  || !(ClientException.unwrap(failure) instanceof ClientException.Closed)) {
                write(client, prefix, number + 1, acknowledged);
              }
            },
            CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS));
  }

  /** Kills all members once one of them has reached a random step. */
  private static void killDuringTheTakeover(List<ServerProcess> quorate, Random random) {
    var starts = quorate.stream().map(each -> Daemons.call("start", () -> each.start())).toList();
    Path member = quorate.get(random.nextInt(quorate.size())).dataDir().resolve("member");
    Path step =
        member.resolve(
            List.of("takeover", "takeover/prepared", "../proxy", "etcd/snap")
                .get(random.nextInt(4)));
    await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> Files.exists(step) || Files.exists(member.resolve("identity")));
    quorate.forEach(each -> ProcessHandle.of(each.pid()).ifPresent(ProcessHandle::destroyForcibly));
    await()
        .until(() ->
            starts.stream().allMatch(CompletableFuture::isDone)
                && quorate.stream().noneMatch(ServerProcess::isAlive));
  }

  /** The hash on which all members agree. */
  static long hashOf(List<ServerProcess> members) {
    Set<Long> hashes = new HashSet<>();
    for (ServerProcess member : members) {
      try (Client client = client(List.of(member))) {
        long revision = client.blocking().range(Range.of("none")).revision();
        hashes.add(Stages.get(client.maintenance().hashKv(revision)).hash());
      }
    }
    assertThat(hashes).hasSize(1);
    return hashes.iterator().next();
  }

  private void restoreWithEtcdutl(List<ServerProcess> members) throws Exception {
    run(
        Servers.etcdProgram("etcdctl"),
        "--endpoints",
        members.get(0).endpoint(),
        "snapshot",
        "save",
        "saved.db");
    for (ServerProcess member : members) {
      member.kill();
      FileTrees.delete(member.dataDir());
      run(
          Servers.etcdProgram("etcdutl"),
          "snapshot",
          "restore",
          "saved.db",
          "--data-dir=" + member.dataDir(),
          "--name=" + member.name(),
          "--initial-cluster=" + member.initialCluster(),
          "--initial-advertise-peer-urls=" + member.peerUrl());
    }
  }

  @Test
  void rollingChangeTouchesNothingAndRestoredDirectoriesAreTakenOver() throws Exception {
    List<ServerProcess> etcd = startEtcd(2);
    List<ServerProcess> quorate = etcd.stream().map(this::asQuorate).toList();
    ServerProcess first = quorate.get(0);
    etcd.get(0).terminate();
    Map<String, Integer> before = contents(first.dataDir());
    var start = Daemons.call("start", () -> first.start());
    first.awaitLog(etcd.get(1).peerUrl() + " is down or still runs etcd");
    await().ignoreExceptions().until(() -> status(first, "/livez") == 200);
    assertThat(status(first, "/readyz")).isEqualTo(503);
    first.terminate();
    await().until(start::isDone);
    assertThat(contents(first.dataDir())).isEqualTo(before);
    etcd.get(0).start();
    try (Client client = client(etcd)) {
      client.blocking().put("k", "v");
    }

    long hash = hashOf(etcd);
    restoreWithEtcdutl(etcd);
    ServerProcess.startAll(quorate);
    assertThat(hashOf(quorate)).isEqualTo(hash);
  }

  @Test
  void damagedValueStopsTheTakeoverAndEtcdStartsAgain() throws Exception {
    List<ServerProcess> etcd = startEtcd(2);
    try (Client client = client(etcd)) {
      client.blocking().put("limit", "replicas=300");
      client.blocking().put("later", "1");
    }
    hashOf(etcd);
    etcd.forEach(ServerProcess::terminate);
    Path db = etcd.getFirst().dataDir().resolve("member/snap/db");
    String pages = Files.readString(db, StandardCharsets.ISO_8859_1);
    Files.writeString(db, pages.replace("=300", "=100"), StandardCharsets.ISO_8859_1);

    List<ServerProcess> quorate = etcd.stream().map(this::asQuorate).toList();
    var starts = quorate.stream().map(each -> Daemons.call("start", () -> each.start())).toList();
    await().until(() -> starts.stream().anyMatch(CompletableFuture::isDone));
    assertThat(ServerProcess.logTails(quorate)).contains("history than this one at revision 2");
    quorate.forEach(ServerProcess::close);
    await().until(() -> starts.stream().allMatch(CompletableFuture::isDone));
    ServerProcess.startAll(etcd);
    try (Client client = client(List.of(etcd.getLast()))) {
      assertThat(client.blocking().get("limit").orElseThrow().valueText()).endsWith("=300");
    }
  }

  @Test
  void neitherProgramServesTheDirectoryOfTheOtherByMistake() throws Exception {
    Path wal = folder.resolve("wal");
    ServerProcess etcd = startEtcd(1, "--wal-dir=" + wal).get(0);
    ServerProcess quorate = asQuorate(etcd);
    try (Client client = client(List.of(etcd))) {
      client.blocking().put("k", "v");
    }
    long hash = hashOf(List.of(etcd));
    assertThatThrownBy(quorate::start).hasMessageContaining("a running etcd uses");
    etcd.terminate();

    ServerProcess misconfigured =
        quorate.withFlags(List.of("--auth-token=jwt,pub-key=missing.pem,sign-method=RS256"));
    assertThatThrownBy(misconfigured::start).hasMessageContaining("missing.pem");
    assertThat(etcd.dataDir().resolve("member/etcd")).doesNotExist();

    Path fence = Files.createFile(etcd.dataDir().resolve("proxy"));
    assertThatThrownBy(etcd::start).hasMessageContaining("invalid datadir");
    Files.delete(fence);

    Map<String, Integer> log = contents(wal);
    quorate.start();
    quorate.awaitLog(wal.resolve("etcd").toString());
    assertThat(contents(wal.resolve("etcd"))).isEqualTo(log);
    quorate.kill();
    assertThatThrownBy(etcd::start).hasMessageContaining("failed to open database");
    quorate.start();
    assertThat(hashOf(List.of(quorate))).isEqualTo(hash);
  }
}
