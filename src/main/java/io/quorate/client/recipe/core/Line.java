package io.quorate.client.recipe.core;

import io.quorate.base.Bytes;
import io.quorate.client.Change;
import io.quorate.client.KeyValue;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/** The keys of a waiting line, oldest first. No key can be created before an existing one. */
public final class Line implements Iterable<KeyValue> {
  private final Map<Bytes, KeyValue> byKey = new HashMap<>();
  private final NavigableSet<KeyValue> byAge =
      new TreeSet<>(
          Comparator.comparingLong(KeyValue::createRevision).thenComparing(KeyValue::key));

  /** Adds or replaces a key. */
  public void put(KeyValue kv) {
    remove(kv.key());
    byKey.put(kv.key(), kv);
    byAge.add(kv);
  }

  /** Applies a change of a key. */
  public void apply(Change change) {
    if (change.isDelete()) {
      remove(change.key());
    } else {
      put(change.kv());
    }
  }

  private void remove(Bytes key) {
    KeyValue old = byKey.remove(key);
    if (old != null) {
      byAge.remove(old);
    }
  }

  /** Removes all keys. */
  public void clear() {
    byKey.clear();
    byAge.clear();
  }

  /** The oldest key. */
  public Optional<KeyValue> first() {
    return byAge.isEmpty() ? Optional.empty() : Optional.of(byAge.first());
  }

  boolean has(Claim place) {
    KeyValue kv = byKey.get(place.key());
    return kv != null && kv.createRevision() == place.fence();
  }

  /** The keys that are older than {@code place}, oldest first. */
  NavigableSet<KeyValue> before(Claim place) {
    return byAge.headSet(new KeyValue(Bytes.EMPTY, Bytes.EMPTY, place.fence(), 0, 0, 0), false);
  }

  int size() {
    return byKey.size();
  }

  @Override
  public Iterator<KeyValue> iterator() {
    return byAge.iterator();
  }
}
