package io.quorate.core.raft;

import io.quorate.base.Check;

/**
 * The settings of one {@link RaftCore}.
 *
 * @param id this member's id, not {@link HardState#NOBODY}
 * @param electionTicks ticks without a leader after which a follower campaigns (randomized up to
 *     twice as many); greater than {@code heartbeatTicks}
 * @param heartbeatTicks ticks between two heartbeats of a leader, at least 1
 * @param preVote whether a pre-vote precedes each election (dissertation, section 9.6)
 * @param limits the limits
 */
public record RaftConfig(
    long id, int electionTicks, int heartbeatTicks, boolean preVote, Limits limits) {

  /** Checks the settings against each other. */
  public RaftConfig {
    Check.that(id != HardState.NOBODY, "member id %d means no member", id);
    Check.that(heartbeatTicks > 0, "heartbeat ticks %d are not positive", heartbeatTicks);
    Check.that(
        electionTicks > heartbeatTicks,
        "election ticks %d are not above heartbeat ticks %d",
        electionTicks,
        heartbeatTicks);
  }

  /** The settings with etcd's timing: an election timeout is ten heartbeats. */
  public static RaftConfig of(long id) {
    return new RaftConfig(id, 10, 1, true, Limits.DEFAULT);
  }

  /**
   * Limits. Bytes are counted by {@link LogEntry#sizeBytes}; a single entry above a limit still
   * passes, alone.
   *
   * @param appendBytesMax bytes of entries in one append message
   * @param inflightMessagesMax in-flight append messages to one follower
   * @param inflightBytesMax bytes of entries in those messages
   * @param proposalBytesMax bytes that were proposed to this leader and are not applied yet; as
   *     many forwarded ones may wait for room
   * @param applyBytesMax bytes handed out to apply and not yet acknowledged
   * @param readsPendingMax reads that wait for confirmation at the leader
   */
  public record Limits(
      int appendBytesMax,
      int inflightMessagesMax,
      long inflightBytesMax,
      long proposalBytesMax,
      long applyBytesMax,
      int readsPendingMax) {

    /** The limits of production members. */
    public static final Limits DEFAULT =
        new Limits(1 << 20, 512, 16L << 20, 32L << 20, 16L << 20, 100_000);

    /** Checks that every limit is positive. */
    public Limits {
      Check.that(
          appendBytesMax > 0
              && inflightMessagesMax > 0
              && inflightBytesMax > 0
              && proposalBytesMax > 0
              && applyBytesMax > 0
              && readsPendingMax > 0,
          "a limit is not positive");
    }
  }
}
