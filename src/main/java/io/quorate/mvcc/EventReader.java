package io.quorate.mvcc;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the events of past revisions, for watches that start or resume there. */
public final class EventReader {
  private EventReader() {}

  /**
   * The events from a revision on, in order; never a part of a revision.
   *
   * @param events the events
   * @param next the revision at which the next read starts; above the newest one when all were read
   */
  public record Slice(List<Event> events, long next) {}

  /**
   * Reads the events of the revisions {@code from} to {@code to}, both inclusive; {@code from} must
   * not be compacted. Ends early, after a whole revision, once it has read {@code bytesMax} bytes
   * of keys and values.
   */
  public static Slice read(StoreView view, long from, long to, long bytesMax) {
    List<Event> events = new ArrayList<>();
    Collector collector = new Collector(view, events, to, bytesMax);
    long firstInMemory = view.firstMainInMemory();
    if (from < firstInMemory) {
      try (DiskView.RevisionCursor rows = view.disk().revisions(from)) {
        while (rows.next() && rows.main() < firstInMemory) {
          if (!collector.take(rows.row())) {
            return new Slice(events, collector.next());
          }
        }
      }
    }
    if (collector.takeAll(view.immutableByRevision(), from)
        && collector.takeAll(view.activeByRevision(), from)) {
      return new Slice(events, to + 1);
    }
    return new Slice(events, collector.next());
  }

  private static final class Collector {
    private final StoreView view;
    private final List<Event> events;
    private final long to;
    private final long bytesMax;
    private long bytes;
    private long last;

    Collector(StoreView view, List<Event> events, long to, long bytesMax) {
      this.view = view;
      this.events = events;
      this.to = to;
      this.bytesMax = bytesMax;
    }

    long next() {
      return last + 1;
    }

    boolean takeAll(RowsByRevision.Snapshot log, long from) {
      for (int i = log.firstAtOrAbove(Revision.firstOf(from)); i < log.size(); i++) {
        if (!take(log.get(i))) {
          return false;
        }
      }
      return true;
    }

    /** Adds a row; false when it lies beyond the slice. */
    boolean take(RevisionRow row) {
      boolean newRevision = row.main() != last;
      if (row.main() > to) {
        last = to;
        return false;
      }
      if (newRevision && bytes >= bytesMax) {
        return false;
      }
      last = row.main();
      bytes += row.key().size() + row.kv().value().size();
      events.add(new Event(row.kv(), previous(row)));
      return true;
    }

    /**
     * The key as it was one revision earlier; null, as in etcd, when that revision is below the
     * compact revision.
     */
    private @Nullable MvccKeyValue previous(RevisionRow row) {
      if (row.main() - 1 < view.compacted() || row.kv().createRevision() == row.main()) {
        return null;
      }
      RevisionRow before = view.superseded(row);
      return before == null || before.isTombstone() ? null : before.kv();
    }
  }
}
