package io.quorate.node.undo;

import io.quorate.base.Bytes;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.RevisionTimes.TimeMark;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;

/**
 * The times of revisions between their compaction, which removes them from the store, and their
 * file. After a crash in between they are unknown. Thread-safe.
 */
final class CompactedTimes {
  /** More than a day of seconds, unless the heap is small. */
  private static final int MARKS_MAX = (int) Math.min(100_000, Heap.MAX_BYTES / 2048);

  private final Deque<TimeMark> marks = new ArrayDeque<>();

  /** Keeps the times of the revisions above {@code after}, up to {@code last}. */
  synchronized void keep(RevisionTimes times, long after, long last) {
    marks.addAll(times.marks(after, last, MARKS_MAX));
    marks.add(new TimeMark(last + 1, RevisionTimes.UNKNOWN));
    while (marks.size() > MARKS_MAX) {
      marks.remove();
    }
  }

  /** The encoded marks of a span. Forgets those before its end. */
  synchronized Bytes take(Revision from, Revision to) {
    TreeMap<Long, TimeMark> taken = new TreeMap<>();
    taken.put(from.main(), new TimeMark(from.main(), RevisionTimes.UNKNOWN));
    while (!marks.isEmpty() && Revision.firstOf(marks.element().revision()).isBefore(to)) {
      TimeMark mark = marks.remove();
      long revision = Math.max(mark.revision(), from.main());
      taken.put(revision, new TimeMark(revision, mark.unixSeconds()));
    }
    marks.addFirst(taken.lastEntry().getValue());
    return TimeMark.encode(List.copyOf(taken.values()));
  }
}
