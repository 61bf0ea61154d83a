package io.quorate.simulator.check;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.core.mvcc.Event;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.watch.WatchRequest;
import io.quorate.proto.etcd.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * All events of the model, also compacted ones, and which of them a watch must get. A compaction
 * permits two losses: the previous pairs of events up to its revision, and those writes of its own
 * revision whose key the same transaction wrote again.
 */
public final class EventHistory {
  /** An event that is compared by its content. */
  public record Change(MvccKeyValue kv, @Nullable MvccKeyValue previous) {
    public static Change of(Event event) {
      return new Change(event.kv(), event.prevKv());
    }

    public static Change of(io.quorate.proto.etcd.Event event) {
      return new Change(pair(event.getKv()), event.hasPrevKv() ? pair(event.getPrevKv()) : null);
    }

    private static MvccKeyValue pair(KeyValue kv) {
      return new MvccKeyValue(
          bytes(kv.getKey()),
          kv.getCreateRevision(),
          kv.getModRevision(),
          kv.getVersion(),
          bytes(kv.getValue()),
          kv.getLease());
    }
  }

  private final TreeMap<Long, List<Change>> revisions = new TreeMap<>();
  private final TreeSet<Long> compactions = new TreeSet<>();

  public static Bytes bytes(ByteString string) {
    return Bytes.wrap(string.toByteArray());
  }

  public void add(long revision, List<Change> changes) {
    revisions.put(revision, changes);
  }

  public void compacted(long revision) {
    compactions.add(revision);
  }

  /** The mod revision of {@code key} at {@code revision}; 0 if it did not exist. */
  public long modRevision(ByteString key, long revision) {
    return pair(bytes(key), revision).map(MvccKeyValue::modRevision).orElse(0L);
  }

  /** The pair of {@code key} at {@code revision}. */
  public Optional<MvccKeyValue> pair(Bytes key, long revision) {
    for (List<Change> changes : revisions.headMap(revision, true).descendingMap().values()) {
      for (int i = changes.size() - 1; i >= 0; i--) {
        MvccKeyValue kv = changes.get(i).kv();
        if (kv.key().equals(key)) {
          return kv.isTombstone() ? Optional.empty() : Optional.of(kv);
        }
      }
    }
    return Optional.empty();
  }

  /** The first revision above {@code revision} with an event that {@code watch} must get, or 0. */
  public long next(WatchRequest watch, long revision) {
    for (long each : revisions.tailMap(revision, false).keySet()) {
      if (!expected(watch, each, List.of()).isEmpty()) {
        return each;
      }
    }
    return 0;
  }

  /**
   * The events of {@code revision} for {@code watch}. What may be lost is missing unless it was
   * {@code received}.
   */
  public List<Change> expected(WatchRequest watch, long revision, List<Change> received) {
    List<Change> all = revisions.getOrDefault(revision, List.of());
    List<Change> expected = new ArrayList<>();
    // Two deletions of one key are equal, so events are matched by position. Matching starts at
    // the end, because the last write of a key is never lost.
    for (int i = all.size() - 1; i >= 0; i--) {
      Change change = all.get(i);
      boolean filtered =
          change.kv().isTombstone() ? watch.options().noDelete() : watch.options().noPut();
      if (filtered || !watch.range().contains(change.kv().key())) {
        continue;
      }
      int position = received.size() - 1 - expected.size();
      Change actual = position < 0 ? null : received.get(position);
      Change bare = new Change(change.kv(), null);
      boolean mayBeBare = !watch.options().prevKv() || compactions.ceiling(revision) != null;
      Change seen = mayBeBare && bare.equals(actual) ? bare : change;
      boolean mayBeLost = compactions.contains(revision) && isSuperseded(all, i);
      if (!mayBeLost || seen.equals(actual)) {
        expected.add(seen);
      }
    }
    Collections.reverse(expected);
    return expected;
  }

  private static boolean isSuperseded(List<Change> changes, int index) {
    Bytes key = changes.get(index).kv().key();
    return changes.stream().skip(index + 1L).anyMatch(later -> later.kv().key().equals(key));
  }
}
