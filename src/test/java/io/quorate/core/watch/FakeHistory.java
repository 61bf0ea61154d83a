package io.quorate.core.watch;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.Event;
import io.quorate.core.mvcc.MvccKeyValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A history of events in memory, which answers the reads of a hub. */
public final class FakeHistory {
  public final List<RevisionEvents> changes = new ArrayList<>();
  private final Map<Bytes, MvccKeyValue> current = new HashMap<>();
  public long compacted;

  /** How many revisions and previous pairs the reads have returned. */
  int revisionsRead;

  int previousRead;

  public long revision() {
    return changes.size();
  }

  /** Adds a revision that puts each key, or deletes it when its name begins with "-". */
  public RevisionEvents change(String... keys) {
    long revision = revision() + 1;
    List<Event> events = new ArrayList<>();
    for (String name : keys) {
      Bytes key = Bytes.utf8(name.startsWith("-") ? name.substring(1) : name);
      @Nullable MvccKeyValue before = current.get(key);
      MvccKeyValue after =
          name.startsWith("-")
              ? MvccKeyValue.tombstone(key, revision)
              : new MvccKeyValue(key, revision, revision, 1, Bytes.utf8("v" + revision), 0);
      events.add(new Event(after, before));
      current.put(key, after);
    }
    RevisionEvents change = new RevisionEvents(revision, events);
    changes.add(change);
    return change;
  }

  static RevisionEvents withoutPrevious(RevisionEvents change) {
    List<Event> bare = change.events().stream().map(event -> new Event(event.kv(), null)).toList();
    return new RevisionEvents(change.revision(), bare);
  }

  public HistorySlice read(HistoryRead request) {
    HistoryRead.Events read = (HistoryRead.Events) request;
    if (read.fromRevision() < compacted) {
      return new HistorySlice.Compacted(compacted);
    }
    List<RevisionEvents> slice = new ArrayList<>();
    Predicate<Bytes> needsPrevious = HistoryRead.Events.anyOf(read.previousOf());
    Predicate<Bytes> isNeeded = HistoryRead.Events.anyOf(read.keysOf());
    long bytes = 0;
    long next = read.fromRevision();
    while (next < read.toRevision() && bytes < read.bytesMax()) {
      List<Event> events = new ArrayList<>();
      for (Event event : changes.get((int) next - 1).events()) {
        boolean whole = needsPrevious.test(event.kv().key());
        events.add(whole ? event : new Event(event.kv(), null));
        previousRead += whole && event.prevKv() != null ? 1 : 0;
      }
      RevisionEvents change = new RevisionEvents(next, events);
      revisionsRead++;
      events = events.stream().filter(event -> isNeeded.test(event.kv().key())).toList();
      if (!events.isEmpty()) {
        slice.add(new RevisionEvents(next, events));
      }
      bytes += change.sizeBytes();
      next++;
    }
    return new HistorySlice.Events(slice, next);
  }

  /** Runs the hub until it has nothing more to do. */
  public void settle(WatchHub hub) {
    boolean more = true;
    while (more) {
      more = hub.catchUp();
      HistoryRead read = hub.nextRead();
      if (read != null) {
        hub.onHistory(read, read(read));
        more = true;
      }
    }
  }
}
