package io.quorate.simulator.check;

import io.quorate.base.Bytes;
import io.quorate.base.LockKeys;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.SizedPair;
import io.quorate.core.undo.PastRange;
import io.quorate.core.undo.Retired;
import io.quorate.core.undo.UndoView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Every version of every key, with which what a member says of compacted revisions must agree. */
public final class UndoModel {
  public static final KeyRange ALL = KeyRange.prefix(Bytes.EMPTY);

  private final TreeMap<Bytes, TreeMap<Long, MvccKeyValue>> versions = new TreeMap<>();
  private final Set<Bytes> kept = new TreeSet<>();
  private final Set<Bytes> reencrypted = new TreeSet<>();

  /** Adds a put or a tombstone. */
  public void add(MvccKeyValue kv) {
    versions.computeIfAbsent(kv.key(), any -> new TreeMap<>()).put(kv.modRevision(), kv);
  }

  /** No defragmentation may erase {@code value}. */
  public void mustKeep(Bytes value) {
    kept.add(value);
  }

  /** Any compaction may erase {@code value}, since its key is encrypted anew. */
  public void mayErase(Bytes value) {
    reencrypted.add(value);
  }

  private boolean mayBeLost(MvccKeyValue kv, long erasedTo) {
    Bytes value = kv.value().bytes();
    Long until = versions.get(kv.key()).higherKey(kv.modRevision());
    return reencrypted.contains(value)
        || (until != null && until <= erasedTo && !kept.contains(value));
  }

  /**
   * Checks a page of {@code range}; returns whether it claims to be exact.
   *
   * @param erasedTo the compact revision of the member's last defragmentation
   */
  public boolean check(PastRange range, PastRange.Page page, UndoView undo, long erasedTo) {
    Map<Bytes, MvccKeyValue> expected = new TreeMap<>();
    KeyRange keys =
        page.next().isEmpty() ? range.keys() : new KeyRange(range.keys().from(), page.next());
    versions.forEach((key, all) -> {
      var then = all.floorEntry(range.revision());
      if (keys.contains(key) && then != null && !then.getValue().isTombstone()) {
        expected.put(key, then.getValue());
      }
    });
    boolean hasAllKeys = undo.gapsAfter(range.revision()).isEmpty();
    for (SizedPair pair : page.pairs()) {
      MvccKeyValue then = expected.remove(pair.kv().key());
      if (then == null || (pair.valueBytes() != Retired.LOST && !then.equals(pair.kv()))) {
        throw new AssertionError(
            "undo has %s at revision %d, the model %s".formatted(pair, range.revision(), then));
      }
      if (pair.valueBytes() == Retired.LOST
          && !mayBeLost(then, erasedTo)
          && (then.lease() == 0 || then.lease() != pair.kv().lease())) {
        expected.put(then.key(), then);
      }
    }
    var evicted = undo.evictedAfter(range.revision(), range.keys());
    List<Bytes> listed = page.pairs().stream().map(pair -> pair.kv().key()).toList();
    evicted.forEach((prefix, last) ->
        expected
            .keySet()
            .removeIf(key ->
                key.startsWith(prefix)
                    && (last.deletion() > 0
                        || listed.contains(key)
                        || versions.get(key).values().stream().anyMatch(kv -> kv.lease() != 0))));
    if (hasAllKeys
        && expected.values().stream().anyMatch(kv -> !LockKeys.isLockKey(kv.key(), kv.lease()))) {
      throw new AssertionError(
          "undo lacks %s at revision %d".formatted(expected.values(), range.revision()));
    }
    return hasAllKeys
        && evicted.isEmpty()
        && page.pairs().stream().allMatch(pair -> pair.valueBytes() != Retired.LOST);
  }
}
