package io.quorate.core.raft;

/**
 * A follower: takes entries from the leader of its term, or waits for a leader (Raft paper, section
 * 5.2).
 */
final class FollowerRole extends RaftRole {
  /** What the leader knows this member to have acknowledged, at least. */
  private long acknowledged;

  FollowerRole(RaftCore core) {
    super(core);
  }

  @Override
  RoleKind kind() {
    return RoleKind.FOLLOWER;
  }

  @Override
  void tick() {
    if (core.electionTimeoutPassed()) {
      core.campaign();
    }
  }

  @Override
  void append(Message.Append m) {
    core.follow(m.from());
    RaftLog log = core.log();
    if (m.prevIndex() < log.commit()) {
      // The HistoryGuard has compared the message with the committed entries.
      accept(m.from(), log.commit());
    } else if (log.matches(m.prevIndex(), m.prevTerm())) {
      if (!m.entries().isEmpty() && !log.makeRoom(core.config().limits().proposalBytesMax())) {
        // The leader sends them again, as after a lost message.
        return;
      }
      long last = m.prevIndex() + m.entries().size();
      log.merge(m.entries());
      log.commitTo(Math.min(m.commit(), last));
      accept(m.from(), last);
    } else if (m.prevIndex() <= acknowledged) {
      throw DivergedLogException.behind(m.prevIndex());
    } else {
      reject(m);
    }
  }

  // Hints at the highest index at which the logs can still match: above it this log has terms that
  // the leader's entries there cannot have (paper, end of section 5.3).
  private void reject(Message.Append m) {
    RaftLog log = core.log();
    long hint = log.findConflictByTerm(m.prevTerm(), Math.min(m.prevIndex(), log.last()));
    core.outbox()
        .sendAfterPersist(
            new Message.AppendReply(
                core.id(), m.from(), core.term(), m.prevIndex(), false, hint, log.term(hint)));
  }

  private void accept(long to, long index) {
    core.outbox()
        .sendAfterPersist(new Message.AppendReply(core.id(), to, core.term(), index, true, 0, 0));
  }

  @Override
  void commit(Message.Commit m) {
    core.follow(m.from());
    if (core.log().matches(m.index(), m.entryTerm())) {
      core.log().commitTo(m.index());
    }
  }

  @Override
  void heartbeat(Message.Heartbeat m) {
    core.follow(m.from());
    RaftLog log = core.log();
    if (core.isJustResumed() && m.commit() > log.last()) {
      return;
    }
    // The leader never sends more than what this member acknowledged in this term.
    acknowledged = Math.max(acknowledged, m.commit());
    if (acknowledged > log.last()) {
      throw DivergedLogException.behind(acknowledged);
    }
    // An older copy of the log may have other entries there. Otherwise an append is due anyway.
    if (log.lastTerm() == m.term()) {
      log.commitTo(m.commit());
    }
    core.outbox().send(new Message.HeartbeatReply(core.id(), m.from(), core.term(), m.round()));
  }

  @Override
  void installSnapshot(Message.InstallSnapshot m) {
    core.follow(m.from());
    SnapshotMeta meta = m.meta();
    RaftLog log = core.log();
    if (meta.index() > log.commit()) {
      if (log.matches(meta.index(), meta.term())) {
        // The log already has every entry of the snapshot; only the commit index is new.
        log.commitTo(meta.index());
      } else {
        log.restore(meta);
        core.endRepair();
        core.changeMembership(meta.index(), meta.membership());
      }
    }
    accept(m.from(), log.commit());
  }

  @Override
  void timeoutNow(Message.TimeoutNow m) {
    core.campaignForTransfer();
  }
}
