package io.quorate.simulator;

import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.Message;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.RoleKind;
import io.quorate.simulator.check.InvariantChecker;
import io.quorate.simulator.member.SimDurableState;
import io.quorate.simulator.member.SimNode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** All members of one run, including former ones, and which of them are lost for ever. */
final class SimCluster implements SimNode.Listener {
  private static final long FULL_DISK_RETRY = 500 * VirtualTime.MILLIS;
  private static final long LEAVE_RETRY = 100 * VirtualTime.MILLIS;
  private static final int START_CUT_PER_MILLE = 200;
  private static final int BRIEF_MICROS = 3_000;
  // No message is in flight for longer, even through a pause.
  private static final long CHANGE_MAX = 8 * VirtualTime.SECONDS;

  final VirtualTime time = new VirtualTime();
  final SimStats stats = new SimStats();
  final SeededRandom random;
  final SwarmConfig swarm;
  final InvariantChecker invariants;
  final SimNetwork network;
  final SimNode.World world;
  private final Map<Long, SimNode> nodes = new TreeMap<>();
  // Members to be replaced: removed ones, and those whose disk was wiped, even if they run again.
  private final Set<Long> lost = new TreeSet<>();
  private final Set<Long> replicas = new TreeSet<>();
  private final Set<Long> leaving = new TreeSet<>();
  private Consumer<SimNode> onElected = node -> {};
  private Consumer<SimNode> onChanging = node -> {};
  private long lastId;
  private long changedNanos;

  SimCluster(long seed, int size, Workload workload) {
    random = new SeededRandom(seed);
    swarm = new SwarmConfig(workload, random);
    invariants = new InvariantChecker(stats, time, swarm);
    network = new SimNetwork(time, random, stats, swarm, this::deliver, this::deliverBulk);
    world = new SimNode.World(time, random, stats, invariants, network, swarm, this);
    Set<Long> initialMembers = new TreeSet<>();
    for (long id = 1; id <= size; id++) {
      initialMembers.add(id);
    }
    initialMembers.forEach(
        id ->
            nodes.put(
                id,
                new SimNode(
                    id, SimDurableState.ofInitialMember(initialMembers, workload, random), world)));
    lastId = size;
  }

  private void deliver(Message m) {
    SimNode to = nodes.get(m.to());
    if (to != null) {
      to.receive(m);
    }
  }

  private boolean deliverBulk(Message.InstallSnapshot m, SimDurableState.Checkpoint content) {
    SimNode to = nodes.get(m.to());
    if (to == null || !to.process().isUp() || to.process().isPaused()) {
      return false;
    }
    to.receive(m, content);
    return true;
  }

  /**
   * The removed one of two members keeps running until the other one has persisted that it is the
   * sole voter.
   */
  @Override
  public void removed(SimNode node) {
    Membership next = node.core().membership();
    SimNode sole = next.voters().size() == 1 ? nodes.get(next.voters().first()) : null;
    if (sole == null || sole.hasCheckpointOf(next)) {
      lose(node);
    } else if (leaving.add(node.id)) {
      time.after(
          LEAVE_RETRY,
          () -> {
            leaving.remove(node.id);
            if (node.isRemoved()) {
              removed(node);
            }
          });
    }
  }

  @Override
  public void elected(SimNode node) {
    onElected.accept(node);
  }

  /** Calls {@code listener} for each new leader. */
  void onElected(Consumer<SimNode> listener) {
    onElected = listener;
  }

  Set<Long> ids() {
    return nodes.keySet();
  }

  Collection<SimNode> nodes() {
    return nodes.values();
  }

  @Override
  public @Nullable SimNode find(long id) {
    return nodes.get(id);
  }

  @Override
  public boolean isReplica(long id) {
    return replicas.contains(id);
  }

  /** The id for a new read replica. */
  long newReplicaId() {
    replicas.add(newId());
    return lastId;
  }

  boolean isLost(long id) {
    return lost.contains(id);
  }

  /** The leader {@code core} has proposed a membership change. */
  void changing(RaftCore core) {
    changedNanos = time.now();
    SimNode leader = nodes.get(core.id());
    if (leader != null) {
      onChanging.accept(leader);
    }
  }

  /** Calls {@code listener} for each leader that proposes a membership change. */
  void onChanging(Consumer<SimNode> listener) {
    onChanging = listener;
  }

  /** Whether a membership change may still be in progress. */
  boolean mayChange() {
    return time.now() < changedNanos + CHANGE_MAX
        || nodes.values().stream().anyMatch(SimNode::mayChange);
  }

  /** The id for the next new member. */
  long newId() {
    return ++lastId;
  }

  /** Starts a member that will join. */
  void join(long id) {
    nodes.put(id, new SimNode(id, SimDurableState.empty(swarm.workload, random), world));
  }

  /** A member that a client connects to. */
  @Nullable SimNode pick() {
    SimNode leader = swarm.isFaultFree() ? leader() : null;
    if (leader != null) {
      // Without faults, clients know the present members.
      Membership members = leader.core().membership();
      return pick(
          each ->
              each.process().isUp()
                  && (members.voters().contains(each.id) || members.learners().contains(each.id)));
    }
    // Some clients know the last leader, which may have changed.
    SimNode node =
        random.chance(300)
            ? pick(each -> each.process().isUp() && each.core().roleKind() == RoleKind.LEADER)
            : null;
    if (node != null) {
      return node;
    }
    node = pick(each -> each.process().isUp() && each.core().leader() != HardState.NOBODY);
    // Now and then one that is no member yet, or has no leader.
    return node == null || random.chance(100) ? pick(each -> each.process().isUp()) : node;
  }

  private @Nullable SimNode pick(Predicate<SimNode> wanted) {
    List<SimNode> found = nodes.values().stream().filter(wanted).toList();
    return found.isEmpty() ? null : found.get(random.nextInt(found.size()));
  }

  /** The running leader of the highest term. */
  @Nullable SimNode leader() {
    SimNode leader = null;
    for (SimNode node : nodes.values()) {
      if (node.process().isUp()
          && !node.process().isPaused()
          && node.core().roleKind() == RoleKind.LEADER
          && (leader == null || node.core().term() > leader.core().term())) {
        leader = node;
      }
    }
    return leader;
  }

  /** The random duration of a fault. */
  long faultDuration() {
    return random.nextInt(swarm.faultDurationMillis) * VirtualTime.MILLIS;
  }

  /** Crashes a process and restarts it later. */
  void crash(SimNode node) {
    if (node.process().isUp() && !lost.contains(node.id)) {
      stats.count(SimFault.CRASH);
      node.crash();
    }
    restartLater(node);
  }

  /** Crashes a process and restarts it before any timeout. */
  void crashBriefly(SimNode node) {
    if (node.process().isUp() && !lost.contains(node.id)) {
      stats.count(SimFault.CRASH);
      node.crash();
      time.after(random.nextInt(BRIEF_MICROS) * VirtualTime.MICROS, () -> restart(node));
    }
  }

  void restartLater(SimNode node) {
    time.after(faultDuration(), () -> restart(node));
  }

  /** Ends a process for ever; a later process with its id has another disk. */
  void lose(SimNode node) {
    lost.add(node.id);
    node.crash();
  }

  private void restart(SimNode node) {
    if (!node.process().isUp() && !lost.contains(node.id)) {
      if (node.device().isFull() && !swarm.isFaultFree()) {
        time.after(FULL_DISK_RETRY, () -> restart(node));
      } else if (!swarm.isFaultFree()
          && random.chance(START_CUT_PER_MILLE)
          && node.disk().losesPowerAtOpen(node.id, invariants)) {
        stats.count(SimFault.CUT_START);
        restartLater(node);
      } else {
        node.start();
      }
    }
  }

  /** Ends all faults. */
  void heal() {
    swarm.endFaults();
    network.endFaults();
    for (SimNode node : nodes.values()) {
      node.process().pause(false);
      node.setDrift(1);
      node.device().setSlow(false);
      node.device().setFull(false);
      restart(node);
    }
  }

  @Override
  public String toString() {
    return nodes.values().toString();
  }
}
