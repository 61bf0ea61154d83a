package io.quorate.simulator;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.chaos.grammar.RequestGenerator;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.raft.LeaderPriority;
import io.quorate.core.raft.quorum.Quorum;
import io.quorate.node.Node;
import io.quorate.platform.heap.HeapUse;
import io.quorate.simulator.client.GeneratedRequests;
import io.quorate.simulator.client.SimClient;
import io.quorate.simulator.client.SimLeaseClient;
import io.quorate.simulator.client.SimWatcher;
import io.quorate.simulator.client.SmallRequests;
import io.quorate.simulator.member.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One run of a cluster with clients and watches: first with faults (safety), then without any, when
 * the cluster must converge within a time limit (liveness). Everything follows from the seed.
 */
final class Simulation {

  /** The virtual time with faults. Many short runs draw more configurations than few long ones. */
  static final long SECONDS = 20;

  private static final int WATCHERS = 4;
  private static final int VOTERS_MIN = 3;
  private static final long CALM_MAX = 60 * VirtualTime.SECONDS;
  private static final int CALM_OPERATIONS = 30;
  private static final int BACKLOG_MAX = 50;
  private static final int STAY_TIMEOUTS = 4 * LeaderPriority.WAIT_TIMEOUTS_MIN;
  private static final int SETTLE_TIMEOUTS_MAX =
      LeaderPriority.ABSTAIN_TIMEOUTS
          + SimNode.PRIORITY_MAX * (LeaderPriority.WAIT_TIMEOUTS_MAX + STAY_TIMEOUTS);

  private final int size;
  private final SimCluster cluster;
  private final List<SimWatcher> watchers = new ArrayList<>();
  private final List<SimLeaseClient> holders = new ArrayList<>();
  private boolean quiet;
  private long steadyTerm;
  private long steadyNanos;

  Simulation(long seed, int size, Workload workload) {
    this.size = size;
    this.cluster = new SimCluster(seed, size, workload);
    SimClient.NewestRevision newest = new SimClient.NewestRevision();
    // One generator, so that the requests of all clients meet.
    RequestGenerator generator = new RequestGenerator(seed);
    for (int i = 0; i < cluster.swarm.clients; i++) {
      SimClient.Requests requests =
          workload == Workload.API
              ? new GeneratedRequests(generator, cluster.world)
              : new SmallRequests("c" + i, cluster.world);
      new SimClient(requests, cluster.world, newest, () -> quiet ? null : cluster.pick()).start();
    }
    for (int i = 0; i < cluster.swarm.leaseClients; i++) {
      holders.add(new SimLeaseClient(i, cluster.world, cluster::pick));
      holders.get(i).start();
    }
    for (int i = 0; i < WATCHERS && workload != Workload.RECIPES; i++) {
      KeyRange range =
          i % 2 == 0
              ? new KeyRange(Bytes.utf8("k"), Bytes.utf8("m"))
              : KeyRange.single(Bytes.utf8("k" + i));
      SimWatcher watcher =
          new SimWatcher(
              range,
              () ->
                  workload == Workload.API
                      ? GeneratedRequests.watch(generator, cluster.invariants.model())
                      : null,
              cluster.world,
              () -> cluster.invariants.hasDiverged() ? null : cluster.pick());
      watchers.add(watcher);
      watcher.start();
    }
  }

  /** Runs the simulation; throws {@link AssertionError} if an invariant is violated. */
  SimStats run(long seconds) {
    long begin = System.nanoTime();
    SimLog log = new SimLog();
    log.start();
    try {
      runPhases(seconds);
      if (!log.clientErrors.isEmpty()) {
        throw new AssertionError("a client logs an error: " + log.clientErrors.getFirst());
      }
    } catch (AssertionError e) {
      throw new AssertionError(
          "%s%nat %.4f s: %s".formatted(e.getMessage(), cluster.time.now() / 1e9, cluster), e);
    } finally {
      cluster.stats.steps = cluster.time.steps();
      cluster.close();
      log.stop();
    }
    SimStats stats = cluster.stats;

    stats.virtualNanos = cluster.time.now();
    stats.realNanos = System.nanoTime() - begin;
    return stats;
  }

  private void runPhases(long seconds) {
    Workload workload = cluster.swarm.workload;
    cluster.start();
    if (workload.hasNemesis()) {
      new SimNemesis(cluster, Math.max(size, VOTERS_MIN)).start();
      new SimOperator(cluster, size).start();
      cluster.time.run(seconds * VirtualTime.SECONDS);
    } else if (workload == Workload.WAITS) {
      new SimWaits(cluster).run(seconds);
    } else if (workload == Workload.ERASURES) {
      new SimErasures(cluster).run();
    } else if (workload == Workload.RECIPES) {
      new SimRecipes(cluster).run(seconds);
    } else if (workload == Workload.FLOODS) {
      new SimFloods(cluster).run();
    }
    cluster.heal();
    cluster.time.after(2 * VirtualTime.SECONDS, () -> holders.forEach(SimLeaseClient::stop));
    converge();
    if (workload == Workload.SITES) {
      settle();
    } else if (workload == Workload.DISASTERS) {
      new SimDisasters(cluster).run();
    } else if (workload == Workload.ROLLBACKS) {
      new SimRollbacks(cluster).run();
    }
    // The logs are no longer needed, which is a cheap occasion to damage them.
    for (SimNode node : cluster.nodes()) {
      if (node.isReady()) {
        node.crash();
        node.disk().corruptLog();
      }
    }
  }

  /** Without faults, the members must elect a leader, commit entries and reach the same state. */
  private void converge() {
    long end = cluster.time.now() + CALM_MAX;
    long goal = cluster.stats.acknowledged + (long) CALM_OPERATIONS * cluster.swarm.clients;
    while (cluster.time.now() < end) {
      cluster.time.run(VirtualTime.SECONDS);
      steady();
      quiet = cluster.stats.acknowledged > goal;
      if (quiet && hasConverged()) {
        return;
      }
    }
    throw new AssertionError("not converged after all faults ended");
  }

  /** Leadership must reach the highest priority, by one transfer for each step up, and stay. */
  private void settle() {
    long timeout = cluster.swarm.electionNanos();
    long transfers = cluster.stats.countOf(SimFault.PRIORITY_TRANSFER);
    for (int i = 0; !leadsWithHighestPriority(); i++) {
      cluster.invariants.check(i < SETTLE_TIMEOUTS_MAX, "the highest priority does not lead");
      cluster.time.run(timeout);
    }
    long term = cluster.leader().core().term();
    cluster.time.run(STAY_TIMEOUTS * timeout);
    transfers = cluster.stats.countOf(SimFault.PRIORITY_TRANSFER) - transfers;
    cluster.invariants.check(
        transfers <= SimNode.PRIORITY_MAX, "%d transfers in a healed cluster", transfers);
    cluster.invariants.check(
        leadsWithHighestPriority() && cluster.leader().core().term() == term,
        "leadership has left the highest priority after term %d",
        term);
  }

  private boolean leadsWithHighestPriority() {
    SimNode leader = cluster.leader();
    return leader != null
        && leader.core().membership().voters().stream()
            .allMatch(
                id -> cluster.find(id).node().leaderPriority() <= leader.node().leaderPriority());
  }

  /** While one member leads, leases without keep-alives must expire in time. */
  private void steady() {
    SimNode leader = cluster.leader();
    long term = leader == null ? 0 : leader.core().term();
    if (term == 0 || term != steadyTerm || isBehind(leader) || waitsForSpace(leader)) {
      steadyTerm = term;
      steadyNanos = cluster.time.now();
    } else {
      cluster
          .invariants
          .leases()
          .steady(steadyNanos, cluster.swarm.electionNanos(), cluster.swarm.leaseLimits());
    }
  }

  /**
   * Whether the quorum needs a member that still reports a full disk. After a snapshot has found no
   * room, a member pauses before it accepts another. {@link #CALM_MAX} bounds that time.
   */
  private boolean waitsForSpace(SimNode leader) {
    Membership members = leader.core().membership();
    Quorum quorum = new Quorum(members.voters(), members.outgoing());
    LongPredicate runs =
        id -> cluster.find(id) != null && cluster.find(id).process().isUp() && !cluster.isLost(id);
    return quorum.reachedBy(runs)
        && !quorum.reachedBy(runs.and(id -> !cluster.find(id).node().readiness().lacksSpace()));
  }

  /** Whether a long backlog delays the proposals of a leader. */
  private static boolean isBehind(@Nullable SimNode leader) {
    return leader != null
        && leader.core().log().last() - leader.core().log().applied() > BACKLOG_MAX;
  }

  private boolean hasConverged() {
    SimNode leader = cluster.leader();
    if (leader == null
        || !cluster.invariants.leases().haveEnded()
        || !watchers.stream().allMatch(SimWatcher::isUpToDate)) {
      return false;
    }
    Set<Long> members = new TreeSet<>(leader.core().membership().voters());
    members.addAll(leader.core().membership().learners());
    if (members.stream().filter(id -> !cluster.isReplica(id)).count() < size
        || members.stream().anyMatch(cluster::isLost)) {
      return false;
    }
    for (long id : members) {
      SimNode node = cluster.find(id);
      if (node == null
          || !node.isReady()
          || node.node().state().status().applied() != leader.node().state().status().applied()
          || !node.verify()
          || !hasReleasedAll(node.node())) {
        return false;
      }
    }
    return true;
  }

  private static boolean hasReleasedAll(Node node) {
    return node.heap().bytes(HeapUse.PROPOSALS)
            + node.heap().bytes(HeapUse.EVENTS)
            + node.heap().bytes(HeapUse.RESPONSES)
            + node.readAccess().holds().size()
        == 0;
  }
}
