package io.quorate.core.watch;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;

/**
 * An index of watches by their range: single keys in a hash map, other ranges in an interval tree.
 * So an event costs nothing for watches that it does not match.
 */
final class WatcherIndex {
  private final HashMap<Bytes, RangeWatchers> keys = new HashMap<>();
  private final IntervalTree<RangeWatchers> ranges = new IntervalTree<>();

  void add(Watcher watcher) {
    RangeWatchers group;
    if (watcher.range.isSingle()) {
      group = keys.get(watcher.range.from());
      if (group == null) {
        group = new RangeWatchers(watcher.range);
        keys.put(watcher.range.from(), group);
      }
    } else {
      group = ranges.get(watcher.range);
      if (group == null) {
        group = new RangeWatchers(watcher.range);
        ranges.put(watcher.range, group);
      }
    }
    group.add(watcher);
  }

  void remove(Watcher watcher) {
    EquivalentWatchers equivalents =
        Objects.requireNonNull(watcher.equivalents, "watch is in no index");
    RangeWatchers group = equivalents.group;
    group.remove(watcher, equivalents);
    if (group.isEmpty()) {
      if (group.range.isSingle()) {
        keys.remove(group.range.from());
      } else {
        ranges.remove(group.range);
      }
    }
  }

  boolean isEmpty() {
    return keys.isEmpty() && ranges.isEmpty();
  }

  /**
   * Matches {@code changes} with the watches. The caller calls {@link RangeWatchers#clearMatched}
   * on each element when it is done.
   *
   * @return the ranges with at least one event, in the order of their first events
   */
  List<RangeWatchers> match(List<RevisionEvents> changes) {
    List<RangeWatchers> touched = new ArrayList<>();
    for (int i = 0; i < changes.size(); i++) {
      List<Event> events = changes.get(i).events();
      for (int j = 0; j < events.size(); j++) {
        match(events.get(j), touched);
      }
    }
    return touched;
  }

  private void match(Event event, List<RangeWatchers> touched) {
    Bytes key = event.kv().key();
    RangeWatchers group = keys.get(key);
    if (group != null && group.match(event)) {
      touched.add(group);
    }
    ranges.forEachContaining(
        key,
        range -> {
          if (range.match(event)) {
            touched.add(range);
          }
        });
  }
}
