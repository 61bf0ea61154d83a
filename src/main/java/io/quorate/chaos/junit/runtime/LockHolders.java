package io.quorate.chaos.junit.runtime;

import io.quorate.base.Bytes;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.workload.HistoryRecorder;
import io.quorate.client.KeyValue;
import io.quorate.client.WatchSignal;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records who holds each lock and leads each election, from a watch of all keys. A contender is a
 * key whose last part names its lease, as with etcd's recipes and ours. The oldest one counts as
 * the holder. One thread at a time.
 */
final class LockHolders implements Consumer<WatchSignal> {
  private final HistoryRecorder recorder;
  private final ApplicationLog application;
  private final Map<String, Map<Bytes, KeyValue>> contenders = new HashMap<>();
  private final Map<String, KeyValue> holders = new HashMap<>();

  LockHolders(HistoryRecorder recorder, ApplicationLog application) {
    this.recorder = recorder;
    this.application = application;
  }

  @Override
  public void accept(WatchSignal signal) {
    if (signal instanceof WatchSignal.Listing listing) {
      if (listing.isFirst()) {
        contenders.values().forEach(Map::clear);
      }
      listing.kvs().forEach(this::apply);
      if (listing.isLast()) {
        List.copyOf(contenders.keySet()).forEach(this::elect);
      }
    }
    signal.changes().forEach(change -> elect(apply(change.kv())));
  }

  /** Applies a put, or a deletion, which has no lease. Returns the name of the lock. */
  private String apply(KeyValue kv) {
    String key = kv.keyText();
    int slash = key.lastIndexOf('/');
    String lock = key.substring(0, Math.max(0, slash));
    Map<Bytes, KeyValue> keys = contenders.computeIfAbsent(lock, _ -> new HashMap<>());
    boolean isOfQueue = lock.endsWith("/takers") || lock.contains("/items/claims/");
    if (kv.lease() != 0 && key.indexOf(Long.toHexString(kv.lease()), slash) >= 0 && !isOfQueue) {
      keys.put(kv.key(), kv);
    } else {
      keys.remove(kv.key());
    }
    return lock;
  }

  private void elect(String lock) {
    Map<Bytes, KeyValue> keys = contenders.getOrDefault(lock, Map.of());
    KeyValue next =
        keys.values().stream().min(Comparator.comparingLong(KeyValue::createRevision)).orElse(null);
    KeyValue last = next == null ? holders.remove(lock) : holders.put(lock, next);
    if (last == null || next == null || last.createRevision() != next.createRevision()) {
      record(lock, last, false);
      record(lock, next, true);
    }
    if (keys.isEmpty()) {
      contenders.remove(lock);
    }
  }

  private void record(String lock, @Nullable KeyValue holder, boolean isHeld) {
    if (holder != null) {
      recorder.record(
          new Fact.LockUpdate(
              recorder.now(),
              application.ownerOf(holder.lease()),
              lock,
              holder.createRevision(),
              isHeld));
    }
  }
}
