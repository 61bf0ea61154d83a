package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.KeyValue;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The operations and watch events that clients of a cluster observed. Thread-safe.
 *
 * <p>Every write has its own revision and every response names one, so the revisions are the only
 * possible order of a linearizable history (Herlihy and Wing). It is linearizable if each response
 * fits the state at its revision, and no operation is ordered before one that ended before it
 * began.
 */
public final class ClusterHistory {
  /**
   * An operation that completed.
   *
   * @param begin when the request was sent, in nanoseconds
   * @param end when the response arrived
   * @param revision its place in the order
   * @param write whether it is a write
   * @param key the key that was read or written
   * @param value the value written or read; null if the key was absent
   */
  private record Operation(
      long begin, long end, long revision, boolean write, String key, @Nullable String value) {}

  /** The value that stands for a deleted key; no client writes it. */
  private static final String DELETED = "(deleted)";

  private final List<Operation> operations = new ArrayList<>();
  private final TreeMap<Long, Change> log = new TreeMap<>();
  private final Map<String, Long> watched = new TreeMap<>();
  private long watchedEvents;
  private @Nullable String violation;

  public synchronized void addWrite(long begin, long revision, String key, String value) {
    operations.add(new Operation(begin, System.nanoTime(), revision, true, key, value));
    notifyAll();
  }

  public synchronized void addRead(long begin, long revision, String key, @Nullable String value) {
    operations.add(new Operation(begin, System.nanoTime(), revision, false, key, value));
  }

  public synchronized int size() {
    return operations.size();
  }

  /** The last revision that {@code watcher} received. */
  public synchronized long watchedRevision(String watcher) {
    return watched.getOrDefault(watcher, 1L);
  }

  /** Adds a response of a watch on all keys. The events of all watchers must agree. */
  public synchronized void addEvents(String watcher, WatchResponse response) {
    response.getEventsList().forEach(event -> addEvents(watcher, change(event)));
  }

  /** Adds an event of a watch on all keys. */
  public synchronized void addEvents(String watcher, Change change) {
    long revision = change.revision();
    long last = watchedRevision(watcher);
    if (revision != last + 1) {
      violation = watcher + " saw revision " + revision + " after " + last;
    }
    Change known = log.putIfAbsent(revision, change);
    if (known != null && !known.equals(change)) {
      violation = watcher + " saw " + change + " where another saw " + known;
    }
    watched.put(watcher, revision);
    watchedEvents++;
  }

  /** The newest revision in any response. */
  synchronized long newestRevision() {
    return operations.stream().mapToLong(Operation::revision).max().orElse(1);
  }

  /** Checks the history. All watchers must have received all events. */
  public synchronized void verify() {
    assertThat(violation).isNull();
    Map<String, TreeMap<Long, String>> states = new TreeMap<>();
    log.forEach((revision, change) ->
        states
            .computeIfAbsent(change.key().utf8(), key -> new TreeMap<>())
            .put(revision, change.isDelete() ? DELETED : change.kv().valueText()));
    assertThat(writtenValues()).as("each write happened once").doesNotHaveDuplicates();
    for (Operation each : operations) {
      Map.Entry<Long, String> state =
          states.getOrDefault(each.key(), new TreeMap<>()).floorEntry(each.revision());
      String value = state == null || state.getValue().equals(DELETED) ? null : state.getValue();
      assertThat(value).as("at revision %d: %s", each.revision(), each).isEqualTo(each.value());
      if (each.write()) {
        assertThat(state.getKey()).as("%s", each).isEqualTo(each.revision());
      }
    }
    verifyRealTime();
  }

  /** All written values by revision. */
  public synchronized List<String> writtenValues() {
    return log.values().stream()
        .filter(change -> !change.isDelete())
        .map(change -> change.kv().valueText())
        .toList();
  }

  private static Change change(Event event) {
    io.quorate.proto.etcd.KeyValue kv = event.getKv();
    return new Change(
        event.getType() == Event.EventType.DELETE ? Change.Kind.DELETE : Change.Kind.PUT,
        new KeyValue(
            Bytes.wrap(kv.getKey().toByteArray()),
            Bytes.wrap(kv.getValue().toByteArray()),
            kv.getCreateRevision(),
            kv.getModRevision(),
            kv.getVersion(),
            kv.getLease()),
        Optional.empty());
  }

  private void verifyRealTime() {
    List<Operation> byBegin = new ArrayList<>(operations);
    byBegin.sort(Comparator.comparingLong(Operation::begin));
    List<Operation> byEnd = new ArrayList<>(operations);
    byEnd.sort(Comparator.comparingLong(Operation::end));
    int ended = 0;
    long revision = 0;
    for (Operation each : byBegin) {
      while (ended < byEnd.size() && byEnd.get(ended).end() < each.begin()) {
        revision = Math.max(revision, byEnd.get(ended).revision());
        ended++;
      }
      long least = each.write() ? revision + 1 : revision;
      assertThat(each.revision()).as("%s", each).isGreaterThanOrEqualTo(least);
    }
  }

  public synchronized String summary() {
    long writes = operations.stream().filter(Operation::write).count();
    return writes
        + " writes and "
        + (operations.size() - writes)
        + " reads completed, "
        + log.size()
        + " revisions, "
        + watchedEvents
        + " watched events";
  }
}
