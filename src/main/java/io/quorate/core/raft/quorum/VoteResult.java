package io.quorate.core.raft.quorum;

/** The state of an election. */
public enum VoteResult {
  /** Undecided: the missing votes can still make a majority. */
  PENDING,
  /** A majority granted its vote. */
  WON,
  /** So many members refused that a majority is impossible. */
  LOST
}
