package io.quorate.core.watch;

import io.quorate.base.Check;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.Event;
import io.quorate.core.mvcc.KeyRange;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * All watches of one store. Each watch gets exactly the events of its range and filters from its
 * start revision on: in order, once, and those of one revision together. This ends only when the
 * watch is cancelled, of which its stream is notified.
 *
 * <p>As in etcd, a watch that keeps up gets one response for each revision, and such responses of a
 * stream are in the order of their revisions. Some clients read only the first event of a response.
 * A watch that is behind gets many revisions in a response, whose header names the revision of the
 * store. Some clients end their replay at the event of that revision.
 *
 * <p>A watch is synced (it has seen everything up to {@link #revision}), future (its start revision
 * is yet to come), unsynced (it has seen everything below its next revision, and catches up in
 * slices, from recent events or from history), or a victim (unsynced, and its stream is full).
 * After each call that may leave work to do, the owner of the hub calls {@link #catchUp} and {@link
 * #nextRead}.
 *
 * <p>Example: at revision 7 a client creates a watch from revision 5 on. The watch is unsynced,
 * with next revision 5. Revisions 8 and 9 are applied. The read of history returns 5 to 7, which
 * the stream gets in one response, and the next revision is 8. The recent events begin at or below
 * 8, so the next {@link #catchUp} delivers 8 and 9 from there, and the watch is synced. If the
 * stream is full after 7, the watch becomes a victim with next revision 8 instead, and is unsynced
 * again after {@link #onWritable}, whatever the revision of the store is by then.
 *
 * <p>What a full stream has not taken of a slice of history stays in {@link KeptSlices}, so that it
 * is read only once.
 *
 * <p>A revision that is too large for memory reaches no watch through the hub. All watches become
 * unsynced; one pass over its keys locates the events of each range; and the streams that have some
 * read them from the store, see {@link Delivery.Stored}.
 *
 * <p>Not thread-safe. Reads no clock: the owner passes times in nanoseconds.
 */
public final class WatchHub {
  private static final String EMPTY_RANGE = "mvcc: watcher range is empty";
  private static final String DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";

  /** The reason for a watch that is refused for lack of memory. */
  public static final String NO_ROOM =
      EtcdError.REQUEST_TOO_MANY_REQUESTS.text() + ": no memory for another watch";

  /** With a single read at a time, the store would be idle while each slice is delivered. */
  private static final int READS_MAX = 2;

  private static final int JITTER_SHARE = 10;

  /** 146 years. With its jitter and the uptime, a longer interval could overflow. */
  private static final long PROGRESS_NANOS_MAX = Long.MAX_VALUE / 2;

  private final WatchLimits limits;
  private final LongUnaryOperator jitter;
  private final RecentEvents recent;
  private final Map<Long, WatchStream> streams = new LinkedHashMap<>();
  private final WatcherStates states = new WatcherStates();
  private final EventSender sender = new EventSender();
  private final CatchUp catchUp;
  private final KeptSlices kept;
  private final TreeSet<WatchStream> progressDue =
      new TreeSet<>(
          Comparator.comparingLong((WatchStream stream) -> stream.progressDueNanos)
              .thenComparingLong(stream -> stream.id));
  private final Set<WatchStream> progressRequested = new LinkedHashSet<>();

  // What releases the events that the store keeps, by their first revision.
  private final TreeMap<Long, Runnable> retained = new TreeMap<>();
  private long revision;
  private long compactRevision;
  // The recent events up to this revision may lack their previous pairs.
  private long lacksPreviousTo;
  // The reads in flight by their first revision.
  private final Map<Long, HistoryRead> reading = new TreeMap<>();
  // The revisions that the last reads have found too large.
  private final TreeSet<Long> tooLarge = new TreeSet<>();
  // Reads alternate between the watches that are nearest to the newest revision and a sweep from
  // the oldest one on, so that neither group waits for all of the other.
  private boolean sweep;
  private long sweepRevision;

  /**
   * A hub without streams.
   *
   * @param limits its bounds
   * @param revision the revision of the store; {@link #onApplied} starts with the next one
   * @param compactRevision the compact revision of the store, 0 for none
   * @param jitter returns a random number from 0, inclusive, to its argument, exclusive
   */
  public WatchHub(
      WatchLimits limits, long revision, long compactRevision, LongUnaryOperator jitter) {
    this.limits = limits;
    this.revision = revision;
    this.compactRevision = compactRevision;
    this.jitter = jitter;
    this.catchUp = new CatchUp(states, sender, limits.catchUpWatchersMax());
    this.kept = new KeptSlices(states, limits.keptBytesMax());
    this.recent = new RecentEvents(limits.recentBytesMax(), revision + 1);
  }

  /** The newest revision that the hub was told of. */
  public long revision() {
    return revision;
  }

  /** The numbers for metrics. */
  public WatchStats stats() {
    return new WatchStats(streams.size(), states.watchers(), states.slow(), sender.events());
  }

  /** Opens a stream with an unused id. */
  public void open(long streamId, WatchSink sink, long nowNanos) {
    long interval = Math.min(limits.progressIntervalNanos(), PROGRESS_NANOS_MAX);
    interval += jitter.applyAsLong(interval / JITTER_SHARE);
    WatchStream stream = new WatchStream(streamId, sink, interval);
    Check.that(streams.put(streamId, stream) == null, "stream %d is open", streamId);
    stream.progressDueNanos = nowNanos + interval;
    progressDue.add(stream);
  }

  /** Closes a stream and all its watches; ignored when it is not open. */
  public void close(long streamId) {
    WatchStream stream = streams.remove(streamId);
    if (stream != null) {
      progressDue.remove(stream);
      progressRequested.remove(stream);
      for (Watcher watcher : stream.watchers.values()) {
        states.move(watcher, Watcher.SyncState.GONE, 0);
      }
    }
  }

  /**
   * Creates a watch, or refuses it, and notifies the stream. Ignored when the stream is not open.
   */
  public void create(long streamId, WatchRequest request) {
    WatchStream stream = streams.get(streamId);
    if (stream == null) {
      return;
    }
    if (request.startRevision() < 0) {
      refuse(stream, EtcdError.COMPACTED.text());
    } else if (isEmpty(request.range())) {
      refuse(stream, EMPTY_RANGE);
    } else if (request.watchId() != WatchRequest.AUTO_ID
        && stream.watchers.containsKey(request.watchId())) {
      refuse(stream, DUPLICATE_ID);
    } else if (!stream.sink.reserve(Watcher.sizeBytes(request.range()))) {
      refuse(stream, NO_ROOM);
    } else {
      boolean auto = request.watchId() == WatchRequest.AUTO_ID;
      add(stream, auto ? stream.takeId() : request.watchId(), request);
    }
  }

  /** Notifies the stream that a watch was refused for {@code reason}. */
  public void refuse(long streamId, String reason) {
    WatchStream stream = streams.get(streamId);
    if (stream != null) {
      refuse(stream, reason);
    }
  }

  /** Cancels a watch and notifies the stream; ignored when there is no such watch, as in etcd. */
  public void cancel(long streamId, long watchId) {
    WatchStream stream = streams.get(streamId);
    Watcher watcher = stream == null ? null : stream.watchers.remove(watchId);
    if (watcher != null) {
      watcher.stream.sink.release(Watcher.sizeBytes(watcher.range));
      end(watcher, new Delivery.Canceled(watchId, revision));
    }
  }

  /**
   * A stream could not send {@code stored}, so its watch ends, unless it already has.
   *
   * @param last the response that says why
   */
  public void onUndelivered(long streamId, Delivery.Stored stored, Delivery last) {
    WatchStream stream = streams.get(streamId);
    Watcher watcher = stream == null ? null : stream.watchers.get(stored.watchId());
    if (watcher != null
        && stored.equals(watcher.stored)
        && watcher.state != Watcher.SyncState.GONE) {
      end(watcher, last);
    }
  }

  /**
   * Sends a progress notification for all watches of the stream, if it has any, as soon as all are
   * synced and the stream is not full. Requests that wait for that get one response.
   */
  public void requestProgress(long streamId) {
    WatchStream stream = streams.get(streamId);
    if (stream != null && !answerProgress(stream)) {
      progressRequested.add(stream);
    }
  }

  /** Returns false if the request has to wait. */
  private boolean answerProgress(WatchStream stream) {
    if (stream.unready > 0 || (stream.synced > 0 && stream.sink.writableBytes() <= 0)) {
      return false;
    }
    if (stream.synced > 0) {
      stream.sink.send(new Delivery.Progress(Delivery.NO_ID, revision));
    }
    return true;
  }

  /** Sends a progress notification to every synced watch, whether or not it has asked for them. */
  public void notifyProgress() {
    for (WatchStream stream : streams.values()) {
      for (Watcher watcher : stream.watchers.values()) {
        if (watcher.state == Watcher.SyncState.SYNCED) {
          stream.sink.send(new Delivery.Progress(watcher.id, revision));
        }
      }
    }
  }

  /** A stream that was full is writable again. */
  public void onWritable(long streamId) {
    WatchStream stream = streams.get(streamId);
    if (stream != null) {
      states.onWritable(stream);
    }
  }

  /**
   * Entries were applied that changed keys.
   *
   * @param changes the events by revision, all above {@link #revision}, none left out
   */
  public void onApplied(List<RevisionEvents> changes) {
    if (states.slow() == 0) {
      recent.shrink();
    }
    for (RevisionEvents change : changes) {
      long next = change.revision();
      Check.that(next > revision, "revision %d comes after %d", next, revision);
      revision = next;
      states.startFuture(revision, Watcher.SyncState.SYNCED);
      recent.add(change);
      for (Watcher missed : sender.send(states.synced(), change)) {
        states.move(missed, Watcher.SyncState.VICTIM, revision);
      }
    }
  }

  /** Whether a watch needs the previous pairs of the next events. */
  public boolean wantsPrevious() {
    return states.wantingPrevious() > 0;
  }

  /**
   * Like {@link #onApplied}, for changes whose previous pairs were not read. The store keeps these
   * until {@code release} runs.
   */
  public void onAppliedWithoutPrevious(List<RevisionEvents> changes, Runnable release) {
    if (wantsPrevious()) {
      onStored(changes.getLast().revision(), release);
    } else {
      onApplied(changes);
      lacksPreviousTo = revision;
      release.run();
    }
  }

  /**
   * The store was compacted. Watches that still need older events are cancelled when their turn
   * comes, unless those are among the recent events.
   */
  public void onCompacted(long compacted) {
    compactRevision = Math.max(compactRevision, compacted);
    kept.onCompacted(compactRevision);
  }

  /**
   * A snapshot has replaced the store, or a fork has skipped revisions; watches read the events up
   * to its revision from its history. Events that were retained do not lead there.
   */
  public void onRestored(long restoredRevision, long restoredCompactRevision) {
    Check.that(restoredRevision >= revision, "restored to %d below %d", restoredRevision, revision);
    retained.values().forEach(Runnable::run);
    retained.clear();
    onCompacted(restoredCompactRevision);
    if (restoredRevision > revision) {
      onStored(restoredRevision);
    }
  }

  /** The store has reached {@code stored}; watches read the events up to there from its history. */
  public void onStored(long stored) {
    Check.that(stored > revision, "revision %d comes after %d", stored, revision);
    long next = revision + 1;
    revision = stored;
    recent.reset(revision + 1);
    states.startFuture(revision, Watcher.SyncState.UNSYNCED);
    for (WatchStream stream : streams.values()) {
      for (Watcher watcher : stream.synced == 0 ? List.<Watcher>of() : stream.watchers.values()) {
        if (watcher.state == Watcher.SyncState.SYNCED) {
          states.move(watcher, Watcher.SyncState.UNSYNCED, next);
          watcher.keepsUp = true;
        }
      }
    }
  }

  /**
   * Like {@link #onStored(long)}, but the store keeps these and all later events, even if it is
   * compacted, until {@code release} runs. It runs when no unsynced watch needs them.
   */
  public void onStored(long stored, Runnable release) {
    retained.put(revision + 1, release);
    onStored(stored);
  }

  /** When {@link #tick} is due next; {@link Long#MAX_VALUE} for never. */
  public long nextTickNanos() {
    return progressDue.isEmpty() ? Long.MAX_VALUE : progressDue.first().progressDueNanos;
  }

  /** Sends the progress notifications that are due, to idle watches that asked for them. */
  public void tick(long nowNanos) {
    while (!progressDue.isEmpty() && progressDue.first().progressDueNanos <= nowNanos) {
      WatchStream stream = progressDue.first();
      progressDue.remove(stream);
      stream.progressDueNanos = nowNanos + stream.progressIntervalNanos;
      progressDue.add(stream);
      for (Watcher watcher : stream.progressNotified) {
        if (isIdle(watcher) && stream.sink.writableBytes() > 0) {
          stream.sink.send(new Delivery.Progress(watcher.id, revision));
        }
        watcher.progressAt = sender.deliveries();
      }
    }
  }

  /**
   * Delivers the kept slices of history, and one slice of the recent events, to the unsynced
   * watches that need nothing older. Then answers the requests for progress that have waited.
   *
   * @return whether there is more to do at once
   */
  public boolean catchUp() {
    boolean hasMore = serveSlice();
    progressRequested.removeIf(this::answerProgress);
    return hasMore;
  }

  private boolean serveSlice() {
    states.releaseVictims();
    boolean served = serveKept();
    Long position = states.unsynced().ceilingKey(recent.from());
    if (position == null) {
      return served;
    }
    List<RevisionEvents> changes = recent.read(position, sliceBytesAt(position));
    long end = changes.isEmpty() ? revision + 1 : changes.get(changes.size() - 1).revision() + 1;
    catchUp.serve(
        position,
        changes.stream().map(this::afterCompaction).toList(),
        end,
        revision,
        revision,
        any -> true);
    return served
        || states.mayReleaseVictims()
        || states.unsynced().ceilingKey(recent.from()) != null;
  }

  private boolean serveKept() {
    boolean served = false;
    for (KeptSlices.Slice slice : kept.all()) {
      served |=
          catchUp.serve(
              slice.from(),
              slice.changes(),
              slice.end(),
              slice.read().revision(),
              revision,
              slice::serves);
    }
    kept.trim();
    recent.lend(kept.bytes());
    return served;
  }

  /**
   * The next read of history; null when none is needed, or enough are in flight. The owner answers
   * each with {@link #onHistory} or {@link #onHistoryFailed}.
   */
  public @Nullable HistoryRead nextRead() {
    if (reading.size() == READS_MAX) {
      return null;
    }
    releaseRetained();
    cancelCompacted();
    progressRequested.removeIf(this::answerProgress);
    for (Long large = tooLarge.pollFirst(); large != null; large = tooLarge.pollFirst()) {
      if (states.unsynced().containsKey(large)) {
        return begin(catchUp.locate(large));
      }
    }
    Long position = firstToRead(sweep ? behind(sweepRevision) : behind(0).descendingSet());
    if (position == null && sweep) {
      position = firstToRead(behind(0));
    }
    if (position == null) {
      return null;
    }
    sweep = !sweep;
    return begin(
        new HistoryRead.Events(
            position,
            revision + 1,
            sliceBytesAt(position),
            limits.revisionBytesMax(),
            CatchUp.rangesToRead(states.keysWanted()),
            CatchUp.rangesToRead(states.previousWanted())));
  }

  private int sliceBytesAt(long position) {
    return limits.sliceBytes(catchUp.responseBytesAt(position));
  }

  private HistoryRead begin(HistoryRead read) {
    reading.put(read.fromRevision(), read);
    return read;
  }

  /** The next revisions of the unsynced watches, from {@code from} up to the recent events. */
  private NavigableSet<Long> behind(long from) {
    long end = recent.from();
    return states.unsynced().navigableKeySet().subSet(Math.min(from, end), true, end, false);
  }

  /** The first of {@code positions} at which a watch with a writable stream needs a read. */
  private @Nullable Long firstToRead(NavigableSet<Long> positions) {
    Long position = positions.isEmpty() ? null : positions.first();
    while (position != null) {
      states.moveFullToVictims(position);
      if (positions.contains(position)
          && !reading.containsKey(position)
          && !kept.serveAllAt(position)) {
        break;
      }
      position = positions.higher(position);
    }
    return position;
  }

  /** The result of a read in flight. */
  public void onHistory(HistoryRead read, HistorySlice slice) {
    Check.that(reading.remove(read.fromRevision(), read), "%s is not in flight", read);
    long from = read.fromRevision();
    switch (slice) {
      case HistorySlice.Compacted compacted -> {
        Check.that(compacted.compactRevision() > from, "%s for revision %d", compacted, from);
        onCompacted(compacted.compactRevision());
        // The store has not kept them after all.
        while (!retained.isEmpty() && retained.firstKey() <= from) {
          retained.pollFirstEntry().getValue().run();
        }
      }
      case HistorySlice.Events events -> {
        long end = events.nextRevision();
        HistoryRead.Events request = (HistoryRead.Events) read;
        Check.that(end > from && end <= request.toRevision(), "%s ended at %d", read, end);
        sweepRevision = end;
        catchUp.serve(from, events.changes(), end, request.revision(), revision, request::serves);
        if (from > compactRevision) {
          kept.add(request, events);
          recent.lend(kept.bytes());
        }
      }
      case HistorySlice.Located located -> {
        sweepRevision = from + 1;
        catchUp.serve((HistoryRead.Locate) read, located.spans(), revision);
      }
      case HistorySlice.TooLarge _ -> tooLarge.add(from);
    }
  }

  /**
   * A read in flight failed for a reason that may be temporary; {@link #nextRead} returns it again.
   */
  public void onHistoryFailed(HistoryRead read) {
    Check.that(reading.remove(read.fromRevision(), read), "%s is not in flight", read);
  }

  /** As in etcd and in history, events at the compact revision have no previous pair. */
  private RevisionEvents afterCompaction(RevisionEvents change) {
    if (change.revision() != compactRevision) {
      return change;
    }
    List<Event> bare = change.events().stream().map(event -> new Event(event.kv(), null)).toList();
    return new RevisionEvents(compactRevision, bare);
  }

  private static boolean isEmpty(KeyRange range) {
    return range.to() != null && range.from().compareTo(range.to()) >= 0;
  }

  private void refuse(WatchStream stream, String reason) {
    stream.sink.send(new Delivery.Refused(revision, reason));
  }

  private void add(WatchStream stream, long id, WatchRequest request) {
    Watcher watcher = new Watcher(stream, id, request);
    watcher.progressAt = sender.deliveries();
    stream.watchers.put(id, watcher);

    stream.sink.send(new Delivery.Created(id, stream.name(revision)));
    long start = request.startRevision();
    if (start > 0 && start < compactRevision) {
      stream.sink.send(new Delivery.Compacted(id, compactRevision));
      return;
    }
    if (request.options().prevKv() && start > 0 && start <= lacksPreviousTo) {
      recent.dropUpTo(lacksPreviousTo);
    }
    if (watcher.progressNotify) {
      stream.progressNotified.add(watcher);
    }
    if (start == 0) {
      states.move(watcher, Watcher.SyncState.SYNCED, 0);
    } else {
      states.move(
          watcher, start > revision ? Watcher.SyncState.FUTURE : Watcher.SyncState.UNSYNCED, start);
    }
  }

  private boolean isIdle(Watcher watcher) {
    if (watcher.state != Watcher.SyncState.SYNCED || watcher.equivalents == null) {
      return false;
    }
    return Math.max(watcher.eventsAt, watcher.equivalents.eventsAt) <= watcher.progressAt;
  }

  private void releaseRetained() {
    while (!retained.isEmpty()) {
      Long needed = states.unsynced().ceilingKey(retained.firstKey());
      if (needed != null && retained.firstKey().equals(retained.floorKey(needed))) {
        return;
      }
      retained.pollFirstEntry().getValue().run();
    }
  }

  private void cancelCompacted() {
    long lost = Math.min(compactRevision, retained.isEmpty() ? recent.from() : retained.firstKey());
    while (!states.unsynced().isEmpty() && states.unsynced().firstKey() < lost) {
      long position = states.unsynced().firstKey();
      states.moveFullToVictims(position);
      for (Watcher watcher : states.unsyncedAt(position)) {
        end(watcher, new Delivery.Compacted(watcher.id, compactRevision));
      }
    }
  }

  private void end(Watcher watcher, Delivery last) {
    states.move(watcher, Watcher.SyncState.GONE, 0);
    watcher.stream.progressNotified.remove(watcher);
    watcher.stream.sink.send(last);
  }
}
