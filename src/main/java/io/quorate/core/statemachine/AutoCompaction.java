package io.quorate.core.statemachine;

import io.quorate.base.Check;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The policy of automatic compaction: when to compact, and at which revision. The caller polls it
 * every {@link #pollIntervalNanos}. Used by one thread.
 *
 * <p>The periodic mode compacts at the revision that was the newest one retention ago: for the
 * first time after one retention, then every retention or hour, whichever is shorter. There are
 * {@value #POLLS_PER_INTERVAL} polls in that interval, and each remembers the newest revision.
 * Example, retention 2 h: polls every 6 min, compactions after 2 h, 3 h, 4 h, ..., each at the
 * oldest of the 21 revisions remembered. The revision mode keeps a fixed number of revisions, and
 * is polled every {@value #REVISION_POLL_MINUTES} min.
 *
 * <p>Every member polls, so that a new leader knows the past revisions; only the leader compacts. A
 * compaction that fails is tried again at the next poll, at the revision that is due by then.
 */
public final class AutoCompaction {
  /** The unit of the retention. */
  public enum Mode {
    /** Nanoseconds. */
    PERIODIC,
    /** Revisions. */
    REVISION
  }

  /**
   * How much history to keep.
   *
   * @param mode the unit of the retention
   * @param retention nanoseconds or revisions; 0 for no automatic compaction
   */
  public record Policy(Mode mode, long retention) {
    /** No automatic compaction. */
    public static final Policy OFF = new Policy(Mode.PERIODIC, 0);

    /** Checks the bounds. */
    public Policy {
      Check.that(retention >= 0, "retention %d", retention);
    }

    /** Whether there is automatic compaction. */
    public boolean isOn() {
      return retention > 0;
    }
  }

  /** The result of {@link #poll} when no compaction is due. */
  public static final long NOTHING = 0;

  private static final int POLLS_PER_INTERVAL = 10;
  private static final int REVISION_POLL_MINUTES = 5;
  private static final long MINUTE_NANOS = 60_000_000_000L;
  private static final long INTERVAL_NANOS_MAX = 60 * MINUTE_NANOS;

  /** The shortest interval; timers are not finer. */
  private static final long POLL_NANOS_MIN = 10_000_000L;

  private final Policy policy;
  private final long pollIntervalNanos;
  private final long pollsKept;
  // The newest revision at each of the last polls, oldest first. It grows by one per poll, so a
  // long retention takes no memory in advance.
  private final Deque<Long> revisions = new ArrayDeque<>();
  private long lastNanos;
  private long lastRevision;
  private boolean first = true;

  /**
   * A policy that is polled from now on.
   *
   * @param policy how much history to keep; must be on
   * @param nowNanos a monotonic time
   * @param revision the newest revision
   */
  public AutoCompaction(Policy policy, long nowNanos, long revision) {
    Check.that(policy.isOn(), "automatic compaction without a retention");
    this.policy = policy;
    this.pollIntervalNanos =
        policy.mode() == Mode.REVISION
            ? REVISION_POLL_MINUTES * MINUTE_NANOS
            : Math.max(POLL_NANOS_MIN, intervalNanos() / POLLS_PER_INTERVAL);
    this.pollsKept = policy.retention() / pollIntervalNanos + 1;
    this.lastNanos = nowNanos;
    revisions.add(revision);
  }

  private long intervalNanos() {
    return Math.min(policy.retention(), INTERVAL_NANOS_MAX);
  }

  /** The time between two polls, in nanoseconds. */
  public long pollIntervalNanos() {
    return pollIntervalNanos;
  }

  /**
   * Asks whether a compaction is due.
   *
   * @param nowNanos the time
   * @param revision the newest revision
   * @param leads whether this member leads
   * @return the revision to compact at, or {@link #NOTHING}
   */
  public long poll(long nowNanos, long revision, boolean leads) {
    long due = policy.mode() == Mode.REVISION ? revision - policy.retention() : oldest(nowNanos);
    if (policy.mode() == Mode.PERIODIC) {
      revisions.add(revision);
      if (revisions.size() > pollsKept) {
        revisions.remove();
      }
    }
    return leads && due > 0 && due != lastRevision ? due : NOTHING;
  }

  private long oldest(long nowNanos) {
    long wait = first ? policy.retention() : intervalNanos();
    return nowNanos - lastNanos >= wait ? revisions.element() : NOTHING;
  }

  /** A compaction at {@code revision} was applied, whoever proposed it. */
  public void done(long revision, long nowNanos) {
    lastRevision = revision;
    lastNanos = nowNanos;
    first = false;
  }
}
