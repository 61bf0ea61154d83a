package io.quorate.node.raft;

import io.quorate.base.SeededRandom;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.RaftCore;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a member campaigns before its election time-out, by the state of its links. An early
 * campaign is always safe: reads do not rely on a leader lease, and pre-votes disturb nobody. For
 * one thread.
 */
final class EarlyElection {
  /**
   * The longest delay after the leader's process has ended. The delay is random, so that not all
   * members campaign at once.
   */
  private static final Duration JITTER_MAX = Duration.ofMillis(50);

  /**
   * The first delay after an election without a winner, for instance after a split vote; a random
   * part of up to the same length is added. Each further delay is twice as long, because a new
   * campaign invalidates votes that a slow network still delays.
   */
  private static final Duration RETRY = Duration.ofMillis(100);

  /**
   * The retries, which take 1.5 to 3 s together; then the member waits for its election time-out.
   */
  private static final int RETRIES_MAX = 4;

  /**
   * After a write of its own term or vote, a member waits for this many writes of other members. A
   * voter may have to record the term and then its vote, and the winner is heard only afterwards.
   */
  private static final int WRITES_AWAITED = 3;

  /**
   * After so many terms without an entry, links no longer cause campaigns. Without pre-votes each
   * campaign restarts the timers of the others. So a member that lags, and whose link flaps, would
   * keep those that can win from campaigning.
   */
  private static final int FAILED_TERMS_MAX = 16;

  private final Duration tick;
  private final boolean advancesFirstElection;
  private final SeededRandom random;
  private final HashSet<Long> linked = new HashSet<>();
  private int retriesLeft;
  private long writtenAt;
  private long writeNanos;

  /**
   * @param advancesFirstElection whether a member that reaches a quorum without a leader campaigns
   */
  EarlyElection(Duration tick, boolean advancesFirstElection, SeededRandom random) {
    this.tick = tick;
    this.advancesFirstElection = advancesFirstElection;
    this.random = random;
  }

  /** The link to {@code member} is open. */
  void linkUp(long member) {
    linked.add(member);
  }

  /** The core has started. Returns the delay before a campaign; null for no further one. */
  @Nullable Duration started(RaftCore raft) {
    if (raft.membership().voters().size() == 1) {
      // No other member can lead, so the first election need not wait for a time-out.
      raft.campaign();
      return null;
    }
    return campaignDelay(raft);
  }

  /** A write of the log has ended at {@code nowNanos}. */
  void written(long tookNanos, long nowNanos) {
    writeNanos = tookNanos;
    writtenAt = nowNanos;
  }

  /**
   * A delay has passed: campaigns unless there is a leader, or votes may still be on their way to
   * disks as slow as this member's. Returns the next delay, or null.
   */
  @Nullable Duration campaign(RaftCore raft, boolean isWriting, long nowNanos) {
    if (raft.leader() != HardState.NOBODY) {
      return null;
    }
    if (!isWriting && (writeNanos == 0 || nowNanos - writtenAt >= WRITES_AWAITED * writeNanos)) {
      raft.campaign();
    }
    return retryDelay();
  }

  /** The delay before a campaign, given the links now; null for no campaign. */
  @Nullable Duration campaignDelay(RaftCore raft) {
    if (!advancesFirstElection || raft.leader() != HardState.NOBODY || !isLinkedToQuorum(raft)) {
      return null;
    }
    if (!raft.config().preVote() && raft.term() - raft.log().lastTerm() > FAILED_TERMS_MAX) {
      return null;
    }
    // A leader would send a heartbeat within this delay.
    retriesLeft = RETRIES_MAX;
    return tick.multipliedBy(2).plus(jitter(tick));
  }

  /**
   * The link to {@code member} is closed.
   *
   * @param refused whether its address refuses connections: then its process has ended, which
   *     silence alone does not prove
   * @return the delay before a campaign; null for no campaign
   */
  @Nullable Duration linkDown(long member, boolean refused, RaftCore raft) {
    linked.remove(member);
    if (refused && raft.leader() == member && raft.forgetLeader()) {
      retriesLeft = RETRIES_MAX;
      return jitter(JITTER_MAX);
    }
    return null;
  }

  /** The delay before another campaign, after one without a winner; null for no campaign. */
  @Nullable Duration retryDelay() {
    if (retriesLeft == 0) {
      return null;
    }
    Duration pause = RETRY.multipliedBy(1L << (RETRIES_MAX - retriesLeft));
    retriesLeft--;
    return pause.plus(jitter(pause));
  }

  private boolean isLinkedToQuorum(RaftCore raft) {
    Set<Long> voters = raft.membership().voters();
    long connected = voters.stream().filter(id -> id == raft.id() || linked.contains(id)).count();
    return connected > voters.size() / 2;
  }

  private Duration jitter(Duration max) {
    return Duration.ofMillis(random.nextInt((int) max.toMillis() + 1));
  }
}
