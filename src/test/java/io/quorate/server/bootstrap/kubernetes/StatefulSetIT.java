package io.quorate.server.bootstrap.kubernetes;

import static io.quorate.server.bootstrap.kubernetes.Helm.failed;
import static io.quorate.server.bootstrap.kubernetes.Helm.passed;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.chaos.ChaosMain;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.HistoryFile;
import io.quorate.client.Client;
import io.quorate.client.Cluster;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members in a StatefulSet, whose number of replicas controls the size of the cluster. */
@Tag("kubernetes")
class StatefulSetIT {
  private static final Duration WITHIN = Duration.ofSeconds(90);

  /** A chaos hook that sends its command to the test and waits for the response. */
  private static final String HOOK =
      """
      #!/bin/sh -e
      cd "$(dirname "$0")"
      [ "$1" = kinds ] && { echo restart lost-disk members; exit; }
      echo "$*" > command.next
      mv command.next command
      until [ -e result ]; do sleep 0.1; done
      cat result
      rm result
      """;

  @TempDir Path folder;

  private StatefulSetSimulator set;

  /** The ids of the members or processes that the current fault replaces. */
  private List<Long> before = List.of();

  @BeforeEach
  void open() throws Exception {
    set = new StatefulSetSimulator(folder, Servers.underTest());
  }

  @AfterEach
  void close() {
    set.close();
  }

  private void startPods(int size) {
    set.scale(size);
    set.awaitReady();
  }

  private static List<Cluster.Member> members() {
    try (Client client = client(0)) {
      return client.cluster().members().toCompletableFuture().join();
    }
  }

  private static Client client(int ordinal) {
    return Client.at("http://" + StatefulSetSimulator.endpoint(ordinal))
        .withoutMemberSync()
        .callTimeout(Duration.ofSeconds(10))
        .open();
  }

  private static List<String> names() {
    return members().stream().map(Cluster.Member::name).sorted().toList();
  }

  /** The member id of pod {@code ordinal}. Waits until the cluster knows its name. */
  private static long id(int ordinal) {
    String name = StatefulSetSimulator.SET + "-" + ordinal;
    Awaitility.await("name of " + name).atMost(WITHIN).until(() -> names().contains(name));
    return members().stream().filter(m -> m.name().equals(name)).findFirst().orElseThrow().id();
  }

  private static List<Long> ids() {
    return members().stream().map(Cluster.Member::id).toList();
  }

  private static void put(String key, String value) {
    try (Client client = client(0)) {
      client.put(key, value).toCompletableFuture().join();
    }
  }

  private static String get(int ordinal, String key) {
    try (Client client = client(ordinal)) {
      return client.get(key).toCompletableFuture().join().orElseThrow().value().utf8();
    }
  }

  @Test
  void keepsItsGuaranteesThroughRestartsVolumeLossAndScaling() throws Exception {
    startPods(3);
    Path hook = Files.writeString(folder.resolve("hook.sh"), HOOK);
    assertThat(hook.toFile().setExecutable(true)).isTrue();
    Path out = folder.resolve("run");
    CompletableFuture<Integer> run =
        CompletableFuture.supplyAsync(() ->
            ChaosMain.execute(
                "run",
                "--seed=7",
                "--time=1s",
                "--rounds=1",
                "--faults=restart,lost-disk,members",
                "--hook=" + hook,
                "--out=" + out,
                "--endpoints="
                    + String.join(
                        ",",
                        List.of(0, 1, 2).stream()
                            .map(i -> "http://" + StatefulSetSimulator.endpoint(i))
                            .toList())));
    Path command = folder.resolve("command");
    while (!run.isDone()) {
      Awaitility.await("a command of the hook")
          .atMost(Duration.ofMinutes(5))
          .until(() -> run.isDone() || Files.exists(command));
      if (Files.exists(command)) {
        String words = Files.readString(command).strip();
        Files.delete(command);
        Path result = Files.writeString(folder.resolve("result.next"), execute(words) + "\n");
        Files.move(result, folder.resolve("result"), StandardCopyOption.ATOMIC_MOVE);
      }
    }
    History history = HistoryFile.read(out.resolve("history.jsonl"));
    assertThat(run.join()).as(history.of(Fact.End.class).toString()).isEqualTo(ChaosMain.HELD);
    assertThat(history.of(Fact.Fault.class).stream().map(Fact.Fault::kind).distinct())
        .containsExactlyInAnyOrder("restart", "lost-disk", "members");
    awaitNames("quorate-0", "quorate-1", "quorate-2");
    assertThat(members()).noneMatch(Cluster.Member::isLearner);
  }

  /** Executes a command of the harness; returns the observed effect as evidence. */
  private String execute(String command) {
    String[] words = command.split(" ");
    int ordinal = Integer.parseInt(words[2].substring(1)) - 1;
    switch (words[0] + " " + words[1]) {
      case "begin lost-disk" -> {
        before = List.of(id(ordinal));
        set.kill(ordinal);
        set.loseVolume(ordinal);
        set.create(ordinal);
      }
      case "end lost-disk" -> {
        set.awaitReady();
        List<Long> after = List.of(id(ordinal));
        assertThat(after).doesNotContainAnyElementsOf(before);
        return "pod " + ordinal + " was member " + before + " and is " + after;
      }
      case "begin restart" -> {
        before = set.pids();
        set.restart();
      }
      case "end restart" -> {
        List<Long> after = set.pids();
        assertThat(after).hasSameSizeAs(before).doesNotContainAnyElementsOf(before);
        return "processes " + before + " were replaced by " + after;
      }
      case "begin members" -> {
        set.scale(5);
        set.awaitReady();
        awaitNames("quorate-0", "quorate-1", "quorate-2", "quorate-3", "quorate-4");
      }
      case "end members" -> {
        List<String> grown = names();
        set.scale(3);
        assertThat(names()).containsExactly("quorate-0", "quorate-1", "quorate-2");
        return grown + " became " + names();
      }
      default -> throw new AssertionError(command);
    }
    return "";
  }

  @Test
  void replicasAloneScaleTheClusterEvenWithOldVolumes() {
    startPods(1);
    put("a", "1");
    set.scale(3);
    set.awaitReady();
    assertThat(get(2, "a")).isEqualTo("1");
    List<Long> before = ids();
    set.scale(1, false);
    assertThat(names()).containsExactly("quorate-0");
    put("b", "2");
    // Their old volumes name members that were removed.
    set.scale(3, false);
    set.awaitReady();
    assertThat(get(1, "b")).isEqualTo("2");
    awaitNames("quorate-0", "quorate-1", "quorate-2");
    assertThat(ids()).filteredOn(before::contains).hasSize(1);
  }

  @Test
  void podZeroWithALostVolumeBootstrapsNoSecondCluster() {
    startPods(1);
    put("a", "1");
    set.scale(3);
    set.awaitReady();
    set.kill(0);
    set.kill(1);
    set.kill(2);
    set.loseVolume(0);
    // Pod 0 is alone for a while, and must not bootstrap a cluster.
    set.create(0);
    Awaitility.await("its identity file")
        .atMost(WITHIN)
        .until(() -> Files.exists(set.volume(0).resolve("data/member/identity")));
    set.create(1);
    set.create(2);
    set.awaitReady();
    assertThat(get(0, "a")).isEqualTo("1");
    awaitNames("quorate-0", "quorate-1", "quorate-2");
  }

  @Test
  void volumeOfAnotherClusterIsRejectedAndKept() throws IOException {
    startPods(3);
    put("a", "1");
    set.kill(0);
    set.kill(1);
    set.kill(2);
    Path kept = folder.resolve("kept");
    Files.move(set.volume(1), kept);
    set.loseVolume(0);
    set.loseVolume(2);
    set.scale(1);
    set.awaitReady();
    set.scale(3);
    set.awaitReady();
    put("a", "2");
    set.delete(1);
    set.loseVolume(1);
    Files.move(kept, set.volume(1));
    set.create(1);
    awaitLine(1, "the data directory belongs to cluster ");
    assertThat(set.volume(1).resolve("data/member/damaged")).doesNotExist();
    assertThat(get(2, "a")).isEqualTo("2");
  }

  @Test
  void logsWhatItWaitsFor() {
    set.create(1);
    awaitLine(1, "StatefulSet quorate is to have 0 pods");
    set.scale(2);
    set.awaitReady();
    awaitNames("quorate-0", "quorate-1");
  }

  @Test
  void chartKeepsDataAndPasswordThroughScalingAndReinstall() throws Exception {
    Helm helm = new Helm(folder);
    String values = "auth.rbac.create=true,replicaCount=";
    List<Node> chart = helm.template("--set", values + 3);
    Node test = Node.only(chart, "Pod").at("spec");
    Node password = Node.only(chart, "Job").at("spec", "template", "spec");
    Containers pods = set.containers();
    set.apply(chart);
    set.awaitReady();
    assertThat(pods.run(test).exit()).as("the test before the password is set").isNotZero();
    assertThat(passed(pods.run(password))).contains("Authentication Enabled");
    passed(pods.ctl(test, "put", "a", "of three"));

    set.apply(helm.template("--set", values + 5));
    set.awaitReady();
    assertThat(passed(pods.run(password))).contains("Status: true").doesNotContain("Enabled");
    passed(pods.ctl(test, "put", "b", "of five"));
    String members = passed(pods.ctl(test, "member", "list")).replaceAll(",.*", "");
    assertThat(members).hasLineCount(5);

    set.apply(helm.template("--set", values + 0));
    assertThat(set.pids()).isEmpty();
    set.apply(helm.template("--set", values + 5));
    set.awaitReady();
    set.uninstall();
    set.apply(helm.template("--set", values + 5));
    set.awaitReady();
    assertThat(passed(pods.ctl(test, "get", "", "--prefix")))
        .isEqualTo("a\nof three\nb\nof five\n");
    assertThat(passed(pods.ctl(test, "member", "list")).replaceAll(",.*", "")).isEqualTo(members);
    awaitHealthy(test, 5);

    set.apply(helm.template("--set", values + 3));
    // Whether a pod reads the replicas in time depends on the machine. PodSimulationTest checks
    // that it then leaves before it exits.
    Awaitility.await("three members")
        .untilAsserted(() -> assertThat(passed(pods.ctl(test, "member", "list"))).hasLineCount(3));
  }

  @Test
  void chartGrowsFromOneMemberWithItsCertificatesAndBacksUp() throws Exception {
    Helm helm = new Helm(folder);
    String values = "auth.rbac.create=true,backup.enabled=true,replicaCount=";
    List<Node> chart = helm.template("--set", values + 1);
    Node test = Node.only(chart, "Pod").at("spec");
    Containers pods = set.containers();
    set.apply(chart);
    set.awaitReady();
    passed(pods.run(Node.only(chart, "Job").at("spec", "template", "spec")));
    passed(pods.ctl(test, "put", "a", "of one"));

    set.apply(helm.template("--set", values + 3));
    set.awaitReady();
    awaitHealthy(test, 3);
    assertThat(passed(pods.ctl(test, "get", "a"))).isEqualTo("a\nof one\n");

    Path target = Files.createDirectory(folder.resolve("backups"));
    String key = Base64.getEncoder().encodeToString(new byte[32]);
    pods.putSecret(
        "quorate-backup",
        Map.of("target", target.toString(), "endpoint", "", "key", key, "credentials", ""));
    passed(
        pods.run(
            Node.only(chart, "CronJob").at("spec", "jobTemplate", "spec", "template", "spec")));
    assertThat(target).isNotEmptyDirectory();
  }

  @Test
  void chartStartsOnceFromABackupOnAVolume() throws Exception {
    Helm helm = new Helm(folder);
    String values = "tls.mode=none,disasterRecovery.enabled=true,replicaCount=";
    List<Node> chart = helm.template("--set", values + 1);
    Node test = Node.only(chart, "Pod").at("spec");
    Containers pods = set.containers();
    set.apply(chart);
    set.awaitReady();
    passed(pods.ctl(test, "put", "a", "saved"));
    Files.createDirectories(pods.claim("quorate-backup"));
    Node job = Node.only(chart, "CronJob").at("spec", "jobTemplate", "spec", "template", "spec");
    passed(pods.run(job));
    set.scale(0, true);

    String start = "startFromSnapshot.enabled=true,startFromSnapshot.existingClaim=quorate-backup";
    List<Node> restored = helm.template("--set", values + 3, "--set", start);
    Node member = Node.only(restored, "StatefulSet").at("spec", "template", "spec");
    passed(pods.init(member, "quorate-0", Files.createDirectories(set.volume(0))));
    Path empty = Files.createDirectory(folder.resolve("empty"));
    passed(pods.init(member, "quorate-1", empty));
    // The first pod after the loss of its volume: while the others are down, and while they are up.
    assertThat(failed(pods.init(member, "quorate-0", empty))).contains("was restored before");
    set.apply(restored);
    set.awaitReady();
    awaitHealthy(test, 3);
    assertThat(passed(pods.init(member, "quorate-0", empty))).contains("the cluster exists");
    assertThat(empty).isEmptyDirectory();
    assertThat(passed(pods.ctl(test, "get", "a"))).isEqualTo("a\nsaved\n");
  }

  @Test
  void passwordJobOfTheChartLocksNobodyOut() throws Exception {
    String values = "replicaCount=1,tls.mode=none,auth.rbac.create=true,auth.rbac.existingSecret=s";
    List<Node> chart = new Helm(folder).template("--set", values);
    Node test = Node.only(chart, "Pod").at("spec");
    Node password = Node.only(chart, "Job").at("spec", "template", "spec");
    Containers pods = set.containers();
    set.apply(chart);
    set.awaitReady();
    pods.putSecret("s", Map.of("password", "from a file\n"));
    assertThat(failed(pods.run(password))).contains("has a line feed");

    // As an interrupted job with another password leaves it.
    Map<String, String> odd = Map.of("password", "-n a:b \\t'\"$(c) $HOME %s *");
    pods.putSecret("s", odd);
    passed(pods.ctl(test, "user", "add", "root:earlier"));
    passed(pods.run(password));
    pods.putSecret("s", Map.of("password", "wrong"));
    assertThat(failed(pods.run(password))).contains("another root password");
    failed(pods.run(test));

    pods.putSecret("s", odd);
    assertThat(passed(pods.run(test))).contains("is healthy", "Status: true");
  }

  /** Repeats {@code helm test}, since a member publishes its URLs after it has joined. */
  private void awaitHealthy(Node test, int members) {
    Awaitility.await("helm test")
        .atMost(WITHIN)
        .untilAsserted(() ->
            assertThat(passed(set.containers().run(test)).lines())
                .filteredOn(line -> line.contains("is healthy"))
                .hasSize(members));
  }

  /** Waits, since a member publishes its name a moment after it became a voter. */
  private static void awaitNames(String... wanted) {
    Awaitility.await("names of members")
        .atMost(WITHIN)
        .until(StatefulSetIT::names, List.of(wanted)::equals);
  }

  private void awaitLine(int ordinal, String line) {
    Awaitility.await(line).atMost(WITHIN).until(() -> set.log(ordinal).contains(line));
  }
}
