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
  /** Refused: an earlier membership change is not committed yet. */
  CHANGE_PENDING,
  /** Refused: an earlier membership change is committed, but not applied here yet. */
  CHANGE_APPLYING,
  /** Refused: the present membership does not allow the change. */
  CHANGE_ILLEGAL;

  /**
   * Whether the proposal should wait and be made again. One that is concurrent with another
   * membership change must not, because its safety was checked without that change.
   */
  public boolean isTemporary() {
    return this == TRANSFERRING || this == TOO_MANY_BYTES || this == CHANGE_APPLYING;
  }

  /** Whether the proposal may still commit. */
  public boolean accepted() {
    return this == APPENDED || this == FORWARDED;
  }
}
