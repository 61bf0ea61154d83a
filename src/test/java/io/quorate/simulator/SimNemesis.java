package io.quorate.simulator;

import io.quorate.base.SeededRandom;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.NodeProbe;
import io.quorate.simulator.member.SimDisk;
import io.quorate.simulator.member.SimNode;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Injects the faults that the {@link SwarmConfig} of the run allows, at times drawn from the seed.
 */
final class SimNemesis {
  private static final int STORM_MICROS = 5_000;
  private static final int CHANGE_MILLIS = 100;
  private static final int CRASH_MICROS = 5_000;

  private final SimCluster cluster;
  private final SeededRandom random;
  private final VirtualTime time;
  private final int votersMin;

  /** Creates a nemesis that leaves at least {@code votersMin} voters. */
  SimNemesis(SimCluster cluster, int votersMin) {
    this.cluster = cluster;
    this.random = cluster.random;
    this.time = cluster.time;
    this.votersMin = votersMin;
  }

  void start() {
    cluster.network.setHostile(cluster.swarm.lossPerMilleMax);
    cluster.onElected(this::disruptNewLeader);
    cluster.onChanging(this::disruptReconfiguration);
    later();
    if (cluster.swarm.workload == Workload.API) {
      crashWithinEntries();
    }
  }

  /** A checkpoint within an entry is soon replaced, so a random crash would rarely meet one. */
  private void crashWithinEntries() {
    if (!cluster.swarm.isFaultFree()) {
      SimNode node = cluster.pick();
      if (node != null && NodeProbe.isUnfinished(node.node())) {
        cluster.crashBriefly(node);
      }
      time.after(CHANGE_MILLIS * VirtualTime.MILLIS, this::crashWithinEntries);
    }
  }

  /**
   * In some runs every leader is disrupted soon: figure 8 of the Raft paper needs three short
   * terms.
   */
  private void disruptNewLeader(SimNode leader) {
    disruptLeaderLater(leader, cluster.swarm.leadershipMillis);
  }

  /** Separates old and new majority while some members do not know of the change. */
  private void disruptReconfiguration(SimNode leader) {
    if (random.chance(cluster.swarm.reconfigurePerMille / 2)) {
      disruptLeaderLater(leader, CHANGE_MILLIS);
    }
  }

  private void disruptLeaderLater(SimNode leader, int millis) {
    if (millis > 0 && !cluster.swarm.isFaultFree()) {
      time.after(
          random.nextInt(millis * 1_000) * VirtualTime.MICROS,
          () -> {
            if (!cluster.swarm.isFaultFree() && leader.leads()) {
              disruptLeader(leader);
            }
          });
    }
  }

  private void later() {
    time.after(
        random.nextInt(cluster.swarm.faultMillis) * VirtualTime.MILLIS,
        () -> {
          if (!cluster.swarm.isFaultFree()) {
            inject();
            later();
          }
        });
  }

  private void inject() {
    SimNode node = cluster.pick();
    if (node == null) {
      return;
    }
    switch (cluster.swarm.nextAction(random)) {
      case PARTITION -> cluster.network.partition(cluster.ids());
      case LEADER_ISOLATION -> {
        SimNode leader = cluster.leader();
        if (leader != null) {
          disruptLeader(leader);
        }
      }
      case CRASH -> cluster.crash(node);
      case POWER_CUT -> {
        if (random.chance(100)) {
          cluster.stats.count(SimFault.POWER_CUT);
          cluster.nodes().forEach(cluster::crash);
        }
      }
      case PAUSE -> pause(node);
      case SLOW_DISK -> {
        node.disk().isSlow = true;
        time.after(cluster.faultDuration(), () -> node.disk().isSlow = false);
      }
      case FULL_DISK -> {
        node.disk().setRoom(random.chance(500) ? SimDisk.Room.FULL : SimDisk.Room.SHORT);
        time.after(cluster.faultDuration(), () -> node.disk().setRoom(SimDisk.Room.AMPLE));
      }
      case FAILED_SYNC -> node.disk().journal.failNextSync();
      case CLOCK_DRIFT -> {
        cluster.stats.count(SimFault.CLOCK_DRIFT);
        node.process().setDrift(0.5 + random.nextInt(1_500) / 1_000.0);
      }
      case TRANSFER -> actOnLeader(core -> core.transferLeadership(any()), SimFault.TRANSFER);
      case RESIGNATION -> actOnLeader(RaftCore::resign, SimFault.RESIGNATION);
      case EARLY_ELECTION -> campaign(node, SimFault.EARLY_ELECTION);
      case ELECTION_STORM -> {
        if (cluster.swarm.workload == Workload.ELECTIONS && random.chance(500)) {
          rivalCampaigns();
        } else {
          electionStorm();
        }
      }
      case WIPED_DISK -> {
        if (random.chance(700)) {
          wipe(node);
        }
      }
      case CORRUPT_LOG -> {
        if (random.chance(700)) {
          corrupt(node);
        }
      }
      case DAMAGED_STORE -> damage(node);
      case CRASH_DURING_WRITE -> node.disk().journal.losePowerSoon();
      case NEW_LOSS_RATE -> cluster.network.setHostile(cluster.swarm.lossPerMilleMax);
    }
  }

  private void pause(SimNode node) {
    cluster.stats.count(SimFault.PAUSE);
    node.process().pause(true);
    long millis = random.nextInt(cluster.swarm.pauseMillis);
    time.after(millis * VirtualTime.MILLIS, () -> node.process().pause(false));
  }

  /** Disrupts a leader, so that its entries are perhaps replicated to only a few members. */
  private void disruptLeader(SimNode leader) {
    switch (random.nextInt(5)) {
      case 0 -> electAround(Set.of(leader.id));
      case 1 -> electAround(new HashSet<>(List.of(leader.id, any())));
      case 2 -> cluster.network.isolate(leader.id, cluster.ids(), 500);
      case 3 -> pause(leader);
      default -> {
        long at = random.nextInt(CRASH_MICROS) * VirtualTime.MICROS;
        time.after(at, () -> cluster.crash(leader));
      }
    }
  }

  /**
   * Isolates a leader with the members of {@code side}, while the others elect a new one at once.
   */
  private void electAround(Set<Long> side) {
    cluster.network.isolate(side, cluster.ids());
    for (SimNode other : cluster.nodes()) {
      if (!side.contains(other.id)) {
        time.after(
            random.nextInt(STORM_MICROS) * VirtualTime.MICROS,
            () -> campaign(other, SimFault.EARLY_ELECTION));
      }
    }
  }

  private void actOnLeader(Predicate<RaftCore> what, SimFault fault) {
    SimNode leader = cluster.leader();
    if (leader != null) {
      leader.act(core -> {
        if (what.test(core)) {
          cluster.stats.count(fault);
        }
      });
    }
  }

  private long any() {
    SimNode node = cluster.pick();
    return node == null ? HardState.NOBODY : node.id;
  }

  private void campaign(SimNode node, SimFault fault) {
    node.act(core -> {
      // The member assumes that its leader has ended.
      core.forgetLeader();
      if (core.campaign()) {
        cluster.stats.count(fault);
      }
    });
  }

  /**
   * Many members campaign at nearly the same time, and some crash and restart before the result.
   */
  private void electionStorm() {
    int crashMicros = STORM_MICROS + 2 * cluster.swarm.delayMicros();
    for (SimNode node : cluster.nodes()) {
      if (random.chance(600)) {
        time.after(
            random.nextInt(STORM_MICROS) * VirtualTime.MICROS,
            () -> campaign(node, SimFault.ELECTION_STORM));
      }
      if (random.chance(400)) {
        time.after(
            random.nextInt(crashMicros) * VirtualTime.MICROS, () -> cluster.crashBriefly(node));
      }
    }
  }

  /**
   * All members lose their leader, and two campaign twice within a round trip, so that votes arrive
   * a term late.
   */
  private void rivalCampaigns() {
    cluster.nodes().forEach(node -> node.act(RaftCore::forgetLeader));
    int roundTripMicros = cluster.swarm.delayMicros() + 2 * cluster.swarm.diskMicros();
    for (int i = 0; i < 2; i++) {
      SimNode rival = cluster.pick();
      if (rival != null) {
        campaign(rival, SimFault.ELECTION_STORM);
        time.after(
            random.nextInt(roundTripMicros) * VirtualTime.MICROS,
            () -> campaign(rival, SimFault.ELECTION_STORM));
      }
    }
  }

  /** Damages the store of a member, if all other stores are whole. */
  private void damage(SimNode node) {
    if (node.process().isUp() && isSettledWith(node)) {
      cluster.stats.count(SimFault.DAMAGED_STORE);
      cluster.crash(node);
      StoreMeta stored = NodeProbe.checkpoint(node.node());
      if (stored.revision() > Math.max(1, stored.compacted()) && random.chance(700)) {
        node.disk().damageRow(stored.revision());
      } else {
        node.disk().destroyStore();
      }
    }
  }

  /** Corrupts the log of a member, which must then be replaced like one with a wiped disk. */
  private void corrupt(SimNode node) {
    if (node.process().isUp() && isSettledWith(node)) {
      cluster.stats.count(SimFault.CORRUPT_LOG);
      node.crash();
      node.disk().corruptLog();
      lose(node);
    }
  }

  /** Wipes a disk, if the other members are a majority whatever change is in progress. */
  private void wipe(SimNode node) {
    if (isSettledWith(node)) {
      cluster.stats.count(SimFault.WIPED_DISK);
      lose(node);
    }
  }

  private void lose(SimNode node) {
    // Two members with empty disks could bootstrap a second cluster.
    cluster.nodes().stream().filter(each -> cluster.isLost(each.id)).forEach(SimNode::crash);
    cluster.lose(node);
    if (random.chance(700) && node.checksItsDisk()) {
      node.wipe();
      node.start();
    }
  }

  /**
   * Whether {@code node} is one of enough voters, all of them whole, and no membership change is in
   * progress.
   */
  private boolean isSettledWith(SimNode node) {
    Set<Long> voters = cluster.membership.voters();
    return voters.contains(node.id)
        && voters.size() >= votersMin
        && voters.stream().noneMatch(cluster::isLost)
        && cluster.haveAllStarted()
        && cluster.isMembershipDurable()
        && !cluster.needsRepair()
        && !cluster.mayChange();
  }
}
