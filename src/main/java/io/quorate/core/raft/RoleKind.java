package io.quorate.core.raft;

/**
 * The roles of a member (Raft paper, figure 4; dissertation, section 9.6 for the pre-candidate).
 */
public enum RoleKind {
  /** Follows a leader, or waits for one. */
  FOLLOWER,
  /** Runs a pre-vote, without having raised its term. */
  PRE_CANDIDATE,
  /** Requests votes. */
  CANDIDATE,
  /** Leads its term. */
  LEADER
}
