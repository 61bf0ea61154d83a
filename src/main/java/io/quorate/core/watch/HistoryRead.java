package io.quorate.core.watch;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.EventReader;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.StoreView;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** A request of the hub to the store, which unsynced watches need to catch up. */
public sealed interface HistoryRead {
  /** The first revision that is needed. */
  long fromRevision();

  /** Begins to execute the request. */
  Execution begin();

  /** A request that is being executed, in steps that are short enough for one view each. */
  interface Execution {
    /**
     * Executes a step on {@code view}, whose revision is not below {@link #fromRevision}; returns
     * the result after the last one.
     *
     * @param compacted the revision from which the view has all rows; at most its compact revision
     */
    Optional<HistorySlice> proceed(StoreView view, long compacted);
  }

  /**
   * A request for a slice of events.
   *
   * @param fromRevision the first revision, inclusive
   * @param toRevision the end, exclusive: the revision after the newest one
   * @param bytesMax how much to read, in bytes of the heap; a single revision may exceed it
   * @param revisionBytesMax the size above which a revision is not read
   * @param keysOf the ranges whose events are needed
   * @param previousOf the ranges whose events need their previous pairs
   */
  record Events(
      long fromRevision,
      long toRevision,
      int bytesMax,
      long revisionBytesMax,
      Set<KeyRange> keysOf,
      Set<KeyRange> previousOf)
      implements HistoryRead {
    static final KeyRange ALL_KEYS = new KeyRange(Bytes.EMPTY, null);

    /** The newest revision when this was requested. */
    long revision() {
      return toRevision - 1;
    }

    /** Whether the events of this read have all that {@code watcher} needs. */
    boolean serves(Watcher watcher) {
      return covers(keysOf, watcher.range)
          && (!Watcher.wantsPrevious(watcher.flags) || covers(previousOf, watcher.range));
    }

    private static boolean covers(Set<KeyRange> read, KeyRange range) {
      return read.contains(range) || read.contains(ALL_KEYS);
    }

    /** Tells whether a key is in one of {@code wanted}. */
    static Predicate<Bytes> anyOf(Set<KeyRange> wanted) {
      if (wanted.isEmpty() || wanted.contains(ALL_KEYS)) {
        boolean isAll = !wanted.isEmpty();
        return _ -> isAll;
      }
      IntervalTree<KeyRange> ranges = new IntervalTree<>();
      wanted.forEach(range -> ranges.put(range, range));
      return key -> {
        boolean[] found = {false};
        ranges.forEachContaining(key, range -> found[0] = true);
        return found[0];
      };
    }

    @Override
    public Execution begin() {
      return (view, compacted) -> Optional.of(read(view, compacted));
    }

    private HistorySlice read(StoreView view, long compacted) {
      if (fromRevision < compacted) {
        return new HistorySlice.Compacted(view.compacted());
      }
      long to = Math.min(toRevision - 1, view.revision());
      EventReader.Slice slice =
          EventReader.read(
              view,
              compacted,
              fromRevision,
              to,
              bytesMax,
              revisionBytesMax,
              new EventReader.Wanted(anyOf(keysOf), anyOf(previousOf)));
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
    public Execution begin() {
      return new EventLocator(fromRevision, ranges);
    }
  }
}
