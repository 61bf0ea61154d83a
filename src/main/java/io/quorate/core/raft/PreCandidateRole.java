package io.quorate.core.raft;

/**
 * A pre-candidate: asks whether it would win an election before it raises its term (dissertation,
 * section 9.6).
 */
final class PreCandidateRole extends CampaignRole {
  PreCandidateRole(RaftCore core) {
    super(core);
  }

  @Override
  RoleKind kind() {
    return RoleKind.PRE_CANDIDATE;
  }

  void start() {
    LogPosition log = core.log().position();
    core.sendToVoters(
        to -> core.outbox().send(new Message.PreVote(core.id(), to, core.term() + 1, log)));
    recordVote(core.id(), true);
  }

  @Override
  void won() {
    core.becomeCandidate(false);
  }

  @Override
  void preVoteReply(Message.PreVoteReply m) {
    // A granted pre-vote carries the requested term; an older one answers an earlier request.
    if (learnCommit(m.commit(), m.commitTerm()) && (!m.granted() || m.term() == core.term() + 1)) {
      recordVote(m.from(), m.granted() && canLead(m.commit(), m.commitTerm()));
    }
  }
}
