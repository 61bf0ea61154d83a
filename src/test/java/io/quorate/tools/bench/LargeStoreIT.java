package io.quorate.tools.bench;

import static io.quorate.tools.bench.BusyStore.PODS;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.Maintenance;
import io.quorate.client.Range;
import io.quorate.platform.files.FileTrees;
import io.quorate.testkit.BulkData;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.tools.backup.s3.SeaweedFs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The operations on a whole store of 2 GB, each of which outlasts several compactions while clients
 * keep writing. The properties of {@link BusyStore} change the size and the load.
 */
@Tag("large")
@Timeout(value = 3, unit = TimeUnit.HOURS)
class LargeStoreIT {
  private static final Duration WITHIN = Scenario.STEP_WITHIN;
  private static final Pattern BACKED_UP = Pattern.compile("backed up revision (\\d+) .* as (.*)");

  /** The election timeout determines that of requests, which must suffice on a slow machine. */
  private static final List<String> FLAGS =
      List.of(
          BulkData.TXN_OPS_FLAG, "--quota-backend-bytes=" + (1L << 40), "--election-timeout=6000");

  @TempDir Path folder;

  private final List<ServerProcess> servers = new ArrayList<>();
  private final List<Command> commands = new ArrayList<>();

  @AfterEach
  void stopAll() {
    commands.forEach(command -> command.process.descendants().forEach(ProcessHandle::destroy));
    commands.forEach(command -> command.process.destroyForcibly().onExit().join());
    servers.forEach(ServerProcess::close);
  }

  /** A running command line, whose parts are words or lists of them. */
  private final class Command {
    final Path output = folder.resolve("command-" + commands.size() + ".log");
    final Process process;

    Command(Object... parts) throws IOException {
      List<String> line =
          Stream.of(parts)
              .flatMap(part -> part instanceof List<?> list ? list.stream() : Stream.of(part))
              .map(Object::toString)
              .toList();
      process =
          new ProcessBuilder(line)
              .redirectErrorStream(true)
              .redirectOutput(output.toFile())
              .start();
      commands.add(this);
    }

    String text() throws IOException {
      return Files.readString(output);
    }

    void awaitText(String text) {
      await(text, () -> text().contains(text));
    }

    void await(String what, Callable<Boolean> condition) {
      Awaitility.await(what)
          .atMost(WITHIN)
          .until(() -> {
            boolean isAlive = process.isAlive();
            boolean holds = condition.call();
            assertThat(holds || isAlive).as("%s after%n%s", what, text()).isTrue();
            return holds;
          });
    }

    String succeed() throws IOException {
      await("the exit", () -> !process.isAlive());
      System.out.print(text());
      assertThat(process.exitValue()).as(text()).isZero();
      return text();
    }
  }

  private static String quorate() {
    return Servers.underTest().get(0);
  }

  private List<ServerProcess> cluster(int members, List<String> program) throws IOException {
    Path own = folder.resolve("cluster-" + servers.size());
    List<ServerProcess> cluster = ServerProcess.cluster(members, program, own, FLAGS);
    servers.addAll(cluster);
    return cluster;
  }

  private static List<String> placement(ServerProcess member) {
    return List.of(
        "--name=" + member.name(),
        "--data-dir=" + member.dataDir(),
        "--initial-cluster=" + member.initialCluster(),
        "--initial-advertise-peer-urls=" + member.peerUrl());
  }

  private static Client client(ServerProcess server) {
    return Client.at(server.clientUrl()).withoutMemberSync().callTimeout(WITHIN).open();
  }

  private static long revision(ServerProcess server) {
    return GrpcCalls.range(server, "none", false).getHeader().getRevision();
  }

  private static Maintenance.Hash hash(ServerProcess server, long revision) {
    try (Client client = client(server)) {
      return client.maintenance().hashKv(revision).toCompletableFuture().join();
    }
  }

  /** A hash depends on the compact revision. */
  private static long compactedHash(ServerProcess server, long revision) {
    try (Client client = client(server)) {
      client.compact(revision - 1, true).toCompletableFuture().join();
    }
    return hash(server, revision).hash();
  }

  /** Covers the keys with their values and revisions, but not the revision of the store. */
  private static long hashOfKeys(ServerProcess server, long revision) {
    try (Client client = client(server);
        Stream<KeyValue> all =
            client.blocking().stream(Range.of(Interval.all()).at(revision)).stream()) {
      return all.mapToLong(KeyValue::hashCode).reduce(0, (hash, next) -> 31 * hash + next);
    }
  }

  private Path saveSnapshot(ServerProcess server) throws IOException {
    Path file = folder.resolve("snapshot.db");
    Path etcdctl = Servers.etcdProgram("etcdctl");
    new Command(etcdctl, "--endpoints", server.endpoint(), "snapshot", "save", file).succeed();
    return file;
  }

  private static void report(String what, long beginNanos) {
    System.out.println(what + ": " + Duration.ofNanos(System.nanoTime() - beginNanos));
  }

  @Test
  void oneMemberServesDuringEachStepOfTheBenchmark() throws IOException {
    Command bench =
        new Command(
            List.of(quorate(), "bench", "large", "--peers=", "--out", folder.resolve("bench")),
            List.of("--keys", PODS.keys(), "--value-bytes", BusyStore.VALUE_BYTES, "--rate=50"),
            List.of("--updates", BusyStore.UPDATES_PER_SECOND, "--seconds=5"),
            List.of("--compact-seconds", BusyStore.COMPACT_SECONDS),
            "--only=count,list,compact,snapshot,defragment,hash,restart");
    assertThat(bench.succeed()).contains("| after the restart").doesNotContain("failed");
  }

  @Test
  void aBaseIsFollowedByChangesThatRestoreASecondInBetween() throws IOException {
    ServerProcess source = cluster(1, Servers.underTest()).get(0);
    ServerProcess restored = cluster(1, Servers.underTest()).get(0);
    try (SeaweedFs s3 = new SeaweedFs(Files.createDirectory(folder.resolve("s3")))) {
      s3.awaitBucket();
      List<String> utl = new ArrayList<>(List.of("env"));
      utl.addAll(SeaweedFs.ACCESS);
      utl.addAll(List.of(quorate(), "utl", "backup"));
      List<String> target = new ArrayList<>(s3.targetFlags());
      target.add("--work-dir=" + folder);
      source.start();
      Instant second;
      long revision;
      Command backup;
      try (BusyStore store = new BusyStore(source)) {
        backup = new Command(utl, target, "--every=1s", "--endpoints", source.endpoint());
        backup.awaitText("backed up");
        store.runFor(2);
        awaitBackupOf(revision(source), backup);
        store.pauseUpdates();
        store.compaction.close();
        // Writes that were under way, and the rest of their second.
        Scenario.sleep(Duration.ofSeconds(3));
        second = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        revision = revision(source);
        Scenario.sleep(Duration.ofSeconds(2));
        store.resumeUpdates();
        awaitBackupOf(revision + 1, backup);
        // A backup is dated at its start, so only the next one is certain to cover that second.
        awaitBackupOf(revision(source) + 1, backup);
      }
      backup.process.destroy();
      System.out.print(backup.text());
      assertThat(BACKED_UP.matcher(backup.text()).results().map(line -> line.group(2)))
          .filteredOn(name -> name.endsWith("base"))
          .hasSize(1);
      long expected = hashOfKeys(source, revision);
      source.kill();
      FileTrees.delete(source.dataDir());

      new Command(utl, "restore", target, "--time", second, placement(restored)).succeed();
      restored.start(WITHIN);
      assertThat(revision(restored)).isGreaterThan(revision);
      assertThat(hashOfKeys(restored, revision(restored))).isEqualTo(expected);
    }
  }

  private static void awaitBackupOf(long revision, Command backup) {
    backup.await(
        "a backup of revision " + revision,
        () ->
            BACKED_UP
                .matcher(backup.text())
                .results()
                .anyMatch(line -> Long.parseLong(line.group(1)) >= revision));
  }

  @Test
  void etcdIsMigratedWhileItServesAndIsThenTakenOver() throws IOException {
    ServerProcess etcd = cluster(1, Servers.etcd()).get(0);
    ServerProcess copy = cluster(1, Servers.underTest()).get(0);
    etcd.start();
    try (BusyStore store = new BusyStore(etcd)) {
      Command migrate =
          new Command(
              List.of(quorate(), "utl", "migrate", "--work-dir", folder),
              List.of("--from", etcd.clientUrl(), "--to", copy.clientUrl()));
      migrate.awaitText("waiting for the copy");
      Path snapshot = saveSnapshot(etcd);
      new Command(quorate(), "utl", "import", snapshot, placement(copy)).succeed();
      Files.delete(snapshot);
      copy.start(WITHIN);
      migrate.awaitText("waiting for you");
      store.compaction.close();
      long begin = System.nanoTime();
      migrate.process.getOutputStream().write('\n');
      migrate.process.getOutputStream().flush();
      migrate.awaitText("point the clients");
      report("cutover", begin);
      migrate.succeed();
    }
    new Command(quorate(), "utl", "migrate", "--from", etcd.clientUrl(), "--lift-fence").succeed();
    long revision = revision(copy);
    long expected = compactedHash(copy, revision);
    assertThat(compactedHash(etcd, revision)).isEqualTo(expected);
    copy.kill();
    FileTrees.delete(copy.dataDir());

    ServerProcess successor = etcd.withCommand(Servers.underTest());
    servers.add(successor);
    new Command(successor.commandLine(), "--dry-run").succeed();
    etcd.terminate();
    System.out.println("takeover: " + successor.start(WITHIN));
    assertThat(hash(successor, revision).hash()).isEqualTo(expected);
  }

  @Test
  void aMemberIsReplacedWithOneSnapshotAndADeletionIsUndone() throws IOException {
    List<ServerProcess> members = cluster(3, Servers.underTest());
    ServerProcess.startAll(members);
    ServerProcess leader = GrpcCalls.leader(members);
    ServerProcess lost = members.get(members.get(0) == leader ? 1 : 0);
    BulkData namespace = new BulkData("/shop/", PODS.keys() / 100, 20, BusyStore.VALUE_BYTES, 0);
    try (EtcdClient client = new EtcdClient(leader.endpoint())) {
      namespace.write(client);
    }
    try (BusyStore store = new BusyStore(leader);
        Client client = client(leader)) {
      long id = GrpcCalls.memberId(lost);
      lost.kill();
      FileTrees.delete(lost.dataDir());
      client.cluster().remove(id).toCompletableFuture().join();
      client.cluster().add(List.of(lost.peerUrl()), false).toCompletableFuture().join();
      ServerProcess added = lost.withFlags(List.of("--initial-cluster-state=existing"));
      servers.add(added);
      System.out.println("replacement: " + added.start(WITHIN));

      client.delete(Delete.of(Interval.prefix(namespace.prefix()))).toCompletableFuture().join();
      store.runFor(3);
      long begin = System.nanoTime();
      new Command(
              List.of(quorate(), "ctl", "--endpoints", leader.endpoint()),
              List.of("revert", namespace.prefix(), "--prefix", "--yes"))
          .succeed();
      report("undo", begin);
      store.pauseUpdates();
    }
    assertThat(namespace.countAt(leader)).isEqualTo(namespace.keys());
    assertThat(Files.readString(lost.logFile())).containsOnlyOnce("started receiving a snapshot");
    long revision = revision(leader);
    long expected = compactedHash(leader, revision);
    assertThat(revision(lost)).isEqualTo(revision);
    assertThat(hash(lost, revision).hash()).isEqualTo(expected);
  }

  @Test
  void aSmallHeapServesAndImportsManySmallKeys() throws IOException {
    BulkData keys = new BulkData("/keys/", 10 * PODS.keys(), 20, 100, 0);
    List<String> small = List.of("env", "QUORATE_HEAP=512m", quorate());
    List<String> serve = Stream.concat(small.stream(), Stream.of("serve")).toList();
    ServerProcess source = cluster(1, serve).get(0);
    ServerProcess copy = cluster(1, serve).get(0);
    source.start();
    try (EtcdClient client = new EtcdClient(source.endpoint())) {
      keys.write(client);
    }
    source.kill();
    source.start(WITHIN);
    assertThat(keys.countAt(source)).isEqualTo(keys.keys());
    new Command(small, "utl", "import", saveSnapshot(source), placement(copy)).succeed();
    copy.start(WITHIN);
    assertThat(hash(copy, 0).hash()).isEqualTo(hash(source, 0).hash());
  }
}
