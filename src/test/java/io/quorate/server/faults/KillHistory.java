package io.quorate.server.faults;

import io.grpc.StatusRuntimeException;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.testkit.EtcdClient;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.awaitility.Awaitility;

/**
 * The acknowledged writes and the events of a watch on all keys, by revision. Every write of a run
 * has its own revision and changes at least one key, so the watch must receive each revision.
 * Thread-safe.
 */
final class KillHistory {
  private final TreeMap<Long, SortedMap<String, String>> acknowledged = new TreeMap<>();
  private final TreeMap<Long, SortedMap<String, String>> watched = new TreeMap<>();
  private int acknowledgedCount;
  private int compactions;
  private int watches;
  private long verifiedTo;
  private String violation = "";

  /** The value that stands for a deleted key in a set of changes. */
  static final String DELETED = "(deleted)";

  /** Adds an acknowledged write with its changes by key. */
  synchronized void acknowledge(long revision, SortedMap<String, String> changes) {
    Map<String, String> other = acknowledged.put(revision, changes);
    if (other != null) {
      violation = "revision " + revision + " belongs to " + other + " and to " + changes;
    }
    acknowledgedCount++;
  }

  /** Begins a watch and returns its number. Events of earlier watches are ignored from then on. */
  synchronized int beginWatch() {
    return ++watches;
  }

  /** Adds the events of a response. A revision must not be split between responses. */
  synchronized void addEvents(int number, WatchResponse response) {
    if (number != watches) {
      return;
    }
    if (response.getCanceled()) {
      violation = "the watch was cancelled: " + response;
    }
    long before = watchedRevision();
    for (Event event : response.getEventsList()) {
      boolean deleted = event.getType() == Event.EventType.DELETE;
      String key = event.getKv().getKey().toStringUtf8();
      String value = deleted ? DELETED : event.getKv().getValue().toStringUtf8();
      long revision = event.getKv().getModRevision();
      long last = watchedRevision();
      if (revision <= before || (revision != last && revision != last + 1)) {
        violation = "the watch went from revision " + last + " to " + revision;
      }
      if (watched.computeIfAbsent(revision, r -> new TreeMap<>()).put(key, value) != null) {
        violation = "the watch saw " + key + " twice at revision " + revision;
      }
    }
  }

  /** Records a violation. */
  synchronized void violation(String text) {
    violation = text;
  }

  /** The last revision that the watch received; 1 is that of the empty store. */
  synchronized long watchedRevision() {
    return watched.isEmpty() ? 1 : watched.lastKey();
  }

  synchronized int acknowledged() {
    return acknowledgedCount;
  }

  synchronized long lastAcknowledgedRevision() {
    return acknowledged.isEmpty() ? 1 : acknowledged.lastKey();
  }

  void awaitAcknowledged(int count, Duration within) {
    Awaitility.await("acknowledged writes")
        .atMost(within)
        .pollInterval(Duration.ofMillis(2))
        .until(() -> acknowledged() >= count);
  }

  /** Compacts below the last revision of the watch, so that it can always resume. */
  void compactBehindWatch(EtcdClient client, int behind, boolean physical) {
    long at = watchedRevision() - behind;
    if (at < 2) {
      return;
    }
    try {
      client.call(
          EtcdClient.COMPACT,
          CompactionRequest.newBuilder().setRevision(at).setPhysical(physical).build());
      compactions++;
    } catch (StatusRuntimeException e) {
      if (!String.valueOf(e.getStatus().getDescription()).contains("has been compacted")) {
        throw e;
      }
    }
  }

  /** Checks that the watch received each acknowledged write at its revision. */
  synchronized void verifyAcknowledgedWereWatched() {
    if (!violation.isEmpty()) {
      throw new AssertionError(violation);
    }
    acknowledged
        .tailMap(verifiedTo, false)
        .forEach(
            (revision, changes) -> {
              if (!changes.equals(watched.get(revision))) {
                throw new AssertionError(
                    "acknowledged at revision "
                        + revision
                        + ": "
                        + changes
                        + ", watched: "
                        + watched.get(revision));
              }
            });
    verifiedTo = watchedRevision();
  }

  synchronized String summary() {
    return String.format(
        "acknowledged writes: %d, watched revisions: %d, compactions: %d",
        acknowledgedCount, watched.size(), compactions);
  }
}
