package io.quorate.tools.bench;

import io.quorate.client.wire.ChannelSettings;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.tools.bench.Results.Fact;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate bench failover}. */
@Command(
    name = "failover",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures the longest time without a successful write after the leader is killed.",
      "The leader gets SIGKILL while a client writes to a follower 1,000 times a second.",
      ""
    })
final class FailoverScenario extends Scenario {
  private static final int MEMBERS_MIN = 3;
  private static final int KILLS_MAX = 1_000;
  private static final int WRITES_PER_SECOND = 1_000;
  private static final Duration LEADER_WITHIN = Duration.ofSeconds(30);

  /** How long the client writes before and after a kill. */
  private static final Duration WRITING = Duration.ofSeconds(1);

  @Option(
      names = "--kills",
      paramLabel = "N",
      description = "how many times to kill the leader; default: ${DEFAULT-VALUE}")
  private int kills = 20;

  FailoverScenario() {
    super(MEMBERS_MIN);
  }

  @Override
  void checkFlags() {
    check("--members", members(), MEMBERS_MIN, MEMBERS_MAX);
    check("--kills", kills, 1, KILLS_MAX);
  }

  @Override
  Fact load() {
    return new Fact("kills", Integer.toString(kills));
  }

  @Override
  void run(MeasuredCluster cluster, Collector collector) throws IOException {
    List<Double> outages = new ArrayList<>();
    for (int kill = 1; kill <= kills; kill++) {
      collector.begin("kill " + kill + " of " + kills);
      int leader = leader(cluster, collector);
      ChannelSettings follower = cluster.clientSettings().get((leader + 1) % members());
      try (SteadyWriter writer = new SteadyWriter(follower, WRITES_PER_SECOND)) {
        writer.take(WRITING, collector);
        cluster.kill(leader);
        outages.add(writer.take(WRITING, collector).gapSeconds());
      }
      cluster.launch(leader);
      cluster.awaitAnswers(collector);
    }
    collector.put("median outage of writes, s", Figures.median(outages, Double::doubleValue));
    collector.put("longest outage of writes, s", Collections.max(outages));
  }

  private int leader(MeasuredCluster cluster, Collector collector) throws IOException {
    try (Connections connections = new Connections(cluster.clientSettings(), members())) {
      // An election may be under way.
      int[] asked = {-1};
      poll(
          LEADER_WITHIN,
          "the cluster has no leader",
          () -> {
            asked[0] = (asked[0] + 1) % members();
            StatusResponse status = collector.status(connections.of(asked[0]).channel());
            return status.getLeader() == status.getHeader().getMemberId();
          });
      return asked[0];
    }
  }
}
