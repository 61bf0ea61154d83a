package io.quorate.core.raft;

/** A candidate: requests votes in a new term (Raft paper, section 5.2). */
final class CandidateRole extends CampaignRole {
  private final boolean transfer;

  CandidateRole(RaftCore core, boolean transfer) {
    super(core);
    this.transfer = transfer;
  }

  @Override
  RoleKind kind() {
    return RoleKind.CANDIDATE;
  }

  /**
   * Sends the vote requests once the log is durable. If a request left earlier, the candidate could
   * crash, lose its newest entries, campaign again in the same term with a shorter log, and count a
   * vote that was granted to the longer one.
   */
  void start() {
    LogPosition log = core.log().position();
    core.sendToVoters(to ->
        core.outbox()
            .sendAfterPersist(new Message.Vote(core.id(), to, core.term(), log, transfer)));
  }

  /** Its own vote counts once it is durable. */
  @Override
  void persisted(HardState hard) {
    if (hard.term() == core.term() && hard.vote() == core.id()) {
      recordVote(core.id(), true);
    }
  }

  @Override
  void won() {
    core.becomeLeader();
  }

  @Override
  void voteReply(Message.VoteReply m) {
    if (learnCommit(m.commit(), m.commitTerm())) {
      recordVote(m.from(), m.granted() && canLead(m.commit(), m.commitTerm()));
    }
  }
}
