package io.quorate.core.raft;

import io.quorate.base.Bytes;
import java.util.List;

/**
 * The behaviour of a member in one role. This base class does what all roles do: it votes, and
 * forwards requests to the leader. It ignores all other messages.
 */
abstract class RaftRole implements Message.Visitor {
  final RaftCore core;

  RaftRole(RaftCore core) {
    this.core = core;
  }

  abstract RoleKind kind();

  /** Advances time by one tick. */
  abstract void tick();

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
  @Override
  public void preVote(Message.PreVote m) {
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
  @Override
  public void vote(Message.Vote m) {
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

  @Override
  public void preVoteReply(Message.PreVoteReply m) {}

  @Override
  public void voteReply(Message.VoteReply m) {}

  @Override
  public void append(Message.Append m) {}

  @Override
  public void appendReply(Message.AppendReply m) {}

  @Override
  public void commit(Message.Commit m) {}

  @Override
  public void heartbeat(Message.Heartbeat m) {}

  @Override
  public void heartbeatReply(Message.HeartbeatReply m) {}

  @Override
  public void installSnapshot(Message.InstallSnapshot m) {}

  @Override
  public void timeoutNow(Message.TimeoutNow m) {}

  // A forwarded request is not forwarded again: two members that take each other for the leader
  // would send it back and forth. Its sender times out and retries.
  @Override
  public void propose(Message.Propose m) {}

  @Override
  public void readIndex(Message.ReadIndex m) {}

  @Override
  public void readIndexReply(Message.ReadIndexReply m) {
    core.history().checkReadIndex(m);
    core.outbox().addReadState(m.context(), m.index());
  }

  @Override
  public void transferLeader(Message.TransferLeader m) {}
}
