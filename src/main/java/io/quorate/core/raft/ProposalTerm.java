package io.quorate.core.raft;

import io.quorate.base.Check;

/**
 * The term in which a member handed a proposal to a leader, which tells when the proposal is lost.
 * A leader appends a proposal in the term that the proposal names, or not at all ({@link
 * Message.Propose}), and the terms of committed entries never decrease. So once a member has
 * applied an entry of a later term, a proposal that it has not applied can never commit, and may be
 * proposed again without being applied twice.
 *
 * <p>Thread-safe: proposals may be made on one thread and applied on another.
 */
public final class ProposalTerm {
  private static final long NOT_PROPOSED = 0;

  /** Later than every applied term, so that the proposal never counts as lost. */
  private static final long UNKNOWN = Long.MAX_VALUE;

  private volatile long term = NOT_PROPOSED;

  /**
   * Notes that the proposal is about to go to the leader of {@code leaderTerm}, which is positive.
   */
  public void proposed(long leaderTerm) {
    long earlier = term;
    // UNKNOWN remains if markUnknown has raced with a refusal.
    Check.that(
        earlier == NOT_PROPOSED || earlier == UNKNOWN,
        "a proposal of term %d is repeated in term %d, and could be applied twice",
        earlier,
        leaderTerm);
    term = leaderTerm;
  }

  /** Notes that the proposal is in no log and in no message: it was refused or lost. */
  public void notProposed() {
    term = NOT_PROPOSED;
  }

  /**
   * Notes that a snapshot has replaced the state machine. The snapshot may contain the proposal,
   * whose outcome therefore stays unknown.
   */
  public void markUnknown() {
    if (term != NOT_PROPOSED) {
      term = UNKNOWN;
    }
  }

  /** Whether the proposal is lost, given the term of the last applied entry. */
  public boolean isLost(long applied) {
    // Read once: a proposal that is refused in between would count as lost, and be queued twice.
    long proposed = term;
    return proposed != NOT_PROPOSED && proposed < applied;
  }
}
