package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.Memtable.TableChange;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the memtables: the active one and, while a checkpoint writes it to disk, the
 * immutable one below it. A reader joins it with a {@link DiskView} of the same {@link #epoch()}.
 *
 * <p>The epoch changes when the active memtable becomes immutable, and when the immutable one is
 * dropped. A view of the disk that was opened within one epoch holds no row that this snapshot
 * would place differently: a checkpoint writes only an immutable memtable, and this snapshot holds
 * that one, too. Both may hold rows above {@link #revision()}, of a transaction that is not
 * complete. Readers skip these like any other row above the revision that they read.
 */
public final class MemtableView {
  /** A snapshot of one memtable. */
  record Layer(
      RowMap.@Nullable Node<RevisionRow> keys,
      RowsByRevision.Snapshot byRevision,
      RowMap.@Nullable Node<TableChange> tables,
      RevisionTimes.@Nullable Row newestTime) {
    static final Layer EMPTY = new Layer(null, RowsByRevision.Snapshot.EMPTY, null, null);

    RevisionTimes.@Nullable Row timeOf(long revision) {
      RevisionTimes.Row row = newestTime;
      while (row != null && row.first() > revision) {
        row = row.older();
      }
      return row;
    }
  }

  private final long epoch;
  private final long revision;
  private final long compacted;
  private final Layer active;
  private final Layer immutable;

  MemtableView(long epoch, long revision, long compacted, Layer active, Layer immutable) {
    this.epoch = epoch;
    this.revision = revision;
    this.compacted = compacted;
    this.active = active;
    this.immutable = immutable;
  }

  /** Changes whenever the disk may hold other revisions. */
  public long epoch() {
    return epoch;
  }

  /** The newest revision. */
  public long revision() {
    return revision;
  }

  /** The compact revision, or -1. */
  public long compacted() {
    return compacted;
  }

  /**
   * What the memtables add to the number of keys of a checkpoint that ends with the row {@code
   * counted}. A checkpoint has all rows of a memtable or none.
   */
  public long keysAddedAfter(Revision counted) {
    return (long) immutable.byRevision.keysAddedAfter(counted)
        + active.byRevision.keysAddedAfter(counted);
  }

  /** The newest row of {@code key} in memory, or null. */
  @Nullable RevisionRow newest(Bytes key) {
    RevisionRow row = RowMap.get(active.keys, key);
    return row != null ? row : RowMap.get(immutable.keys, key);
  }

  /** The row of a revision, or null when it is not in memory. */
  @Nullable RevisionRow at(Revision revision) {
    RevisionRow row = active.byRevision.find(revision);
    return row != null ? row : immutable.byRevision.find(revision);
  }

  /** The last time in memory that was set at or before {@code revision}, or null. */
  RevisionTimes.@Nullable Row timeOf(long revision) {
    RevisionTimes.Row row = active.timeOf(revision);
    return row != null ? row : immutable.timeOf(revision);
  }

  RowMap.Cursor<RevisionRow> active(KeyRange range, boolean descending) {
    return cursor(active.keys, range, descending);
  }

  RowMap.Cursor<RevisionRow> immutable(KeyRange range, boolean descending) {
    return cursor(immutable.keys, range, descending);
  }

  private static RowMap.Cursor<RevisionRow> cursor(
      RowMap.@Nullable Node<RevisionRow> rows, KeyRange range, boolean descending) {
    return descending
        ? RowMap.Cursor.below(rows, range.to())
        : new RowMap.Cursor<>(rows, range.from());
  }

  /** {@link DiskView#scanFrom} with the changes in memory; a removed row has no value. */
  void scanFrom(
      DiskView disk, SystemTable table, Bytes from, BiPredicate<Bytes, @Nullable Bytes> visitor) {
    TableOverlay upper = new TableOverlay(active.tables, table, from, visitor);
    TableOverlay lower = new TableOverlay(immutable.tables, table, from, upper);
    disk.scanFrom(table, from, lower);
    lower.finish();
    upper.finish();
  }

  RowsByRevision.Snapshot activeByRevision() {
    return active.byRevision;
  }

  RowsByRevision.Snapshot immutableByRevision() {
    return immutable.byRevision;
  }

  /** The revision of the first row in memory; null if there is none. */
  @Nullable Revision first() {
    if (immutable.byRevision.size() > 0) {
      return immutable.byRevision.get(0).revision();
    }
    return active.byRevision.size() > 0 ? active.byRevision.get(0).revision() : null;
  }
}
