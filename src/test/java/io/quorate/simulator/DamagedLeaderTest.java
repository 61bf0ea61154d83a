package io.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.simulator.member.SimNode;
import org.junit.jupiter.api.Test;

/** A damaged store yields no snapshot, so its member must not lead while it awaits a verdict. */
class DamagedLeaderTest {
  private static final int SECONDS = 20;
  private static final int STARTS_MAX = 100;

  @Test
  void leavesLeadershipToASoundMemberDespiteItsPriority() {
    SimCluster cluster = new SimCluster(1, 3, Workload.SITES);
    try {
      run(cluster);
    } finally {
      cluster.close();
    }
  }

  private static void restartWithPriority(SimCluster cluster, SimNode node, int priority) {
    for (int starts = 0; node.node().leaderPriority() != priority; starts++) {
      assertThat(starts).as("starts that drew another priority").isLessThan(STARTS_MAX);
      node.crash();
      node.start();
      cluster.await("a start", SECONDS, node::isReady);
    }
  }

  private static void run(SimCluster cluster) {
    cluster.start();
    cluster.heal();
    SimNode damaged = cluster.find(1);
    SimNode sound = cluster.find(2);
    SimNode absent = cluster.find(3);
    cluster.await("a cluster", SECONDS, () -> cluster.nodes().stream().allMatch(SimNode::isReady));
    restartWithPriority(cluster, sound, 0);
    sound.propose(SimWaits.puts(1), (_, _) -> {});
    cluster.time.run(SECONDS * VirtualTime.SECONDS);
    absent.crash();
    damaged.crash();
    damaged.disk().damageRow(cluster.invariants.model().revision());
    damaged.start();
    cluster.await("a start", SECONDS, damaged::isReady);
    restartWithPriority(cluster, damaged, SimNode.PRIORITY_MAX);

    cluster.await(
        "the damaged member leads",
        SECONDS,
        () -> {
          sound.act(core -> core.transferLeadership(damaged.id));
          return damaged.leads();
        });
    cluster.await("the sound member leads", SECONDS, sound::leads);
    long term = sound.core().term();
    cluster.time.run(3 * SECONDS * VirtualTime.SECONDS);
    assertThat(sound.core().term()).as("the term a minute later").isEqualTo(term);

    absent.start();
    cluster.await("the repair", SECONDS, () -> !cluster.needsRepair() && damaged.isReady());
  }
}
