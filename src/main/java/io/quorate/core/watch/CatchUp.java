package io.quorate.core.watch;

import io.quorate.core.mvcc.Event;
import io.quorate.core.mvcc.KeyRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Delivers past revisions to unsynced watches, and moves them on. */
final class CatchUp {
  /** How many ranges one pass over a large revision locates, for each watch of a slice. */
  private static final int LOCATED_RANGES_FACTOR = 4;

  /** With more ranges, a read covers all keys. */
  private static final int READ_RANGES_MAX = 256;

  private final WatcherStates states;
  private final EventSender sender;
  private final int watchersMax;

  /**
   * @param watchersMax how many watches one slice of history is delivered to
   */
  CatchUp(WatcherStates states, EventSender sender, int watchersMax) {
    this.states = states;
    this.sender = sender;
    this.watchersMax = watchersMax;
  }

  /** The ranges of a read of history that has to cover {@code wanted}. */
  static Set<KeyRange> rangesToRead(Set<KeyRange> wanted) {
    return new LinkedHashSet<>(
        wanted.size() > READ_RANGES_MAX ? List.of(HistoryRead.Events.ALL_KEYS) : wanted);
  }

  /** The largest response that a stream accepts for a watch that waits for {@code position}. */
  long responseBytesAt(long position) {
    return states.unsyncedAt(position).stream()
        .limit(watchersMax)
        .mapToLong(watcher -> watcher.stream.sink.responseBytes())
        .max()
        .orElse(0);
  }

  /** The read for the watches that wait for {@code position}, a revision too large for memory. */
  HistoryRead.Locate locate(long position) {
    Set<KeyRange> ranges = new LinkedHashSet<>();
    for (Watcher watcher : states.unsyncedAt(position)) {
      if (ranges.size() < watchersMax * LOCATED_RANGES_FACTOR) {
        ranges.add(watcher.range);
      }
    }
    return new HistoryRead.Locate(position, ranges);
  }

  /**
   * Lets the streams of the watches that {@code read} has covered send their events from the store.
   *
   * @param revision the newest revision
   */
  void serve(HistoryRead.Locate read, Map<KeyRange, EventSpan> spans, long revision) {
    long position = read.fromRevision();
    // A stream that is not full has finished its earlier deliveries, so a watch has at most one.
    states.moveFullToVictims(position);
    for (Watcher watcher : states.unsyncedAt(position)) {
      EventSpan span = spans.get(watcher.range);
      if (span != null) {
        sender.send(watcher, span, revision);
      }
      if (read.ranges().contains(watcher.range)) {
        moveOn(watcher, position + 1, revision);
      }
    }
  }

  private void moveOn(Watcher watcher, long next, long revision) {
    states.move(
        watcher, next > revision ? Watcher.SyncState.SYNCED : Watcher.SyncState.UNSYNCED, next);
  }

  /**
   * Delivers {@code changes} to the unsynced watches whose next revision is from {@code from},
   * inclusive, to {@code end}, exclusive.
   *
   * @param readRevision the newest revision when the changes were read
   * @param revision the newest revision
   * @param complete tells whether the events have all that a watch needs; others are left alone
   * @return whether there was such a watch
   */
  boolean serve(
      long from,
      List<RevisionEvents> changes,
      long end,
      long readRevision,
      long revision,
      Predicate<Watcher> complete) {
    List<Watcher> served = new ArrayList<>();
    for (Set<Watcher> set : states.unsynced().subMap(from, true, end, false).values()) {
      for (Watcher watcher : set) {
        if (served.size() < watchersMax && complete.test(watcher)) {
          served.add(watcher);
        }
      }
    }
    if (served.isEmpty()) {
      return false;
    }
    WatcherIndex behind = new WatcherIndex();
    Deque<Watcher> keepingUp = new ArrayDeque<>();
    for (Watcher watcher : served) {
      if (watcher.keepsUp) {
        keepingUp.add(watcher);
      } else {
        behind.add(watcher);
      }
    }
    serveEachRevision(keepingUp, changes);
    for (RangeWatchers group : behind.match(changes)) {
      for (EquivalentWatchers equivalents : group.equivalents()) {
        serve(equivalents, group.matched(equivalents.flags), end, readRevision);
      }
    }
    for (Watcher watcher : served) {
      watcher.leaveIndex();
      if (watcher.state == Watcher.SyncState.UNSYNCED) {
        moveOn(watcher, end, revision);
      }
    }
    return true;
  }

  /** Sends to {@code watchers}, which are ordered by next revision, what synced ones would get. */
  private void serveEachRevision(Deque<Watcher> watchers, List<RevisionEvents> changes) {
    WatcherIndex index = new WatcherIndex();
    for (RevisionEvents change : changes) {
      while (!watchers.isEmpty() && watchers.getFirst().nextRevision <= change.revision()) {
        index.add(watchers.removeFirst());
      }
      for (Watcher missed : sender.send(index, change)) {
        index.remove(missed);
        states.move(missed, Watcher.SyncState.VICTIM, change.revision());
      }
    }
  }

  private void serve(
      EquivalentWatchers equivalents, List<Event> matched, long end, long readRevision) {
    List<Watcher> members = List.copyOf(equivalents.watchers());
    int from = 0;
    while (from < members.size()) {
      long next = members.get(from).nextRevision;
      int to = from + 1;
      while (to < members.size() && members.get(to).nextRevision == next) {
        to++;
      }
      int skip = 0;
      while (skip < matched.size() && matched.get(skip).revision() < next) {
        skip++;
      }
      if (skip < matched.size()) {
        serve(
            equivalents,
            members.subList(from, to),
            matched.subList(skip, matched.size()),
            end,
            equivalents.stream.name(readRevision));
      }
      from = to;
    }
  }

  /**
   * Sends {@code matched} to {@code members}, which have the same next revision, in the largest
   * responses that the stream accepts. So a slow client takes no more memory than its buffer, one
   * response and one revision.
   */
  private void serve(
      EquivalentWatchers equivalents,
      List<Watcher> members,
      List<Event> matched,
      long end,
      long header) {
    long[] ids = new long[members.size()];
    for (int i = 0; i < ids.length; i++) {
      ids[i] = members.get(i).id;
    }
    long next = members.get(0).nextRevision;
    int from = 0;
    while (from < matched.size()) {
      int to = EventSender.wholeRevisions(matched, from, equivalents.stream.sink.responseBytes());
      long covered = to < matched.size() ? matched.get(to).revision() - 1 : end - 1;
      int sent = sender.send(equivalents, ids, matched.subList(from, to), header);
      for (Watcher watcher : members.subList(0, sent)) {
        watcher.eventsAt = sender.deliveries();
      }
      if (sent < ids.length) {
        // A watch that got everything stays unsynced; the caller moves it on, with those for which
        // there was nothing.
        int behind = to < matched.size() ? 0 : sent;
        for (int i = behind; i < ids.length; i++) {
          states.move(members.get(i), Watcher.SyncState.VICTIM, i < sent ? covered + 1 : next);
        }
        return;
      }
      next = covered + 1;
      from = to;
    }
  }
}
