package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The largest of any number of items with distinct names, as many as fit a page. No item that is
 * left out is larger than one that is kept.
 */
final class Ranking<T> {
  private final PageLimits limits;
  private final Function<T, Bytes> name;
  private final Comparator<T> order;
  private final TreeSet<T> kept;
  private long nameBytes;
  private @Nullable T largestLeftOut;

  Ranking(PageLimits limits, ToLongFunction<T> size, Function<T, Bytes> name) {
    this.limits = limits;
    this.name = name;
    this.order = Comparator.comparingLong(size).reversed().thenComparing(name);
    this.kept = new TreeSet<>(order);
  }

  void offer(T item) {
    if (largestLeftOut != null && order.compare(item, largestLeftOut) > 0) {
      return;
    }
    kept.add(item);
    nameBytes += name.apply(item).size();
    while (!limits.admit(kept.size(), nameBytes)) {
      T smallest = kept.last();
      kept.remove(smallest);
      nameBytes -= name.apply(smallest).size();
      largestLeftOut = smallest;
    }
  }

  /** In descending order of size, and then by name. */
  List<T> toList() {
    return List.copyOf(kept);
  }
}
