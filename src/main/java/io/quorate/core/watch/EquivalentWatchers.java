package io.quorate.core.watch;

import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The watches of one stream with the same range and the same options. Their responses differ only
 * in the watch id, so one delivery serves them all.
 */
final class EquivalentWatchers {
  final RangeWatchers group;
  final WatchStream stream;
  final int flags;
  private Map<Long, Watcher> byId = Map.of();

  // The hub's count of deliveries when these watches last got events.
  long eventsAt;
  // Shared with deliveries, so never written to; replaced when the watches change.
  private long @Nullable [] ids;

  EquivalentWatchers(RangeWatchers group, WatchStream stream, int shape) {
    this.group = group;
    this.stream = stream;
    this.flags = shape;
  }

  Collection<Watcher> watchers() {
    return byId.values();
  }

  void add(Watcher watcher) {
    byId = SmallMaps.with(byId, watcher.id, watcher);
    ids = null;
  }

  void remove(Watcher watcher) {
    byId = SmallMaps.without(byId, watcher.id);
    ids = null;
  }

  /** The ids in the order of {@link #watchers}. */
  long[] ids() {
    if (ids == null) {
      ids = new long[byId.size()];
      int i = 0;
      for (Watcher watcher : byId.values()) {
        ids[i++] = watcher.id;
      }
    }
    return ids;
  }
}
