package io.quorate.simulator;

import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.Node;
import io.quorate.node.NodeProbe;
import io.quorate.node.apply.StateSummary;
import io.quorate.node.integrity.QuarantinedException;
import io.quorate.node.integrity.RebuildException;
import io.quorate.node.members.MemberGoneException;
import io.quorate.platform.files.DiskFullException;
import io.quorate.simulator.check.InvariantChecker;
import io.quorate.simulator.member.SimDisk;
import io.quorate.simulator.member.SimNode;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** All members of one run, including former ones, and which of them are lost for ever. */
final class SimCluster implements SimNode.Listener {
  private static final long FULL_DISK_RETRY = 500 * VirtualTime.MILLIS;

  private static final int START_CUT_PER_MILLE = 200;
  private static final int BRIEF_MICROS = 3_000;
  private static final int PERFORM_SECONDS_MAX = 20;
  // No message is in flight for longer, even through a pause.
  private static final long CHANGE_MAX = 8 * VirtualTime.SECONDS;

  final VirtualTime time;
  final SimStats stats;
  final SeededRandom random;
  final SwarmConfig swarm;
  final InvariantChecker invariants;
  final SimNetwork network;
  final World world;
  private final Map<Long, SimNode> nodes = new TreeMap<>();
  // Members to be replaced: removed ones, and those whose disk was wiped, even if they run again.
  private final Set<Long> lost = new TreeSet<>();
  private final Set<Long> replicas = new TreeSet<>();
  // Members that may exit as removed.
  final Set<Long> removed = new TreeSet<>();
  // The membership and the members at the highest index that any member has applied.
  Membership membership;
  List<ClusterMember> members;
  private long applied;
  private long ledTerm;
  private long ledPriority;
  private Consumer<SimNode> onElected = node -> {};
  private Consumer<SimNode> onChanging = node -> {};
  private BiPredicate<SimNode, @Nullable Throwable> onExit = (node, cause) -> false;
  private long lastId;
  private long changedNanos = -CHANGE_MAX;

  SimCluster(long seed, int size, Workload workload) {
    world = World.of(seed, workload);
    time = world.time();
    stats = world.stats();
    random = world.random();
    swarm = world.swarm();
    invariants = world.invariants();
    network = world.network();
    members = LongStream.rangeClosed(1, size).mapToObj(id -> SimNode.member(id, false)).toList();
    lastId = size;
  }

  /** Starts the initial members. */
  void start() {
    members.forEach(
        member -> nodes.put(member.id(), new SimNode(member.id(), members, false, world, this)));
    membership = Membership.of(ids());
  }

  @Override
  public void stepped(SimNode node) {
    RaftCore core = node.core();
    StateSummary state = node.node().state().summary();
    if (state.appliedIndex() > applied
        && state.appliedIndex() == core.log().applied()
        && !invariants.hasDiverged()) {
      stats.countIf(!membership.equals(core.membership()), SimFault.MEMBER_CHANGE);
      applied = state.appliedIndex();
      membership = core.membership();
      members = state.members();
    }
    if (state.removed().size() > removed.size() && !invariants.hasDiverged()) {
      removed.addAll(state.removed());
    }
    if (node.leads() && core.term() > ledTerm) {
      stats.countIf(node.node().leaderPriority() > ledPriority, SimFault.PRIORITY_TRANSFER);
      ledTerm = core.term();
      ledPriority = node.node().leaderPriority();
      onElected.accept(node);
    }
  }

  /** A member may exit only for a fault that was injected. */
  @Override
  public void exited(SimNode node, @Nullable Throwable cause) {
    if (onExit.test(node, cause)) {
      return;
    }
    boolean failedSync = String.valueOf(cause).contains("Input/output error");
    boolean mayExit;
    if (cause instanceof MemberGoneException) {
      mayExit = removed.contains(node.id) || lost.contains(node.id);
    } else if (cause instanceof QuarantinedException) {
      stats.count(SimFault.FOUND_DAMAGE);
      mayExit = node.disk().isDamaged && nodes().stream().anyMatch(other -> !other.needsRepair());
    } else {
      stats.countIf(failedSync, SimFault.FAILED_SYNC);
      mayExit =
          cause == null
              || failedSync
              || DiskFullException.isCauseOf(cause)
              || (node.disk().isDamaged
                  && (cause instanceof RebuildException || cause.toString().contains("corrupt")));
    }
    if (!mayExit) {
      throw new AssertionError("member " + node.id + " exits: " + cause, cause);
    }
    if (swarm.workload.hasNemesis()) {
      restartLater(node);
    }
  }

  /** Whether all voters that are not lost know the membership even after a crash. */
  boolean isMembershipDurable() {
    return !membership.isJoint()
        && membership.voters().stream()
            .filter(id -> !isLost(id))
            .map(this::find)
            .allMatch(node ->
                node != null && NodeProbe.checkpoint(node.node()).membership().equals(membership));
  }

  boolean needsRepair() {
    return nodes().stream().anyMatch(node -> !isLost(node.id) && node.needsRepair());
  }

  /** Whether all members have published themselves. */
  boolean haveAllStarted() {
    return members.stream().noneMatch(member -> member.clientUrls().isEmpty());
  }

  /** Runs until {@code condition} holds, which it must within {@code seconds}. */
  void await(String what, int seconds, BooleanSupplier condition) {
    long end = time.now() + seconds * VirtualTime.SECONDS;
    while (!condition.getAsBoolean()) {
      invariants.check(time.now() < end, "not within %d s: %s", seconds, what);
      time.run(swarm.tick());
    }
  }

  /** Repeats {@code request} at the member that {@code where} names until it succeeds. */
  <T> void perform(
      String what, Supplier<@Nullable SimNode> where, Function<Node, CompletionStage<T>> request) {
    AtomicBoolean done = new AtomicBoolean();
    AtomicBoolean busy = new AtomicBoolean();
    await(
        what,
        PERFORM_SECONDS_MAX,
        () -> {
          SimNode node = where.get();
          if (!done.get() && node != null && !busy.getAndSet(true)) {
            node.call(
                request,
                result -> {
                  done.set(result != null);
                  busy.set(false);
                });
          }
          return done.get();
        });
  }

  /** Calls {@code listener} for each new leader. */
  void onElected(Consumer<SimNode> listener) {
    onElected = listener;
  }

  /** Offers each exit to {@code expects}, which returns whether it has caused it. */
  void onExit(BiPredicate<SimNode, @Nullable Throwable> expects) {
    onExit = expects;
  }

  Set<Long> ids() {
    return nodes.keySet();
  }

  Collection<SimNode> nodes() {
    return nodes.values();
  }

  @Nullable SimNode find(long id) {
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
    return time.now() < changedNanos + CHANGE_MAX || invariants.lastChange() > applied;
  }

  /** The id for the next new member. */
  long newId() {
    return ++lastId;
  }

  /** Starts a member that will join. */
  SimNode join(long id) {
    nodes.put(id, new SimNode(id, members, true, world, this));
    return nodes.get(id);
  }

  /** A member that a client connects to. */
  @Nullable SimNode pick() {
    SimNode leader = swarm.isFaultFree() ? leader() : null;
    if (leader != null) {
      // Without faults, clients know the present members.
      return pick(each -> each.process().isUp() && membership.contains(each.id));
    }
    // Some clients know the last leader, which may have changed.
    SimNode node = random.chance(300) ? pick(SimNode::leads) : null;
    if (node != null) {
      return node;
    }
    node = pick(each -> each.process().isUp() && each.node().hasLeader());
    // Now and then one that is no member yet, or has no leader.
    return node == null || random.chance(100) ? pick(each -> each.process().isUp()) : node;
  }

  @Nullable SimNode pick(Predicate<SimNode> wanted) {
    List<SimNode> found = nodes.values().stream().filter(wanted).toList();
    return found.isEmpty() ? null : found.get(random.nextInt(found.size()));
  }

  /** The running leader of the highest term. */
  @Nullable SimNode leader() {
    SimNode leader = null;
    for (SimNode node : nodes.values()) {
      if (node.leads()
          && !node.process().isPaused()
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
      if (node.disk().isFull()) {
        time.after(FULL_DISK_RETRY, () -> restart(node));
        return;
      }
      if (!swarm.isFaultFree() && random.chance(START_CUT_PER_MILLE)) {
        node.disk().journal.losePowerSoon();
      }
      if (swarm.workload == Workload.API && !node.needsRepair() && random.chance(100)) {
        stats.count(SimFault.REBUILD);
        node.disk().requestRebuild();
      }
      node.start();
    }
  }

  /** Ends all processes, and deletes their disks. */
  void close() {
    nodes().forEach(SimNode::kill);
    time.close();
    nodes().forEach(node -> node.disk().close());
  }

  /** Ends all faults. */
  void heal() {
    swarm.endFaults();
    network.endFaults();
    for (SimNode node : nodes.values()) {
      node.process().pause(false);
      node.process().setDrift(1);
      node.disk().isSlow = false;
      node.disk().isHung = false;
      node.disk().setRoom(SimDisk.Room.AMPLE);
      restart(node);
    }
  }

  @Override
  public String toString() {
    return nodes.values().toString();
  }
}
