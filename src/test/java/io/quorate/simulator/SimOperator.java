package io.quorate.simulator;

import io.quorate.base.Bytes;
import io.quorate.base.SeededRandom;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.ProposeResult;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.progress.Progress;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.MemberChange;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.members.MemberChanges;
import io.quorate.simulator.member.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The operator of a cluster: maintains its members, replaces lost ones, and now and then a healthy
 * one. In some runs it changes the voters all the time, several at once; in others it shrinks the
 * cluster to one member and grows it again.
 */
final class SimOperator {
  private final SimCluster cluster;
  private final SeededRandom random;
  private final int size;

  /** An operator that keeps {@code size} members. */
  SimOperator(SimCluster cluster, int size) {
    this.cluster = cluster;
    this.random = cluster.random;
    this.size = size;
  }

  void start() {
    cluster.time.after(
        random.nextInt(cluster.swarm.operatorMillis) * VirtualTime.MILLIS,
        () -> {
          checkNodes();
          start();
        });
  }

  private void checkNodes() {
    for (ClusterMember member : cluster.members) {
      if (cluster.find(member.id()) == null) {
        cluster.join(member.id());
      }
    }
    // Until then the others may need the vote of a removed member.
    if (cluster.isMembershipDurable()) {
      cluster.nodes().stream()
          .filter(
              node -> cluster.removed.contains(node.id) && !cluster.membership.contains(node.id))
          .forEach(cluster::lose);
    }
    SimNode any = cluster.pick();
    if (any != null) {
      maintain(any);
    }
    SimNode leader = cluster.leader();
    if (leader != null) {
      leader.act(this::operate);
    }
  }

  private void maintain(SimNode node) {
    for (Alarm alarm : node.node().state().summary().alarms()) {
      cluster.invariants.check(alarm.type() == Alarm.Type.NOSPACE, "%s without a cause", alarm);
      node.propose(StateMachineCommand.ChangeAlarm.of(false, alarm), (id, response) -> {});
    }
    if (cluster.swarm.workload == Workload.API && random.chance(cluster.swarm.operatorMillis / 5)) {
      node.call(
          _ -> node.defragment(),
          done -> cluster.stats.countIf(node.verify() && done != null, SimFault.DEFRAGMENTATION));
    }
  }

  private void operate(RaftCore core) {
    if (core.membership().isJoint()) {
      return;
    }
    Set<Long> voters = core.membership().voters();
    Set<Long> learners = new TreeSet<>(core.membership().learners());
    boolean hasReplica = learners.removeIf(cluster::isReplica);
    for (long id : voters) {
      if (cluster.isLost(id)) {
        replace(core, id);
        return;
      }
    }
    if (cluster.needsRepair() || !cluster.haveAllStarted()) {
      // The voters stay unchanged while one of them cannot lead.
      return;
    }
    if (cluster.swarm.workload == Workload.SITES && !hasReplica) {
      long id = cluster.newReplicaId();
      propose(core, ConfChange.of(ConfChange.Op.ADD_LEARNER, id));
      return;
    }
    if (!cluster.swarm.isFaultFree() && random.chance(cluster.swarm.reconfigurePerMille)) {
      reconfigure(core);
      return;
    }
    for (Progress progress : core.progress()) {
      if (learners.contains(progress.id()) && progress.match() + 100 > core.log().last()) {
        propose(core, ConfChange.of(ConfChange.Op.ADD_VOTER, progress.id()));
        return;
      }
    }
    int members = voters.size() + learners.size();
    if (isShrinking()) {
      if (members > 1) {
        removeAny(core);
      }
    } else if (members < size) {
      long id = cluster.newId();
      ConfChange.Op op =
          random.chance(700) || !learners.isEmpty()
              ? ConfChange.Op.ADD_LEARNER
              : ConfChange.Op.ADD_VOTER;
      propose(core, ConfChange.of(op, id));
    } else if (!cluster.swarm.isFaultFree()
        && learners.isEmpty()
        && voters.size() > 1
        && random.chance(30)) {
      removeAny(core);
    }
  }

  private boolean isShrinking() {
    long period = cluster.swarm.shrinkMillis * VirtualTime.MILLIS;
    return period > 0 && !cluster.swarm.isFaultFree() && cluster.time.now() / period % 2 == 1;
  }

  private void removeAny(RaftCore core) {
    SimNode gone = cluster.pick();
    if (gone != null) {
      propose(core, ConfChange.of(ConfChange.Op.REMOVE, gone.id));
    }
  }

  private boolean propose(RaftCore core, ConfChange change) {
    boolean taken = core.proposeConfChange(withMembers(core, change)) == ProposeResult.APPENDED;
    if (taken) {
      cluster.changing(core);
    }
    return taken;
  }

  /** Removes a lost member, or replaces it by a learner as {@code --replace-lost-member} does. */
  private void replace(RaftCore core, long gone) {
    if (!random.chance(400)) {
      propose(core, ConfChange.of(ConfChange.Op.REMOVE, gone));
      return;
    }
    long id = cluster.newId();
    ConfChange swap =
        new ConfChange(ConfChange.Mode.AUTO, MemberChanges.replacement(gone, id), Bytes.EMPTY);
    cluster.stats.countIf(propose(core, swap), SimFault.REPLACEMENT);
  }

  /** {@code change} with what it means for the list of members, which knows no demotion. */
  private ConfChange withMembers(RaftCore core, ConfChange change) {
    List<MemberChange.Step> steps = new ArrayList<>();
    for (ConfChange.Step step : change.steps()) {
      long id = step.member();
      boolean votes = step.op() == ConfChange.Op.ADD_VOTER;
      if (step.op() == ConfChange.Op.REMOVE) {
        steps.add(MemberChange.step(MemberChange.Kind.REMOVE, id));
      } else if (!core.membership().contains(id)) {
        steps.add(new MemberChange.Step(MemberChange.Kind.ADD, SimNode.member(id, !votes)));
      } else if (votes && cluster.members.stream().anyMatch(m -> m.id() == id && m.learner())) {
        steps.add(MemberChange.step(MemberChange.Kind.PROMOTE, id));
      }
    }
    return steps.isEmpty()
        ? change
        : new ConfChange(
            change.mode(), change.steps(), new MemberChange(0, steps, Integer.MAX_VALUE).encode());
  }

  /** Draws the voters from all members; the others become learners. */
  private void reconfigure(RaftCore core) {
    Set<Long> all = new TreeSet<>(core.membership().voters());
    all.addAll(core.membership().learners());
    all.removeIf(cluster::isReplica);
    List<ConfChange.Step> steps = new ArrayList<>();
    // Between all members and the leader alone, the two majorities need not intersect.
    boolean isWidest = cluster.swarm.workload == Workload.ELECTIONS && random.chance(400);
    boolean grows = !core.membership().voters().containsAll(all);
    int voters = 0;
    for (long id : all) {
      boolean votes = isWidest ? grows || id == core.id() : random.chance(600);
      voters += votes ? 1 : 0;
      boolean voted = core.membership().voters().contains(id);
      if (votes != voted) {
        ConfChange.Op op = votes ? ConfChange.Op.ADD_VOTER : ConfChange.Op.ADD_LEARNER;
        steps.add(new ConfChange.Step(op, id));
      }
    }
    if (voters > 0 && !steps.isEmpty()) {
      ConfChange change = new ConfChange(ConfChange.Mode.AUTO, steps, Bytes.EMPTY);
      cluster.stats.countIf(propose(core, change) && steps.size() > 1, SimFault.JOINT_CHANGE);
    }
  }
}
