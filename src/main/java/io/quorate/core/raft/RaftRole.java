package io.quorate.core.raft;

import io.quorate.base.Bytes;
import java.util.List;

/**
 * The behaviour of a member in one role. This base class does what all roles do: it votes, and
 * forwards requests to the leader. It ignores all other messages.
 */
abstract class RaftRole {
  final RaftCore core;

  RaftRole(RaftCore core) {
    this.core = core;
  }

  abstract RoleKind kind();

  /** Advances time by one tick. */
  abstract void tick();

  /** Handles a message that has passed the checks of its term. */
  final void receive(Message message) {
    switch (message) {
      case Message.Append m -> append(m);
      case Message.AppendReply m -> appendReply(m);
      case Message.Commit m -> commit(m);
      case Message.Heartbeat m -> heartbeat(m);
      case Message.HeartbeatReply m -> heartbeatReply(m);
      case Message.Propose m -> propose(m);
      case Message.ReadIndex m -> readIndex(m);
      case Message.ReadIndexReply m -> readIndexReply(m);
      case Message.PreVote m -> preVote(m);
      case Message.PreVoteReply m -> preVoteReply(m);
      case Message.Vote m -> vote(m);
      case Message.VoteReply m -> voteReply(m);
      case Message.InstallSnapshot m -> installSnapshot(m);
      case Message.TimeoutNow m -> timeoutNow(m);
      case Message.TransferLeader m -> transferLeader(m);
    }
  }

  /** Adds output right before {@link RaftCore#ready} returns it. */
  void flush() {}

  /** {@code hard} is durable, and the log up to its persisted index. */
  void persisted(HardState hard) {}

  /** The applied index has advanced. */
  void applied() {}

  /** The membership has changed. */
  void membershipChanged() {}

  /**
   * Adopts the commit index of another member if this log has the same entry there. Returns whether
   * this role continues.
   */
  boolean learnCommit(long commit, long commitTerm) {
    RaftLog log = core.log();
    if (log.matches(commit, commitTerm)) {
      log.commitTo(commit);
    }
    return true;
  }

  ProposeResult propose(LogEntry.Kind kind, List<Bytes> payloads) {
    if (core.leader() == HardState.NOBODY) {
      return ProposeResult.NO_LEADER;
    }
    core.outbox().send(new Message.Propose(core.id(), core.leader(), core.term(), kind, payloads));
    return ProposeResult.FORWARDED;
  }

  boolean readIndex(long context) {
    if (core.leader() == HardState.NOBODY) {
      return false;
    }
    core.history().readForwarded(context, core.term());
    core.outbox().send(new Message.ReadIndex(core.id(), core.leader(), context));
    return true;
  }

  boolean transfer(long target) {
    if (core.leader() == HardState.NOBODY) {
      return false;
    }
    core.outbox().send(new Message.TransferLeader(core.id(), core.leader(), target));
    return true;
  }

  /**
   * Answers whether this member would grant its vote. It neither changes its term nor records a
   * vote (dissertation, section 9.6). A refusal carries at least the present term of the sender:
   * the sender would drop it as stale otherwise, and with it the commit index that it may need.
   */
  void preVote(Message.PreVote m) {
    learnCommit(m.log().commit(), m.log().commitTerm());
    boolean free = m.term() > core.term() || core.mayVoteFor(m.from());
    boolean granted = free && core.log().isUpToDate(m.log().lastIndex(), m.log().lastTerm());
    long term = granted ? m.term() : Math.max(core.term(), m.term() - 1);
    LogPosition log = core.log().position();
    core.outbox()
        .send(
            new Message.PreVoteReply(
                core.id(), m.from(), term, granted, log.commit(), log.commitTerm()));
  }

  /**
   * Votes by the rules of the Raft paper, sections 5.2 and 5.4.1. The response waits until the vote
   * is durable.
   */
  void vote(Message.Vote m) {
    learnCommit(m.log().commit(), m.log().commitTerm());
    boolean granted =
        core.mayVoteFor(m.from()) && core.log().isUpToDate(m.log().lastIndex(), m.log().lastTerm());
    if (granted) {
      core.voteFor(m.from());
    }
    LogPosition log = core.log().position();
    core.outbox()
        .sendAfterPersist(
            new Message.VoteReply(
                core.id(), m.from(), core.term(), granted, log.commit(), log.commitTerm()));
  }

  void preVoteReply(Message.PreVoteReply m) {}

  void voteReply(Message.VoteReply m) {}

  void append(Message.Append m) {}

  void appendReply(Message.AppendReply m) {}

  void commit(Message.Commit m) {}

  void heartbeat(Message.Heartbeat m) {}

  void heartbeatReply(Message.HeartbeatReply m) {}

  void installSnapshot(Message.InstallSnapshot m) {}

  void timeoutNow(Message.TimeoutNow m) {}

  // A forwarded request is not forwarded again: two members that take each other for the leader
  // would send it back and forth. Its sender times out and retries.
  void propose(Message.Propose m) {}

  void readIndex(Message.ReadIndex m) {}

  void readIndexReply(Message.ReadIndexReply m) {
    core.history().checkReadIndex(m);
    core.outbox().addReadState(m.context(), m.index());
  }

  void transferLeader(Message.TransferLeader m) {}
}
