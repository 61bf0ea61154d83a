package io.quorate.lmdb;

import io.quorate.apply.StoreMeta;
import io.quorate.base.Bytes;
import io.quorate.mvcc.DiskView;
import io.quorate.mvcc.RevisionRow;
import io.quorate.mvcc.SystemTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * A pooled read transaction of LMDB; it is renewed when it is taken, and reset when it is closed.
 */
final class LmdbView implements DiskView {
  private final LmdbGeneration generation;
  private final ReadAhead.Kernel kernel;
  private final LongSupplier nanoTime;
  private final Txn<ByteBuffer> txn;
  private final LmdbKeys keys = new LmdbKeys();
  private final RowCodec codec = new RowCodec();

  LmdbView(LmdbGeneration generation) {
    this(generation, Madvise::willNeed, System::nanoTime);
  }

  /** A view whose scans tell by {@code nanoTime} whether they wait for the device. */
  LmdbView(LmdbGeneration generation, ReadAhead.Kernel kernel, LongSupplier nanoTime) {
    this.generation = generation;
    this.kernel = kernel;
    this.nanoTime = nanoTime;
    this.txn = generation.env().txnRead();
  }

  void renew() {
    txn.renew();
  }

  void dispose() {
    txn.close();
  }

  @Override
  public void close() {
    txn.reset();
    generation.returnView(this);
  }

  @Override
  public @Nullable RevisionRow newest(Bytes key) {
    if (LmdbKeys.isLong(key)) {
      LongKeyTable.LongKeyEntry entry = LongKeyTable.find(generation, txn, key);
      return entry == null ? null : at(entry.main(), entry.sub());
    }
    ByteBuffer lmdbKey = keys.ofKey(key);
    ByteBuffer found = generation.keys().get(txn, lmdbKey);
    if (found == null) {
      return null;
    }
    RevisionRow row = codec.decode(lmdbKey, found, key, true);
    return RowCodec.isComplete(found) ? row : readWhole(row);
  }

  @Override
  public @Nullable RevisionRow at(long main, int sub) {
    ByteBuffer lmdbKey = keys.ofRevision(main, sub);
    ByteBuffer found = generation.revs().get(txn, lmdbKey);
    return found == null ? null : codec.decode(lmdbKey, ReadAhead.whole(found));
  }

  private RevisionRow readWhole(RevisionRow row) {
    RevisionRow found = at(row.main(), row.sub());
    if (found == null) {
      throw new CorruptStoreException(
          "key " + row.key() + " points to revision " + row.main() + ", which is not there");
    }
    return found;
  }

  @Override
  public KeyCursor keys(Bytes from, @Nullable Bytes to) {
    KeyCursor shorts = new ShortKeyCursor(from, to);
    return LongKeyTable.isEmpty(generation, txn)
        ? shorts
        : new MergingKeyCursor(shorts, LongKeyTable.cursor(generation, txn, from, to, this::at));
  }

  @Override
  public RevisionCursor revisions(long main) {
    return new LmdbRevisionCursor(new Revision(main, 0));
  }

  /** The rows that follow the one at {@code last}. */
  RevisionCursor revisionsAfter(Revision last) {
    return new LmdbRevisionCursor(new Revision(last.main(), last.sub() + 1));
  }

  /** All of table {@code keys}, which has all keys but the long ones. */
  KeyCursor shortKeys() {
    return new ShortKeyCursor(Bytes.EMPTY, null);
  }

  /** The metadata of the last checkpoint; null if there is none. */
  @Nullable StoreMeta storeMeta() {
    List<StoreMeta> found = new ArrayList<>(1);
    scan(
        SystemTable.META,
        LmdbStore.META_STATE,
        (key, value) -> {
          found.add(StoreMeta.decode(value));
          return false;
        });
    return found.isEmpty() ? null : found.get(0);
  }

  /** The revision of the last row; null if there is none. */
  @Nullable Revision lastRevision() {
    try (Cursor<ByteBuffer> cursor = generation.revs().openCursor(txn)) {
      return cursor.last()
          ? new Revision(LmdbKeys.main(cursor.key()), LmdbKeys.sub(cursor.key()))
          : null;
    }
  }

  @Override
  public void scan(SystemTable table, Bytes prefix, BiPredicate<Bytes, Bytes> visitor) {
    try (Cursor<ByteBuffer> cursor = generation.systemTables().openCursor(txn)) {
      boolean found = cursor.get(keys.ofTable(table, prefix), GetOp.MDB_SET_RANGE);
      while (found && LmdbKeys.isOf(cursor.key(), table)) {
        Bytes key = LmdbKeys.toTableKey(cursor.key());
        if (!key.startsWith(prefix) || !visitor.test(key, Bytes.copyOf(cursor.val()))) {
          return;
        }
        found = cursor.next();
      }
    }
  }

  /** Iterates over table {@code keys}. */
  private final class ShortKeyCursor implements KeyCursor {
    private final Cursor<ByteBuffer> cursor = generation.keys().openCursor(txn);
    private final ReadAhead ahead = new ReadAhead(kernel, nanoTime);
    private final ValuePrefetch prefetch;
    private final Bytes from;
    private final @Nullable Bytes to;
    private boolean started;

    ShortKeyCursor(Bytes from, @Nullable Bytes to) {
      this.prefetch = new ValuePrefetch(generation, txn, keys, codec, to, kernel);
      this.from = from;
      this.to = to;
    }

    @Override
    public boolean next() {
      boolean found;
      if (started) {
        found = cursor.next();
      } else {
        started = true;
        found = cursor.get(keys.ofKeyPrefix(from), GetOp.MDB_SET_RANGE);
        if (found && LmdbKeys.compare(cursor.key(), from) < 0) {
          // The seek used only a prefix of a long bound.
          found = cursor.next();
        }
      }
      if (found) {
        ahead.reached(cursor.key(), cursor.val());
      }
      return found && (to == null || LmdbKeys.compare(cursor.key(), to) < 0);
    }

    @Override
    public int compareKey(Bytes other) {
      return LmdbKeys.compare(cursor.key(), other);
    }

    @Override
    public long main() {
      return codec.main(cursor.val());
    }

    @Override
    public boolean isTombstone() {
      return RowCodec.isTombstone(cursor.val());
    }

    @Override
    public RevisionRow row(boolean withValue) {
      ByteBuffer found = cursor.val();
      RevisionRow row = codec.decode(cursor.key(), found, LmdbKeys.toKey(cursor.key()), withValue);
      if (!withValue || RowCodec.isComplete(found)) {
        return row;
      }
      long begin = nanoTime.getAsLong();
      RevisionRow whole = readWhole(row);
      prefetch.read(whole, nanoTime.getAsLong() - begin);
      return whole;
    }

    @Override
    public void close() {
      cursor.close();
    }
  }

  /** Iterates over table {@code revs}. */
  private final class LmdbRevisionCursor implements RevisionCursor {
    private final Cursor<ByteBuffer> cursor = generation.revs().openCursor(txn);
    private final ReadAhead ahead = new ReadAhead(kernel, nanoTime);
    private final Revision from;
    private boolean started;

    LmdbRevisionCursor(Revision from) {
      this.from = from;
    }

    @Override
    public boolean next() {
      boolean found =
          started
              ? cursor.next()
              : cursor.get(keys.ofRevision(from.main(), from.sub()), GetOp.MDB_SET_RANGE);
      started = true;
      if (found) {
        ahead.reached(cursor.key(), cursor.val());
      }
      return found;
    }

    @Override
    public long main() {
      return LmdbKeys.main(cursor.key());
    }

    @Override
    public RevisionRow row() {
      return codec.decode(cursor.key(), cursor.val());
    }

    @Override
    public void close() {
      cursor.close();
    }
  }
}
