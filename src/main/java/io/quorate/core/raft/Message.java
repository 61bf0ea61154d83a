package io.quorate.core.raft;

import io.quorate.base.Bytes;
import java.util.List;

/**
 * A message between members. Immutable. Messages may be lost, duplicated and reordered without harm
 * to safety, but never altered.
 *
 * <p>{@link #term} is the sender's term, with two exceptions: a pre-vote is requested and granted
 * for the term that the election would start, and forwarded requests that are valid in any term
 * carry 0.
 */
public sealed interface Message {
  /** The id of the sending member. */
  long from();

  /** The id of the receiving member. */
  long to();

  /** The term, see above. */
  long term();

  /** A message that only a leader sends. */
  sealed interface FromLeader extends Message {}

  /**
   * A pre-vote request: would the receiver vote for the sender in {@code term} (dissertation,
   * section 9.6)?
   *
   * @param log the sender's log, see {@link Vote}
   */
  record PreVote(long from, long to, long term, LogPosition log) implements Message {}

  /**
   * The response to a pre-vote request.
   *
   * @param granted whether the sender would vote for the receiver; then {@code term} is the
   *     requested one
   * @param commit the sender's commit index, see {@link VoteReply}
   * @param commitTerm the term of the entry there
   */
  record PreVoteReply(long from, long to, long term, boolean granted, long commit, long commitTerm)
      implements Message {}

  /**
   * A vote request (RequestVote of the Raft paper, section 5.2).
   *
   * @param log the last entry of the sender's log (section 5.4.1) and its commit index. A member
   *     that does not know yet that it became a voter never campaigns, but may have the only log
   *     that can win: the commit index tells it. This is safe, since index and term identify an
   *     entry
   * @param transfer whether the leader requested this election to transfer its leadership, so that
   *     members vote although they hear from it (dissertation, section 4.2.3)
   */
  record Vote(long from, long to, long term, LogPosition log, boolean transfer)
      implements Message {}

  /**
   * The response to a vote request.
   *
   * @param granted whether the sender voted for the receiver
   * @param commit the sender's commit index. A candidate that does not know yet that a removal is
   *     committed may need the vote of the removed member, which refuses because its log is longer:
   *     the commit index tells the candidate. This is safe, since index and term identify an entry
   * @param commitTerm the term of the entry there
   */
  record VoteReply(long from, long to, long term, boolean granted, long commit, long commitTerm)
      implements Message {}

  /**
   * An append (AppendEntries of the Raft paper, section 5.3).
   *
   * @param prevIndex the index before the first entry
   * @param prevTerm the term of the entry there
   * @param commit the leader's commit index
   * @param entries from {@code prevIndex + 1} on without gaps; may be empty
   */
  record Append(
      long from,
      long to,
      long term,
      long prevIndex,
      long prevTerm,
      long commit,
      List<LogEntry> entries)
      implements FromLeader {}

  /**
   * The response to an append or a snapshot.
   *
   * @param index on success, the index up to which the sender's durable log matches the leader's;
   *     otherwise the {@code prevIndex} that did not match
   * @param success whether the logs matched
   * @param hintIndex after a mismatch, the highest index at which the logs can still match
   * @param hintTerm after a mismatch, the sender's term at {@code hintIndex}
   */
  record AppendReply(
      long from, long to, long term, long index, boolean success, long hintIndex, long hintTerm)
      implements Message {}

  /**
   * A new commit index. It replaces an empty append, but needs no response: if it is lost, a
   * heartbeat repeats it.
   *
   * @param index the leader's commit index, at most the last entry sent
   * @param entryTerm the term of the entry there; a receiver whose log has another term there
   *     ignores the message
   */
  record Commit(long from, long to, long term, long index, long entryTerm) implements FromLeader {}

  /**
   * A heartbeat of the leader.
   *
   * @param commit the leader's commit index, at most the receiver's match index
   * @param round the ReadIndex round that the response confirms; 0 for none
   */
  record Heartbeat(long from, long to, long term, long commit, long round) implements FromLeader {}

  /**
   * The response to a heartbeat.
   *
   * @param round the round of the heartbeat
   */
  record HeartbeatReply(long from, long to, long term, long round) implements Message {}

  /**
   * A snapshot (Raft paper, section 7). From a leader's core it asks the owner to send a snapshot;
   * to a follower's core it reports that the content of a snapshot has arrived. The owner may send
   * a snapshot with another {@code meta}, as long as the leader's log still holds every entry after
   * it.
   *
   * @param meta the newest snapshot that the leader could send
   */
  record InstallSnapshot(long from, long to, long term, SnapshotMeta meta) implements FromLeader {}

  /** Tells the receiver to campaign at once (dissertation, section 3.10). */
  record TimeoutNow(long from, long to, long term) implements Message {}

  /**
   * A proposal, forwarded to the leader of {@code term}. No other leader accepts it, so it becomes
   * an entry of that term or none; see {@link ProposalTerm}.
   *
   * @param entryKind what the payloads are
   * @param payloads one for each entry, at least one
   */
  record Propose(long from, long to, long term, LogEntry.Kind entryKind, List<Bytes> payloads)
      implements Message {}

  /**
   * A ReadIndex request, forwarded to the leader by a follower. It confirms the leader just like a
   * response to a heartbeat that was sent after the read arrived.
   *
   * @param context the number that identifies the read in the response
   */
  record ReadIndex(long from, long to, long context) implements Message {
    @Override
    public long term() {
      return 0;
    }
  }

  /**
   * The response to a ReadIndex request. It stays valid in later terms.
   *
   * @param context the number of the request
   * @param index the index to apply before the read is served
   */
  record ReadIndexReply(long from, long to, long context, long index) implements Message {
    @Override
    public long term() {
      return 0;
    }
  }

  /**
   * A request for a leadership transfer, forwarded to the leader.
   *
   * @param target the transferee
   */
  record TransferLeader(long from, long to, long target) implements Message {
    @Override
    public long term() {
      return 0;
    }
  }
}
