package io.quorate.core.watch;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/** A stream of a client: its watches by id, and those that are victims because it is full. */
final class WatchStream {
  final long id;
  final WatchSink sink;
  final long progressIntervalNanos;
  final Map<Long, Watcher> watchers = new LinkedHashMap<>();
  final Set<Watcher> progressNotified = new LinkedHashSet<>();
  final Set<Watcher> victims = new LinkedHashSet<>();
  // How many victims become unsynced next while the stream is writable.
  int victimsReleasedNext;

  // Ids ascend and are never reused; those that the client has chosen itself are skipped.
  long nextId;
  int synced;
  // The number of future and unsynced watches and victims; while it is above 0 no progress is sent.
  int unready;
  long progressDueNanos;
  // The newest revision that the creation of a watch, or a response of a replay, has named.
  long namedRevision;

  WatchStream(long id, WatchSink sink, long progressIntervalNanos) {
    this.id = id;
    this.sink = sink;
    this.progressIntervalNanos = progressIntervalNanos;
  }

  /**
   * The revision for the header of events that were read when the store was at {@code revision}. An
   * earlier read may serve a later watch, whose client knows of a newer revision.
   */
  long name(long revision) {
    namedRevision = Math.max(namedRevision, revision);
    return namedRevision;
  }

  long takeId() {
    while (watchers.containsKey(nextId)) {
      nextId++;
    }
    return nextId++;
  }
}
