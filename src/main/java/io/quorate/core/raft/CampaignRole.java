package io.quorate.core.raft;

import io.quorate.core.raft.quorum.Majority.Ballot;
import io.quorate.core.raft.quorum.VoteResult;
import java.util.TreeMap;

/**
 * The common part of {@link CandidateRole} and {@link PreCandidateRole}: counts votes, and returns
 * to follower when a leader appears.
 */
abstract class CampaignRole extends RaftRole {
  private final TreeMap<Long, Ballot> ballots = new TreeMap<>();

  CampaignRole(RaftCore core) {
    super(core);
  }

  /** A quorum granted its vote. */
  abstract void won();

  /**
   * Whether a voter with this commit index can follow this member. It cannot if the two have
   * committed different histories, although this log may look more up to date.
   */
  boolean canLead(long commit, long commitTerm) {
    return !core.log().contradicts(commit, commitTerm);
  }

  /** Records a vote; only the first one of each member counts. */
  void recordVote(long from, boolean granted) {
    ballots.putIfAbsent(from, granted ? Ballot.GRANTED : Ballot.REFUSED);
    VoteResult result = core.quorum().tally(id -> ballots.getOrDefault(id, Ballot.MISSING));
    if (result == VoteResult.WON) {
      won();
    } else if (result == VoteResult.LOST) {
      core.becomeFollower(core.term(), HardState.NOBODY);
    }
  }

  /**
   * Ends the campaign if the new commit index covers an unapplied membership change, which must be
   * applied first.
   */
  @Override
  boolean learnCommit(long commit, long commitTerm) {
    RaftLog log = core.log();
    if (log.matches(commit, commitTerm) && log.commitTo(commit)) {
      if (log.hasUnappliedConfChange(commit)) {
        core.becomeFollower(core.term(), HardState.NOBODY);
        return false;
      }
    }
    return true;
  }

  @Override
  void tick() {
    if (core.electionTimeoutPassed()) {
      core.campaign();
    }
  }

  @Override
  void append(Message.Append m) {
    followLeader(m);
  }

  @Override
  void heartbeat(Message.Heartbeat m) {
    followLeader(m);
  }

  @Override
  void installSnapshot(Message.InstallSnapshot m) {
    followLeader(m);
  }

  private void followLeader(Message m) {
    core.becomeFollower(core.term(), m.from());
    core.role().receive(m);
  }
}
