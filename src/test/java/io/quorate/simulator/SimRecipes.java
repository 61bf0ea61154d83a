package io.quorate.simulator;

import io.quorate.core.raft.RaftCore;
import io.quorate.simulator.member.SimNode;
import io.quorate.simulator.recipes.Programs;
import io.quorate.simulator.recipes.Scene;
import java.util.Set;

/** Runs {@link Programs} that use the recipes of the Java client, and fails their members. */
final class SimRecipes {
  private static final int START_SECONDS_MAX = 10;
  private static final int TROUBLE_MILLIS_MAX = 3_000;

  private final SimCluster cluster;

  SimRecipes(SimCluster cluster) {
    this.cluster = cluster;
  }

  void run(long seconds) {
    cluster.await("a start", START_SECONDS_MAX, cluster::haveAllStarted);
    try (Programs programs = new Programs(new Scene(cluster.world, cluster::pick))) {
      programs.runWithFaults(seconds, this::failMember);
      cluster.heal();
      programs.finish();
    }
  }

  /** Fails the leader, or now and then any member. */
  private void failMember() {
    SimNode node = cluster.random.chance(700) ? cluster.leader() : cluster.pick();
    if (node == null) {
      return;
    }
    long nanos = cluster.random.nextInt(TROUBLE_MILLIS_MAX) * VirtualTime.MILLIS;
    switch (cluster.random.nextInt(4)) {
      case 0 -> node.act(RaftCore::resign);
      case 1 -> {
        cluster.network.isolate(Set.of(node.id), cluster.ids());
        cluster.time.after(nanos, cluster.network::endFaults);
      }
      case 2 -> {
        node.process().pause(true);
        cluster.time.after(nanos, () -> node.process().pause(false));
      }
      default -> cluster.crash(node);
    }
  }
}
