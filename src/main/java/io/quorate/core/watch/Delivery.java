package io.quorate.core.watch;

import io.quorate.core.mvcc.Event;
import io.quorate.core.mvcc.EventReader;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.StoreView;
import java.util.List;

/**
 * A response of the hub to a stream. Deliveries of one stream are sent in the order in which the
 * hub made them; {@code revision} is that of the response header.
 */
public sealed interface Delivery {
  /** The watch id of a response that concerns no watch, or all watches of the stream. */
  long NO_ID = -1;

  /**
   * Events for some watches of the stream; each id gets its own response with all the events.
   * Watches that match the same events are served one after another, with the same instances and
   * mostly the same list, so an encoder may cache its last result by identity.
   *
   * @param watchIds at least one id; shared, so never written to
   * @param count how many of the ids, from the first one on, get the events
   * @param events at least one event, in order of revision; always whole revisions
   * @param revision as in etcd, that of the events for a watch that keeps up, and otherwise that of
   *     the store when they were read. So more events up to that revision may follow
   * @param prevKv whether to send the previous key-value pairs
   * @param fragment whether to split a response that is above the request limit
   */
  // Never compared; with an array one delivery serves a hundred watches without a copy.
  @SuppressWarnings("ArrayRecordComponent")
  record Events(
      long[] watchIds,
      int count,
      List<Event> events,
      long revision,
      boolean prevKv,
      boolean fragment)
      implements Delivery {}

  /**
   * The events of one watch in a revision that is too large for memory. The stream reads them from
   * the store, part by part, and is full until it has sent them. If it cannot, it tells {@link
   * WatchHub#onUndelivered} before it is writable again.
   *
   * @param revision see {@link Events#revision}
   */
  record Stored(
      long watchId, KeyRange range, WatchRequest.Options options, EventSpan span, long revision)
      implements Delivery {
    /** The position of the first event. */
    public Revision first() {
      return new Revision(span.revision(), span.firstSub());
    }

    /** Reads the events from {@code from} on; see {@link EventReader#part}. */
    public EventReader.Part read(
        StoreView view, Revision from, boolean withPrevious, long bytesMax) {
      return EventReader.part(view, from, span.lastSub(), this::matches, withPrevious, bytesMax);
    }

    private boolean matches(MvccKeyValue kv) {
      return range.contains(kv.key()) && !(kv.isTombstone() ? options.noDelete() : options.noPut());
    }
  }

  /** The hub cancelled the watch, because it cannot take the events of a revision. */
  record Aborted(long watchId, long revision, String reason) implements Delivery {}

  /** The watch was created: {@code created}. */
  record Created(long watchId, long revision) implements Delivery {}

  /** The watch was not created: {@code created} and {@code canceled} with {@link #NO_ID}. */
  record Refused(long revision, String reason) implements Delivery {}

  /** The client cancelled the watch. */
  record Canceled(long watchId, long revision) implements Delivery {}

  /**
   * The hub cancelled the watch, because events that it has not seen are compacted. As in etcd, the
   * revision in the header is 0.
   */
  record Compacted(long watchId, long compactRevision) implements Delivery {}

  /**
   * All events up to {@code revision} were delivered: to the watch, or, with {@link #NO_ID}, to all
   * watches of the stream.
   */
  record Progress(long watchId, long revision) implements Delivery {}
}
