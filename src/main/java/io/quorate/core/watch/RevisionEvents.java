package io.quorate.core.watch;

import io.quorate.base.Check;
import io.quorate.core.mvcc.Event;
import io.quorate.core.mvcc.MvccKeyValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All events of one revision.
 *
 * @param revision the revision, from 1
 * @param events the events in the order of their sub revisions, at least one; must not be modified
 */
public record RevisionEvents(long revision, List<Event> events) {
  /**
   * What an event takes on the wire besides its keys and values, in bytes: tags, numbers, framing.
   */
  private static final int EVENT_OVERHEAD_BYTES = 48;

  public RevisionEvents {
    Check.that(!events.isEmpty(), "revision %d has no events", revision);
  }

  /** Groups {@code events}, which are in order, by revision. */
  public static List<RevisionEvents> split(List<Event> events) {
    List<RevisionEvents> changes = new ArrayList<>();
    int from = 0;
    for (int to = 1; to <= events.size(); to++) {
      long revision = events.get(from).revision();
      if (to == events.size() || events.get(to).revision() != revision) {
        changes.add(new RevisionEvents(revision, events.subList(from, to)));
        from = to;
      }
    }
    return changes;
  }

  /** The estimated size of the events on the wire, with their previous values, in bytes. */
  long sizeBytes() {
    return sizeBytes(events);
  }

  /** The estimated size of {@code events} on the wire, with their previous values, in bytes. */
  static long sizeBytes(List<Event> events) {
    long bytes = 0;
    for (int i = 0; i < events.size(); i++) {
      Event event = events.get(i);
      bytes += sizeBytes(event.kv()) + sizeBytes(event.prevKv());
    }
    return bytes;
  }

  private static long sizeBytes(@Nullable MvccKeyValue kv) {
    return kv == null ? 0 : (long) kv.key().size() + kv.value().size() + EVENT_OVERHEAD_BYTES;
  }
}
