package io.quorate.core.watch;

import io.quorate.base.Bytes;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.KeyRange;
import org.jspecify.annotations.Nullable;

/** One watch of one stream. {@link WatchHub} changes its {@link SyncState}. */
final class Watcher {
  /** Which events a watch has seen, and what it waits for. */
  enum SyncState {
    /** Has seen everything up to the hub's revision, and gets new events at once. */
    SYNCED,
    /** Has a start revision that is above that of the store. */
    FUTURE,
    /** Has seen everything below {@code nextRevision}, and waits for its turn to catch up. */
    UNSYNCED,
    /** Like {@link #UNSYNCED}, but its stream is full. */
    VICTIM,
    /**
     * Gets nothing more: cancelled by the client, or by the hub, after which its id stays in use.
     */
    GONE
  }

  /** What a watch takes beside its keys, in a range and on a stream of its own. */
  private static final int OVERHEAD_BYTES = 320;

  private static final int NO_PUT = 1;
  private static final int NO_DELETE = 2;
  private static final int PREVIOUS = 4;
  private static final int FRAGMENT = 8;

  /** The number of combinations of filters, which are the two lowest flags. */
  static final int FILTERS = 4;

  final WatchStream stream;
  final long id;
  final KeyRange range;
  final boolean progressNotify;
  // Watches of one stream and one range with equal flags get equal responses.
  final int flags;

  SyncState state = SyncState.GONE;
  // The first revision that it has not seen; without meaning while synced.
  long nextRevision;
  // Unsynced only because events bypassed the hub, and its stream has not been full since.
  boolean keepsUp;
  // Set while synced, and during the call that delivers to an unsynced watch.
  @Nullable EquivalentWatchers equivalents;
  // The hub's count of deliveries when this watch last got events while it was unsynced.
  long eventsAt;
  // The hub's count of deliveries when progress was last due, or when the watch was created.
  long progressAt;
  // The last delivery that its stream reads from the store, and that may still fail.
  Delivery.@Nullable Stored stored;

  Watcher(WatchStream stream, long id, WatchRequest request) {
    this.stream = stream;
    this.id = id;
    this.range = request.range();
    WatchRequest.Options options = request.options();
    this.progressNotify = options.progressNotify();
    this.flags =
        (options.noPut() ? NO_PUT : 0)
            | (options.noDelete() ? NO_DELETE : 0)
            | (options.prevKv() ? PREVIOUS : 0)
            | (options.fragment() ? FRAGMENT : 0);
  }

  WatchRequest.Options options() {
    return new WatchRequest.Options(
        leavesOut(flags, false),
        leavesOut(flags, true),
        wantsPrevious(flags),
        progressNotify,
        mayFragment(flags));
  }

  /** Forgets its equivalents, but not that it has got events with them. */
  void leaveIndex() {
    if (equivalents != null) {
      eventsAt = Math.max(eventsAt, equivalents.eventsAt);
      equivalents = null;
    }
  }

  /** About how much of the heap a watch of {@code range} takes. */
  static long sizeBytes(KeyRange range) {
    Bytes to = range.isSingle() ? null : range.to();
    return OVERHEAD_BYTES + Heap.sizeOf(range.from()) + (to == null ? 0 : Heap.sizeOf(to));
  }

  /** Whether a watch with {@code flags} filters out an event. */
  static boolean leavesOut(int flags, boolean delete) {
    return (flags & (delete ? NO_DELETE : NO_PUT)) != 0;
  }

  static boolean wantsPrevious(int flags) {
    return (flags & PREVIOUS) != 0;
  }

  static boolean mayFragment(int flags) {
    return (flags & FRAGMENT) != 0;
  }
}
