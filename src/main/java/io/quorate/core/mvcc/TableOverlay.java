package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.Memtable.TableChange;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Merges the changes of a system table in one memtable into the rows of a scan below it, and passes
 * the result on in key order. A null value stands for a removed row. Nothing is collected.
 */
final class TableOverlay implements BiPredicate<Bytes, @Nullable Bytes> {
  private final RowMap.Cursor<TableChange> changes;
  private final SystemTable table;
  private final BiPredicate<Bytes, @Nullable Bytes> visitor;
  private @Nullable TableChange change;
  private boolean wanted = true;

  /** An overlay for a {@code visitor} that returns false when it wants no more rows. */
  TableOverlay(
      RowMap.@Nullable Node<TableChange> changes,
      SystemTable table,
      Bytes from,
      BiPredicate<Bytes, @Nullable Bytes> visitor) {
    this.changes = new RowMap.Cursor<>(changes, TableChange.position(table, from));
    this.table = table;
    this.visitor = visitor;
    this.change = current();
  }

  private @Nullable TableChange current() {
    TableChange row = changes.row();
    return row != null && row.table() == table ? row : null;
  }

  /** Takes the next row from below; returns whether more are wanted. */
  @Override
  public boolean test(Bytes key, @Nullable Bytes value) {
    boolean replaced = false;
    while (wanted && change != null && change.key().compareTo(key) <= 0) {
      replaced = change.key().equals(key);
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

  private void pass(TableChange next) {
    wanted = visitor.test(next.key(), next.value());
    changes.advance();
    change = current();
  }
}
