package io.quorate.core.raft;

import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.core.raft.progress.Inflights;
import io.quorate.core.raft.progress.Progress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** The leader of a term (Raft paper, section 5.3). */
final class LeaderRole extends RaftRole {
  private final Replicator replicator;
  private final ReadIndexQueue reads;
  private final Inflights proposals;
  // Forwarded proposals that wait for the end of a temporary refusal. If this member loses its
  // leadership meanwhile, their senders propose them again.
  private final Deque<Message.Propose> deferred = new ArrayDeque<>();
  private final LongUnaryOperator matches;
  private long deferredBytes;
  private int heartbeatElapsed;
  private int electionElapsed;
  private int transferElapsed;
  private long transferee = HardState.NOBODY;
  private boolean resigning;

  LeaderRole(RaftCore core) {
    super(core);
    this.replicator = new Replicator(core);
    this.matches = replicator::matchOf;
    this.reads = new ReadIndexQueue(core.config().limits().readsPendingMax());
    this.proposals = new Inflights(Integer.MAX_VALUE, core.config().limits().proposalBytesMax());
  }

  @Override
  RoleKind kind() {
    return RoleKind.LEADER;
  }

  /**
   * Appends an empty entry, whose commit also commits the entries of earlier terms (section 5.4.2).
   */
  void start() {
    replicator.updateMembers(core.membership(), false);
    replicator.persistedSelf(core.log().persisted());
    append(LogEntry.Kind.NORMAL, List.of(Bytes.EMPTY));
    leaveJointIfDue();
  }

  @Override
  void tick() {
    electionElapsed++;
    transferElapsed++;
    heartbeatElapsed++;
    if (!checkQuorum() || !checkTransfer()) {
      return;
    }
    if (heartbeatElapsed >= core.config().heartbeatTicks()) {
      heartbeatElapsed = 0;
      replicator.sendHeartbeats(reads.round());
    }
  }

  // Check-quorum: a member that was silent for an election timeout does not count (dissertation,
  // section 6.2).
  private boolean checkQuorum() {
    if (electionElapsed >= core.config().electionTicks()) {
      electionElapsed = 0;
      if (!core.quorum().reachedBy(replicator::isActive)) {
        core.becomeFollower(core.term(), HardState.NOBODY);
        return false;
      }
      replicator.resetActive();
    }
    return true;
  }

  // A leadership transfer fails after an election timeout (dissertation, section 3.10). It has a
  // timer of its own, so that repeated transfers do not postpone check-quorum.
  private boolean checkTransfer() {
    if (transferElapsed < core.config().electionTicks()) {
      Progress target = replicator.find(transferee);
      if (target != null) {
        // TimeoutNow may have been lost, or have arrived before the transferee could campaign.
        maybeSendTimeoutNow(target);
      }
      return true;
    }
    transferee = HardState.NOBODY;
    if (resigning) {
      core.becomeFollower(core.term(), HardState.NOBODY);
      return false;
    }
    return true;
  }

  @Override
  void flush() {
    proposeDeferred();
    if (hasCommittedInTerm() && reads.startRound(core.log().commit())) {
      if (core.quorum().isOnly(core.id())) {
        answerReads();
      } else {
        replicator.sendHeartbeats(reads.round());
      }
    }
    replicator.replicate();
  }

  @Override
  void persisted(HardState hard) {
    replicator.persistedSelf(core.log().persisted());
    maybeCommit();
  }

  @Override
  void applied() {
    proposals.freeTo(core.log().applied());
    leaveJointIfDue();
  }

  @Override
  void membershipChanged() {
    if (!core.quorum().contains(core.id())) {
      // This leader was removed or demoted, so another voter takes over (paper, end of section 6).
      Progress target = mostUpToDateVoter();
      if (target != null) {
        core.outbox().send(new Message.TimeoutNow(core.id(), target.id(), core.term()));
      }
      core.becomeFollower(core.term(), HardState.NOBODY);
      return;
    }
    // A new member counts as active, so that it has a whole election timeout to respond.
    replicator.updateMembers(core.membership(), true);
    if (!core.membership().voters().contains(transferee)) {
      transferee = HardState.NOBODY;
    }
    maybeCommit();
    confirmReads();
  }

  @Override
  ProposeResult propose(LogEntry.Kind kind, List<Bytes> payloads) {
    if (isTransferring()) {
      return ProposeResult.TRANSFERRING;
    }
    long bytes = sizeBytes(payloads);
    if (proposals.bytes() > 0 && bytes > proposals.freeBytes()) {
      return ProposeResult.TOO_MANY_BYTES;
    }
    if (kind == LogEntry.Kind.CONF_CHANGE) {
      for (Bytes payload : payloads) {
        ProposeResult error = checkConfChange(payload);
        if (error != ProposeResult.APPENDED) {
          return error;
        }
      }
    }
    append(kind, payloads);
    proposals.add(core.log().last(), bytes);
    return ProposeResult.APPENDED;
  }

  // One change at a time, and only from the applied membership: then any two memberships in use at
  // the same time have overlapping majorities (dissertation, section 4.1).
  private ProposeResult checkConfChange(Bytes payload) {
    if (core.log().hasUnappliedConfChange(core.log().last())) {
      return core.log().hasUnappliedConfChange(core.log().commit())
          ? ProposeResult.CHANGE_APPLYING
          : ProposeResult.CHANGE_PENDING;
    }
    try {
      Reconfiguration.apply(core.membership(), ConfChange.decode(payload));
      return ProposeResult.APPENDED;
    } catch (IllegalArgumentException e) {
      return ProposeResult.CHANGE_ILLEGAL;
    }
  }

  private void append(LogEntry.Kind kind, List<Bytes> payloads) {
    RaftLog log = core.log();
    Check.that(
        kind != LogEntry.Kind.CONF_CHANGE || !log.hasUnappliedConfChange(log.last()),
        "membership change %d overlaps an earlier one",
        log.last() + 1);
    for (Bytes payload : payloads) {
      log.add(new LogEntry(core.term(), log.last() + 1, kind, payload));
    }
  }

  private void leaveJointIfDue() {
    if (core.membership().isJoint() && !core.log().hasUnappliedConfChange(core.log().last())) {
      append(LogEntry.Kind.CONF_CHANGE, List.of(ConfChange.LEAVE_JOINT.encode()));
    }
  }

  // Only entries of the current term commit by counting replicas; earlier ones commit with them
  // (section 5.4.2).
  private void maybeCommit() {
    RaftLog log = core.log();
    long agreed = core.quorum().highestReached(matches);
    if (agreed > log.commit() && agreed <= log.last() && log.term(agreed) == core.term()) {
      log.commitAsLeader(agreed);
    }
  }

  // A leader knows the commit index only once an entry of its own term is committed (section 8).
  private boolean hasCommittedInTerm() {
    RaftLog log = core.log();
    return log.term(log.commit()) == core.term();
  }

  @Override
  boolean readIndex(long context) {
    return reads.add(core.id(), context);
  }

  private void confirmReads() {
    long round = reads.round();
    if (round == 0) {
      return;
    }
    long confirmed =
        core.quorum()
            .highestReached(id -> id == core.id() ? round : replicator.confirmedRoundOf(id));
    if (confirmed >= round) {
      answerReads();
    }
  }

  private void answerReads() {
    long index = reads.roundIndex();
    for (ReadIndexQueue.Read read : reads.finishRound()) {
      if (read.from() == core.id()) {
        core.outbox().addReadState(read.context(), index);
      } else {
        core.outbox()
            .send(new Message.ReadIndexReply(core.id(), read.from(), read.context(), index));
      }
    }
  }

  @Override
  boolean transfer(long target) {
    Progress progress = replicator.find(target);
    if (progress == null || target == core.id() || !core.membership().voters().contains(target)) {
      return false;
    }
    if (transferee == target) {
      return true;
    }
    if (!progress.isActive()) {
      // Proposals are refused during a transfer, so it must not wait for a member that is down.
      return false;
    }
    transferee = target;
    if (!resigning) {
      transferElapsed = 0;
    }
    maybeSendTimeoutNow(progress);
    return true;
  }

  /** Whether leadership is being handed over. */
  boolean isTransferring() {
    return transferee != HardState.NOBODY || resigning;
  }

  /**
   * Transfers leadership to the present transferee, else to the most up-to-date voter, and steps
   * down at once if there is none.
   */
  void resign() {
    if (resigning) {
      return;
    }
    Progress chosen = replicator.find(transferee);
    Progress target = chosen != null && chosen.isActive() ? chosen : mostUpToDateVoter();
    if (target == null || !transfer(target.id())) {
      core.becomeFollower(core.term(), HardState.NOBODY);
      return;
    }
    resigning = true;
  }

  // The active voter with the highest match index.
  private @Nullable Progress mostUpToDateVoter() {
    Progress best = null;
    for (Progress progress : replicator.all()) {
      if (progress.id() != core.id()
          && progress.isActive()
          && core.membership().voters().contains(progress.id())
          && (best == null || progress.match() > best.match())) {
        best = progress;
      }
    }
    return best;
  }

  private void maybeSendTimeoutNow(Progress progress) {
    if (progress.id() == transferee && progress.match() == core.log().last()) {
      core.outbox().send(new Message.TimeoutNow(core.id(), transferee, core.term()));
    }
  }

  @Override
  void appendReply(Message.AppendReply m) {
    Progress progress = replicator.find(m.from());
    if (progress == null) {
      return;
    }
    progress.markActive();
    RaftLog log = core.log();
    if (!m.success()) {
      progress.rejected(m.index(), log.findConflictByTerm(m.hintTerm(), m.hintIndex()));
    } else if (m.index() <= log.last() && progress.acknowledged(m.index(), log.first())) {
      maybeCommit();
      maybeSendTimeoutNow(progress);
    }
  }

  @Override
  void heartbeatReply(Message.HeartbeatReply m) {
    Progress progress = replicator.find(m.from());
    if (progress == null) {
      return;
    }
    progress.heartbeatAnswered(core.log().last());
    progress.confirmed(m.round());
    confirmReads();
  }

  @Override
  void propose(Message.Propose m) {
    long bytes = sizeBytes(m.payloads());
    if (deferred.isEmpty() || deferredBytes + bytes <= core.config().limits().proposalBytesMax()) {
      deferred.add(m);
      deferredBytes += bytes;
      proposeDeferred();
    }
  }

  private void proposeDeferred() {
    while (!deferred.isEmpty()) {
      Message.Propose next = deferred.element();
      if (propose(next.entryKind(), next.payloads()).isTemporary()) {
        return;
      }
      deferredBytes -= sizeBytes(deferred.remove().payloads());
    }
  }

  long deferredBytes() {
    return deferredBytes;
  }

  private static long sizeBytes(List<Bytes> payloads) {
    long bytes = 0;
    for (Bytes payload : payloads) {
      bytes += LogEntry.sizeBytes(payload);
    }
    return bytes;
  }

  // A member sends this only to the leader of its present term. So it had not voted for a later
  // leader when the read arrived there. If this leader and the sender are a quorum, no later leader
  // existed then, and no round of heartbeats is needed (dissertation, section 6.4).
  @Override
  void readIndex(Message.ReadIndex m) {
    if (hasCommittedInTerm() && core.quorum().reachedBy(id -> id == core.id() || id == m.from())) {
      long index = core.log().commit();
      core.outbox().send(new Message.ReadIndexReply(core.id(), m.from(), m.context(), index));
    } else {
      reads.add(m.from(), m.context());
    }
  }

  @Override
  void transferLeader(Message.TransferLeader m) {
    transfer(m.target());
  }

  @Override
  void append(Message.Append m) {
    refuseSecondLeader(m);
  }

  @Override
  void commit(Message.Commit m) {
    refuseSecondLeader(m);
  }

  @Override
  void heartbeat(Message.Heartbeat m) {
    refuseSecondLeader(m);
  }

  @Override
  void installSnapshot(Message.InstallSnapshot m) {
    refuseSecondLeader(m);
  }

  private void refuseSecondLeader(Message m) {
    throw new IllegalStateException(
        "members " + core.id() + " and " + m.from() + " both lead term " + m.term());
  }

  /** Messages to {@code id} are probably lost. */
  void unreachable(long id) {
    Progress progress = replicator.find(id);
    if (progress != null) {
      progress.unreachable();
    }
  }

  /** A snapshot transfer to {@code id} ended. */
  void snapshotEnded(long id, boolean arrived) {
    Progress progress = replicator.find(id);
    if (progress != null) {
      progress.snapshotEnded(arrived);
    }
  }

  /** The progress of all members, in the order of their ids. */
  void forget(long member) {
    replicator.forget(member);
  }

  List<Progress> progress() {
    return List.of(replicator.all());
  }
}
