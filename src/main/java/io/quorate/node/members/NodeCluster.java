package io.quorate.node.members;

import io.quorate.base.ByteReader;
import io.quorate.base.Bytes;
import io.quorate.base.ClusterFormat;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LeaderPriority;
import io.quorate.core.raft.Message;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.MemberChange;
import io.quorate.core.statemachine.Requester;
import io.quorate.net.peer.HttpFlow;
import io.quorate.node.config.Host;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftCommand;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.raft.RaftStatus;
import io.quorate.node.raft.RaftTransport;
import io.quorate.node.request.EtcdExceptions;
import io.quorate.node.snapshot.SnapshotStore;
import io.quorate.node.threads.MemberThreads;
import io.quorate.platform.metrics.MetricsSource;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster as seen by this member: connections and requests to other members, leadership
 * transfer and membership changes. Any thread.
 */
public final class NodeCluster implements RaftTransport, MemberChanges.Cluster {
  private static final Logger LOG = LoggerFactory.getLogger(NodeCluster.class);

  /** How often the leader tries to promote learners. */
  private static final Duration AUTO_PROMOTE = Duration.ofSeconds(1);

  /** How often a leadership transfer checks who leads. */
  private static final Duration LEADER_POLL = Duration.ofMillis(10);

  /** The pause before a request to the leader is repeated, perhaps to a new leader. */
  private static final Duration RETRY = Duration.ofMillis(50);

  /** How long a stopping leader waits for a leadership transfer. */
  private static final Duration TRANSFER_MAX = Duration.ofMillis(500);

  private final NodeSettings settings;
  private final MemberState state;
  private final MemberThreads threads;
  private final RaftRequests requests;
  private final PeerCapabilities capabilities;
  private final MemberChanges changes;
  private final WipedDiskCheck wipedDiskCheck;
  private final VersionMonitor versions;
  private final LeaderRequests leaderRequests = new LeaderRequests();
  private volatile @Nullable PeerRouter router;
  private volatile int fleetPort;
  private volatile long successor = HardState.NOBODY;
  private volatile boolean stopping;

  /**
   * @param promotions hears of promotions of learners
   * @param format stores the format of the cluster, see {@link PeerCapabilities}
   */
  public NodeCluster(
      NodeSettings settings,
      MemberState state,
      MemberThreads threads,
      RaftRequests requests,
      MemberChanges.PromotionListener promotions,
      UnaryOperator<ClusterFormat> format) {
    this.settings = settings;
    this.state = state;
    this.threads = threads;
    this.requests = requests;
    this.capabilities =
        new PeerCapabilities(state, this, threads, format, settings.space().compressesValues());
    this.changes =
        new MemberChanges(
            settings.membership(), state, threads.clock(), this, promotions, Requester.MEMBER);
    this.wipedDiskCheck = new WipedDiskCheck(settings, state, threads, requests, this);
    this.versions = new VersionMonitor(state, requests, this);
  }

  /**
   * Listens for connections of other members, and connects to them. Blocks until addresses are
   * bound.
   */
  public void open(
      Host host, ActorRef<RaftCommand> raft, PeerRequest.Handler handler, SnapshotStore snapshots)
      throws IOException {
    try {
      PeerRouter newRouter =
          new PeerRouter(host, settings, state, threads, raft, handler, snapshots);
      router = newRouter;
      // Members that were published before this line have not reached the router.
      newRouter.updateMembers(state.members());
      capabilities.start();
      versions.start(threads, settings.timing().downgradeCheck());
      if (settings.membership().autoPromote()) {
        threads.scheduleRepeatedly(AUTO_PROMOTE, this::promoteLearners);
      }
    } catch (IOException e) {
      throw new IOException("cannot listen for peers: " + e.getMessage(), e);
    }
  }

  /** Promotes the learners that are in sync and willing; the others are tried again later. */
  private void promoteLearners() {
    if (state.isLeader()) {
      for (ClusterMember member : state.members()) {
        if (member.learner()) {
          promoteUnlessReplica(member.id())
              .whenComplete((answer, error) ->
                  LOG.debug(
                      "promotion of {}: {}",
                      Long.toHexString(member.id()),
                      error == null ? answer : error.getMessage()));
        }
      }
    }
  }

  /**
   * The learner is asked each time, since only its flags tell: so any leader finds out, and none
   * promotes a learner that does not respond.
   */
  private CompletionStage<String> promoteUnlessReplica(long learner) {
    return askIfReachable(learner, PeerRequest.READ_REPLICA, Bytes.EMPTY, settings.requestTimeout())
        .thenCompose(answer ->
            new ByteReader(answer).getBoolean()
                ? CompletableFuture.completedFuture("it is a read replica")
                : changes.promote(learner).thenApply(members -> "done"));
  }

  /** Sends {@code offer}, unless this member is stopping. The response does not matter. */
  public void offerToLead(long leader, LeaderPriority.Offer offer) {
    if (!stopping) {
      Duration timeout = settings.timing().electionTimeout();
      threads.execute(() -> askIfReachable(leader, PeerRequest.OFFER, offer.encode(), timeout));
    }
  }

  /** Asks whether the disks of {@code member} have room; fails without a response. */
  public CompletionStage<Boolean> hasRoom(long member) {
    return askIfReachable(member, PeerRequest.DISK_ROOM, Bytes.EMPTY, settings.requestTimeout())
        .thenApply(answer -> new ByteReader(answer).getBoolean());
  }

  /** Names the member that should lead when this one stops, or {@link HardState#NOBODY}. */
  public void preferSuccessor(long member) {
    successor = member;
  }

  /** The member that should lead when this one stops, or {@link HardState#NOBODY}. */
  public long successor() {
    return successor;
  }

  /** Transfers leadership if this member leads, then closes the connections. */
  public CompletionStage<Void> close() {
    PeerRouter open = router;
    return open == null
        ? CompletableFuture.completedFuture(null)
        : transferLeadership().thenCompose(transferee -> open.close());
  }

  /** Refuses new connections of other members; completes when they are refused. */
  public CompletionStage<Void> unbind() {
    PeerRouter open = router;
    return open == null ? CompletableFuture.completedFuture(null) : open.unbind();
  }

  @Override
  public void send(List<Message> messages) {
    PeerRouter open = router;
    if (open != null) {
      open.send(messages);
    }
  }

  @Override
  public void updateMembers(List<ClusterMember> members) {
    PeerRouter open = router;
    if (open != null) {
      open.updateMembers(members);
    }
  }

  @Override
  public boolean isReachable(long member) {
    return !connectedFor(member).isZero();
  }

  /** The metrics of the traffic between this member and the others. */
  public MetricsSource peerMetrics() {
    PeerRouter open = router;
    return open == null ? page -> {} : open.metrics();
  }

  /** Which formats the other members read, and the heap that they have. */
  public PeerCapabilities capabilities() {
    return capabilities;
  }

  /** See {@link RaftRequests#readIndex()}. */
  @Override
  public CompletionStage<?> readIndex() {
    return requests.readIndex();
  }

  /** See {@link RaftRequests#proposeChange}. */
  @Override
  public CompletionStage<CommandResponse> proposeChange(
      List<ConfChange.Step> voting, List<MemberChange.Step> steps, Requester requester) {
    return requests.proposeChange(voting, steps, settings.membership().learnersMax(), requester);
  }

  /** Membership changes that this member makes by itself. */
  public MemberChanges changes() {
    return changes;
  }

  /**
   * Begins the {@link WipedDiskCheck}, which decides whether this member may take part in
   * consensus.
   */
  public void checkWipedDisk() {
    wipedDiskCheck.start();
  }

  /** Answers the {@link WipedDiskCheck} of other members. */
  public WipedDiskCheck wipedDiskCheck() {
    return wipedDiskCheck;
  }

  /**
   * The match index of {@code member}, in percent of the leader's log; -1 unless this one leads.
   */
  @Override
  public CompletionStage<Integer> progressOf(long member) {
    return requests.progressOf(member);
  }

  /** How long the link to {@code member} has been open; zero if it is closed. */
  @Override
  public Duration connectedFor(long member) {
    PeerRouter open = router;
    return open == null ? Duration.ZERO : open.connectedFor(member);
  }

  /** Serves HTTP requests on the addresses for members, too. */
  public void serveHttp(HttpFlow flow) {
    PeerRouter open = router;
    if (open != null) {
      open.serveHttp(flow);
    }
  }

  /** See {@link PeerRouter#heardFrom}. */
  public void heardFrom(ClusterMembers sender) {
    PeerRouter open = router;
    if (open != null) {
      open.heardFrom(sender);
    }
  }

  /** The last row of an interrupted snapshot, see {@link SnapshotReceiver}. */
  public CompletionStage<Bytes> partialSnapshot(Bytes offer) {
    PeerRouter open = router;
    return open == null
        ? CompletableFuture.failedFuture(EtcdError.NO_LEADER.exception())
        : open.partialSnapshot(offer);
  }

  /** Sets the port of this member's fleet that others may ask for; 0 for none. */
  public void announceFleet(int port) {
    fleetPort = port;
  }

  /** The port of this member's fleet; 0 for none. */
  public int fleetPort() {
    return fleetPort;
  }

  /** Asks {@code member} for the port of its fleet; fails if it is not reachable. */
  public CompletionStage<Integer> fleetPortOf(long member) {
    return askIfReachable(member, PeerRequest.FLEET_PORT, Bytes.EMPTY, settings.requestTimeout())
        .thenApply(answer -> new ByteReader(answer).getVarInt());
  }

  /** Takes a new status of the Raft group; called by one thread at a time. */
  public void update(RaftStatus status) {
    // In this order, a request never goes to a newer leader than the one it is compared with.
    leaderRequests.update(status.leader());
    state.update(status);
  }

  /**
   * Sends a request to the leader, which must be another member; fails with the leader's error, or
   * when another member leads.
   */
  @Override
  public CompletionStage<Bytes> askLeader(PeerRequest type, Bytes request) {
    long leader = state.status().leader();
    if (leader == HardState.NOBODY || leader == state.memberId()) {
      return CompletableFuture.failedFuture(EtcdError.NO_LEADER.exception());
    }
    return leaderRequests.whileLeads(leader, ask(leader, type, request, settings.requestTimeout()));
  }

  /**
   * Repeats {@code attempt} until it succeeds, fails with an error that {@code again} does not
   * accept, or the request times out.
   */
  @Override
  public <T> CompletionStage<T> retrying(
      Supplier<CompletionStage<T>> attempt, Predicate<EtcdException> again) {
    CompletableFuture<T> answer = new CompletableFuture<>();
    retry(attempt, again, threads.clock().nanoTime() + settings.requestTimeout().toNanos(), answer);
    return answer;
  }

  private <T> void retry(
      Supplier<CompletionStage<T>> attempt,
      Predicate<EtcdException> again,
      long deadlineNanos,
      CompletableFuture<T> answer) {
    attempt
        .get()
        .whenComplete((done, failure) -> {
          EtcdException error = failure == null ? null : EtcdExceptions.of(failure);
          if (error == null) {
            answer.complete(done);
          } else if (!again.test(error) || threads.clock().nanoTime() - deadlineNanos >= 0) {
            answer.completeExceptionally(error);
          } else {
            threads.schedule(RETRY, () -> retry(attempt, again, deadlineNanos, answer));
          }
        });
  }

  /** Sends a request to {@code member}; fails with its error, or if it is not reachable. */
  public CompletionStage<Bytes> ask(
      long member, PeerRequest type, Bytes request, Duration timeout) {
    PeerRouter open = router;
    return open == null
        ? CompletableFuture.failedFuture(EtcdError.NO_LEADER.exception())
        : open.ask(member, type, request, timeout).thenApply(PeerRequest::unwrap);
  }

  /**
   * Like {@link #ask}, but fails at once while the link to {@code member} is closed. For requests
   * that are repeated: each would dial a member that is down, or has yet to start.
   */
  public CompletionStage<Bytes> askIfReachable(
      long member, PeerRequest type, Bytes request, Duration timeout) {
    return isReachable(member)
        ? ask(member, type, request, timeout)
        : CompletableFuture.failedFuture(
            new EtcdException(
                EtcdError.Code.UNAVAILABLE, "no connection to member " + Long.toHexString(member)));
  }

  /**
   * Transfers leadership to {@code target}; completes when that member leads. A transfer that takes
   * longer than an election time-out is repeated while this member leads, until the request times
   * out.
   *
   * @return fails with "not leader", "bad leader transferee" or a time-out
   */
  public CompletionStage<Long> moveLeader(long target) {
    if (!state.isLeader()) {
      return CompletableFuture.failedFuture(EtcdError.NOT_LEADER.exception());
    }
    if (target == state.memberId()) {
      return CompletableFuture.completedFuture(target);
    }
    boolean voter = state.members().stream().anyMatch(m -> m.id() == target && !m.learner());
    if (!voter) {
      return CompletableFuture.failedFuture(EtcdError.BAD_LEADER_TRANSFEREE.exception());
    }
    CompletableFuture<Long> done = new CompletableFuture<>();
    long deadline = threads.clock().nanoTime() + settings.requestTimeout().toNanos();
    transferTo(target, state.status().term(), deadline, done);
    return done;
  }

  private void transferTo(
      long target, long term, long deadlineNanos, CompletableFuture<Long> done) {
    RaftStatus now = state.status();
    if (now.leader() == target) {
      done.complete(target);
    } else if (threads.clock().nanoTime() - deadlineNanos >= 0) {
      done.completeExceptionally(EtcdError.TIMEOUT_LEADER_TRANSFER.exception());
    } else {
      // In a later term the transfer could undo one that somebody else has requested.
      if (now.role() == RoleKind.LEADER && now.term() == term) {
        requests.transferLeadership(target);
      }
      threads.schedule(LEADER_POLL, () -> transferTo(target, term, deadlineNanos, done));
    }
  }

  /**
   * Prepares for a stop: transfers leadership to a connected voter, if this member leads and there
   * is one, and no longer offers to lead. Completes when another member leads, or after half a
   * second.
   */
  public CompletionStage<Long> transferLeadership() {
    stopping = true;
    long preferred = successor;
    long transferee =
        state.members().stream()
            .filter(m -> m.id() != state.memberId() && !m.learner())
            .filter(m -> !connectedFor(m.id()).isZero())
            .mapToLong(ClusterMember::id)
            .reduce((chosen, other) -> other == preferred ? other : chosen)
            .orElse(HardState.NOBODY);
    if (!state.isLeader() || transferee == HardState.NOBODY) {
      return CompletableFuture.completedFuture(transferee);
    }
    return threads
        .withTimeout(moveLeader(transferee).toCompletableFuture(), TRANSFER_MAX)
        .exceptionally(failure -> transferee);
  }
}
