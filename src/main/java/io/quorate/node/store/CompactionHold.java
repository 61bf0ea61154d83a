package io.quorate.node.store;

import io.quorate.base.Check;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Keeps compaction from removing rows that a read in several steps still needs. A read at revision
 * R delays the removal of rows that compactions above R made obsolete. The compactions themselves
 * are accepted meanwhile. Each hold expires, and no compaction waits longer than one hold may last,
 * however many reads follow each other: then the holds in its way are broken. Any thread.
 *
 * <p>A read takes its hold and then checks {@link StoreReader#compacted}. If that is not above R,
 * all rows that it needs exist. On each further view it first checks whether the hold {@linkplain
 * Hold#isBroken is broken}.
 */
public final class CompactionHold {
  /** How long a hold lasts at most, and how long a compaction waits at most. */
  public static final Duration HOLD_MAX = Duration.ofSeconds(60);

  /** The value of {@link #removed} while no store is open: any row may be missing. */
  private static final long CLOSED = Long.MAX_VALUE;

  private final LongSupplier nanoTime;
  private final long holdNanosMax;
  private final List<Hold> holds = new ArrayList<>();
  private long removed = CLOSED;
  private boolean waiting;
  private long waitingSinceNanos;

  /** Holds that are timed with {@code nanoTime}, a clock like {@link System#nanoTime}. */
  public CompactionHold(LongSupplier nanoTime, Duration holdMax) {
    this.nanoTime = nanoTime;
    this.holdNanosMax = holdMax.toNanos();
  }

  /** The hold of one read. */
  public final class Hold implements AutoCloseable {
    private final long revision;
    private final long startNanos;
    private boolean broken;

    private Hold(long revision, long startNanos) {
      this.revision = revision;
      this.startNanos = startNanos;
    }

    /** Whether rows of the read's revision may be missing, if that was compacted. */
    public boolean isBroken() {
      synchronized (CompactionHold.this) {
        return broken;
      }
    }

    @Override
    public void close() {
      synchronized (CompactionHold.this) {
        holds.remove(this);
      }
    }
  }

  /** Takes a hold for a read at {@code revision}. The caller must close it. */
  public synchronized Hold take(long revision) {
    Check.that(revision > 0, "hold at revision %d", revision);
    Hold hold = new Hold(revision, nanoTime.getAsLong());
    holds.add(hold);
    return hold;
  }

  /** The store is replaced, so rows that a read needs may be missing. */
  synchronized void breakAll() {
    holds.forEach(hold -> hold.broken = true);
    removed = CLOSED;
  }

  /** The store was opened or replaced, and may lack the rows that are obsolete at {@code at}. */
  synchronized void opened(long at) {
    removed = at;
  }

  /**
   * The compact revision that applies to a watch which needs the events of {@code revision}. If the
   * compaction has overtaken the watch, holds may have kept the rows, and then it is lower. Ask
   * after opening the view, or after taking a hold.
   */
  public synchronized long compactedFor(long revision, long compacted) {
    if (revision >= compacted) {
      return compacted;
    }
    long held = holds.stream().mapToLong(hold -> hold.revision).min().orElse(compacted);
    long retained = Math.max(removed, held);
    return revision >= retained ? retained : compacted;
  }

  /** The number of holds. */
  public synchronized int size() {
    return holds.size();
  }

  /**
   * Whether compaction at {@code at} may remove rows now. The thread that removes rows calls this
   * before each step.
   */
  synchronized boolean mayRemove(long at) {
    // Otherwise compactedFor would promise rows that are gone.
    Check.that(removed == CLOSED || at >= removed, "compaction at %d follows %d", at, removed);
    long now = nanoTime.getAsLong();
    boolean overdue = waiting && now - waitingSinceNanos >= holdNanosMax;
    boolean held = false;
    for (Hold hold : holds) {
      if (hold.revision < at && !hold.broken) {
        if (overdue || now - hold.startNanos >= holdNanosMax) {
          hold.broken = true;
        } else {
          held = true;
        }
      }
    }
    if (held && !waiting) {
      waitingSinceNanos = now;
    }
    waiting = held;
    if (!held) {
      removed = at;
    }
    return !held;
  }
}
