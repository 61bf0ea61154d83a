package io.quorate.watch;

import io.quorate.mvcc.EventReader;
import io.quorate.mvcc.KeyRange;
import io.quorate.mvcc.StoreView;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/** A request of the hub to the store, which unsynced watches need to catch up. */
public sealed interface HistoryRead {
  /** The first revision that is needed. */
  long fromRevision();

  /** Executes the request on {@code view}, whose revision is not below {@link #fromRevision}. */
  HistorySlice execute(StoreView view);

  /**
   * A request for a slice of events.
   *
   * @param fromRevision the first revision, inclusive
   * @param toRevision the end, exclusive; above {@code fromRevision}
   * @param bytesMax how much to read, in bytes of the heap; a single revision may exceed it
   * @param revisionBytesMax the size above which a revision is not read
   */
  record Events(long fromRevision, long toRevision, int bytesMax, long revisionBytesMax)
      implements HistoryRead {
    @Override
    public HistorySlice execute(StoreView view) {
      if (fromRevision < view.compacted()) {
        return new HistorySlice.Compacted(view.compacted());
      }
      long to = Math.min(toRevision - 1, view.revision());
      EventReader.Slice slice =
          EventReader.read(view, fromRevision, to, bytesMax, revisionBytesMax);
      return slice.next() == fromRevision
          ? new HistorySlice.TooLarge()
          : new HistorySlice.Events(RevisionEvents.split(slice.events()), slice.next());
    }
  }

  /**
   * A request to locate the events of {@code ranges} in a revision that is too large for memory, in
   * one pass over its keys.
   */
  record Locate(long fromRevision, Collection<KeyRange> ranges) implements HistoryRead {
    @Override
    public HistorySlice execute(StoreView view) {
      if (fromRevision < view.compacted()) {
        return new HistorySlice.Compacted(view.compacted());
      }
      // The first and the last sub revision of each range; -1 for none.
      Map<KeyRange, int[]> subs = new LinkedHashMap<>();
      IntervalTree<int[]> index = new IntervalTree<>();
      for (KeyRange range : ranges) {
        int[] found = {-1, -1};
        subs.put(range, found);
        index.put(range, found);
      }
      EventReader.forEachKey(
          view,
          fromRevision,
          (key, sub) ->
              index.forEachContaining(
                  key,
                  found -> {
                    found[0] = found[0] < 0 ? sub : found[0];
                    found[1] = sub;
                  }));
      Map<KeyRange, EventSpan> spans = new LinkedHashMap<>();
      subs.forEach(
          (range, found) -> {
            if (found[0] >= 0) {
              spans.put(range, new EventSpan(fromRevision, found[0], found[1]));
            }
          });
      return new HistorySlice.Located(spans);
    }
  }
}
