package io.quorate.node.raft;

import org.jspecify.annotations.Nullable;

/**
 * Detects that this member makes no progress: its disk or its state machine is late by more than an
 * election time-out. If it leads, it still sends heartbeats, so no other member would notice. It
 * should hand over only if another member would do better, which the speed of their responses
 * tells. Times are those of {@link System#nanoTime}. For one thread.
 */
final class StallDetector {
  private static final long NOTHING = -1;

  /**
   * How many time-outs a step of a large entry may take. It waits for checkpoints, on all members
   * alike, so that another leader would be no better.
   */
  private static final int LARGE_ENTRY_FACTOR = 30;

  /**
   * How many times as long as the fastest follower a leader may take. A write that begins a file of
   * the log takes four syncs instead of one, and may wait for those of a compaction.
   */
  private static final int FOLLOWER_FACTOR = 8;

  /**
   * After this many time-outs a leader hands over, however slow its followers seem. They may be
   * waiting for entries that it cannot read.
   */
  private static final int HAND_OVER_FACTOR_MAX = 30;

  /**
   * A part of this member that is late.
   *
   * @param isWorseThanFollowers whether a leader should hand over
   */
  record Stall(String part, boolean isWorseThanFollowers) {}

  /** An entry whose replication is being timed. */
  private record Probe(long index, long sinceNanos) {}

  private final long tickNanos;
  private final long limitNanos;
  private long applyLimitNanos;
  private long writingSince = NOTHING;
  private long applyingSince = NOTHING;
  private long tickedAt;
  private long sinceTick;
  private long lastIndex;
  private @Nullable Probe probe;

  /** How long the fastest follower took to make the last timed entry durable. */
  private long followerNanos;

  /**
   * @param limitNanos the election time-out
   */
  StallDetector(long tickNanos, long limitNanos, long nowNanos) {
    this.tickNanos = tickNanos;
    this.limitNanos = limitNanos;
    this.applyLimitNanos = limitNanos;
    this.tickedAt = nowNanos;
  }

  /** A write has begun. */
  void writing(long nowNanos) {
    writingSince = nowNanos;
  }

  boolean isWriting() {
    return writingSince != NOTHING;
  }

  /** The write is durable; returns how long it took. */
  long written(long nowNanos) {
    long took = age(writingSince, nowNanos);
    writingSince = NOTHING;
    return took;
  }

  /** Entries were passed to the state machine. */
  void applying(long nowNanos) {
    if (applyingSince == NOTHING) {
      applyingSince = nowNanos;
    }
  }

  /**
   * The state machine has made progress.
   *
   * @param done whether it has applied all entries
   * @param paused whether it is in the middle of a large entry
   */
  void applied(boolean done, boolean paused, long nowNanos) {
    applyLimitNanos = paused ? LARGE_ENTRY_FACTOR * limitNanos : limitNanos;
    applyingSince = done ? NOTHING : nowNanos;
  }

  /** The role has changed, so no entry is on its way to followers. */
  void roleChanged() {
    probe = null;
    lastIndex = 0;
  }

  /** This member leads, and sends its log up to {@code index}. */
  void replicating(long index, long nowNanos) {
    if (probe == null && index > lastIndex) {
      probe = new Probe(index, nowNanos);
    }
    lastIndex = index;
  }

  /** Another voter has made the log durable up to {@code index}. */
  void acknowledged(long index, long nowNanos) {
    if (probe != null && index >= probe.index()) {
      followerNanos = nowNanos - probe.sinceNanos();
      probe = null;
    }
  }

  /** Whether the last tick was more than one tick late. */
  boolean isTickLate() {
    return sinceTick > 2 * tickNanos;
  }

  /** Whether the last tick came more than an election time-out after the one before. */
  boolean wasPaused() {
    return sinceTick > limitNanos;
  }

  /** Handles a tick; returns what is late, or null. */
  @Nullable Stall tick(long nowNanos) {
    sinceTick = nowNanos - tickedAt;
    tickedAt = nowNanos;
    if (isTickLate()) {
      // Time in which the process did not run says nothing about its parts.
      writingSince = discountLateTick(writingSince, nowNanos);
      applyingSince = discountLateTick(applyingSince, nowNanos);
    }
    long writing = age(writingSince, nowNanos);
    if (writing > limitNanos) {
      return new Stall("disk", writing > handOverNanos(nowNanos));
    }
    long applying = age(applyingSince, nowNanos);
    if (applying > applyLimitNanos) {
      return new Stall("state machine", applying > handOverNanos(nowNanos));
    }
    return null;
  }

  private long discountLateTick(long since, long nowNanos) {
    return since == NOTHING ? NOTHING : Math.min(since + sinceTick - tickNanos, nowNanos);
  }

  private long handOverNanos(long nowNanos) {
    long follower = Math.max(followerNanos, probe == null ? 0 : nowNanos - probe.sinceNanos());
    return Math.min(FOLLOWER_FACTOR * follower, HAND_OVER_FACTOR_MAX * limitNanos);
  }

  private static long age(long since, long nowNanos) {
    return since == NOTHING ? 0 : nowNanos - since;
  }
}
