package io.quorate.core.watch;

import io.quorate.core.mvcc.Event;
import io.quorate.core.mvcc.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * All watches of one range in one {@link WatcherIndex}, by stream and options, with the events of
 * the current batch that match the range.
 */
final class RangeWatchers {
  private record Key(WatchStream stream, int flags) {}

  final KeyRange range;
  private Map<Key, EquivalentWatchers> equivalents = Map.of();
  // Indexed by filter; [0] is unfiltered. Deliveries keep the lists, so each batch has new ones.
  // Null between the batches.
  private @Nullable List<Event> @Nullable [] matched;

  RangeWatchers(KeyRange range) {
    this.range = range;
  }

  @SuppressWarnings({"unchecked", "rawtypes"})
  private static @Nullable List<Event>[] newLists() {
    return new List[Watcher.FILTERS];
  }

  Iterable<EquivalentWatchers> equivalents() {
    return equivalents.values();
  }

  boolean isEmpty() {
    return equivalents.isEmpty();
  }

  void add(Watcher watcher) {
    Key key = new Key(watcher.stream, watcher.flags);
    EquivalentWatchers watchers = equivalents.get(key);
    if (watchers == null) {
      watchers = new EquivalentWatchers(this, watcher.stream, watcher.flags);
      equivalents = SmallMaps.with(equivalents, key, watchers);
    }
    watchers.add(watcher);
    watcher.equivalents = watchers;
  }

  void remove(Watcher watcher, EquivalentWatchers watchers) {
    watchers.remove(watcher);
    if (watchers.watchers().isEmpty()) {
      equivalents = SmallMaps.without(equivalents, new Key(watchers.stream, watchers.flags));
    }
    watcher.leaveIndex();
  }

  /** Adds an event that matches the range; returns whether it is the first one of the batch. */
  boolean match(Event event) {
    boolean isFirst = matched == null;
    if (matched == null) {
      matched = newLists();
      matched[0] = new ArrayList<>(4);
    }
    matched[0].add(event);
    return isFirst;
  }

  /** The events of the batch for watches with {@code flags}; the range has at least one. */
  List<Event> matched(int flags) {
    int filter = flags & (Watcher.FILTERS - 1);
    @Nullable List<Event>[] lists = Objects.requireNonNull(matched, "no batch");
    List<Event> events = lists[filter];
    if (events == null) {
      events = new ArrayList<>();
      for (Event event : Objects.requireNonNull(lists[0])) {
        if (!Watcher.leavesOut(filter, event.isDelete())) {
          events.add(event);
        }
      }
      lists[filter] = events;
    }
    return events;
  }

  /** Ends the batch. */
  void clearMatched() {
    matched = null;
  }
}
