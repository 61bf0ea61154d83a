package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the events of past revisions, for watches that start or resume there. All sizes are those
 * of {@link Event#heapBytes}, previous pairs included.
 */
public final class EventReader {
  private static final int KEYS_BYTES_MAX = 1 << 20;

  /** The row of another key is verified but not copied, and counts with this part of its size. */
  private static final int PASSED_DIVISOR = 16;

  /** What a stream does not take of a slice at once is matched again, so a slice is short. */
  private static final int SLICE_REVISIONS_MAX = 4_000;

  private EventReader() {}

  /** The keys whose events are read, and those of them whose previous pairs are. */
  public record Wanted(Predicate<Bytes> events, Predicate<Bytes> previous) {}

  /**
   * The events from a revision on, in order; never a part of a revision.
   *
   * @param events the events
   * @param next the revision at which the next read starts; above the last one when all were read,
   *     and the first one if that is too large
   */
  public record Slice(List<Event> events, long next) {}

  /**
   * Some events of one revision.
   *
   * @param events the events, in order
   * @param next the position of the next event that was asked for; null if there is none
   */
  public record Part(List<Event> events, @Nullable Revision next) {}

  /**
   * Reads the events of the revisions {@code from} to {@code to}, both inclusive; {@code from} must
   * not be below {@code compacted}, from which the view has all rows. Ends early, after a whole
   * revision, once it has {@code bytesMax} bytes or {@value #SLICE_REVISIONS_MAX} revisions with
   * events, and before a revision of more than {@code revisionBytesMax}.
   */
  public static Slice read(
      StoreView view,
      long compacted,
      long from,
      long to,
      long bytesMax,
      long revisionBytesMax,
      Wanted wanted) {
    SliceCollector slice =
        new SliceCollector(view, compacted, to, bytesMax, revisionBytesMax, wanted);
    view.forEachRow(Revision.firstOf(from), slice::readNext, slice);
    return new Slice(slice.events, slice.next);
  }

  /**
   * Reads events of one revision, from {@code from} to its sub revision {@code lastSub}: those
   * whose pair, without its value, passes {@code filter}. The part has at most {@code bytesMax}
   * bytes, or a single event.
   *
   * @param withPrevious whether to read previous pairs; compaction must not have removed them
   */
  public static Part part(
      StoreView view,
      Revision from,
      int lastSub,
      Predicate<MvccKeyValue> filter,
      boolean withPrevious,
      long bytesMax) {
    List<Event> events = new ArrayList<>();
    List<Revision> next = new ArrayList<>(1);
    long[] bytes = {0};
    view.forEachRow(
        from,
        false,
        row -> {
          if (row.main() > from.main() || row.sub() > lastSub) {
            return false;
          }
          if (!filter.test(row.kv())) {
            return true;
          }
          if (bytes[0] >= bytesMax && !events.isEmpty()) {
            next.add(row.revision());
            return false;
          }
          MvccKeyValue kv = row.isTombstone() ? row.kv() : view.withValue(row);
          Event event = new Event(kv, withPrevious ? previous(view, row) : null);
          bytes[0] += event.heapBytes();
          if (bytes[0] > bytesMax && !events.isEmpty()) {
            next.add(row.revision());
            return false;
          }
          return events.add(event);
        });
    return new Part(events, next.isEmpty() ? null : next.get(0));
  }

  /**
   * Passes the keys that one revision wrote to {@code visitor}, with their sub revisions, from
   * {@code from} on, until their rows have {@value #KEYS_BYTES_MAX} bytes.
   *
   * @return the position of the next key; null if there is none
   */
  public static @Nullable Revision forEachKey(
      StoreView view, Revision from, ObjIntConsumer<Bytes> visitor) {
    List<Revision> next = new ArrayList<>(1);
    long[] bytes = {0};
    view.forEachRow(
        from,
        true,
        row -> {
          if (row.main() != from.main()) {
            return false;
          }
          if (bytes[0] >= KEYS_BYTES_MAX) {
            next.add(row.revision());
            return false;
          }
          bytes[0] += row.countedBytes();
          visitor.accept(row.key(), row.sub());
          return true;
        });
    return next.isEmpty() ? null : next.get(0);
  }

  /**
   * The previous pair of the event of {@code row}. As in etcd, that is the key as it was one main
   * revision earlier, and an event that creates its key has none.
   */
  static @Nullable MvccKeyValue previous(StoreView view, RevisionRow row) {
    if (row.kv().createRevision() == row.main()) {
      return null;
    }
    RevisionRow before = view.superseded(row);
    return before == null || before.isTombstone() ? null : before.kv();
  }

  private static final class SliceCollector implements Predicate<RevisionRow> {
    private final StoreView view;
    private final long compacted;
    private final long to;
    private final long bytesMax;
    private final long revisionBytesMax;
    private final Wanted wanted;
    private final List<Event> events = new ArrayList<>();
    private long next;
    private long bytes;
    private int revisions;
    // The revision at hand, and the events and bytes before it.
    private long main;
    private int eventsBefore;
    private long bytesBefore;
    private long storedBytes;

    SliceCollector(
        StoreView view,
        long compacted,
        long to,
        long bytesMax,
        long revisionBytesMax,
        Wanted wanted) {
      this.view = view;
      this.wanted = wanted;
      this.compacted = compacted;
      this.to = to;
      this.bytesMax = bytesMax;
      this.revisionBytesMax = revisionBytesMax;
      this.next = to + 1;
    }

    @Nullable RevisionRow readNext(DiskView.RevisionCursor rows) {
      boolean found = rows.next();
      storedBytes = found ? rows.encodedBytesMax() : 0;
      return found ? rows.row(wanted.events()) : null;
    }

    /** Adds a row; false when it lies beyond the slice. */
    @Override
    public boolean test(RevisionRow row) {
      if (row.main() > to) {
        return false;
      }
      if (row.main() != main) {
        revisions += events.size() > eventsBefore ? 1 : 0;
        if ((bytes >= bytesMax && bytes > 0) || revisions == SLICE_REVISIONS_MAX) {
          next = row.main();
          return false;
        }
        main = row.main();
        eventsBefore = events.size();
        bytesBefore = bytes;
      }
      // As in etcd, a compacted revision gives no previous pair.
      boolean hasPrevious = main > compacted && wanted.previous().test(row.key());
      Event event = new Event(row.kv(), hasPrevious ? previous(view, row) : null);
      boolean isWanted = wanted.events().test(row.key());
      bytes += event.heapBytes() + (isWanted ? 0 : storedBytes / PASSED_DIVISOR);
      if (bytes - bytesBefore > revisionBytesMax) {
        events.subList(eventsBefore, events.size()).clear();
        next = main;
        return false;
      }
      return !isWanted || events.add(event);
    }
  }
}
