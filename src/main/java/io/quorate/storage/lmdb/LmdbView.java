package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.DiskView.RowHead;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.RowSize;
import io.quorate.core.mvcc.SizedPair;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.platform.files.Madvise;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.GetOp;
import org.lmdbjava.Stat;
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
  private final RowCodec codec;

  LmdbView(LmdbGeneration generation) {
    this(generation, Madvise::willNeed, System::nanoTime);
  }

  /** A view whose scans tell by {@code nanoTime} whether they wait for the device. */
  LmdbView(LmdbGeneration generation, ReadAhead.Kernel kernel, LongSupplier nanoTime) {
    this(generation, kernel, nanoTime, generation.env().txnRead());
  }

  /** A view of a transaction that belongs to the caller, who must not close the view. */
  LmdbView(LmdbGeneration generation, Txn<ByteBuffer> txn) {
    this(generation, Madvise::willNeed, System::nanoTime, txn);
  }

  LmdbView(
      LmdbGeneration generation,
      ReadAhead.Kernel kernel,
      LongSupplier nanoTime,
      Txn<ByteBuffer> txn) {
    this.generation = generation;
    this.kernel = kernel;
    this.nanoTime = nanoTime;
    this.txn = txn;
    ValuePieces pieces = new ValuePieces(generation, keys, kernel);
    this.codec = new RowCodec((revision, bytes) -> pieces.read(txn, revision, bytes));
  }

  void renew() {
    txn.renew();
  }

  /** The numbers of pages and rows of {@code table}. */
  Stat stat(Dbi<ByteBuffer> table) {
    return table.stat(txn);
  }

  void dispose() {
    txn.close();
  }

  @Override
  public void beforeEachValue(IntConsumer listener) {
    codec.beforeEachValue(listener);
  }

  @Override
  public void close() {
    codec.beforeEachValue(RowCodec.NO_LISTENER);
    txn.reset();
    generation.returnView(this);
  }

  @Override
  public @Nullable RevisionRow newest(Bytes key, boolean withValue) {
    if (LmdbKeys.isLong(key)) {
      LongKeyTable.LongKeyEntry entry = LongKeyTable.find(generation, txn, key);
      return entry == null ? null : rowOf(key, entry.revision(), withValue);
    }
    ByteBuffer lmdbKey = keys.ofKey(key);
    ByteBuffer found = generation.keys().get(txn, lmdbKey);
    if (found == null) {
      return null;
    }
    RevisionRow row = codec.decode(lmdbKey, found, key, withValue);
    return !withValue || RowCodec.isComplete(found) ? row : rowOf(key, row.revision(), true);
  }

  @Override
  public @Nullable RevisionRow at(Revision revision) {
    return at(revision, true);
  }

  private @Nullable RevisionRow at(Revision revision, boolean withValue) {
    ByteBuffer lmdbKey = keys.ofRevision(revision);
    ByteBuffer found = generation.revs().get(txn, lmdbKey);
    return found == null
        ? null
        : codec.decode(lmdbKey, ReadAhead.whole(found), Bytes.EMPTY, withValue);
  }

  @Override
  public @Nullable Revision previousOf(Revision revision) {
    ByteBuffer found = generation.revs().get(txn, keys.ofRevision(revision));
    return found == null ? null : codec.previous(found);
  }

  @Override
  public @Nullable RowSize sizeOf(Revision revision) {
    ByteBuffer lmdbKey = keys.ofRevision(revision);
    ByteBuffer found = generation.revs().get(txn, lmdbKey);
    return found == null ? null : codec.size(lmdbKey, found);
  }

  @Override
  public boolean storedValueStartsWith(Revision revision, Bytes prefix) {
    ByteBuffer found = generation.revs().get(txn, keys.ofRevision(revision));
    if (found == null || RowCodec.hasPlainLength(found)) {
      return false;
    }
    Bytes start = codec.valueStart(found, prefix.size());
    return start != null
        ? start.equals(prefix)
        : DiskView.super.storedValueStartsWith(revision, prefix);
  }

  @Override
  public @Nullable RowHead headAt(Revision revision) {
    ByteBuffer lmdbKey = keys.ofRevision(revision);
    ByteBuffer found = generation.revs().get(txn, lmdbKey);
    return found == null ? null : codec.head(lmdbKey, found, generation.pageBytes());
  }

  /** The row of {@code revs} that {@code key} points to. */
  private RevisionRow rowOf(Bytes key, Revision revision, boolean withValue) {
    RevisionRow found = at(revision, withValue);
    if (found == null) {
      throw new CorruptStoreException(
          "key " + key + " points to revision " + revision + ", which does not exist");
    }
    return found;
  }

  @Override
  public KeyCursor keys(Bytes from, @Nullable Bytes to) {
    return keys(from, to, false);
  }

  @Override
  public KeyCursor keysDescending(Bytes from, @Nullable Bytes to) {
    return keys(from, to, true);
  }

  private KeyCursor keys(Bytes from, @Nullable Bytes to, boolean descending) {
    KeyCursor shorts = new ShortKeyCursor(from, to, descending);
    if (LongKeyTable.isEmpty(generation, txn)) {
      return shorts;
    }
    LongKeyCursor longs =
        new LongKeyCursor(generation.longKeys().openCursor(txn), from, to, descending, this::rowOf);
    return new MergingKeyCursor(shorts, longs, descending);
  }

  @Override
  public RevisionCursor revisions(Revision from) {
    return new LmdbRevisionCursor(from);
  }

  /** Table {@code keys}, which has all keys but the long ones. */
  KeyCursor shortKeys(Bytes from) {
    return new ShortKeyCursor(from, null, false);
  }

  /** The metadata of the last checkpoint; null if there is none. */
  @Nullable StoreMeta storeMeta() {
    List<StoreMeta> found = new ArrayList<>(1);
    scan(
        SystemTable.META,
        MetaRows.STATE,
        (key, value) -> {
          found.add(StoreMeta.decode(value));
          return false;
        });
    return found.isEmpty() ? null : found.get(0);
  }

  /** The revision of the last row; null if there is none. */
  @Nullable Revision lastRevision() {
    try (Cursor<ByteBuffer> cursor = generation.revs().openCursor(txn)) {
      return cursor.last() ? LmdbKeys.toRevision(cursor.key()) : null;
    }
  }

  @Override
  public void scanFrom(SystemTable table, Bytes from, BiPredicate<Bytes, Bytes> visitor) {
    try (Cursor<ByteBuffer> cursor = generation.systemTables().openCursor(txn)) {
      boolean found = cursor.get(keys.ofTable(table, from), GetOp.MDB_SET_RANGE);
      while (found && LmdbKeys.isOf(cursor.key(), table)) {
        Bytes key = LmdbKeys.toTableKey(cursor.key());
        Bytes value = Bytes.copyOf(cursor.val());
        boolean isState = table == SystemTable.META && key.equals(MetaRows.STATE);
        if (!visitor.test(key, isState ? ValuePieces.unmarked(value) : value)) {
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
    private final boolean descending;
    private boolean started;

    ShortKeyCursor(Bytes from, @Nullable Bytes to, boolean descending) {
      this.descending = descending;
      this.prefetch = new ValuePrefetch(generation, txn, keys, codec, to, kernel);
      this.from = from;
      this.to = to;
    }

    @Override
    public boolean next() {
      boolean first = !started;
      started = true;
      if (descending) {
        boolean fromEnd = first && (to == null || !seek(to));
        boolean found = fromEnd ? cursor.last() : cursor.prev();
        return found && compareKey(from) >= 0;
      }
      boolean found = first ? seek(from) : cursor.next();
      if (found) {
        ahead.reached(cursor.key(), cursor.val());
      }
      return found && (to == null || compareKey(to) < 0);
    }

    @Override
    public boolean skipTo(Bytes key) {
      return compareKey(key) >= 0 || (seek(key) && (to == null || compareKey(to) < 0));
    }

    /** Moves to the first key that is not below {@code bound}; false if there is none. */
    private boolean seek(Bytes bound) {
      // The seek uses only a prefix of a long bound.
      return cursor.get(keys.ofKeyPrefix(bound), GetOp.MDB_SET_RANGE)
          && (compareKey(bound) >= 0 || cursor.next());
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
      RevisionRow whole = rowOf(row.key(), row.revision(), true);
      if (!descending) {
        prefetch.read(whole, nanoTime.getAsLong() - begin);
      }
      return whole;
    }

    /** The length of a row is in its leaf, so the pages of a large value are not touched. */
    @Override
    public SizedPair sized() {
      if (RowCodec.isComplete(cursor.val())) {
        return KeyCursor.super.sized();
      }
      RevisionRow row = row(false);
      if (codec.plainLength() > 0) {
        return new SizedPair(row.kv(), codec.plainLength());
      }
      long begin = nanoTime.getAsLong();
      ByteBuffer lmdbKey = keys.ofRevision(row.revision());
      ByteBuffer stored = generation.revs().get(txn, lmdbKey);
      int valueBytes = -1;
      if (stored != null) {
        valueBytes =
            RowCodec.isInPieces(stored)
                ? codec.size(lmdbKey, stored).valueBytes()
                : RowCodec.valueBytes(row, stored.remaining());
      }
      if (!descending) {
        prefetch.read(row, nanoTime.getAsLong() - begin);
      }
      return valueBytes > RowCodec.VALUE_INLINE_BYTES_MAX
          ? new SizedPair(row.kv(), valueBytes)
          : KeyCursor.super.sized();
    }

    @Override
    public void close() {
      cursor.close();
    }
  }

  /** Iterates over table {@code revs}. */
  private final class LmdbRevisionCursor implements RevisionCursor {
    private final Cursor<ByteBuffer> cursor = generation.revs().openCursor(txn);
    private final ReadAhead.OfRevisions ahead =
        new ReadAhead.OfRevisions(generation, txn, kernel, nanoTime);
    private final Revision from;
    private boolean started;
    private @Nullable Boolean mayBeCompressed;

    LmdbRevisionCursor(Revision from) {
      this.from = from;
    }

    @Override
    public boolean next() {
      return advance(Integer.MAX_VALUE);
    }

    /** Larger rows have pages of their own. Only the plain length of a value needs the first. */
    @Override
    public boolean skim() {
      return advance(mayBeCompressed() ? 1 : 0);
    }

    private boolean mayBeCompressed() {
      if (mayBeCompressed == null) {
        mayBeCompressed = MetaRows.allowCompression(LmdbView.this);
      }
      return mayBeCompressed;
    }

    @Override
    public @Nullable RowHead nextHead() {
      // Reads the page of the first byte.
      return advance(1) ? codec.head(cursor.key(), cursor.val(), generation.pageBytes()) : null;
    }

    /** The fields that only a row has take at least 8 bytes, and protobuf adds at most as many. */
    @Override
    public int encodedBytesMax() {
      ByteBuffer stored = cursor.val();
      return RowCodec.isInPieces(stored) || (mayBeCompressed() && RowCodec.hasPlainLength(stored))
          ? codec.plainRowBytes(cursor.key(), stored)
          : stored.remaining();
    }

    private boolean advance(int readBytesMax) {
      boolean found =
          started ? cursor.next() : cursor.get(keys.ofRevision(from), GetOp.MDB_SET_RANGE);
      started = true;
      if (found) {
        ahead.reached(cursor.key(), cursor.val(), readBytesMax);
      }
      return found;
    }

    @Override
    public long main() {
      return LmdbKeys.main(cursor.key());
    }

    @Override
    public RevisionRow row(boolean withValue) {
      return codec.decode(cursor.key(), cursor.val(), Bytes.EMPTY, withValue);
    }

    @Override
    public RevisionRow row(Predicate<Bytes> withValue) {
      return codec.decode(cursor.key(), cursor.val(), withValue);
    }

    @Override
    public void close() {
      ahead.close();
      cursor.close();
    }
  }
}
