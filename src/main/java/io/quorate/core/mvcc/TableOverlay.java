package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges the changes of a system table in one memtable into the rows of a scan below it, and passes
 * the result on in key order. A null value stands for a removed row. Nothing is collected.
 */
final class TableOverlay implements BiPredicate<Bytes, @Nullable Bytes> {
  private final Iterator<Map.Entry<Bytes, @Nullable Bytes>> changes;
  private final BiPredicate<Bytes, @Nullable Bytes> visitor;
  private Map.@Nullable Entry<Bytes, @Nullable Bytes> change;
  private boolean wanted = true;

  /** An overlay for a {@code visitor} that returns false when it wants no more rows. */
  TableOverlay(
      SortedMap<Bytes, @Nullable Bytes> changes, BiPredicate<Bytes, @Nullable Bytes> visitor) {
    this.changes = changes.entrySet().iterator();
    this.visitor = visitor;
    this.change = this.changes.hasNext() ? this.changes.next() : null;
  }

  /** Takes the next row from below; returns whether more are wanted. */
  @Override
  public boolean test(Bytes key, @Nullable Bytes value) {
    boolean replaced = false;
    while (wanted && change != null && change.getKey().compareTo(key) <= 0) {
      replaced = change.getKey().equals(key);
      pass(change);
    }
    if (wanted && !replaced) {
      wanted = visitor.test(key, value);
    }
    return wanted;
  }

  /** Passes the changes that follow the last row from below. */
  void finish() {
    while (wanted && change != null) {
      pass(change);
    }
  }

  private void pass(Map.Entry<Bytes, @Nullable Bytes> next) {
    wanted = visitor.test(next.getKey(), next.getValue());
    change = changes.hasNext() ? changes.next() : null;
  }
}
