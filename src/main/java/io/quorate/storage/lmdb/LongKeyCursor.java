package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView.KeyCursor;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.storage.lmdb.LongKeyTable.LongKeyEntry;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;

/** Iterates over the keys of a range in the {@link LongKeyTable}, in either direction. */
final class LongKeyCursor implements KeyCursor {
  /** Reads the row of {@code revs} that a key points to. */
  interface RowReader {
    RevisionRow read(Bytes key, Revision revision, boolean withValue);
  }

  private final Cursor<ByteBuffer> cursor;
  private final @Nullable Bytes to;
  private final boolean descending;
  private final RowReader rows;
  private Bytes from;
  private boolean started;
  private Bytes prefix = Bytes.EMPTY;
  private List<LongKeyEntry> entries = List.of();
  private int index;
  private Bytes key = Bytes.EMPTY;

  LongKeyCursor(
      Cursor<ByteBuffer> cursor,
      Bytes from,
      @Nullable Bytes to,
      boolean descending,
      RowReader rows) {
    this.cursor = cursor;
    this.from = from;
    this.to = to;
    this.descending = descending;
    this.rows = rows;
  }

  Bytes key() {
    return key;
  }

  @Override
  public boolean next() {
    boolean found = started ? step() : start();
    // The first bucket may begin outside the range.
    while (found && (descending ? isAboveRange() : isBelowRange())) {
      found = step();
    }
    return found && !(descending ? isBelowRange() : isAboveRange());
  }

  @Override
  public boolean skipTo(Bytes bound) {
    if (compareKey(bound) >= 0) {
      return true;
    }
    from = bound;
    started = false;
    return next();
  }

  private boolean isBelowRange() {
    return key.compareTo(from) < 0;
  }

  private boolean isAboveRange() {
    return to != null && key.compareTo(to) >= 0;
  }

  private boolean start() {
    started = true;
    boolean found =
        descending
            ? (to != null && LongKeyTable.seek(cursor, to)) || cursor.last()
            : LongKeyTable.seek(cursor, from);
    return found && open();
  }

  private boolean step() {
    index += descending ? -1 : 1;
    if (index >= 0 && index < entries.size()) {
      return take();
    }
    return (descending ? cursor.prev() : cursor.next()) && open();
  }

  private boolean open() {
    ByteBuffer bucketKey = cursor.key();
    byte[] bytes = new byte[LongKeyTable.PREFIX_BYTES];
    bucketKey.get(bucketKey.position() + Integer.BYTES, bytes);
    prefix = Bytes.wrap(bytes);
    entries = LongKeyBucket.decode(bucketKey, cursor.val());
    index = descending ? entries.size() - 1 : 0;
    return take();
  }

  private boolean take() {
    key = prefix.concat(entries.get(index).suffix());
    return true;
  }

  @Override
  public int compareKey(Bytes other) {
    return key.compareTo(other);
  }

  @Override
  public long main() {
    return entries.get(index).revision().main();
  }

  @Override
  public boolean isTombstone() {
    return entries.get(index).tombstone();
  }

  @Override
  public RevisionRow row(boolean withValue) {
    return rows.read(key, entries.get(index).revision(), withValue);
  }

  @Override
  public void close() {
    cursor.close();
  }
}
