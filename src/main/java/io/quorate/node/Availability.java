package io.quorate.node;

import io.quorate.base.Bytes;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.members.NodeCluster;
import io.quorate.node.members.PeerRequest;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.raft.RaftStatus;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides whether clients are better served by other members. A member is behind while a
 * linearizable read of its own is overdue, whatever the cause. It then asks its peers for the same
 * read, and sends clients away only if one of them overtakes it, or too few respond. A member that
 * is steadily slow keeps its clients, since some may have no other endpoint. An idle member that
 * has a leader sends nothing. Thread-safe.
 */
public final class Availability {
  /** How often {@link #check} is to be called. */
  public static final Duration INTERVAL = Duration.ofMillis(100);

  private static final Logger LOG = FieldLogger.of(Availability.class);

  /** How this member compares with its peers. */
  public enum State {
    /** It serves, or no peer would do better. */
    SERVING,
    /** It is behind, and a peer serves. */
    LAGGING,
    /** It is behind, and reaches no majority. */
    ISOLATED,
    /** A peer serves, and calls to this member would time out. */
    WITHDRAWN
  }

  private enum Peers {
    UNKNOWN,
    SERVING,
    BEHIND,
    SILENT
  }

  /** The time from the start of a read until one succeeds. */
  private static final class Wait {
    private final long sinceNanos;
    private long nextPollNanos;
    private boolean isPolling;
    private Peers peers = Peers.UNKNOWN;
    private long peersSinceNanos;

    Wait(long sinceNanos, long patienceNanos) {
      this.sinceNanos = sinceNanos;
      this.nextPollNanos = sinceNanos + patienceNanos;
    }
  }

  private final MemberState member;
  private final RaftRequests requests;
  private final NodeCluster cluster;
  private final BooleanSupplier isDisabled;
  private final Clock clock;
  private final Duration electionTimeout;
  private final Duration requestTimeout;
  private final AtomicInteger returns = new AtomicInteger();
  private volatile State state = State.SERVING;

  // Guarded by this.
  private Consumer<Boolean> listener = isWithdrawn -> {};
  private @Nullable Wait wait;
  private boolean isReading;
  private long lastWaitNanos;

  /**
   * @param isDisabled whether the member waits for disk space or for a repair
   */
  Availability(
      NodeSettings settings,
      MemberState member,
      RaftRequests requests,
      NodeCluster cluster,
      BooleanSupplier isDisabled,
      Clock clock) {
    this.member = member;
    this.requests = requests;
    this.cluster = cluster;
    this.isDisabled = isDisabled;
    this.clock = clock;
    this.electionTimeout = settings.timing().electionTimeout();
    this.requestTimeout = settings.requestTimeout();
  }

  /** The state as of a moment ago. */
  public State state() {
    return state;
  }

  /** Tells {@code listener}, which must not block, when the member withdraws and returns. */
  public synchronized void onWithdrawal(Consumer<Boolean> listener) {
    this.listener = listener;
  }

  /** Returns a test of whether the member has been withdrawn at any time since this call. */
  public BooleanSupplier trackWithdrawal() {
    int before = returns.get();
    return () -> state == State.WITHDRAWN || returns.get() != before;
  }

  /** Updates the state. */
  public void check() {
    // Requests are sent without the lock, which their completions take.
    if (beginRead()) {
      requests.probe().whenComplete((confirmed, failure) -> onRead(failure == null));
    }
    Wait overdue = beginPoll();
    if (overdue != null) {
      poll().thenAccept(peers -> onPolled(overdue, peers));
    }
  }

  private synchronized boolean beginRead() {
    if (wait == null && isInDoubt() && isDispensable()) {
      long usual = Math.min(2 * lastWaitNanos, requestTimeout.toNanos());
      wait = new Wait(clock.nanoTime(), Math.max(overdueNanos(), usual));
    }
    if (wait == null || isReading) {
      return false;
    }
    isReading = true;
    return true;
  }

  private boolean isInDoubt() {
    return requests.hasPending()
        || lastWaitNanos > overdueNanos()
        || !member.hasLeader()
        || member.status().condition() == RaftStatus.Condition.STALLED
        || isDisabled.getAsBoolean();
  }

  private boolean isDispensable() {
    return otherVoters().size() > member.voters().size() / 2;
  }

  private List<Long> otherVoters() {
    return member.voters().stream()
        .map(ClusterMember::id)
        .filter(id -> id != member.memberId())
        .toList();
  }

  private long overdueNanos() {
    return electionTimeout.toNanos() / 2;
  }

  private synchronized void onRead(boolean succeeded) {
    isReading = false;
    if (wait != null && succeeded && !isDisabled.getAsBoolean()) {
      lastWaitNanos = clock.nanoTime() - wait.sinceNanos;
      wait = null;
      enter(State.SERVING);
    }
  }

  private synchronized @Nullable Wait beginPoll() {
    if (wait == null || wait.isPolling) {
      return null;
    }
    long now = clock.nanoTime();
    boolean isUrgent = wait.peers == Peers.UNKNOWN && isDisabled.getAsBoolean();
    if (!isUrgent && now - wait.nextPollNanos < 0) {
      return null;
    }
    wait.isPolling = true;
    wait.nextPollNanos = now + overdueNanos();
    return wait;
  }

  private CompletionStage<Peers> poll() {
    return answer(member.voters().size() / 2, PeerRequest.MEMBERS, electionTimeout)
        .thenCompose(isHeard ->
            isHeard
                ? answer(1, PeerRequest.SERVING, requestTimeout)
                    .thenApply(serves -> serves ? Peers.SERVING : Peers.BEHIND)
                : CompletableFuture.completedFuture(Peers.SILENT));
  }

  /** Whether {@code count} other voters answer, and at least one. */
  private CompletionStage<Boolean> answer(int count, PeerRequest request, Duration timeout) {
    CompletableFuture<Boolean> enough = new CompletableFuture<>();
    AtomicInteger missing = new AtomicInteger(count);
    Runnable onAnswer =
        () -> {
          if (missing.decrementAndGet() <= 0) {
            enough.complete(true);
          }
        };
    CompletableFuture<?>[] answers =
        otherVoters().stream()
            .map(id -> cluster.askIfReachable(id, request, Bytes.EMPTY, timeout))
            .map(answer -> answer.thenRun(onAnswer).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    var _ = CompletableFuture.allOf(answers).handle((all, failure) -> enough.complete(false));
    return enough;
  }

  private synchronized void onPolled(Wait polled, Peers peers) {
    if (polled != wait) {
      return;
    }
    long now = clock.nanoTime();
    polled.isPolling = false;
    // Clients that require a leader must stay connected to learn that there is none. A large entry
    // is progress, and the watches here are about to get its events.
    boolean keepsClients = !member.hasLeader() || requests.isInLargeEntry();
    if (polled.peers != peers || (keepsClients && state != State.WITHDRAWN)) {
      polled.peers = peers;
      polled.peersSinceNanos = now;
    }
    boolean isLasting =
        isDisabled.getAsBoolean() || now - polled.peersSinceNanos >= requestTimeout.toNanos();
    enter(
        switch (peers) {
          case SERVING -> isLasting ? State.WITHDRAWN : State.LAGGING;
          case SILENT -> State.ISOLATED;
          case BEHIND, UNKNOWN -> State.SERVING;
        });
  }

  private void enter(State next) {
    if (next == State.WITHDRAWN && state != State.WITHDRAWN) {
      state = next;
      LOG.warn("this member cannot serve; sending clients to other members");
      listener.accept(true);
    } else if (next != State.WITHDRAWN && state == State.WITHDRAWN) {
      returns.incrementAndGet();
      listener.accept(false);
      LOG.info("accepting client requests again");
    }
    state = next;
  }
}
