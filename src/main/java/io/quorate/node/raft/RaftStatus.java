package io.quorate.node.raft;

import io.quorate.core.raft.HardState;
import io.quorate.core.raft.RoleKind;

/**
 * The state of the Raft group as this member sees it.
 *
 * @param role its role
 * @param leader the leader's id, or {@link HardState#NOBODY}
 * @param term the term
 * @param commit the commit index
 * @param applied the applied index
 * @param termBegin the index of the first entry of the last term that this member led
 * @param condition its condition
 */
public record RaftStatus(
    RoleKind role,
    long leader,
    long term,
    long commit,
    long applied,
    long termBegin,
    Condition condition) {
  /** The condition of a member. */
  public enum Condition {
    /** Its log holds only the bootstrap entry: it has neither voted nor acknowledged an entry. */
    EMPTY,
    /** It takes part in consensus. */
    HEALTHY,
    /** Its disk, its state machine or its ticks are an election time-out late. */
    STALLED
  }

  /** The status before the log is recovered. */
  public static final RaftStatus NONE =
      new RaftStatus(RoleKind.FOLLOWER, HardState.NOBODY, 0, 0, 0, 0, Condition.HEALTHY);
}
