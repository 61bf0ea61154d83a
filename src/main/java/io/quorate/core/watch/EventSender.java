package io.quorate.core.watch;

import io.quorate.core.mvcc.Event;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Sends events to streams that are writable. */
final class EventSender {
  private static final int RESPONSE_OVERHEAD_BYTES = 64;

  /** As in etcd. */
  private static final int RESPONSE_REVISIONS_MAX = 1_000;

  private long deliveries;
  private long events;

  /**
   * The number of deliveries of events so far; shows which watches have been idle since the last
   * progress notification.
   */
  long deliveries() {
    return deliveries;
  }

  /** The number of events sent, counted once for each watch. */
  long events() {
    return events;
  }

  /**
   * Sends one revision to the watches in {@code index}. Returns those that have missed it, because
   * their stream is full.
   */
  List<Watcher> send(WatcherIndex index, RevisionEvents change) {
    if (index.isEmpty()) {
      return List.of();
    }
    List<Watcher> missed = new ArrayList<>();
    for (RangeWatchers group : index.match(List.of(change))) {
      for (EquivalentWatchers equivalents : group.equivalents()) {
        List<Event> matched = group.matched(equivalents.flags);
        if (matched.isEmpty()) {
          continue;
        }
        long[] ids = equivalents.ids();
        int sent = send(equivalents, ids, matched, change.revision());
        if (sent > 0) {
          equivalents.eventsAt = deliveries;
        }
        if (sent < ids.length) {
          missed.addAll(List.copyOf(equivalents.watchers()).subList(sent, ids.length));
        }
      }
      group.clearMatched();
    }
    return missed;
  }

  /**
   * Sends to the ids in turn until the stream reports that it is full; returns to how many it has
   * sent. A watch may become a victim only after the stream has reported that: otherwise nobody
   * calls {@link WatchHub#onWritable}.
   */
  int send(EquivalentWatchers watchers, long[] ids, List<Event> matched, long revision) {
    WatchSink sink = watchers.stream.sink;
    long each = RevisionEvents.sizeBytes(matched) + RESPONSE_OVERHEAD_BYTES;
    int sent = 0;
    long writable = sink.writableBytes();
    while (sent < ids.length && writable > 0) {
      int count = (int) Math.min(ids.length - sent, (writable - 1) / each + 1);
      sink.send(
          new Delivery.Events(
              sent == 0 ? ids : Arrays.copyOfRange(ids, sent, sent + count),
              count,
              matched,
              revision,
              Watcher.wantsPrevious(watchers.flags),
              Watcher.mayFragment(watchers.flags)));
      deliveries++;
      events += (long) count * matched.size();
      sent += count;
      if (sent < ids.length) {
        writable = sink.writableBytes();
      }
    }
    return sent;
  }

  /**
   * Lets the stream of {@code watcher} send the events in {@code span} from the store, which is at
   * {@code revision}.
   */
  void send(Watcher watcher, EventSpan span, long revision) {
    long header = watcher.keepsUp ? span.revision() : watcher.stream.name(revision);
    Delivery.Stored delivery =
        new Delivery.Stored(watcher.id, watcher.range, watcher.options(), span, header);
    watcher.stored = delivery;
    watcher.eventsAt = ++deliveries;
    events += span.lastSub() - span.firstSub() + 1L;
    watcher.stream.sink.send(delivery);
  }

  /**
   * The end index of the whole revisions from {@code from} on that fit into a response of {@code
   * bytes}; at least one.
   */
  static int wholeRevisions(List<Event> matched, int from, long bytes) {
    int end = from;
    long used = 0;
    for (int count = 0; count < RESPONSE_REVISIONS_MAX && end < matched.size(); count++) {
      int start = end;
      long revision = matched.get(start).revision();
      do {
        end++;
      } while (end < matched.size() && matched.get(end).revision() == revision);
      used += RevisionEvents.sizeBytes(matched.subList(start, end));
      if (used > bytes && count > 0) {
        return start;
      }
    }
    return end;
  }
}
