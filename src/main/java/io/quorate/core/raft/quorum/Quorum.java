package io.quorate.core.raft.quorum;

import java.util.SortedSet;
import java.util.function.LongPredicate;
import java.util.function.LongUnaryOperator;

/**
 * The quorum of a membership: a majority of the voters and, in a joint configuration, also a
 * majority of the outgoing voters (Raft paper, section 6). Not thread-safe.
 */
public final class Quorum {
  private final Majority voters;
  private final Majority outgoing;

  /** The quorum of {@code voters} and, unless empty, {@code outgoing}. */
  public Quorum(SortedSet<Long> voters, SortedSet<Long> outgoing) {
    this.voters = new Majority(voters);
    this.outgoing = new Majority(outgoing);
  }

  /** The highest value that a quorum has reached; {@link Long#MAX_VALUE} without any voter. */
  public long highestReached(LongUnaryOperator reached) {
    return Math.min(voters.highestReached(reached), outgoing.highestReached(reached));
  }

  /** The state of an election: won with both majorities, lost when either is impossible. */
  public VoteResult tally(Majority.Ballots ballots) {
    VoteResult one = voters.tally(ballots);
    VoteResult other = outgoing.tally(ballots);
    if (one == other) {
      return one;
    }
    return one == VoteResult.LOST || other == VoteResult.LOST
        ? VoteResult.LOST
        : VoteResult.PENDING;
  }

  /** Whether the members that match {@code present} are a quorum. */
  public boolean reachedBy(LongPredicate present) {
    return highestReached(id -> present.test(id) ? 1 : 0) >= 1;
  }

  /** Whether {@code id} is the sole voter. */
  public boolean isOnly(long id) {
    return voters.isOnly(id) && (outgoing.isEmpty() || outgoing.isOnly(id));
  }

  /** Whether {@code id} votes. */
  public boolean contains(long id) {
    return voters.contains(id) || outgoing.contains(id);
  }
}
