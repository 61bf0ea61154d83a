package io.quorate.node.raft;

import org.jspecify.annotations.Nullable;

/**
 * Detects that this member makes no progress: its disk, its state machine or its ticks are late by
 * more than an election time-out. If it leads, it still sends heartbeats, so no other member would
 * notice. For one thread.
 */
final class StallDetector {
  private static final long NOTHING = -1;

  /**
   * How many time-outs a step of a large entry may take. It waits for checkpoints, on all members
   * alike, so that another leader would be no better.
   */
  private static final int LARGE_ENTRY_FACTOR = 30;

  private final long limitNanos;
  private long applyLimitNanos;
  private long writingSince = NOTHING;
  private long applyingSince = NOTHING;
  private long tickedAt;
  private long sinceTick;

  /**
   * @param limitNanos the election time-out
   * @param nowNanos the time by {@link System#nanoTime}
   */
  StallDetector(long limitNanos, long nowNanos) {
    this.limitNanos = limitNanos;
    this.applyLimitNanos = limitNanos;
    this.tickedAt = nowNanos;
  }

  /** A write has begun. */
  void writing(long nowNanos) {
    writingSince = nowNanos;
  }

  /** The write is durable. */
  void written() {
    writingSince = NOTHING;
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

  /** Whether the last tick was more than one tick late, where a tick takes {@code tickNanos}. */
  boolean isTickLate(long tickNanos) {
    return sinceTick > 2 * tickNanos;
  }

  /** Handles a tick; returns what is late, or null. */
  @Nullable String tick(long nowNanos) {
    sinceTick = nowNanos - tickedAt;
    tickedAt = nowNanos;
    if (sinceTick > limitNanos) {
      return "Raft clock";
    }
    if (writingSince != NOTHING && nowNanos - writingSince > limitNanos) {
      return "disk";
    }
    if (applyingSince != NOTHING && nowNanos - applyingSince > applyLimitNanos) {
      return "state machine";
    }
    return null;
  }
}
