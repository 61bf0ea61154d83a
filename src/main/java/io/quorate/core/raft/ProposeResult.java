package io.quorate.core.raft;

/** The result of a proposal. Only {@link #APPENDED} and {@link #FORWARDED} may commit. */
public enum ProposeResult {
  /** This leader has appended it to its log. */
  APPENDED,
  /** It was sent to the leader, which may lose or refuse it without a response. */
  FORWARDED,
  /** Refused: no leader is known here. */
  NO_LEADER,
  /** Refused: a leadership transfer is in progress. */
  TRANSFERRING,
  /** Refused: too many proposed bytes are not applied yet. */
  TOO_MANY_BYTES,
  /** Refused: an earlier membership change is not applied yet. */
  CHANGE_PENDING,
  /** Refused: the present membership does not allow the change. */
  CHANGE_ILLEGAL;

  /** Whether the proposal may still commit. */
  public boolean accepted() {
    return this == APPENDED || this == FORWARDED;
  }
}
