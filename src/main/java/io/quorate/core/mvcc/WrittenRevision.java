package io.quorate.core.mvcc;

import java.util.List;

/**
 * What a write transaction has written.
 *
 * @param revision its revision; 0 if it has written nothing
 * @param rows how many keys it has put or deleted
 * @param putBytes the bytes of the keys and values that it has put
 * @param events its events in order; none if they exceed {@link WriteLimits#eventBytes}
 * @param eventBytes the heap that {@code events} take, in bytes
 * @param hasPrevious whether {@code events} have their previous pairs
 */
public record WrittenRevision(
    long revision,
    int rows,
    long putBytes,
    List<Event> events,
    long eventBytes,
    boolean hasPrevious) {
  /** Nothing was written. */
  public static final WrittenRevision NONE = new WrittenRevision(0, 0, 0, List.of(), 0, true);

  /** Whether there are events that only the store has. */
  public boolean isLarge() {
    return events.size() < rows;
  }
}
