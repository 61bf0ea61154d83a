package io.quorate.core.statemachine;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.mvcc.SystemTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The rows of {@link SystemTable#LEASE_KEY}. Those of one lease begin with its short keys, in key
 * order; its long keys follow in the order of their digests.
 */
public final class AttachedKeys {
  private AttachedKeys() {}

  /** The key of the row that attaches {@code key} to {@code lease}. */
  public static Bytes rowKey(long lease, Bytes key) {
    return LongKeys.of(Bytes.ofLong(lease), key);
  }

  /** The value of that row. */
  public static Bytes rowValue(Bytes key) {
    return LongKeys.isInline(key) ? Bytes.EMPTY : key;
  }

  /** The key that a row attaches. */
  public static Bytes keyIn(Bytes rowKey, Bytes rowValue) {
    return LongKeys.nameIn(rowKey, Long.BYTES, rowValue);
  }

  /** Visits the short keys of {@code lease} from {@code from} on, until the visitor declines. */
  static void forEachShort(KvStore store, long lease, Bytes from, Predicate<Bytes> visitor) {
    Bytes prefix = LongKeys.inlinePrefix(Bytes.ofLong(lease));
    forEach(store.view(), prefix, prefix.concat(from), visitor);
  }

  /** Visits the long keys of {@code lease} in no useful order, until the visitor declines. */
  static void forEachLong(KvStore store, long lease, Predicate<Bytes> visitor) {
    Bytes prefix = LongKeys.digestPrefix(Bytes.ofLong(lease));
    forEach(store.view(), prefix, prefix, visitor);
  }

  /** Visits all keys of {@code lease}, until the visitor declines. */
  public static void forEach(StoreView view, long lease, Predicate<Bytes> visitor) {
    forEach(view, Bytes.ofLong(lease), Bytes.ofLong(lease), visitor);
  }

  /**
   * The keys of {@code lease} at the revision of {@code view}, in order.
   *
   * @param meter is told of each key that is held in memory, and may throw
   */
  public static List<Bytes> visible(StoreView view, long lease, Consumer<Bytes> meter) {
    List<Bytes> keys = new ArrayList<>();
    forEach(
        view,
        lease,
        key -> {
          meter.accept(key);
          return keys.add(key);
        });
    keys.sort(null);
    // A large entry may have attached and detached some keys, although it is not visible yet.
    Set<Bytes> attached = new TreeSet<>();
    Set<Bytes> detached = new TreeSet<>();
    view.forEachRow(
        Revision.firstOf(view.revision() + 1),
        false,
        unfinished -> {
          Bytes key = unfinished.key();
          RevisionRow row = view.getWithoutValue(key, view.revision());
          boolean isListed = Collections.binarySearch(keys, key) >= 0;
          if (isListed != (row != null && row.kv().lease() == lease)
              && (isListed ? attached : detached).add(key)) {
            meter.accept(key);
          }
          return true;
        });
    keys.removeIf(attached::contains);
    if (keys.addAll(detached)) {
      keys.sort(null);
    }
    return keys;
  }

  private static void forEach(StoreView view, Bytes prefix, Bytes from, Predicate<Bytes> visitor) {
    view.forEachTableRow(
        SystemTable.LEASE_KEY, prefix, from, (row, value) -> visitor.test(keyIn(row, value)));
  }
}
