package io.quorate.core.raft;

import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import io.quorate.core.raft.progress.Progress;
import io.quorate.core.raft.quorum.Quorum;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * One member of a Raft group as a pure state machine. It takes messages, ticks and requests; {@link
 * #ready} returns the work that follows. It uses no clock, thread, disk or network, so that servers
 * and the simulator run the same code. Not thread-safe.
 *
 * <p>The owner's loop, after each input:
 *
 * <pre>
 *   ready = core.ready()
 *   send messages; give persist to the journal, and committed to the state machine
 *   ... when the journal is done: send its messagesAfterPersist; core.persisted(ticket)
 *   ... when the state machine is done:  core.applyConfChange for each change; core.applied(index)
 * </pre>
 *
 * Both acknowledgements may come late; {@link #ready} may be called meanwhile. At most one {@link
 * Ready.Persist} is outstanding at a time: changes during a write share the next one.
 *
 * <p>The log of each initial member begins after entry 1 of term 1: its {@linkplain RaftLog#base
 * base} is that entry, its state {@code new HardState(1, NOBODY, 1)}, and {@code applied} is 1. So
 * a member that joins later with an empty log (base 0, an empty membership) cannot be served from
 * the log: it needs a snapshot, which carries the initial membership, too.
 *
 * <p>Safety never depends on time: no read relies on a leader lease. A violated invariant throws
 * {@link IllegalStateException}, after which the member must stop.
 */
public final class RaftCore {
  /** What the owner does with the content of a snapshot that it has received. */
  public enum SnapshotUse {
    /** Replaces the state machine with it at once, and then calls {@link #repaired}. */
    REPAIR,
    /** Keeps it until a {@link Ready.Persist} asks for it, or its index is applied. */
    KEEP,
    /** Discards it; it comes from a deposed leader, for example. */
    DISCARD
  }

  private final RaftConfig config;
  private final RaftLog log;
  private final SeededRandom random;
  private final Outbox outbox;
  private final HistoryGuard history;

  private long term;
  private long vote;
  private long leader = HardState.NOBODY;
  private Membership membership;
  private long membershipIndex;
  private Quorum quorum;
  private RaftRole role;
  private boolean participating = true;
  private boolean repairing;

  /** See {@link #isJustResumed}. */
  private int resumedTicksLeft;

  /** See {@link #isolateUntilApplied}; 0 unless this member is isolated. */
  private long isolatedUntil;

  private int electionElapsed;
  private int electionTimeout;

  /**
   * Starts as a follower with the recovered state.
   *
   * @param log filled by recovery
   * @param hard the last persisted hard state; {@link HardState#INITIAL} for a new member
   * @param membership the membership at {@code applied}
   * @param applied the last index in the state machine; later entries are handed out again
   * @param random randomizes election timeouts
   */
  public RaftCore(
      RaftConfig config,
      RaftLog log,
      HardState hard,
      Membership membership,
      long applied,
      SeededRandom random) {
    log.start(applied, hard.commit());
    this.config = config;
    this.log = log;
    this.history = new HistoryGuard(log, config.electionTicks());
    this.random = random;
    this.term = hard.term();
    this.vote = hard.vote();
    this.membership = membership;
    this.membershipIndex = applied;
    this.quorum = new Quorum(membership.voters(), membership.outgoing());
    this.role = new FollowerRole(this);
    this.outbox = new Outbox(log, hard, softState(), config.limits().applyBytesMax());
    Check.that(
        term >= log.lastTerm(), "term %d is below that of the last entry %d", term, log.lastTerm());
    restartElectionTimer();
  }

  /**
   * Handles a message of another member; drops it if it is for another receiver, or while this
   * member is suspended or isolated.
   */
  public void step(Message m) {
    if (!participating || isolatedUntil != 0 || m.to() != config.id() || m.from() == config.id()) {
      return;
    }
    if (m.term() > term) {
      if (!raiseTerm(m)) {
        return;
      }
    } else if (m.term() != 0 && m.term() < term) {
      rejectStale(m);
      return;
    }
    if (m instanceof Message.FromLeader led
        && role.kind() != RoleKind.LEADER
        && history.disputes(led)) {
      forgetLeader();
    } else {
      role.receive(m);
    }
  }

  /**
   * Whether the cluster lacks entries of another member. This member must have completed a
   * linearizable read since that log was at {@code other}.
   */
  public boolean lacks(LogPosition other) {
    boolean leadsItsTerm = role.kind() == RoleKind.LEADER && other.lastTerm() == term;
    return other.commit() > log.commit()
        || log.contradicts(other.commit(), other.commitTerm())
        || (leadsItsTerm && other.lastIndex() > log.last());
  }

  /** The owner has found that the sender of {@code m} lacks entries that are applied here. */
  public void dispute(Message.FromLeader m) {
    if (m.term() >= term) {
      history.dispute(m.term());
    }
  }

  /** Handles a snapshot whose content the owner has received completely. */
  public SnapshotUse receiveSnapshot(Message.InstallSnapshot m) {
    if (canRewind(m.meta()) && leader == m.from()) {
      return SnapshotUse.REPAIR;
    }
    step(m);
    return log.commit() < m.meta().index() ? SnapshotUse.DISCARD : SnapshotUse.KEEP;
  }

  /** Advances time by one tick, whose length the owner chooses (etcd: the heartbeat interval). */
  public void tick() {
    if (participating) {
      electionElapsed++;
      resumedTicksLeft = Math.max(0, resumedTicksLeft - 1);
      history.tick();
      role.tick();
    }
  }

  /**
   * Campaigns now instead of after the election timeout: in the first election of a new cluster,
   * and after {@link #forgetLeader}. Returns false for a leader, a learner and a non-member, and
   * while a committed membership change is not applied.
   */
  public boolean campaign() {
    if (!mayCampaign()) {
      return false;
    }
    if (config.preVote()) {
      becomePreCandidate();
    } else {
      becomeCandidate(false);
    }
    return true;
  }

  /**
   * Appends commands, or forwards them to the leader, adjacent and in this order. There is at least
   * one.
   */
  public ProposeResult propose(List<Bytes> payloads) {
    Check.that(!payloads.isEmpty(), "nothing is proposed");
    return role.propose(LogEntry.Kind.NORMAL, payloads);
  }

  /**
   * Proposes a membership change. It takes effect on each member when {@link #applyConfChange} is
   * called for its entry.
   */
  public ProposeResult proposeConfChange(ConfChange change) {
    return role.propose(LogEntry.Kind.CONF_CHANGE, List.of(change.encode()));
  }

  /**
   * Requests the read index for a linearizable read (dissertation, section 6.4). The response is a
   * {@link ReadState} with {@code context}, which the owner makes unique; it may never come if the
   * leader changes. Returns false if no leader is known or too many reads wait.
   */
  public boolean readIndex(long context) {
    return role.readIndex(context);
  }

  /**
   * Transfers leadership to the voter {@code target} (dissertation, section 3.10); a follower
   * forwards the request to the leader. Returns false if the transfer cannot begin, for example
   * because {@code target} does not respond. The leader refuses proposals until the transfer ends
   * or an election timeout has passed.
   */
  public boolean transferLeadership(long target) {
    return role.transfer(target);
  }

  /**
   * Steps down as a leader that cannot work, since its disk or its state machine stalls. It
   * transfers leadership to the most up-to-date voter, and becomes a follower after an election
   * timeout even if that voter does not take over. A sole voter stays the leader, since nobody
   * could replace it. Returns whether this member led and is not the sole voter.
   */
  public boolean resign() {
    if (!(role instanceof LeaderRole leading) || quorum.isOnly(config.id())) {
      return false;
    }
    leading.resign();
    return true;
  }

  /**
   * Forgets the leader, whose process is known to be gone (its connection was closed, and its port
   * refuses new ones), so that this member votes without waiting for the election timeout. This is
   * always safe, since nothing relies on a leader lease. The owner calls {@link #campaign} after
   * some jitter. Returns whether there was a leader to forget.
   */
  public boolean forgetLeader() {
    if (role.kind() != RoleKind.FOLLOWER || leader == HardState.NOBODY) {
      return false;
    }
    leader = HardState.NOBODY;
    return true;
  }

  /**
   * Forgets a leader that has been silent for the election timeout, if this member is a learner. A
   * voter does so when it campaigns; a learner would otherwise claim a leader for ever.
   */
  public void forgetSilentLeader() {
    if (electionElapsed >= electionTimeout && !quorum.contains(config.id())) {
      forgetLeader();
    }
  }

  /**
   * Suspends a member whose disk may have been wiped: it neither votes nor acknowledges entries nor
   * campaigns until {@link #resume}, since it may have forgotten votes and entries. Call this
   * before any other input.
   */
  public void suspend() {
    participating = false;
  }

  /**
   * Resumes a suspended member that has certainly lost no acknowledged entry. It may have lost a
   * vote: so it neither votes nor leads in terms up to {@code knownTerm}, the highest that the
   * other members know of.
   */
  public void resume(long knownTerm) {
    participating = true;
    resumedTicksLeft = config.electionTicks();
    if (knownTerm > term) {
      enterTerm(knownTerm);
      vote = config.id();
    }
  }

  /**
   * Whether messages may still arrive that the leader sent before {@link #readmitLearner}. Its
   * response takes another connection, and can overtake them.
   */
  boolean isJustResumed() {
    return resumedTicksLeft > 0;
  }

  /**
   * Starts without a state machine, since it was damaged or lost, but with a whole log. This member
   * votes and acknowledges entries, but neither applies entries nor leads until it has a state
   * machine again: by {@link #rewind}, or by a snapshot beyond its log. Call this before any other
   * input.
   */
  public void awaitRepair() {
    repairing = true;
  }

  /**
   * Ignores all other members until the entry at {@code index} is applied, which forces a cluster
   * of this member alone, and then campaigns. Call this before any other input.
   */
  public void isolateUntilApplied(long index) {
    isolatedUntil = index;
  }

  /**
   * Reports that a snapshot for {@link SnapshotUse#REPAIR} has replaced the state machine. Has no
   * effect if a snapshot beyond the log was accepted meanwhile, which is installed next.
   */
  public void repaired(SnapshotMeta meta) {
    if (canRewind(meta)) {
      rewind(meta);
    }
  }

  /** Whether this member awaits repair and its log continues the snapshot. */
  public boolean canRewind(SnapshotMeta meta) {
    return repairing && log.matches(meta.index(), meta.term());
  }

  /** The snapshot has replaced the state machine: hands out the entries after it again. */
  public void rewind(SnapshotMeta meta) {
    Check.that(canRewind(meta), "snapshot %d is not in the log", meta.index());
    endRepair();
    log.rewind(meta.index());
    changeMembership(meta.index(), meta.membership());
  }

  void endRepair() {
    repairing = false;
  }

  /** Reports that messages to {@code member} were probably lost. */
  public void reportUnreachable(long member) {
    if (role instanceof LeaderRole leading) {
      leading.unreachable(member);
    }
  }

  /**
   * Lets the learner {@code member} start again with an empty log. No quorum has counted it, unless
   * the log holds its promotion. Returns false then, and on any member but the leader.
   */
  public boolean readmitLearner(long member) {
    if (role instanceof LeaderRole leading
        && membership().learners().contains(member)
        && !log().hasUnappliedConfChange(log().last())) {
      leading.forget(member);
      return true;
    }
    return false;
  }

  /**
   * Reports the end of a snapshot transfer; {@code arrived} if {@code member} received all of it.
   */
  public void reportSnapshot(long member, boolean arrived) {
    if (role instanceof LeaderRole leading) {
      leading.snapshotEnded(member, arrived);
    }
  }

  /**
   * Applies a membership change, which takes effect at once. Call this in log order, before {@link
   * #applied} covers the entry, but not for a change that the state machine refused, as it does on
   * all members alike. An entry that a snapshot already covers has no effect. Throws {@link
   * IllegalArgumentException} for a change that the membership does not allow.
   *
   * @param index the index of the entry
   * @return the membership in force
   */
  public Membership applyConfChange(long index, ConfChange change) {
    if (index > membershipIndex) {
      changeMembership(index, Reconfiguration.apply(membership, change));
    }
    return membership;
  }

  /**
   * Reports that the write of {@code ticket} is durable; throws for any ticket but the last one.
   */
  public void persisted(long ticket) {
    Ready.Persist done = outbox.persisted(ticket);
    role.persisted(done.hardState());
    if (done.snapshot() != null) {
      role.applied();
    }
  }

  /** Reports that the state machine has applied everything up to {@code index}. */
  public void applied(long index) {
    outbox.applied(index);
    role.applied();
    if (isolatedUntil != 0 && index >= isolatedUntil) {
      isolatedUntil = 0;
      // No other member is left that could lead.
      campaign();
    }
  }

  /**
   * Discards the log up to {@code index}, which is applied. The {@link LogSource} is not asked for
   * it again; a follower that needs it gets a snapshot instead.
   */
  public void compact(long index) {
    log.compact(index);
  }

  /**
   * Frees the memory of applied entries that no follower is known to need. They stay in the log,
   * and are read from the {@link LogSource} if one needs them after all.
   */
  public void releaseEntries() {
    log.release(progress().stream().mapToLong(Progress::match).min().orElse(Long.MAX_VALUE));
  }

  /** Returns the work since the last call; {@link Ready#isEmpty} if there is none. */
  public Ready ready() {
    role.flush();
    return outbox.ready(new HardState(term, vote, log.commit()), softState(), !repairing);
  }

  /** The settings that this core was created with. */
  public RaftConfig config() {
    return config;
  }

  /** This member's id. */
  public long id() {
    return config.id();
  }

  /** The current term. */
  public long term() {
    return term;
  }

  /** Who got this member's vote in the current term, or {@link HardState#NOBODY}. */
  public long vote() {
    return vote;
  }

  /** The leader of the current term, or {@link HardState#NOBODY} while unknown. */
  public long leader() {
    return leader;
  }

  /** The role of this member. */
  public RoleKind roleKind() {
    return role.kind();
  }

  /** The present membership. */
  public Membership membership() {
    return membership;
  }

  /** The log and its cursors, read-only. */
  public RaftLog log() {
    return log;
  }

  /** The heap that entries and waiting proposals take, in bytes. */
  public long heapBytes() {
    return log.tailBytes() + (role instanceof LeaderRole leading ? leading.deferredBytes() : 0);
  }

  /** The progress of all members on a leader, in the order of ids, read-only; empty on others. */
  public List<Progress> progress() {
    return role instanceof LeaderRole leading ? leading.progress() : List.of();
  }

  Outbox outbox() {
    return outbox;
  }

  HistoryGuard history() {
    return history;
  }

  Quorum quorum() {
    return quorum;
  }

  RaftRole role() {
    return role;
  }

  // A higher term is adopted (paper, figure 2, rules for all servers). Exceptions are the term of a
  // pre-vote, which nobody has entered, and that of a candidate while this member hears from a
  // leader (dissertation, section 4.2.3), unless that leader requested the election.
  private boolean raiseTerm(Message m) {
    boolean requestsVote = m instanceof Message.PreVote || m instanceof Message.Vote;
    boolean transfer = m instanceof Message.Vote vote && vote.transfer();
    if (requestsVote && !transfer && hasActiveLeader()) {
      return false;
    }
    boolean entered =
        !(m instanceof Message.PreVote)
            && !(m instanceof Message.PreVoteReply reply && reply.granted());
    if (entered) {
      becomeFollower(m.term(), m instanceof Message.FromLeader ? m.from() : HardState.NOBODY);
    }
    return true;
  }

  private boolean hasActiveLeader() {
    return role.kind() == RoleKind.LEADER
        || (leader != HardState.NOBODY && electionElapsed < config.electionTicks());
  }

  // Tells the sender the current term. A stale leader must learn it, since a member with pre-vote
  // does not raise the term of others by campaigning. A stale candidate must learn it, since its
  // log may be the only one that can win.
  private void rejectStale(Message m) {
    LogPosition known = log.position();
    if (m instanceof Message.FromLeader) {
      // If a later term has committed, a majority deposes the leader. If it does not, it has lost
      // that term, and this member must not win an election against what it has committed since.
      if (known.commitTerm() <= m.term()) {
        outbox.sendAfterPersist(new Message.AppendReply(id(), m.from(), term, 0, false, 0, 0));
      }
    } else if (m instanceof Message.PreVote) {
      outbox.send(
          new Message.PreVoteReply(
              id(), m.from(), term, false, known.commit(), known.commitTerm()));
    } else if (m instanceof Message.Vote) {
      outbox.sendAfterPersist(
          new Message.VoteReply(id(), m.from(), term, false, known.commit(), known.commitTerm()));
    }
  }

  /** Whether this member may vote for {@code candidate} in the current term. */
  boolean mayVoteFor(long candidate) {
    return vote == candidate || (vote == HardState.NOBODY && leader == HardState.NOBODY);
  }

  void voteFor(long candidate) {
    vote = candidate;
    electionElapsed = 0;
  }

  /** Handles contact from the leader of the current term. */
  void follow(long from) {
    Check.that(
        leader == HardState.NOBODY || leader == from,
        "members %d and %d both lead term %d",
        leader,
        from,
        term);
    leader = from;
    electionElapsed = 0;
  }

  boolean electionTimeoutPassed() {
    return electionElapsed >= electionTimeout && mayCampaign();
  }

  void campaignForTransfer() {
    if (mayCampaign()) {
      becomeCandidate(true);
    }
  }

  boolean mayCampaign() {
    return participating
        && !repairing
        && role.kind() != RoleKind.LEADER
        && quorum.contains(config.id())
        && log.applied() >= log.first() - 1
        && !log.hasUnappliedConfChange(log.commit());
  }

  void becomeFollower(long newTerm, long newLeader) {
    enterTerm(newTerm);
    leader = newLeader;
    role = new FollowerRole(this);
    restartElectionTimer();
  }

  private void becomePreCandidate() {
    leader = HardState.NOBODY;
    restartElectionTimer();
    PreCandidateRole next = new PreCandidateRole(this);
    role = next;
    next.start();
  }

  void becomeCandidate(boolean transfer) {
    enterTerm(term + 1);
    vote = config.id();
    leader = HardState.NOBODY;
    restartElectionTimer();
    CandidateRole next = new CandidateRole(this, transfer);
    role = next;
    next.start();
  }

  void becomeLeader() {
    leader = config.id();
    LeaderRole next = new LeaderRole(this);
    role = next;
    next.start();
  }

  private void enterTerm(long newTerm) {
    Check.that(newTerm >= term, "term %d would fall to %d", term, newTerm);
    if (newTerm > term) {
      term = newTerm;
      vote = HardState.NOBODY;
      outbox.dropDeferred();
    }
  }

  void changeMembership(long index, Membership next) {
    membership = next;
    membershipIndex = index;
    quorum = new Quorum(next.voters(), next.outgoing());
    role.membershipChanged();
  }

  void sendToVoters(LongConsumer send) {
    for (long id : membership.voters()) {
      if (id != config.id()) {
        send.accept(id);
      }
    }
    for (long id : membership.outgoing()) {
      if (id != config.id() && !membership.voters().contains(id)) {
        send.accept(id);
      }
    }
  }

  private void restartElectionTimer() {
    electionElapsed = 0;
    electionTimeout = config.electionTicks() + random.nextInt(config.electionTicks());
  }

  private SoftState softState() {
    return new SoftState(role.kind(), leader, term);
  }
}
