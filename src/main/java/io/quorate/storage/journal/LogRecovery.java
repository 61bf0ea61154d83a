package io.quorate.storage.journal;

import io.quorate.base.Check;
import io.quorate.base.Membership;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.LogOutline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the log of a Raft group from replayed events, in bounded memory. While its entries
 * exceed {@code tailBytesMax}, the oldest ones are dropped and left to the {@link LogReader}:
 * applied entries completely, others except for an outline. Not thread-safe.
 */
public final class LogRecovery {
  /** The applied index if there is no store: then the commit index in the log takes its place. */
  public static final long AS_COMMITTED = Long.MAX_VALUE;

  private final long appliedIndex;
  private final long tailBytesMax;
  private final Deque<LogEntry> entries = new ArrayDeque<>();
  private long bytes;
  private HardState hardState = HardState.INITIAL;
  private long prevIndex;
  private long prevTerm;
  // The outline covers the entries after prevIndex up to outlineLast, if there are any.
  private final List<LogOutline.Run> runs = new ArrayList<>();
  private final List<Long> confChanges = new ArrayList<>();
  private long outlineLast;
  private long membersIndex;
  private @Nullable Membership members;

  /**
   * An empty log; the store has applied everything up to {@code appliedIndex}, or {@link
   * #AS_COMMITTED}.
   */
  public LogRecovery(long appliedIndex, long tailBytesMax) {
    this.appliedIndex = appliedIndex;
    this.tailBytesMax = tailBytesMax;
  }

  /** Applies the next event. */
  public void apply(LogEvent event) {
    switch (event) {
      case LogEvent.EntriesAppended appended -> {
        hardState = appended.hardState();
        append(appended);
      }
      case LogEvent.MembersChanged changed -> {
        membersIndex = changed.index();
        members = changed.members();
      }
      case LogEvent.LogReset reset -> {
        entries.clear();
        bytes = 0;
        hardState = reset.hardState();
        resetTo(reset.prevIndex(), reset.prevTerm());
        membersIndex = reset.membersIndex();
        members = reset.members();
      }
    }
  }

  /** The recovered log, without the applied entries that were skipped or dropped. */
  public LogContent content() {
    return contentAfter(outline());
  }

  /**
   * The recovered log, with an outline of all applied entries that {@code journal} can read. So a
   * follower that lags behind the checkpoint needs no snapshot. Without a store it is {@link
   * #content()}.
   */
  public LogContent content(LogReader journal) {
    return appliedIndex == AS_COMMITTED
        ? content()
        : contentAfter(journal.withOlderEntries(outline()));
  }

  private LogOutline outline() {
    return new LogOutline(prevIndex, prevTerm, runs, outlineLast, confChanges);
  }

  private LogContent contentAfter(LogOutline before) {
    return new LogContent(hardState, before, new ArrayList<>(entries), members, membersIndex);
  }

  private void append(LogEvent.EntriesAppended appended) {
    List<LogEntry> added = appended.entries();
    if (added.isEmpty()) {
      return;
    }
    long first = appended.firstIndex();
    while (!entries.isEmpty() && entries.getLast().index() >= first) {
      bytes -= entries.removeLast().sizeBytes();
    }
    int kept = 0;
    if (first <= prevIndex) {
      // The replaced suffix reaches below the entries in memory. Dropped entries were applied, so
      // the event only repeats committed entries: the log continues after its first one.
      LogEntry base = added.get(0);
      resetTo(base.index(), base.term());
      kept = 1;
    } else if (first <= outlineLast) {
      truncateOutline(first - 1);
    }
    Check.that(
        first <= lastIndex() + 1 || kept == 1,
        "log has a gap: entry %d follows entry %d",
        first,
        lastIndex());
    for (LogEntry entry : added.subList(kept, added.size())) {
      entries.addLast(entry);
      bytes += entry.sizeBytes();
    }
    trim();
  }

  private long lastIndex() {
    return entries.isEmpty() ? outlineLast : entries.getLast().index();
  }

  private void resetTo(long index, long term) {
    prevIndex = index;
    prevTerm = term;
    outlineLast = index;
    runs.clear();
    confChanges.clear();
  }

  private void truncateOutline(long index) {
    outlineLast = index;
    runs.removeIf(run -> run.first() > index);
    confChanges.removeIf(change -> change > index);
  }

  private void trim() {
    while (bytes > tailBytesMax && !entries.isEmpty()) {
      LogEntry oldest = entries.removeFirst();
      bytes -= oldest.sizeBytes();
      if (oldest.index() <= (appliedIndex == AS_COMMITTED ? hardState.commit() : appliedIndex)) {
        resetTo(oldest.index(), oldest.term());
      } else {
        moveToOutline(oldest);
      }
    }
  }

  private void moveToOutline(LogEntry entry) {
    outlineLast = entry.index();
    if (runs.isEmpty() || runs.get(runs.size() - 1).term() != entry.term()) {
      runs.add(new LogOutline.Run(entry.index(), entry.term()));
    }
    if (entry.kind() == LogEntry.Kind.CONF_CHANGE) {
      confChanges.add(entry.index());
    }
  }
}
