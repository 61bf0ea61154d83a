package io.quorate.core.watch;

import java.util.ArrayList;
import java.util.List;

/**
 * The newest events, bounded in bytes: all events from revision {@link #from} on. A watch that is
 * only a little behind catches up from here, without a read of history; and a watch that has caught
 * up from history finds here what was applied meanwhile.
 */
final class RecentEvents {
  /**
   * The list refers to dropped events until they have this share of the bytes. To remove each at
   * once would move all others every time.
   */
  private static final int DROPPED_DIVISOR = 4;

  /** The share of the bytes that is kept for new watches while no watch is behind. */
  private static final int UNNEEDED_DIVISOR = 8;

  private final long bytesMax;
  private final List<RevisionEvents> changes = new ArrayList<>();
  // Elements before this index are dropped.
  private int head;
  private long droppedBytes;
  private long bytes;
  private long from;
  private long lentBytes;

  RecentEvents(long bytesMax, long from) {
    this.bytesMax = bytesMax;
    this.from = from;
  }

  /** All events from this revision on are here. */
  long from() {
    return from;
  }

  void add(RevisionEvents change) {
    changes.add(change);
    bytes += change.sizeBytes();
    trimTo(bytesMax - lentBytes);
  }

  /** Leaves {@code lent} bytes of the bound to other events, until the next call. */
  void lend(long lent) {
    lentBytes = lent;
    trimTo(bytesMax - lentBytes);
  }

  /** No watch is behind, so few events are kept: the collector copies them again and again. */
  void shrink() {
    trimTo(bytesMax / UNNEEDED_DIVISOR);
  }

  /** Drops the events up to {@code revision}, inclusive. */
  void dropUpTo(long revision) {
    while (head < changes.size() && changes.get(head).revision() <= revision) {
      dropFirst();
    }
  }

  private void dropFirst() {
    RevisionEvents dropped = changes.get(head++);
    bytes -= dropped.sizeBytes();
    droppedBytes += dropped.sizeBytes();
    from = dropped.revision() + 1;
  }

  private void trimTo(long limit) {
    while (bytes > limit) {
      dropFirst();
    }
    if (droppedBytes > limit / DROPPED_DIVISOR) {
      changes.subList(0, head).clear();
      head = 0;
      droppedBytes = 0;
    }
  }

  void reset(long revision) {
    changes.clear();
    head = 0;
    droppedBytes = 0;
    bytes = 0;
    from = revision;
  }

  /**
   * The events from {@code revision} on, of at least one revision if there is any, up to about
   * {@code readBytesMax}.
   */
  List<RevisionEvents> read(long revision, long readBytesMax) {
    int low = head;
    int high = changes.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (changes.get(middle).revision() < revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    int end = low;
    long readBytes = 0;
    while (end < changes.size() && readBytes < readBytesMax) {
      readBytes += changes.get(end++).sizeBytes();
    }
    return changes.subList(low, end);
  }
}
