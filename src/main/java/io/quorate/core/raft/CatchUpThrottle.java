package io.quorate.core.raft;

import io.quorate.core.raft.progress.Progress;

/**
 * Throttles appends to members that lag far behind. While the commit index stands still, they are
 * sent everything at once. While it advances, writes commit without the lagging member, and sending
 * it everything would take CPU and disk from them. It then gets a byte budget for each tick, which
 * grows with the write rate so that it still catches up.
 */
final class CatchUpThrottle {
  /** A member that lacks more entries than this is throttled until all of them have been sent. */
  private static final long LAG_ENTRIES_MIN = 10_000;

  /** The bytes of entries that a throttled member is sent in each tick. */
  private static final long TICK_BYTES = 256 << 10;

  /** It is also sent this many times the bytes appended in the previous tick. */
  private static final long APPENDED_FACTOR = 2;

  private long commit;
  private long appendedBytes;
  private long bytesPerTick = Progress.UNLIMITED;

  /** Counts the bytes of appended entries. */
  void appended(long bytes) {
    appendedBytes += bytes;
  }

  /** Sets the byte budgets for the next tick. */
  void tick(RaftLog log, Progress[] all) {
    boolean advances = log.commit() > commit;
    commit = log.commit();
    bytesPerTick = advances ? TICK_BYTES + APPENDED_FACTOR * appendedBytes : Progress.UNLIMITED;
    appendedBytes = 0;
    for (Progress progress : all) {
      boolean lagging = lag(progress, log) > (progress.isThrottled() ? 0 : LAG_ENTRIES_MIN);
      progress.setByteBudget(lagging ? bytesPerTick : Progress.UNLIMITED);
    }
  }

  /** Throttles {@code to} before a send if it has just turned out to lag. */
  void throttleIfLagging(Progress to, RaftLog log) {
    if (!to.isThrottled() && lag(to, log) > LAG_ENTRIES_MIN) {
      to.setByteBudget(bytesPerTick);
    }
  }

  private static long lag(Progress progress, RaftLog log) {
    return log.last() - progress.next() + 1;
  }
}
