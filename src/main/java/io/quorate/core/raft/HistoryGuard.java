package io.quorate.core.raft;

/**
 * Recognizes a leader whose log lacks entries that this member knows to be committed. Raft rules
 * that out for an elected leader, but only while no disk returns to an earlier state.
 *
 * <p>The member then disputes the leader's term: it ignores that leader, so that it neither
 * acknowledges nor serves another history. That proves nothing yet about which of the two the
 * cluster has. If the leader needs this member for its quorum, it steps down. Otherwise the owner
 * finds out with {@link RaftCore#lacks}.
 *
 * <p>Two histories can also use the same term at the same index. Only their digests differ then.
 */
final class HistoryGuard {
  /**
   * A dispute ends after this many election timeouts. The leader may have compacted the entries
   * that would decide it, and then sends a snapshot. That, or its next append, renews the dispute.
   */
  static final int DISPUTE_TIMEOUTS = 20;

  private final RaftLog log;
  private final int disputeTicks;
  private int ticksLeft;
  private long disputedTerm;
  private long readContext;
  private long readIndexMin;

  HistoryGuard(RaftLog log, int electionTicks) {
    this.log = log;
    this.disputeTicks = DISPUTE_TIMEOUTS * electionTicks;
  }

  void tick() {
    ticksLeft = Math.max(0, ticksLeft - 1);
  }

  /** Whether to ignore {@code m}, which comes from the leader of the current term. */
  boolean disputes(Message.FromLeader m) {
    if (contradicts(m)) {
      dispute(m.term());
    }
    return m.term() == disputedTerm && ticksLeft > 0;
  }

  void dispute(long term) {
    disputedTerm = term;
    ticksLeft = disputeTicks;
  }

  private boolean contradicts(Message.FromLeader m) {
    return switch (m) {
      case Message.Append append -> contradictsCommitted(append);
      case Message.Commit commit -> log.contradicts(commit.index(), commit.entryTerm());
      case Message.Heartbeat _ -> false;
      case Message.InstallSnapshot snapshot ->
          log.contradicts(snapshot.meta().index(), snapshot.meta().term());
    };
  }

  private boolean contradictsCommitted(Message.Append append) {
    // If the last of the committed entries matches, so do those before it.
    long committed = Math.min(log.commit() - append.prevIndex(), append.entries().size());
    if (committed <= 0) {
      return log.contradicts(append.prevIndex(), append.prevTerm());
    }
    LogEntry entry = append.entries().get((int) committed - 1);
    return log.contradicts(entry.index(), entry.term());
  }

  /**
   * A read is forwarded to the leader of {@code term}. The read index covers all that is committed
   * now, and an entry of that term. A repeated request may get the response to the first one.
   */
  void readForwarded(long context, long term) {
    if (context != readContext) {
      readContext = context;
      readIndexMin = log.commit() + (log.term(log.commit()) == term ? 0 : 1);
    }
  }

  /**
   * Only a leader that has committed in its term answers a read, so a majority shares its log.
   *
   * @throws DivergedLogException if the read index is lower than this member's log allows
   */
  void checkReadIndex(Message.ReadIndexReply reply) {
    if (reply.context() == readContext && reply.index() < readIndexMin) {
      throw DivergedLogException.ahead(log.position());
    }
  }
}
