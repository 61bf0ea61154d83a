package io.quorate.server.bootstrap.kubernetes;

import static io.quorate.server.bootstrap.kubernetes.SimStatefulSet.ordinalOf;
import static io.quorate.simulator.VirtualTime.MILLIS;
import static io.quorate.simulator.VirtualTime.SECONDS;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.quorate.base.ByteReader;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Incarnation;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.statemachine.AppliedTerms;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.ClusterVersions;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.MemberChange;
import io.quorate.core.statemachine.Requester;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.net.discovery.PodOrdinals;
import io.quorate.node.apply.StateSummary;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.members.ClusterMembers;
import io.quorate.node.members.MemberChanges;
import io.quorate.node.members.MemberGoneException;
import io.quorate.node.members.MembersClient;
import io.quorate.node.members.PeerRequest;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftStatus;
import io.quorate.platform.time.Clock;
import io.quorate.server.bootstrap.BootstrapResult;
import io.quorate.server.bootstrap.ClusterJoin;
import io.quorate.server.bootstrap.StartMode;
import io.quorate.server.bootstrap.kubernetes.SimStatefulSet.Volume;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * One process of a pod. It runs the shipped {@link PodBootstrap}, {@link PodLifecycle} and {@link
 * MemberChanges} on a model of the rest of the member, and checks their decisions.
 */
final class SimPod implements MemberChanges.Cluster, MemberChanges.PromotionListener, Clock {
  private static final NodeSettings.Membership SETTINGS =
      new NodeSettings.Membership(true, 1, true, true, false, urls -> true);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);

  /** The age of the oldest responses on which a pod can act. */
  private static final long STALE_MAX = 10 * SECONDS;

  final int ordinal;
  final CompletableFuture<Void> ended = new CompletableFuture<>();
  Volume volume;

  private final SimStatefulSet set;
  private MemberState state;
  private MemberChanges changes;
  private PodLifecycle lifecycle;
  private boolean terminating;

  /** Since when it has been running without a stall; in the future during one. */
  private long responsiveSince;

  /** The replicas that it has read last, and the pods that showed a cluster then. */
  private int replicasRead;

  private List<SimPod> witnesses = List.of();
  private long ledAt = -STALE_MAX;
  private long leaderlessAt = -STALE_MAX;
  private long mayExitUntil;
  private long mustExitBy = Long.MAX_VALUE;

  SimPod(SimStatefulSet set, int ordinal) {
    this.set = set;
    this.ordinal = ordinal;
  }

  void start() {
    try {
      if (!ended.isDone()) {
        volume = set.volumes[ordinal] == null ? bootstrap() : set.volumes[ordinal];
        set.volumes[ordinal] = volume;
        run();
      }
    } catch (StartException | CancellationException e) {
      exit(e.getMessage());
    }
  }

  private Volume bootstrap() throws StartException {
    CompletableFuture<Void> noStop =
        new CompletableFuture<>() {
          @Override
          public Void get(long timeout, TimeUnit unit) throws TimeoutException {
            await(after(Duration.ofNanos(unit.toNanos(timeout))));
            throw new TimeoutException();
          }
        };
    BootstrapResult result =
        new PodBootstrap(
                new StartMode.StatefulSetPod(set.names(ordinal), "token"),
                () -> await(ordinals()),
                url -> set.isListening(ordinalOf(url)),
                this,
                new MembersClient(
                    (url, kind, body, timeout) -> await(set.request(url, kind, body, timeout)),
                    ClusterJoin.PEER_TIMEOUT),
                noStop)
            .bootstrap();
    if (result instanceof ClusterJoin.JoinedMember joined) {
      return blank(joined.identity(), joined.members(), "joins");
    }
    for (SimPod other : witnesses) {
      set.check(!other.isRunning(), "%s forms a second cluster beside %s", this, other);
    }
    DataDir.Owner owner = ((BootstrapResult.NewClusterMember) result).owner();
    List<ClusterMember> members =
        owner.initialMembers().stream().map(MemberIdentity.InitialMember::toMember).toList();
    return blank(owner.identity(), members, "bootstraps");
  }

  private Volume blank(MemberIdentity self, List<ClusterMember> members, String how) {
    set.log(this + " " + how + " a cluster of " + members.size());
    ClusterMembers known =
        new ClusterMembers(self.clusterId(), Incarnation.UNKNOWN, members, List.of());
    return new Volume(self.memberId(), known, null);
  }

  /** Blocks in virtual time until {@code stage} is complete. */
  private <T> CompletionStage<T> await(CompletionStage<T> stage) {
    set.time.block(wake -> stage.whenComplete((result, failure) -> set.time.after(0, wake)));
    if (ended.isDone()) {
      throw new CancellationException();
    }
    return stage;
  }

  private CompletionStage<Void> after(Duration delay) {
    CompletableFuture<Void> timer = new CompletableFuture<>();
    set.time.after(delay.toNanos(), () -> timer.complete(null));
    return timer;
  }

  private void schedule(Duration delay, Runnable task) {
    set.time.after(
        delay.toNanos(),
        () -> {
          if (isRunning()) {
            task.run();
          }
        });
  }

  private CompletionStage<PodOrdinals> ordinals() {
    return set.ordinals()
        .thenApply(wanted -> {
          replicasRead = wanted.replicas();
          witnesses =
              set.running()
                  .filter(pod -> ordinal == 0 || wanted.contains(pod.ordinal))
                  .filter(pod -> pod.volume.known.hasStartedMember())
                  .toList();
          return wanted;
        });
  }

  private void run() {
    set.log(this + " runs");
    responsiveSince = Math.max(responsiveSince, nanoTime());
    if (set.isFlaky() && volume.group != null) {
      stall(set.faultNanos());
    }
    state = new MemberState(volume.known.id(), volume.member, List.of(), 0, Incarnation.UNKNOWN);
    changes = new MemberChanges(SETTINGS, state, this, this, this, Requester.MEMBER);
    lifecycle =
        new PodLifecycle(
            set.names(ordinal),
            this::ordinals,
            new PodLifecycle.Member(
                state,
                changes,
                id -> !connectedFor(id).isZero(),
                this::transferLeadership,
                this,
                this::schedule),
            new MembersClient(set::request, ClusterJoin.PEER_TIMEOUT));
    lifecycle.failed().thenAccept(this::onOtherCluster);
    catchUp();
    poll();
  }

  private void poll() {
    schedule(PodLifecycle.POLL_INTERVAL, lifecycle::poll);
    schedule(PodLifecycle.POLL_INTERVAL, this::poll);
  }

  private void onOtherCluster(Throwable cause) {
    if (!isRunning()) {
      return;
    }
    if (cause instanceof MemberGoneException) {
      set.check(volume.group == null, "%s discards its data", this);
      startAnew(cause);
    } else {
      boolean mayExit =
          nanoTime() < mayExitUntil || isOutnumbered(replicasRead, any -> true, STALE_MAX);
      set.check(mayExit, "%s exits although its cluster can have a quorum", this);
      exit("exits: " + cause.getMessage());
    }
  }

  /**
   * Whether those of {@code pods} that have foreign volumes leave its cluster no way to serve, by
   * the rule of a role that it has had within {@code age}.
   */
  private boolean isOutnumbered(int replicas, IntPredicate pods, long age) {
    IntPredicate foreign =
        pods.and(i -> set.volumes[i] != null && set.volumes[i].known.hasStartedMember());
    IntPredicate otherId = foreign.and(i -> set.volumes[i].known.id() != volume.known.id());
    IntPredicate otherGroup = foreign.and(i -> !isSameCluster(set.volumes[i]));
    long voters =
        state.voters().stream().mapToInt(SimStatefulSet::ordinalOf).filter(otherId).count();
    boolean leads = state.isLeader() || nanoTime() - ledAt < age;
    boolean isLeaderless = !state.hasLeader() || nanoTime() - leaderlessAt < age;
    return leads && IntStream.range(0, replicas).filter(otherGroup).count() > replicas / 2
        || isLeaderless && 2 * voters >= state.voters().size();
  }

  /** A pod acts on responses, which may describe a situation that has ended since. */
  private void noteIfOutnumbered() {
    ledAt = state.isLeader() ? nanoTime() : ledAt;
    leaderlessAt = state.hasLeader() ? leaderlessAt : nanoTime();
    if (isOutnumbered(set.replicas, any -> true, STALE_MAX)) {
      mayExitUntil = nanoTime() + STALE_MAX;
    }
  }

  private boolean isSameCluster(Volume other) {
    return other.known.mayBe(volume.known.id(), volume.known.incarnation());
  }

  private void startAnew(Throwable cause) {
    state.fail(cause);
    if (!terminating) {
      set.volumes[ordinal] = null;
      exit("starts anew: " + cause.getMessage());
    }
  }

  /** SIGTERM. */
  void terminate() {
    if (!isRunning()) {
      exit("is deleted");
    } else if (!terminating) {
      set.log(this + " gets SIGTERM");
      terminating = true;
      lifecycle.leave().thenRun(() -> schedule(Duration.ZERO, () -> exit("stops")));
      schedule(Duration.ofNanos(SimStatefulSet.GRACE), () -> set.check(false, "%s hangs", this));
    }
  }

  void exit(String how) {
    if (!ended.isDone()) {
      set.log(this + " " + how);
      set.pods[ordinal] = null;
      ended.complete(null);
    }
  }

  /** It accepts connections, but responds late, and its links for Raft are down. */
  void stall(long nanos) {
    set.log(this + " stalls for " + nanos / MILLIS + " ms");
    responsiveSince = nanoTime() + nanos;
  }

  boolean isStalled() {
    return nanoTime() < responsiveSince;
  }

  boolean isRunning() {
    return lifecycle != null && !ended.isDone();
  }

  boolean isTerminating() {
    return terminating;
  }

  boolean isMember() {
    return volume.group != null && volume.group.member(volume.member).isPresent();
  }

  boolean serves(SimGroup group) {
    return volume.group == group && !terminating && hasQuorum() && !state.isLearner();
  }

  boolean reaches(SimPod other) {
    return other != null
        && isRunning()
        && other.isRunning()
        && (other == this || !isStalled() && !other.isStalled() && isSameCluster(other.volume));
  }

  private Optional<SimPod> leader() {
    return isMember() ? volume.group.leaderOf(this) : Optional.empty();
  }

  private boolean hasQuorum() {
    return leader().filter(pod -> volume.group.mayLead(pod)).isPresent();
  }

  /** Takes the state and the status that the leader would have sent. */
  void catchUp() {
    if (!state.members().isEmpty()) {
      noteIfOutnumbered();
    }
    Optional<SimPod> leader = leader();
    ClusterMembers known = leader.isPresent() ? volume.group.committed : volume.known;
    volume.known = known;
    state.update(
        new StateSummary(
            known.members(),
            known.removed(),
            known.incarnation(),
            state.summary().raised(),
            ClusterVersions.INITIAL,
            StateMachine.EMPTY_STORE_BYTES,
            0,
            AppliedTerms.NONE,
            false));
    state.update(
        new RaftStatus(
            leader.equals(Optional.of(this)) ? RoleKind.LEADER : RoleKind.FOLLOWER,
            leader.map(pod -> pod.volume.member).orElse(HardState.NOBODY),
            1,
            1,
            1,
            1,
            volume.group == null ? RaftStatus.Condition.EMPTY : RaftStatus.Condition.HEALTHY));
  }

  /** What the member does by itself each second. */
  void tick() {
    List<SimPod> peers = set.running().filter(this::reaches).toList();
    if (peers.stream().anyMatch(pod -> pod.volume.known.removed().contains(volume.member))) {
      startAnew(MemberGoneException.removed());
      return;
    }
    if (volume.group == null) {
      checkWipedDisk(peers);
    }
    catchUp();
    if (state.hasLeader()) {
      volume
          .group
          .member(volume.member)
          .filter(own -> own.clientUrls().isEmpty() && hasQuorum())
          .ifPresent(volume.group::publish);
    }
    if (state.isLeader()) {
      state.members().stream().filter(ClusterMember::learner).forEach(m -> changes.promote(m.id()));
    }
    noteIfOutnumbered();
    boolean mustExit =
        !set.hasFaults && !terminating && isOutnumbered(set.replicas, set::isListening, 0);
    mustExitBy =
        mustExit ? Math.min(mustExitBy, nanoTime() + SimStatefulSet.GRACE) : Long.MAX_VALUE;
    set.check(nanoTime() < mustExitBy, "%s keeps running beside a larger cluster", this);
  }

  /** A model of {@link io.quorate.node.members.WipedDiskCheck}. */
  private void checkWipedDisk(List<SimPod> peers) {
    for (SimPod peer : peers) {
      Optional<ClusterMember> own =
          peer.volume.known.members().stream().filter(m -> m.id() == volume.member).findFirst();
      if (own.isPresent() && !own.get().clientUrls().isEmpty()) {
        startAnew(MemberGoneException.bootstrapped(volume.member));
        return;
      } else if (own.isPresent() && peer.hasQuorum()) {
        volume.group = peer.volume.group;
        return;
      }
    }
    List<ClusterMember> members = volume.known.members();
    if (peers.stream()
            .allMatch(pod -> pod.volume.group == null && !pod.volume.known.hasStartedMember())
        && peers.size() > members.size() / 2
        && set.running().noneMatch(SimPod::isStalled)) {
      set.check(set.groups.isEmpty() || set.hasLostVolume, "%s forms a second cluster", this);
      SimGroup group = new SimGroup(set, volume.known.id(), members);
      peers.forEach(pod -> pod.volume.group = group);
      peers.forEach(pod -> pod.volume.known = group.committed);
      set.log(peers + " form " + group);
    }
  }

  CompletionStage<Bytes> answer(int kind, Bytes request, boolean forwarded) {
    catchUp();
    if (kind == PeerRequest.MEMBERS.code()) {
      return completedFuture(volume.known.encode());
    } else if (kind == PeerRequest.JOIN.code()) {
      return changes.join(request, forwarded);
    }
    SimGroup group = volume.group;
    ClusterMember learner =
        group == null ? null : group.replacements.get(new ByteReader(request).getLong());
    boolean repeats =
        learner != null && hasQuorum() && state.isLeader() && state.members().contains(learner);
    return changes
        .replace(request, forwarded)
        .whenComplete((members, refusal) ->
            set.check(!repeats || refusal == null, "%s refuses to repeat a replacement", this));
  }

  private CompletionStage<?> transferLeadership() {
    if (state.isLeader()) {
      volume.group.elect(pod -> pod != this);
    }
    return completedFuture(null);
  }

  private <T> CompletionStage<T> timeOut() {
    return after(REQUEST_TIMEOUT).thenCompose(late -> failedFuture(EtcdError.TIMEOUT.exception()));
  }

  @Override
  public Duration connectedFor(long member) {
    return set.running()
        .filter(pod -> pod != this && pod.volume.member == member && reaches(pod))
        .map(pod ->
            Duration.ofNanos(1 + nanoTime() - Math.max(responsiveSince, pod.responsiveSince)))
        .findFirst()
        .orElse(Duration.ZERO);
  }

  @Override
  public CompletionStage<Integer> progressOf(long member) {
    boolean inSync =
        set.running()
            .anyMatch(pod -> pod.volume.member == member && reaches(pod) && pod.state.hasLeader());
    return completedFuture(inSync ? 100 : 0);
  }

  @Override
  public CompletionStage<?> readIndex() {
    return hasQuorum() ? completedFuture(null) : timeOut();
  }

  @Override
  public CompletionStage<Bytes> askLeader(PeerRequest type, Bytes request) {
    return leader()
        .map(pod -> pod.answer(type.code(), request, true))
        .orElseGet(() -> failedFuture(EtcdError.NO_LEADER.exception()));
  }

  @Override
  public CompletionStage<CommandResponse> proposeChange(
      List<ConfChange.Step> voting, List<MemberChange.Step> steps, Requester requester) {
    if (!hasQuorum() || volume.known != volume.group.committed || volume.group.dropsChanges()) {
      return timeOut();
    }
    return completedFuture(steps)
        .thenAccept(volume.group::change)
        .thenApply(done -> new CommandResponse.Members(0, volume.known.members()));
  }

  @Override
  public <T> CompletionStage<T> retrying(
      Supplier<CompletionStage<T>> attempt, Predicate<EtcdException> again) {
    return attempt.get();
  }

  @Override
  public void promoted() {}

  @Override
  public void promotionFailed(String reason) {}

  @Override
  public long nanoTime() {
    return set.time.now();
  }

  @Override
  public long unixMillis() {
    return nanoTime() / MILLIS;
  }

  @Override
  public String toString() {
    return "pod " + ordinal;
  }
}
