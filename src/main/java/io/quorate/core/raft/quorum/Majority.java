package io.quorate.core.raft.quorum;

import java.util.Arrays;
import java.util.SortedSet;
import java.util.function.LongUnaryOperator;

/**
 * The majority of a set of members. An empty set agrees with everything, so that the missing half
 * of a joint quorum never prevents a decision. Not thread-safe: it reuses a scratch array, since a
 * leader counts at every response.
 */
public final class Majority {
  private final long[] ids;
  private final long[] scratch;

  /** The majority of {@code members}. */
  public Majority(SortedSet<Long> members) {
    this.ids = members.stream().mapToLong(Long::longValue).toArray();
    this.scratch = new long[ids.length];
  }

  /**
   * The highest value that a majority has reached, where {@code reached} gives the value of each
   * member; {@link Long#MAX_VALUE} when there are no members.
   */
  public long highestReached(LongUnaryOperator reached) {
    int n = ids.length;
    if (n == 0) {
      return Long.MAX_VALUE;
    }
    for (int i = 0; i < n; i++) {
      scratch[i] = reached.applyAsLong(ids[i]);
    }
    Arrays.sort(scratch);
    // In ascending order, this number and the n/2 above it belong to n/2 + 1 members: a majority.
    return scratch[n - (n / 2 + 1)];
  }

  /** The state of an election among these members. */
  public VoteResult tally(Ballots ballots) {
    int granted = 0;
    int missing = 0;
    for (long id : ids) {
      switch (ballots.of(id)) {
        case GRANTED -> granted++;
        case MISSING -> missing++;
        case REFUSED -> {}
      }
    }
    int needed = ids.length == 0 ? 0 : ids.length / 2 + 1;
    if (granted >= needed) {
      return VoteResult.WON;
    }
    return granted + missing >= needed ? VoteResult.PENDING : VoteResult.LOST;
  }

  /** Whether {@code id} is the only member. */
  public boolean isOnly(long id) {
    return ids.length == 1 && ids[0] == id;
  }

  /** Whether there are no members. */
  public boolean isEmpty() {
    return ids.length == 0;
  }

  /** Whether {@code id} is a member. */
  public boolean contains(long id) {
    return Arrays.binarySearch(ids, id) >= 0;
  }

  /** The votes of an election. */
  @FunctionalInterface
  public interface Ballots {
    /** The vote of the member {@code id}. */
    Ballot of(long id);
  }

  /** The vote of one member. */
  public enum Ballot {
    /** No response yet. */
    MISSING,
    /** Granted. */
    GRANTED,
    /** Refused. */
    REFUSED
  }
}
