package io.quorate.node.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.node.takeover.AgingCluster.Member;
import io.quorate.node.takeover.AgingCluster.Release;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.process.ManagedProcess;
import io.quorate.testkit.ProgramRunner;
import io.quorate.testkit.Seeds;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Takes over etcd clusters with a seeded {@link ClusterPast}, and returns to etcd. Quorate must
 * serve what etcd serves from a copy, or refuse with a remedy that works. {@code
 * -Dtakeover.seeds=31-40} selects other seeds.
 */
@Tag("takeover")
class TakeoverHistoryIT {
  private static final int REFUSALS_MAX = 3;
  private static final List<Release> FIRST_RELEASES =
      List.of(Release.V3_4, Release.V3_5_EARLY, Release.V3_5_EARLY, Release.V3_5, Release.V3_6);

  @TempDir Path folder;
  private final List<String> events = new ArrayList<>();
  private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();

  static LongStream seeds() {
    return Seeds.range(System.getProperty("takeover.seeds", "1-30"));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @Execution(ExecutionMode.CONCURRENT) // A run mostly waits for elections.
  void servesWhatEtcdServes(long seed) throws Exception {
    RandomGenerator random = new SplittableRandom(seed);
    Release first = FIRST_RELEASES.get((int) (seed % FIRST_RELEASES.size()));
    try (AgingCluster cluster = new AgingCluster(folder, first)) {
      ClusterPast past = new ClusterPast(cluster, random, events);
      past.compose();
      long revision = ClusterView.revision(cluster);
      addObstacles(cluster, past, random);

      boolean isKilled = random.nextInt(5) < 2;
      List<String> predicted = isKilled ? crash(cluster, past) : stop(cluster, past, random);
      ClusterView expected = askEtcdOnACopy(cluster, revision);
      String refusal = takeOver(cluster);
      if (!isKilled) {
        assertThat(refusal).as("the prediction").isEqualTo(String.join("; ", predicted));
      }
      for (int refusals = 1; !refusal.isEmpty(); refusals++) {
        assertThat(refusals).as(refusal).isLessThanOrEqualTo(REFUSALS_MAX);
        followRemedy(cluster, refusal);
        ClusterView remedied = askEtcdOnACopy(cluster, revision);
        assertThat(remedied.data()).isEqualTo(expected.data());
        expected = remedied;
        refusal = takeOver(cluster);
      }
      assertThat(ClusterView.of(cluster, revision)).isEqualTo(expected);
      assertNoWriteIsLost(cluster);

      events.add("return");
      past.write();
      List<String> data = ClusterView.of(cluster, revision).data();
      cluster.saveAndKill();
      cluster.restore(cluster.release);
      cluster.startEtcd();
      assertThat(ClusterView.of(cluster, revision).data()).isEqualTo(data);
      assertNoWriteIsLost(cluster);
      events.add("passed with " + acknowledged.size() + " concurrent writes");
    } finally {
      System.out.println("seed " + seed + ": " + String.join(" | ", events));
    }
  }

  private void addObstacles(AgingCluster cluster, ClusterPast past, RandomGenerator random)
      throws Exception {
    if (random.nextInt(8) == 0 && cluster.release.hasV2Api()) {
      past.writeV2Key();
    }
    // A takeover waits for every member, so only the dry run can report one that will never start.
    if (random.nextInt(8) == 0 && cluster.voters().equals(cluster.members)) {
      events.add("absent member");
      String url = AgingCluster.freeUrl();
      cluster.add(url, true);
      String absent = cluster.idOf(url) + " at " + url + " does not respond";
      assertThat(dryRun(cluster))
          .anySatisfy(line -> assertThat(line).contains(absent, "etcdctl member remove"));
      cluster.remove(url);
    }
  }

  /** Stops etcd gracefully or restores it, and returns what the dry runs report. */
  private List<String> stop(AgingCluster cluster, ClusterPast past, RandomGenerator random)
      throws Exception {
    if (random.nextInt(5) == 0) {
      past.restore();
      return dryRun(cluster);
    }
    events.add("stop");
    try (Client client = client(cluster)) {
      startWriter(client);
      List<String> obstacles = dryRun(cluster);
      cluster.stop();
      return obstacles;
    }
  }

  /** Kills etcd while its last writes are only in the WAL. Nothing predicts the outcome. */
  private List<String> crash(AgingCluster cluster, ClusterPast past) throws Exception {
    events.add("kill");
    cluster.stop();
    cluster.flags.addAll(List.of("--backend-batch-interval=1h", "--snapshot-count=100000"));
    cluster.startEtcd();
    past.write();
    if (cluster.hasLogins) {
      past.writeWithForeignLease();
    }
    try (Client client = client(cluster)) {
      startWriter(client);
      cluster.kill();
    }
    return List.of();
  }

  private static Client client(AgingCluster cluster) {
    ClientBuilder builder =
        Client.at(cluster.voters().get(cluster.voters().size() - 1).clientUrl)
            .withoutMemberSync()
            .withoutConnectionLog()
            .callTimeout(WaitLimit.MAX);
    return (cluster.hasLogins ? builder.user("root", "r") : builder).open();
  }

  private void startWriter(Client client) {
    TakeoverIT.write(client, "w", 0, acknowledged);
    await().until(() -> acknowledged.size() > 20);
  }

  private void assertNoWriteIsLost(AgingCluster cluster) {
    try (Client client = client(cluster)) {
      Map<String, Long> found =
          client.blocking().range(Range.prefix("w")).kvs().stream()
              .collect(Collectors.toMap(KeyValue::keyText, KeyValue::modRevision));
      assertThat(found).containsAllEntriesOf(acknowledged);
    }
  }

  /** The distinct obstacles of all members. */
  private static List<String> dryRun(AgingCluster cluster) throws Exception {
    List<String> obstacles = new ArrayList<>();
    for (Member member : cluster.members) {
      List<String> command = new ArrayList<>(member.command(Servers.underTest()));
      command.add("--dry-run");
      ProgramRunner.Result result = cluster.run(command, "");
      obstacles.addAll(DryRunIT.obstacles(result));
    }
    return obstacles.stream().distinct().toList();
  }

  private static ClusterView askEtcdOnACopy(AgingCluster cluster, long revision) throws Exception {
    for (Member member : cluster.members) {
      Files.move(member.dir, Path.of(member.dir + ".original"));
      cluster.succeed("cp", "-a", member.dir + ".original", member.dir.toString());
    }
    cluster.startEtcd();
    ClusterView view = ClusterView.of(cluster, revision);
    cluster.kill();
    for (Member member : cluster.members) {
      FileTrees.delete(member.dir);
      Files.move(Path.of(member.dir + ".original"), member.dir);
    }
    return view;
  }

  /** Returns the reason of a refusal, or an empty string once all members serve. */
  private String takeOver(AgingCluster cluster) throws IOException {
    events.add("takeover");
    cluster.launch(Servers.underTest());
    String outcome =
        await("the takeover").until(() -> outcome(cluster), text -> !text.startsWith("waiting"));
    if (!outcome.isEmpty()) {
      events.add("REFUSED: " + outcome);
      cluster.kill();
    }
    return outcome;
  }

  private static String outcome(AgingCluster cluster) throws IOException {
    String outcome = "";
    for (Member member : cluster.members) {
      boolean hasExited = !member.process.isAlive();
      String log = Files.readString(member.process.logFile());
      if (hasExited) {
        assertThat(log).contains("cannot take over");
        return log.replaceFirst("(?s).*cannot take over [^:]*: (.*?)\"}.*", "$1");
      } else if (!log.contains(ManagedProcess.READY)) {
        outcome = "waiting: " + member.process.logTail();
      }
    }
    return outcome;
  }

  private static void followRemedy(AgingCluster cluster, String refusal) throws Exception {
    cluster.startEtcd();
    if (refusal.contains("upgrade to the latest etcd 3.5")) {
      cluster.upgrade(Release.V3_5);
    } else if (refusal.contains("v3 data, restore all members from one snapshot")) {
      cluster.saveAndKill();
      cluster.restore(cluster.release);
    } else {
      assertThat(refusal).contains("start etcd and stop it gracefully");
    }
    cluster.stop();
  }
}
