package io.quorate.core.undo;

import io.quorate.core.mvcc.PageLimits;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The first items of several sorted sources that fit a page. For one thread. */
final class FirstItems<K extends Comparable<K>, V> {
  private final TreeMap<K, V> items = new TreeMap<>();
  private final PageLimits limits;
  private final ToLongFunction<V> sizeOf;
  private long bytes;
  private @Nullable K next;

  /**
   * @param next where the page ends at the latest; null for no bound
   */
  FirstItems(PageLimits limits, @Nullable K next, ToLongFunction<V> sizeOf) {
    this.limits = limits;
    this.next = next;
    this.sizeOf = sizeOf;
  }

  boolean admits(K key) {
    return next == null || key.compareTo(next) < 0;
  }

  /** Whether an item with {@code key} is admitted, and would be the first one. */
  boolean isVacant(K key) {
    return admits(key) && !items.containsKey(key);
  }

  /** Adds an item, or {@code combine} of the present one and it. */
  void add(K key, V item, BinaryOperator<V> combine) {
    if (!admits(key)) {
      return;
    }
    V present = items.get(key);
    V kept = present == null ? item : combine.apply(present, item);
    items.put(key, kept);
    bytes += sizeOf.applyAsLong(kept) - (present == null ? 0 : sizeOf.applyAsLong(present));
    while (!limits.admit(items.size(), bytes)) {
      Map.Entry<K, V> last = items.pollLastEntry();
      bytes -= sizeOf.applyAsLong(last.getValue());
      next = last.getKey();
    }
  }

  List<V> items() {
    return List.copyOf(items.values());
  }

  /** Where the next page begins, or {@code none} after the last one. */
  K next(K none) {
    return next == null ? none : next;
  }
}
