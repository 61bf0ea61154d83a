package io.quorate.server.bootstrap.kubernetes;

import static io.quorate.server.bootstrap.kubernetes.SimStatefulSet.ordinalOf;

import io.quorate.base.EtcdError;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.MemberChange;
import io.quorate.node.members.ClusterMembers;
import io.quorate.server.bootstrap.kubernetes.SimStatefulSet.Volume;
import io.quorate.simulator.VirtualTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** A model of a Raft group: a leader with a quorum commits changes of the membership at once. */
final class SimGroup {
  private static final long APPLY_NANOS = 10 * VirtualTime.MILLIS;

  ClusterMembers committed;

  /** The learners that have replaced lost members, by the ids of those. */
  final Map<Long, ClusterMember> replacements = new HashMap<>();

  private final SimStatefulSet set;
  private SimPod leader;
  private long electsAt;
  private long appliesAt;

  SimGroup(SimStatefulSet set, long id, List<ClusterMember> members) {
    this.set = set;
    set.groups.add(this);
    committed = new ClusterMembers(id, set.groups.size(), members, List.of());
  }

  static ClusterMember started(long id, List<String> urls, boolean learner) {
    return new ClusterMember(id, "pod", urls, urls, learner);
  }

  Optional<ClusterMember> member(long id) {
    return committed.members().stream().filter(member -> member.id() == id).findFirst();
  }

  /** Whether the pods with {@code ordinals} have the data of a majority of the voters. */
  boolean hasQuorumOfVolumes(IntPredicate ordinals) {
    return isQuorum(voter -> ordinals.test(ordinalOf(voter)) && hasData(voter));
  }

  private boolean isQuorum(Predicate<ClusterMember> counts) {
    List<ClusterMember> voters = committed.members().stream().filter(m -> !m.learner()).toList();
    return voters.stream().filter(counts).count() > voters.size() / 2;
  }

  private boolean hasData(ClusterMember member) {
    Volume volume = set.volumes[ordinalOf(member)];
    return volume != null && volume.group == this && volume.member == member.id();
  }

  boolean mayLead(SimPod pod) {
    return member(pod.volume.member).filter(own -> !own.learner() && hasData(own)).isPresent()
        && isQuorum(voter -> hasData(voter) && pod.reaches(set.pods[ordinalOf(voter)]));
  }

  /** The leader, if {@code pod} reaches it. */
  Optional<SimPod> leaderOf(SimPod pod) {
    return Optional.ofNullable(leader).filter(pod::reaches);
  }

  void tick() {
    if (leader != null && !mayLead(leader)) {
      leader = null;
    } else if (leader == null && set.time.now() >= electsAt) {
      elect(pod -> true);
    }
  }

  /** Elects one of the {@code candidates}, if any can win. */
  void elect(Predicate<SimPod> candidates) {
    List<SimPod> able = set.running().filter(candidates).filter(this::mayLead).toList();
    if (!able.isEmpty()) {
      leader = able.get(set.random.nextInt(able.size()));
      set.log(leader + " leads " + this);
      set.running().forEach(SimPod::catchUp);
    }
  }

  void depose(long electionNanos) {
    set.log(this + " loses its leader");
    leader = null;
    electsAt = set.time.now() + electionNanos;
  }

  /** A leader drops a change until it has applied the previous one. */
  boolean dropsChanges() {
    return set.time.now() < appliesAt;
  }

  /** Applies {@code steps} by the rules of the state machine, or throws its refusal. */
  void change(List<MemberChange.Step> steps) {
    List<ClusterMember> members = new ArrayList<>(committed.members());
    List<Long> removed = new ArrayList<>(committed.removed());
    for (MemberChange.Step step : steps) {
      ClusterMember named = step.member();
      if (step.kind() == MemberChange.Kind.ADD) {
        if (members.stream().anyMatch(m -> m.learner() || ordinalOf(m) == ordinalOf(named))) {
          throw EtcdError.TOO_MANY_LEARNERS.exception();
        }
        members.add(named);
        continue;
      }
      ClusterMember old = member(named.id()).orElseThrow(EtcdError.MEMBER_NOT_FOUND::exception);
      members.remove(old);
      if (step.kind() == MemberChange.Kind.REMOVE) {
        boolean isScaledDown = set.time.now() < set.removableUntil[ordinalOf(old)];
        set.check(isScaledDown || !hasData(old), "pod %d is removed with its data", ordinalOf(old));
        removed.add(old.id());
      } else {
        members.add(
            new ClusterMember(old.id(), old.name(), old.peerUrls(), old.clientUrls(), false));
      }
    }
    appliesAt = set.time.now() + APPLY_NANOS;
    if (steps.size() > 1) {
      replacements.put(steps.get(0).member().id(), steps.get(1).member());
    }
    commit(members, removed, steps.stream().map(MemberChange.Step::kind).toList().toString());
  }

  void publish(ClusterMember member) {
    List<ClusterMember> members = new ArrayList<>(committed.members());
    members.set(members.indexOf(member), started(member.id(), member.peerUrls(), member.learner()));
    commit(members, committed.removed(), "the start of pod " + ordinalOf(member));
  }

  private void commit(List<ClusterMember> members, List<Long> removed, String what) {
    List<SimPod> followers =
        set.running().filter(pod -> pod.volume.group == this && pod.reaches(leader)).toList();
    committed = new ClusterMembers(committed.id(), committed.incarnation(), members, removed);
    set.log(this + " commits " + what);
    followers.forEach(pod -> pod.volume.known = committed);
    followers.forEach(SimPod::catchUp);
  }

  @Override
  public String toString() {
    return "cluster "
        + committed.incarnation()
        + committed.members().stream().map(m -> ordinalOf(m) + (m.learner() ? "L" : "")).toList();
  }
}
