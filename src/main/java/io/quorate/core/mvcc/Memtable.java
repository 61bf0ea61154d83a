package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.Heap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Rows that are not on disk yet, by key and by revision, and changes of the system tables. One
 * thread writes the active memtable. An immutable one never changes, and the checkpoint reads it on
 * its own thread.
 */
public final class Memtable {
  private final RowMap<RevisionRow> keys = new RowMap<>();
  private final RowsByRevision byRevision = new RowsByRevision();
  private final RowMap<TableChange> tables = new RowMap<>();
  private RevisionTimes.@Nullable Row newestTime;
  private long heapBytes;
  private long countedBytes;

  Memtable() {}

  void put(RevisionRow row) {
    keys.put(row.key(), row);
    byRevision.append(row);
    countedBytes += row.countedBytes();
    heapBytes +=
        RevisionRow.HEAP_OVERHEAD_BYTES
            + Heap.sizeOf(row.key())
            + Heap.sizeOf(row.kv().value().size());
  }

  void putTable(SystemTable table, Bytes key, @Nullable Bytes value) {
    tables.put(TableChange.position(table, key), new TableChange(table, key, value));
    heapBytes +=
        RevisionRow.HEAP_OVERHEAD_BYTES + key.size() + (value == null ? 0 : Heap.sizeOf(value));
  }

  /** Sets a row of {@link SystemTable#TIME}, and shows it to readers. */
  void putTime(Bytes key, long first, long unixSeconds, long since) {
    newestTime = new RevisionTimes.Row(first, unixSeconds, since, newestTime);
    putTable(SystemTable.TIME, key, newestTime.encode());
  }

  /** What readers see of this memtable. */
  MemtableView.Layer layer() {
    return new MemtableView.Layer(keys.root(), byRevision.snapshot(), tables.root(), newestTime);
  }

  RowMap<RevisionRow> keys() {
    return keys;
  }

  /** The number of rows of keys. */
  public int rows() {
    return byRevision.size();
  }

  /** An estimate of the heap that this memtable takes, in bytes. */
  public long heapBytes() {
    return heapBytes;
  }

  /** What the rows count against the quota, in bytes. */
  public long countedBytes() {
    return countedBytes;
  }

  /** Passes the newest row of each key to {@code sink}, in key order. */
  public void forEachKey(Consumer<RevisionRow> sink) {
    keys.forEach(sink);
  }

  /** Passes all rows to {@code sink}, in revision order. */
  public void forEachRevision(Consumer<RevisionRow> sink) {
    RowsByRevision.Snapshot rows = byRevision.snapshot();
    for (int i = 0; i < rows.size(); i++) {
      sink.accept(rows.get(i));
    }
  }

  /** Passes the last change of each row of the system tables to {@code sink}, in their order. */
  public void forEachChange(Consumer<TableChange> sink) {
    tables.forEach(sink);
  }

  /** The new value of a row of a system table; null if the row was removed. */
  public record TableChange(SystemTable table, Bytes key, @Nullable Bytes value) {
    /** The place of a row among those of all tables. */
    static Bytes position(SystemTable table, Bytes key) {
      return Bytes.wrap(new byte[] {(byte) table.code()}).concat(key);
    }
  }
}
