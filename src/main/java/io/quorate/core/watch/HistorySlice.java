package io.quorate.core.watch;

import io.quorate.core.mvcc.KeyRange;
import java.util.List;
import java.util.Map;

/** The result of a {@link HistoryRead}. */
public sealed interface HistorySlice {
  /**
   * Whole revisions in order.
   *
   * @param changes all events from the first revision of the read, inclusive, to {@code
   *     nextRevision}, exclusive
   * @param nextRevision the first revision that was not read, above the first one of the read
   */
  record Events(List<RevisionEvents> changes, long nextRevision) implements HistorySlice {}

  /**
   * The first revision of the read is below {@code compactRevision}, so that some of its events are
   * gone.
   */
  record Compacted(long compactRevision) implements HistorySlice {}

  /** The first revision of the read is too large for memory. */
  record TooLarge() implements HistorySlice {}

  /** The answer to {@link HistoryRead.Locate}: the spans of those ranges that have events. */
  record Located(Map<KeyRange, EventSpan> spans) implements HistorySlice {}
}
