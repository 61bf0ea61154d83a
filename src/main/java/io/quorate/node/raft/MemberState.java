package io.quorate.node.raft;

import io.quorate.core.auth.AuthState;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.statemachine.AppliedTerms;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.ClusterVersions;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.node.apply.StateSummary;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What a member knows of itself: its ids, its Raft status, a summary of its state, its users, and
 * why it failed. All of it is as of a moment ago. Any thread; nothing blocks.
 */
public final class MemberState {
  /** Why a member refuses clients until it {@link #hasCaughtUp}. */
  public static final String NOT_CAUGHT_UP =
      "etcdserver: member has not caught up with the cluster since it started";

  private final long clusterId;
  private final long memberId;
  private final List<ClusterMember> initialMembers;
  private final long initialIncarnation;
  private final CompletableFuture<Throwable> failed = new CompletableFuture<>();
  private volatile StateSummary summary;
  private volatile RaftStatus status = RaftStatus.NONE;
  private volatile boolean learner;
  private volatile boolean compressesValues;
  private volatile boolean caughtUp;
  private volatile boolean catchUpOverdue;
  private volatile AuthState auth = AuthState.INITIAL;

  /**
   * @param initialMembers the members while the state machine has none: those that a joining member
   *     was told of
   * @param incarnation that of the cluster at the start, as the store or its quarantine has it
   */
  public MemberState(
      long clusterId,
      long memberId,
      List<ClusterMember> initialMembers,
      long appliedIndex,
      long incarnation) {
    this.clusterId = clusterId;
    this.memberId = memberId;
    this.initialMembers = initialMembers;
    this.initialIncarnation = incarnation;
    this.summary =
        new StateSummary(
            initialMembers,
            List.of(),
            incarnation,
            new StateSummary.Alarms(List.of(), List.of()),
            ClusterVersions.INITIAL,
            0,
            appliedIndex,
            AppliedTerms.NONE,
            false);
  }

  /** The id of the cluster. */
  public long clusterId() {
    return clusterId;
  }

  /** Whether the values that this member proposes are compressed. */
  public boolean compressesValues() {
    return compressesValues;
  }

  /** Begins to compress values, which all members can read. */
  public void beginCompression() {
    compressesValues = true;
  }

  /** The id of this member. */
  public long memberId() {
    return memberId;
  }

  /** A summary of the applied state, as of the last batch. */
  public StateSummary summary() {
    return summary;
  }

  /** Whether a store with {@code terms} at {@code index} lacks entries that are applied here. */
  public boolean isContradictedBy(AppliedTerms terms, long index) {
    StateSummary own = summary;
    return terms.contradicts(index, own.terms(), own.appliedIndex());
  }

  /** The members, learners included. */
  public List<ClusterMember> members() {
    return summary.members();
  }

  /** The members that vote. */
  public List<ClusterMember> voters() {
    return members().stream().filter(member -> !member.learner()).toList();
  }

  /** The state of the Raft group as this member sees it. */
  public RaftStatus status() {
    return status;
  }

  /** Whether this member is known to have no data: no entry in its log, and no restored store. */
  public boolean isBlank() {
    RaftStatus known = status;
    boolean joins = !known.equals(RaftStatus.NONE) && known.commit() == 0;
    return (joins || known.condition() == RaftStatus.Condition.EMPTY)
        && summary.countedBytes() == StateMachine.EMPTY_STORE_BYTES;
  }

  /** Whether this member leads. */
  public boolean isLeader() {
    RaftStatus known = status;
    return known.role() == RoleKind.LEADER && known.leader() == memberId;
  }

  /** Whether this member knows a leader. */
  public boolean hasLeader() {
    return status.leader() != HardState.NOBODY;
  }

  /**
   * Whether a linearizable read and the history of this member have been confirmed since the start.
   * Until then {@link #auth} may be of any age, or empty.
   */
  public boolean hasCaughtUp() {
    return caughtUp;
  }

  /** Whether this member has tried in vain to catch up since its start, and knows no leader. */
  public boolean isLoneSurvivor() {
    return !caughtUp && catchUpOverdue && !hasLeader();
  }

  void markCaughtUp() {
    caughtUp = true;
  }

  void markCatchUpOverdue() {
    catchUpOverdue = true;
  }

  /** Whether this member is a learner. */
  public boolean isLearner() {
    return learner;
  }

  /**
   * The users and roles. They are never older than what reads see: a read that checks the rights of
   * its client after it has opened its view finds no key that was written after they were revoked.
   */
  public AuthState auth() {
    return auth;
  }

  /** Takes new users and roles; called by one thread at a time. */
  public void update(AuthState next) {
    auth = next;
  }

  /** Takes the summary of a new batch; called by one thread at a time. */
  public void update(StateSummary next) {
    StateSummary known =
        next.members().isEmpty() ? next.withCluster(initialMembers, initialIncarnation) : next;
    learner = known.members().stream().anyMatch(m -> m.id() == memberId && m.learner());
    summary = known;
  }

  /** Takes a new status of the Raft group; called by one thread at a time. */
  public void update(RaftStatus next) {
    status = next;
  }

  /** Says that the member cannot continue; only the first cause counts. */
  public void fail(Throwable cause) {
    failed.complete(cause);
  }

  /** Completes with the cause when the member cannot continue. */
  public CompletionStage<Throwable> failed() {
    return failed;
  }
}
