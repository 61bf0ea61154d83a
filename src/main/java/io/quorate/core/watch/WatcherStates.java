package io.quorate.core.watch;

import io.quorate.base.Check;
import io.quorate.core.mvcc.KeyRange;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The collections of watches, one for each state, as {@code synced}, {@code unsynced} and {@code
 * victims} in etcd. A watch is in exactly one of them: the index of synced watches, the future ones
 * by start revision, the unsynced ones by next revision, or the victims of its stream; or it is
 * gone.
 */
final class WatcherStates {
  // One watch that is far behind can fill its stream again, so only a few victims are released at
  // first.
  private static final int VICTIMS_RELEASED_MIN = 8;

  private final WatcherIndex synced = new WatcherIndex();
  private final NavigableMap<Long, Set<Watcher>> future = new TreeMap<>();
  private final NavigableMap<Long, Set<Watcher>> unsynced = new TreeMap<>();
  // Streams that are writable and, as far as is known, have victims.
  private final Set<WatchStream> writable = new LinkedHashSet<>();
  // The numbers of victims by next revision.
  private final NavigableMap<Long, Integer> victims = new TreeMap<>();
  // The numbers of slow watches by range, and of those that want previous pairs.
  private final Map<KeyRange, Integer> keysWanted = new LinkedHashMap<>();
  private final Map<KeyRange, Integer> previousWanted = new LinkedHashMap<>();
  private int watchers;
  private int slow;
  private int wantingPrevious;

  WatcherIndex synced() {
    return synced;
  }

  /** The unsynced watches by next revision; only {@link #move} changes them. */
  NavigableMap<Long, Set<Watcher>> unsynced() {
    return unsynced;
  }

  /** A copy of the unsynced watches with the next revision {@code position}. */
  List<Watcher> unsyncedAt(long position) {
    Set<Watcher> set = unsynced.get(position);
    return set == null ? List.of() : List.copyOf(set);
  }

  /** The number of watches that are not gone. */
  int watchers() {
    return watchers;
  }

  /** The number of unsynced watches and victims. */
  int slow() {
    return slow;
  }

  /**
   * The lowest next revision of a slow watch from {@code from} on; {@link Long#MAX_VALUE} for none.
   */
  long firstNeeded(long from) {
    return Math.min(
        Objects.requireNonNullElse(unsynced.ceilingKey(from), Long.MAX_VALUE),
        Objects.requireNonNullElse(victims.ceilingKey(from), Long.MAX_VALUE));
  }

  /** The number of watches that are not gone, and want previous pairs. */
  int wantingPrevious() {
    return wantingPrevious;
  }

  /** The ranges of the slow watches; only {@link #move} changes them. */
  Set<KeyRange> keysWanted() {
    return keysWanted.keySet();
  }

  /** The ranges of the slow watches that want previous pairs; only {@link #move} changes them. */
  Set<KeyRange> previousWanted() {
    return previousWanted.keySet();
  }

  /** The lowest start revision of the future watches; {@link Long#MAX_VALUE} for none. */
  long nextStart() {
    return future.isEmpty() ? Long.MAX_VALUE : future.firstKey();
  }

  /**
   * Changes the state of a watch; nothing else does. {@code nextRevision} has no meaning for synced
   * and gone ones.
   */
  void move(Watcher watcher, Watcher.SyncState to, long nextRevision) {
    WatchStream stream = watcher.stream;
    switch (watcher.state) {
      case SYNCED -> {
        synced.remove(watcher);
        stream.synced--;
      }
      case FUTURE -> take(future, watcher);
      case UNSYNCED -> take(unsynced, watcher);
      case VICTIM -> stream.victims.remove(watcher);
      case GONE -> watchers++;
    }
    count(watcher, -1);
    watcher.state = to;
    watcher.nextRevision = nextRevision;
    watcher.keepsUp &= to == Watcher.SyncState.UNSYNCED;
    count(watcher, 1);
    switch (to) {
      case SYNCED -> {
        synced.add(watcher);
        stream.synced++;
      }
      case FUTURE -> put(future, watcher);
      case UNSYNCED -> put(unsynced, watcher);
      case VICTIM -> stream.victims.add(watcher);
      case GONE -> watchers--;
    }
  }

  /** Moves the future watches with a start revision up to {@code reached}. */
  void startFuture(long reached, Watcher.SyncState to) {
    while (nextStart() <= reached && !future.isEmpty()) {
      for (Watcher watcher : List.copyOf(future.firstEntry().getValue())) {
        move(watcher, to, watcher.nextRevision);
      }
    }
  }

  /**
   * Makes victims of the unsynced watches with next revision {@code position} whose stream is full.
   */
  void moveFullToVictims(long position) {
    for (Watcher watcher : unsyncedAt(position)) {
      if (watcher.stream.sink.writableBytes() <= 0) {
        move(watcher, Watcher.SyncState.VICTIM, position);
      }
    }
  }

  /** Marks {@code stream} as writable, for {@link #releaseVictims}. */
  void onWritable(WatchStream stream) {
    stream.victimsReleasedNext = VICTIMS_RELEASED_MIN;
    writable.add(stream);
  }

  /** Whether {@link #releaseVictims} may have something to do. */
  boolean mayReleaseVictims() {
    return !writable.isEmpty();
  }

  /**
   * Makes some victims of each writable stream unsynced again, twice as many each time. Skips a
   * stream that turns out to be full until {@link #onWritable} is called for it again.
   */
  void releaseVictims() {
    for (Iterator<WatchStream> each = writable.iterator(); each.hasNext(); ) {
      WatchStream stream = each.next();
      if (stream.victims.isEmpty() || stream.sink.writableBytes() <= 0) {
        each.remove();
      } else {
        stream.victims.stream()
            .limit(stream.victimsReleasedNext)
            .toList()
            .forEach(watcher -> move(watcher, Watcher.SyncState.UNSYNCED, watcher.nextRevision));
        stream.victimsReleasedNext *= 2;
      }
    }
  }

  private void count(Watcher watcher, int one) {
    if (watcher.state != Watcher.SyncState.GONE && Watcher.wantsPrevious(watcher.flags)) {
      wantingPrevious += one;
    }
    switch (watcher.state) {
      case UNSYNCED, VICTIM -> {
        slow += one;
        watcher.stream.unready += one;
        if (watcher.state == Watcher.SyncState.VICTIM) {
          count(victims, watcher.nextRevision, one);
        }
        count(keysWanted, watcher.range, one);
        if (Watcher.wantsPrevious(watcher.flags)) {
          count(previousWanted, watcher.range, one);
        }
      }
      case FUTURE -> watcher.stream.unready += one;
      case SYNCED, GONE -> {}
    }
  }

  private static <K> void count(Map<K, Integer> counts, K key, int one) {
    counts.merge(key, one, (count, added) -> count + added == 0 ? null : count + added);
  }

  private static void put(NavigableMap<Long, Set<Watcher>> byRevision, Watcher watcher) {
    byRevision.computeIfAbsent(watcher.nextRevision, at -> new LinkedHashSet<>()).add(watcher);
  }

  private static void take(NavigableMap<Long, Set<Watcher>> byRevision, Watcher watcher) {
    Set<Watcher> set = Objects.requireNonNull(byRevision.get(watcher.nextRevision));
    Check.that(set.remove(watcher), "no watch %d at %d", watcher.id, watcher.nextRevision);
    if (set.isEmpty()) {
      byRevision.remove(watcher.nextRevision);
    }
  }
}
