package io.quorate.node.raft;

import io.quorate.core.raft.progress.Progress;
import io.quorate.core.raft.progress.ProgressState;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides which followers a {@link LogErasure} waits for: those that are catching up. If they lost
 * their entries, they might get one snapshot after another. For one thread.
 */
final class FollowerWait {
  private static final Duration SILENCE_MAX = Duration.ofSeconds(1);

  /** For a follower that answers but stores nothing, as when its disk hangs. */
  private static final Duration STALL_MAX = Duration.ofSeconds(3);

  private record Seen(long match, long heardNanos, long advancedNanos) {}

  private final Map<Long, Seen> followers = new TreeMap<>();

  /** Whether to keep the entries that {@code follower} lacks. Call it often. */
  boolean awaits(Progress follower, long nowNanos) {
    Seen last = followers.get(follower.id());
    Seen seen =
        last == null
                || follower.match() != last.match()
                || follower.state() instanceof ProgressState.Snapshot
            ? new Seen(follower.match(), nowNanos, nowNanos)
            : new Seen(
                last.match(),
                follower.isActive() ? nowNanos : last.heardNanos(),
                last.advancedNanos());
    followers.put(follower.id(), seen);
    return nowNanos - seen.heardNanos() <= SILENCE_MAX.toNanos()
        && nowNanos - seen.advancedNanos() <= STALL_MAX.toNanos();
  }
}
