package io.quorate.storage.journal;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The sparse index of one group's log: maps the indexes of entries to the records that hold them.
 *
 * <p>A point {@code p} says that the entry {@code p.index} is the first in the message at {@code
 * p.place}. A record that discards a suffix removes the points at and above its first index and
 * always becomes a point, and so does the first record of a segment. Hence each index between two
 * neighbouring points was written exactly once after the first of them, and lies in its segment.
 *
 * <p>Not thread-safe.
 */
final class EntryIndex {
  /**
   * Where a message is.
   *
   * @param segment the number of its segment
   * @param offset the offset of its record in bytes
   * @param sequenceNr its sequence number
   */
  record Location(long segment, long offset, long sequenceNr) {}

  /** The message at {@code place} starts with the entry {@code index}. */
  record Point(long index, Location place) {}

  /**
   * A range of entries: read the records of one segment from {@code point} on, and use only entries
   * below {@code endIndex}.
   */
  record EntryRange(Point point, long endIndex) {}

  /** The most ranges of one plan, since the log may be far longer than a read. */
  private static final int RANGES_MAX = 1024;

  private final TreeMap<Long, Point> points = new TreeMap<>();
  private final int stepBytes;
  private long lastIndex;

  EntryIndex(int stepBytes) {
    this.stepBytes = stepBytes;
  }

  /** The index of the last entry, 0 without any. */
  long lastIndex() {
    return lastIndex;
  }

  /** The first index that can be read; above {@link #lastIndex} if there is none. */
  long firstIndex() {
    return points.isEmpty() ? lastIndex + 1 : points.firstKey();
  }

  /** Resets the index: the log is empty and continues after the entry {@code prevIndex}. */
  void reset(long prevIndex) {
    points.clear();
    lastIndex = prevIndex;
  }

  /** Entries from {@code firstIndex} to {@code lastIndex} became durable in one message. */
  void appended(long firstIndex, long lastIndex, Location place) {
    if (firstIndex > this.lastIndex + 1) {
      // Only a journal that begins with a snapshot has such a gap; nothing below it is readable.
      points.clear();
    }
    boolean discards = firstIndex <= this.lastIndex;
    if (discards) {
      points.tailMap(firstIndex, true).clear();
    }
    Map.Entry<Long, Point> last = points.lastEntry();
    if (discards
        || last == null
        || last.getValue().place().segment() != place.segment()
        || place.offset() - last.getValue().place().offset() >= stepBytes) {
      points.put(firstIndex, new Point(firstIndex, place));
    }
    this.lastIndex = lastIndex;
  }

  /** Segments below {@code segment} were deleted. */
  void dropSegmentsBelow(long segment) {
    while (!points.isEmpty() && points.firstEntry().getValue().place().segment() < segment) {
      points.pollFirstEntry();
    }
  }

  /** The last point at or below {@code index}; null if there is none. */
  @Nullable Point floor(long index) {
    Map.Entry<Long, Point> at = points.floorEntry(index);
    return at == null ? null : at.getValue();
  }

  /**
   * The ranges to read, in order, for the entries from {@code from} to {@code to}, both inclusive,
   * or for the first of them.
   */
  List<EntryRange> plan(long from, long to) {
    List<EntryRange> plan = new ArrayList<>();
    Map.Entry<Long, Point> at = points.floorEntry(from);
    while (at != null && at.getKey() <= to && plan.size() < RANGES_MAX) {
      Map.Entry<Long, Point> next = points.higherEntry(at.getKey());
      long end = next == null ? lastIndex + 1 : next.getKey();
      plan.add(new EntryRange(at.getValue(), Math.min(end, to + 1)));
      at = next;
    }
    return plan;
  }
}
