package io.quorate.core.mvcc;

import io.quorate.base.Bytes;
import io.quorate.base.Heap;
import java.util.Collections;
import java.util.EnumMap;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Rows that are not on disk yet, by key and by revision, and changes of the system tables. One
 * thread writes the active memtable. An immutable one never changes, and the checkpoint reads it on
 * its own thread.
 */
public final class Memtable {
  private final RowMap keys = new RowMap();
  private final RowsByRevision byRevision = new RowsByRevision();
  private final EnumMap<SystemTable, TreeMap<Bytes, @Nullable Bytes>> tables =
      new EnumMap<>(SystemTable.class);
  private RevisionTimes.@Nullable Row newestTime;
  private long heapBytes;
  private long countedBytes;

  Memtable() {
    for (SystemTable table : SystemTable.values()) {
      tables.put(table, new TreeMap<>());
    }
  }

  void put(RevisionRow row) {
    keys.put(row);
    byRevision.append(row);
    countedBytes += row.countedBytes();
    heapBytes +=
        RevisionRow.HEAP_OVERHEAD_BYTES + Heap.sizeOf(row.key()) + Heap.sizeOf(row.kv().value());
  }

  void putTable(SystemTable table, Bytes key, @Nullable Bytes value) {
    changesOf(table).put(key, value);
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
    return new MemtableView.Layer(keys.root(), byRevision.snapshot(), newestTime);
  }

  RowMap keys() {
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
  public void forEachKey(java.util.function.Consumer<RevisionRow> sink) {
    RowMap.Cursor cursor = new RowMap.Cursor(keys.root(), Bytes.EMPTY);
    for (RevisionRow row = cursor.row(); row != null; row = cursor.row()) {
      sink.accept(row);
      cursor.advance();
    }
  }

  /** Passes all rows to {@code sink}, in revision order. */
  public void forEachRevision(java.util.function.Consumer<RevisionRow> sink) {
    RowsByRevision.Snapshot rows = byRevision.snapshot();
    for (int i = 0; i < rows.size(); i++) {
      sink.accept(rows.get(i));
    }
  }

  /** The changes of a system table: the new value of each key, null where the row was removed. */
  public SortedMap<Bytes, @Nullable Bytes> changes(SystemTable table) {
    return Collections.unmodifiableSortedMap(changesOf(table));
  }

  private SortedMap<Bytes, @Nullable Bytes> changesOf(SystemTable table) {
    return java.util.Objects.requireNonNull(tables.get(table));
  }
}
