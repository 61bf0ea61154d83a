package io.quorate.tools.backup;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The moments since the last backup at which the cluster had a new revision. Thread-safe. */
final class Moments {
  /** The most moments to keep, of which the oldest are dropped; more than a day of seconds. */
  static final int MOMENTS_MAX = 100_000;

  private final Deque<HistoryRecord.Moment> moments = new ArrayDeque<>();

  /**
   * Adds a moment, unless the revision is the last one. Moments with a higher revision belong to a
   * history that the cluster has lost.
   */
  synchronized void add(HistoryRecord.Moment moment) {
    while (!moments.isEmpty() && moments.getLast().revision() > moment.revision()) {
      moments.removeLast();
    }
    HistoryRecord.Moment last = moments.peekLast();
    if (last == null || last.revision() < moment.revision()) {
      moments.addLast(moment);
      if (moments.size() > MOMENTS_MAX) {
        moments.removeFirst();
      }
    }
  }

  /** The moments up to {@code revision}, in order. */
  synchronized List<HistoryRecord.Moment> upTo(long revision) {
    return moments.stream().filter(moment -> moment.revision() <= revision).toList();
  }

  /** Drops the moments up to {@code revision}, which are in a backup. */
  synchronized void drop(long revision) {
    moments.removeIf(moment -> moment.revision() <= revision);
  }
}
