package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.AttachedKeys;
import io.quorate.platform.log.Progress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;

/**
 * Rebuilds in place what follows from {@code revs}: tables {@code keys} and {@code long}, and the
 * keys attached to leases. Only rows that are damaged, missing or outdated are written, in bounded
 * transactions, so a rebuild needs no room for a copy and can be repeated after a crash. An intact
 * row of a key that contradicts its revision stays: either may be the right one.
 *
 * <p>Nothing else may use the store meanwhile. Blocks.
 */
public final class DerivedTables {
  /** The bounds of one transaction, in rows and in bytes. */
  static final int BATCH_ROWS_MAX = 1_000;

  private static final long BATCH_BYTES_MAX = 4L << 20;

  private final LmdbStore store;
  private final LmdbGeneration generation;
  private final LmdbWriter writer;
  private long written;

  private DerivedTables(LmdbStore store) {
    this.store = store;
    this.generation = store.generation();
    this.writer = new LmdbWriter(generation);
  }

  /**
   * Rebuilds all derived tables.
   *
   * @return the number of rows that were written or removed
   * @throws CorruptStoreException if a revision is damaged; nothing has changed then
   */
  public static long rebuild(LmdbStore store) {
    DerivedTables tables = new DerivedTables(store);
    // All revisions are verified first: an older one must not stand in for a damaged one.
    tables.restoreKeys(Long.MAX_VALUE, row -> false, key -> {});
    store.forgetKeyCount();
    RowCodec codec = new RowCodec();
    tables.removeDamaged(
        tables.generation.keys(), (key, row) -> codec.decode(key, row, Bytes.EMPTY, false));
    tables.removeDamaged(tables.generation.longKeys(), LongKeyBucket::decode);
    tables.restoreKeys(Long.MAX_VALUE, row -> true, key -> {});
    tables.detachKeys();
    tables.attachKeys();
    return tables.written;
  }

  /**
   * Whether a compaction of release 0.1.0 or 0.1.1 may have dropped a key, because one transaction
   * had deleted and then put it. Reads the compacted revisions once, in order.
   *
   * @throws CorruptStoreException if a revision is damaged
   */
  public static boolean hasDroppedKeys(LmdbStore store) {
    boolean[] found = {false};
    new DerivedTables(store)
        .forEachBatch(
            compacted(store), DerivedTables::isDropped, rows -> found[0] |= !rows.isEmpty());
    return found[0];
  }

  /**
   * Restores such keys. If one was written again meanwhile, its dropped row is removed instead: no
   * row links to it, so no compaction would, and it would outlast the key.
   *
   * @param restored hears of each restored key
   * @throws CorruptStoreException if a revision is damaged
   */
  public static void restoreDroppedKeys(LmdbStore store, Consumer<Bytes> restored) {
    DerivedTables tables = new DerivedTables(store);
    store.forgetKeyCount();
    tables.restoreKeys(compacted(store), DerivedTables::isSecondWrite, restored);
    tables.forEachBatch(
        compacted(store),
        DerivedTables::isDropped,
        rows ->
            tables.write(
                rows, (txn, row) -> tables.writer.removeRevisions(txn, List.of(row.revision()))));
  }

  private static long compacted(LmdbStore store) {
    return store.meta() == null ? 0 : store.meta().compacted();
  }

  /** Whether {@code row} is a second write, and neither its key nor a later row leads to it. */
  private static boolean isDropped(DiskView view, RevisionRow row) {
    if (!isSecondWrite(row) || row.isTombstone()) {
      return false;
    }
    RevisionRow reached = view.newest(row.key(), false);
    while (reached != null && row.revision().isBefore(reached.revision())) {
      reached = reached.previous() == null ? null : view.at(reached.previous());
    }
    return reached == null;
  }

  /** Gives each key its newest row among the {@code candidates} up to revision {@code last}. */
  private void restoreKeys(long last, Predicate<RevisionRow> candidates, Consumer<Bytes> restored) {
    forEachBatch(
        last,
        (view, row) -> candidates.test(row) && isNewer(row, view.newest(row.key(), false)),
        rows -> {
          write(rows, writer::putKey);
          rows.forEach(row -> restored.accept(row.key()));
        });
  }

  /** Passes the {@code selected} rows up to revision {@code last} on, while no view is open. */
  private void forEachBatch(
      long last, BiPredicate<DiskView, RevisionRow> selected, Consumer<List<RevisionRow>> action) {
    long end = Math.min(last, store.meta() == null ? 0 : store.meta().revision());
    Revision reached = Revision.START;
    boolean more = true;
    while (more) {
      List<RevisionRow> batch = new ArrayList<>();
      try (DiskView view = store.openView();
          DiskView.RevisionCursor cursor = view.revisions(reached.next())) {
        long bytes = 0;
        while (more && batch.size() < BATCH_ROWS_MAX && bytes < BATCH_BYTES_MAX) {
          more = cursor.next() && cursor.main() <= last;
          if (more) {
            RevisionRow row = cursor.row();
            reached = row.revision();
            Progress.current().report("checking the keys against the revisions", row.main(), end);
            if (selected.test(view, row)) {
              batch.add(row);
              bytes += row.countedBytes();
            }
          }
        }
      }
      action.accept(batch);
    }
  }

  private static boolean isSecondWrite(RevisionRow row) {
    return row.storedPrevious().main() == row.main();
  }

  private static boolean isNewer(RevisionRow row, @Nullable RevisionRow newest) {
    return newest == null || newest.revision().isBefore(row.revision());
  }

  /** Removes the rows of {@code table} that {@code decoder} rejects. */
  private void removeDamaged(Dbi<ByteBuffer> table, BiConsumer<ByteBuffer, ByteBuffer> decoder) {
    int[] removed = {0};
    do {
      removed[0] = 0;
      generation.write(txn -> {
        // The key itself may be damaged, so that only the cursor finds its row.
        try (Cursor<ByteBuffer> cursor = table.openCursor(txn)) {
          for (boolean at = cursor.first(); at && removed[0] < BATCH_ROWS_MAX; at = cursor.next()) {
            try {
              Progress.current().report("rebuilding the keys", 0, 0);
              decoder.accept(cursor.key(), cursor.val());
            } catch (CorruptStoreException e) {
              cursor.delete();
              removed[0]++;
            }
          }
        }
      });
      written += removed[0];
    } while (removed[0] == BATCH_ROWS_MAX);
  }

  /** Detaches from each lease the keys that do not have it. */
  private void detachKeys() {
    List<Bytes> stale = new ArrayList<>();
    do {
      Bytes from = stale.isEmpty() ? Bytes.EMPTY : stale.get(stale.size() - 1);
      stale.clear();
      try (DiskView view = store.openView()) {
        view.scanFrom(
            SystemTable.LEASE_KEY,
            from,
            (row, value) -> {
              if (!isAttached(view, row, value)) {
                stale.add(row);
              }
              return stale.size() < BATCH_ROWS_MAX;
            });
      }
      write(stale, (txn, row) -> writer.putTable(txn, SystemTable.LEASE_KEY, row, null));
    } while (stale.size() == BATCH_ROWS_MAX);
  }

  private static boolean isAttached(DiskView view, Bytes row, Bytes value) {
    RevisionRow newest =
        row.size() > Long.BYTES ? view.newest(AttachedKeys.keyIn(row, value), false) : null;
    return newest != null
        && !newest.isTombstone()
        && AttachedKeys.rowKey(newest.kv().lease(), newest.key()).equals(row);
  }

  /** Attaches each key to its lease, if that exists. */
  private void attachKeys() {
    Bytes from = Bytes.EMPTY;
    boolean more = true;
    while (more) {
      List<RevisionRow> batch = new ArrayList<>();
      try (DiskView view = store.openView();
          DiskView.KeyCursor cursor = view.keys(from, null)) {
        long bytes = 0;
        while (more && batch.size() < BATCH_ROWS_MAX && bytes < BATCH_BYTES_MAX) {
          Progress.current().report("rebuilding the keys", 0, 0);
          more = cursor.next();
          RevisionRow row = more && !cursor.isTombstone() ? cursor.row(false) : null;
          if (row != null && row.kv().lease() != 0 && lacksRow(view, row)) {
            batch.add(row);
            bytes += row.key().size();
            from = KeyRange.successor(row.key());
          }
        }
      }
      write(batch, this::attach);
    }
  }

  private void attach(Txn<ByteBuffer> txn, RevisionRow row) {
    Bytes key = AttachedKeys.rowKey(row.kv().lease(), row.key());
    writer.putTable(txn, SystemTable.LEASE_KEY, key, AttachedKeys.rowValue(row.key()));
  }

  private static boolean lacksRow(DiskView view, RevisionRow row) {
    long lease = row.kv().lease();
    return view.get(SystemTable.LEASE, Bytes.ofLong(lease)).isPresent()
        && view.get(SystemTable.LEASE_KEY, AttachedKeys.rowKey(lease, row.key())).isEmpty();
  }

  private <T> void write(List<T> batch, BiConsumer<Txn<ByteBuffer>, T> change) {
    if (!batch.isEmpty()) {
      generation.write(txn -> {
        batch.forEach(each -> change.accept(txn, each));
      });
      written += batch.size();
    }
  }
}
