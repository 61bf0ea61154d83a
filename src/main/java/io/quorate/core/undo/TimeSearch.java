package io.quorate.core.undo;

import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import org.jspecify.annotations.Nullable;

/**
 * Finds the last revision at a time, from marks whose times may be wrong. It answers only if the
 * marks split into earlier and later ones, and no other mark contradicts the two at the split. A
 * time in the future counts as unknown. For one thread.
 */
public final class TimeSearch {
  private static final long UNKNOWN = RevisionTimes.UNKNOWN;
  private static final long CLOCK_SKEW_SECONDS_MAX = 5;

  private final long wanted;
  private final long now;
  private TimeMark first = new TimeMark(UNKNOWN, UNKNOWN);
  private @Nullable TimeMark later;
  private long latestEarlier = UNKNOWN;
  private boolean endsUnknown;
  private boolean isContradicted;

  /** A search for the end of the second {@code wanted}; both are in seconds since 1970. */
  public TimeSearch(long wanted, long now) {
    this.wanted = wanted;
    this.now = now;
  }

  /** Whether {@code mark} has a time that may be right. */
  public boolean isKnown(TimeMark mark) {
    return mark.unixSeconds() != UNKNOWN && mark.unixSeconds() <= now + CLOCK_SKEW_SECONDS_MAX;
  }

  /** Takes the next mark, in the order of revisions. */
  public void add(TimeMark mark) {
    long time = mark.unixSeconds();
    if (!isKnown(mark)) {
      endsUnknown |= later == null;
      return;
    }
    first = first.revision() == UNKNOWN ? mark : first;
    if (later != null) {
      isContradicted |= time < later.unixSeconds();
    } else if (time > wanted) {
      later = mark;
    } else {
      endsUnknown = false;
      isContradicted = time < latestEarlier;
      latestEarlier = Math.max(latestEarlier, time);
    }
  }

  /** The first mark with a time; zeros if there is none. */
  public TimeMark first() {
    return first;
  }

  /** Whether a clock was set back across the marks that would decide. */
  public boolean isContradicted() {
    return isContradicted;
  }

  /** Whether the times reach back far enough, but do not decide. */
  public boolean isInDoubt() {
    return isContradicted || (endsUnknown && latestEarlier != UNKNOWN);
  }

  /**
   * The result, if the marks end at revision {@code last}; {@link RevisionTimes#UNKNOWN} for none.
   */
  public long revision(long last) {
    if (isInDoubt() || latestEarlier == UNKNOWN) {
      return UNKNOWN;
    }
    return later == null ? last : later.revision() - 1;
  }
}
