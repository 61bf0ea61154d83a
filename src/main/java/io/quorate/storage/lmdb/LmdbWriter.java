package io.quorate.storage.lmdb;

import static org.lmdbjava.PutFlags.MDB_APPEND;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.platform.files.Madvise;
import io.quorate.storage.sort.RowSorter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Txn;

/** Writes rows into one generation. Used by the writer's thread, within its transactions. */
final class LmdbWriter {
  /** The bytes of rows that one transaction of {@link #catchUp} copies. */
  private static final long CATCH_UP_BYTES_MAX = 8L << 20;

  private final LmdbGeneration generation;
  private final LmdbKeys keys = new LmdbKeys();
  private final RowCodec codec = new RowCodec();
  private final ValuePieces pieces;
  private boolean hasCompressed;

  LmdbWriter(LmdbGeneration generation) {
    this.generation = generation;
    this.pieces = new ValuePieces(generation, keys, Madvise::willNeed);
  }

  void putMemtable(Txn<ByteBuffer> txn, Memtable memtable, ValuePieces.Rule rule) {
    boolean splits = generation.freeBytes(txn) >= rule.freeBytesMin();
    int wholeBytesMax = splits ? rule.wholeBytesMax() : Integer.MAX_VALUE;
    try (Cursor<ByteBuffer> cursor = generation.keys().openCursor(txn)) {
      memtable.forEachKey(row -> putKey(txn, cursor, row));
    }
    try (Cursor<ByteBuffer> cursor = generation.revs().openCursor(txn)) {
      memtable.forEachRevision(row -> {
        hasCompressed |= row.kv().value().isCompressed();
        if (row.kv().value().stored().size() > wholeBytesMax && !LmdbKeys.isLong(row.key())) {
          putRevisionInPieces(txn, cursor, row);
        } else {
          putRevision(cursor, row);
        }
      });
    }
    memtable.forEachChange(row -> putTable(txn, row.table(), row.key(), row.value()));
  }

  void putMeta(Txn<ByteBuffer> txn, Bytes name, Bytes value) {
    putTable(txn, SystemTable.META, name, value);
  }

  /** Writes the metadata; call it last, since its version depends on the other rows. */
  void putState(Txn<ByteBuffer> txn, StoreMeta state) {
    hasCompressed = hasCompressed || MetaRows.allowCompression(new LmdbView(generation, txn));
    Bytes encoded = state.encode(hasRowsAbove(txn, state.revision()), hasCompressed);
    putMeta(txn, MetaRows.STATE, pieces.exist(txn) ? ValuePieces.marked(encoded) : encoded);
  }

  private boolean hasRowsAbove(Txn<ByteBuffer> txn, long revision) {
    try (Cursor<ByteBuffer> cursor = generation.revs().openCursor(txn)) {
      return cursor.last() && LmdbKeys.main(cursor.key()) > revision;
    }
  }

  /** Appends {@code rows} to {@code revs}; their revisions ascend, above all present ones. */
  void appendRevisions(Txn<ByteBuffer> txn, List<RevisionRow> rows) {
    try (Cursor<ByteBuffer> cursor = generation.revs().openCursor(txn)) {
      rows.forEach(row -> putRevision(cursor, row));
    }
  }

  /** Removes rows from {@code revs}, with their pieces. */
  void removeRevisions(Txn<ByteBuffer> txn, Collection<Revision> revisions) {
    revisions.forEach(revision -> generation.revs().delete(txn, keys.ofRevision(revision)));
    pieces.remove(txn, revisions);
  }

  /**
   * Passes the rows that {@code keys} shall have for {@code rows} to {@code sorter}, and writes
   * those of long keys at once.
   */
  void sortKeys(Txn<ByteBuffer> txn, List<RevisionRow> rows, RowSorter sorter) throws IOException {
    for (RevisionRow row : rows) {
      if (LmdbKeys.isLong(row.key())) {
        LongKeyTable.put(generation, txn, row);
      } else {
        ByteBuffer lmdbKey = keys.ofKey(row.key());
        sorter.add(lmdbKey, encodeKey(lmdbKey, row));
      }
    }
  }

  /**
   * Appends the next of the {@code sorted} rows to {@code keys}, until these have {@code bytesMax}
   * bytes; returns whether others are left.
   */
  boolean appendKeys(Txn<ByteBuffer> txn, RowSorter.SortedRows sorted, long bytesMax)
      throws IOException {
    try (Cursor<ByteBuffer> cursor = generation.keys().openCursor(txn)) {
      for (long bytes = 0; bytes < bytesMax; bytes += sorted.value().remaining()) {
        if (!sorted.next()) {
          return false;
        }
        cursor.put(sorted.key(), sorted.value(), MDB_APPEND);
      }
      return true;
    }
  }

  /** Removes the key of {@code row} if that is its newest row. */
  void removeKey(Txn<ByteBuffer> txn, RevisionRow row) {
    if (LmdbKeys.isLong(row.key())) {
      LongKeyTable.remove(generation, txn, row.key(), row.revision());
      return;
    }
    ByteBuffer key = keys.ofKey(row.key());
    ByteBuffer newest = generation.keys().get(txn, key);
    if (newest != null && codec.revision(newest).equals(row.revision())) {
      generation.keys().delete(txn, key);
    }
  }

  /** Makes {@code row} the newest of its key. */
  void putKey(Txn<ByteBuffer> txn, RevisionRow row) {
    try (Cursor<ByteBuffer> cursor = generation.keys().openCursor(txn)) {
      putKey(txn, cursor, row);
    }
  }

  private void putKey(Txn<ByteBuffer> txn, Cursor<ByteBuffer> cursor, RevisionRow row) {
    if (LmdbKeys.isLong(row.key())) {
      LongKeyTable.put(generation, txn, row);
      return;
    }
    ByteBuffer lmdbKey = keys.ofKey(row.key());
    cursor.put(lmdbKey, encodeKey(lmdbKey, row));
  }

  /** Makes {@link #putState} declare that rows may be compressed. */
  void allowCompression() {
    hasCompressed = true;
  }

  ByteBuffer encodeKey(ByteBuffer lmdbKey, RevisionRow row) {
    boolean inline = row.kv().value().size() <= RowCodec.VALUE_INLINE_BYTES_MAX;
    return codec.encode(lmdbKey, row, false, inline && !row.isTombstone());
  }

  /** Appends {@code row} to {@code revs} in one piece. */
  void putRevision(Cursor<ByteBuffer> cursor, RevisionRow row) {
    ByteBuffer lmdbKey = keys.ofRevision(row.revision());
    cursor.put(lmdbKey, codec.encode(lmdbKey, row, true, !row.isTombstone()), MDB_APPEND);
  }

  private void putRevisionInPieces(
      Txn<ByteBuffer> txn, Cursor<ByteBuffer> cursor, RevisionRow row) {
    ByteBuffer lmdbKey = keys.ofRevision(row.revision());
    cursor.put(lmdbKey, codec.encodeForPieces(lmdbKey, row), MDB_APPEND);
    pieces.put(txn, row.revision(), row.kv().value().stored());
  }

  void putTable(Txn<ByteBuffer> txn, SystemTable table, Bytes key, @Nullable Bytes value) {
    if (value == null) {
      generation.systemTables().delete(txn, keys.ofTable(table, key));
    } else {
      generation.systemTables().put(txn, keys.ofTable(table, key), codec.unencoded(value));
    }
  }

  /** Makes this generation, which is a copy of an older state of {@code source}, equal to it. */
  void catchUp(LmdbView source) {
    while (copyNewRows(source, CATCH_UP_BYTES_MAX)) {
      // Each transaction copies some rows.
    }
    generation.write(txn -> {
      generation.systemTables().drop(txn, false);
    });
    for (SystemTable table : SystemTable.values()) {
      Bytes from = Bytes.EMPTY;
      while (from != null) {
        from = copyTable(source, table, from);
      }
    }
  }

  /** Copies rows of a system table in one transaction; returns the next key, or null at the end. */
  private @Nullable Bytes copyTable(LmdbView source, SystemTable table, Bytes from) {
    List<Bytes> next = new ArrayList<>(1);
    long[] bytes = {0};
    generation.write(txn -> {
      source.scanFrom(
          table,
          from,
          (key, value) -> {
            if (bytes[0] >= CATCH_UP_BYTES_MAX) {
              next.add(key);
              return false;
            }
            putTable(txn, table, key, value);
            bytes[0] += (long) key.size() + value.size();
            return true;
          });
    });
    return next.isEmpty() ? null : next.get(0);
  }

  /**
   * Copies rows of {@code source} that follow the last one of this generation, in one transaction,
   * until these have {@code bytesMax} bytes; returns whether others are left. No compaction may
   * have removed rows of {@code source} since this generation was copied from it.
   */
  boolean copyNewRows(LmdbView source, long bytesMax) {
    try (DiskView.RevisionCursor rows = source.revisions(lastRevision().next())) {
      boolean[] more = {rows.next()};
      generation.write(txn -> {
        try (Cursor<ByteBuffer> keyCursor = generation.keys().openCursor(txn);
            Cursor<ByteBuffer> revCursor = generation.revs().openCursor(txn)) {
          for (long bytes = 0; more[0] && bytes < bytesMax; more[0] = rows.next()) {
            RevisionRow row = rows.row();
            putKey(txn, keyCursor, row);
            putRevision(revCursor, row);
            bytes += row.countedBytes();
          }
        }
      });
      return more[0];
    }
  }

  private Revision lastRevision() {
    generation.retain();
    try (LmdbView view = generation.view()) {
      return Objects.requireNonNullElse(view.lastRevision(), Revision.START);
    }
  }
}
