package io.quorate.simulator.member;

import io.quorate.core.raft.LeaderPriority;
import io.quorate.core.raft.RaftCore;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.Workload;

/** What {@code --leader-priority} and {@code --read-replica} add to one process of a member. */
public final class SimSite {
  /** The highest priority that a process draws. */
  public static final int PRIORITY_MAX = 2;

  private final SimNode node;
  private final SimNode.World world;
  private final int priority;
  private final LeaderPriority offers;

  SimSite(SimNode node, SimNode.World world) {
    this.node = node;
    this.world = world;
    this.priority =
        world.swarm().workload == Workload.SITES ? world.random().nextInt(PRIORITY_MAX + 1) : 0;
    this.offers = new LeaderPriority(node.core(), priority);
  }

  public int priority() {
    return priority;
  }

  /** An operator has moved leadership away from this member. */
  public void abstain() {
    offers.abstain();
  }

  void tick() {
    RaftCore core = node.core();
    if (world.listener().isReplica(node.id)) {
      long leader = core.leader();
      core.forgetSilentLeader();
      if (core.leader() != leader) {
        world.stats().count(SimFault.SILENT_LEADER);
      }
    }
    LeaderPriority.Offer offer = offers.tick();
    if (offer != null) {
      node.askMember(
          core.leader(), leader -> leader.process().run(() -> leader.site().offered(node, offer)));
    }
  }

  private void offered(SimNode from, LeaderPriority.Offer offer) {
    if (offers.offered(from.id, offer)) {
      world.stats().count(SimFault.PRIORITY_TRANSFER);
    }
  }

  /** {@code read}, which is counted if a read replica serves it. */
  Runnable counting(Runnable read) {
    return () -> {
      if (world.listener().isReplica(node.id)) {
        world.stats().count(SimFault.REPLICA_READ);
      }
      read.run();
    };
  }
}
