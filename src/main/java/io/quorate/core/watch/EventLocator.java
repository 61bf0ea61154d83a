package io.quorate.core.watch;

import io.quorate.core.mvcc.EventReader;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.StoreView;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the events of some ranges in a large revision, in one pass over its keys. The pass takes
 * many views, since a view keeps its memtables in the heap while later ones replace them.
 */
final class EventLocator implements HistoryRead.Execution {
  // The first and the last sub revision of each range; -1 for none.
  private final Map<KeyRange, int[]> subs = new LinkedHashMap<>();
  private final IntervalTree<int[]> index = new IntervalTree<>();
  private Revision next;

  EventLocator(long revision, Collection<KeyRange> ranges) {
    this.next = Revision.firstOf(revision);
    for (KeyRange range : ranges) {
      int[] found = {-1, -1};
      subs.put(range, found);
      index.put(range, found);
    }
  }

  @Override
  public Optional<HistorySlice> proceed(StoreView view, long compacted) {
    if (next.main() < compacted) {
      return Optional.of(new HistorySlice.Compacted(view.compacted()));
    }
    Revision rest =
        EventReader.forEachKey(
            view,
            next,
            (key, sub) ->
                index.forEachContaining(
                    key,
                    found -> {
                      found[0] = found[0] < 0 ? sub : found[0];
                      found[1] = sub;
                    }));
    if (rest != null) {
      next = rest;
      return Optional.empty();
    }
    Map<KeyRange, EventSpan> spans = new LinkedHashMap<>();
    subs.forEach((range, found) -> {
      if (found[0] >= 0) {
        spans.put(range, new EventSpan(next.main(), found[0], found[1]));
      }
    });
    return Optional.of(new HistorySlice.Located(spans));
  }
}
