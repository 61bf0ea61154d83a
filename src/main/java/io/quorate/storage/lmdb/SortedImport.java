package io.quorate.storage.lmdb;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.value.Value;
import io.quorate.storage.sort.RowSorter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.PutFlags;
import org.lmdbjava.Txn;

/**
 * Writes the tables of keys and revisions of a {@link StoreBuilder} from rows that do not know
 * which rows they supersede. To look that up would read and write a random page for each row. So
 * both tables are only appended to, in three steps:
 *
 * <ol>
 *   <li>The history is read, and sorted by key and revision, without large values.
 *   <li>The last row of each key is appended to {@code keys}. The links from each row to the one
 *       before it are sorted by revision.
 *   <li>The history is read again, joined with these links, and appended to {@code revs}.
 * </ol>
 *
 * <p>Long keys, of which the sorter could hold only a few, are looked up in the last step. Used
 * once; blocks.
 */
public final class SortedImport {
  /** What the link of a row takes on the disk until the import ends, in bytes. */
  static final int LINK_BYTES = 36;

  private static final int STEPS = 3;
  private static final int REVISION_BYTES = Long.BYTES + Integer.BYTES;

  /** The bound of one transaction. */
  private static final long BATCH_BYTES_MAX = 4L << 20;

  /** How much is written between two syncs, so that none of them looks like a standstill. */
  private static final long UNSYNCED_BYTES_MAX = 256L << 20;

  /** Takes revisions. */
  public interface Sink {
    /** Takes the next one; {@code sub} is its position within the transaction, from 0. */
    void add(MvccKeyValue kv, int sub) throws IOException;
  }

  /** Revisions that can be read several times. */
  public interface History {
    /** Passes all of them to {@code sink}, in ascending order. */
    void read(Sink sink) throws IOException;
  }

  /** Makes a change in one transaction. */
  interface Transactions {
    void write(LmdbGeneration.Change<IOException> change) throws IOException;
  }

  private final LmdbGeneration generation;
  private final Transactions transactions;
  private final boolean compresses;
  private final LongConsumer progress;
  private final LmdbWriter writer;
  private final LmdbKeys keys = new LmdbKeys();
  private final RowCodec codec = new RowCodec();
  private final List<RevisionRow> batch = new ArrayList<>();
  private long batchBytes;
  private long unsyncedBytes;
  private long rows;
  private long countedBytes;
  private long workedBytes;
  private boolean hasCompressed;

  /** Whether the sorted rows of the present step are at a row. */
  private boolean hasMore;

  /**
   * @param progress gets a number that grows to about the size of all keys and values
   */
  SortedImport(
      LmdbGeneration generation,
      Transactions transactions,
      boolean compresses,
      LongConsumer progress) {
    this.compresses = compresses;
    this.generation = generation;
    this.transactions = transactions;
    this.progress = progress;
    this.writer = new LmdbWriter(generation);
  }

  /** Writes {@code history} to the empty tables; returns what it counts against the quota. */
  long run(History history) throws IOException {
    try (RowSorter links = RowSorter.unpaced(generation.dir())) {
      try (RowSorter byKey = RowSorter.unpaced(generation.dir())) {
        history.read((kv, sub) -> sort(new RevisionRow(kv, sub, null), byKey));
        writeKeys(byKey.sorted(), links);
      }
      writeRevisions(history, links.sorted());
    }
    return countedBytes;
  }

  /** Whether {@link #run} has written a row that needs a store with compression. */
  boolean hasCompressed() {
    return hasCompressed;
  }

  private void sort(RevisionRow row, RowSorter byKey) throws IOException {
    rows++;
    countedBytes += row.countedBytes();
    // Only the last step compresses, so it is not known yet whether this value will shrink.
    int size = row.kv().value().size();
    boolean mayCompress = compresses && size > Value.PLAIN_BYTES_MAX;
    hasCompressed |= mayCompress;
    if (!LmdbKeys.isLong(row.key())) {
      ByteBuffer key = sortKey(row);
      byKey.add(key, mayCompress ? codec.encodeSized(key, row, size) : writer.encodeKey(key, row));
    }
    advance(row.countedBytes() - RevisionRow.OVERHEAD_BYTES);
  }

  /**
   * Ascends with the key, and then with the revision: 0 1 stands for a zero, and 0 0 ends a key.
   */
  private static ByteBuffer sortKey(RevisionRow row) {
    ByteBuffer out = ByteBuffer.allocate(2 * (row.key().size() + 1) + REVISION_BYTES);
    for (byte each : row.key().unsafeArray()) {
      out.put(each);
      if (each == 0) {
        out.put((byte) 1);
      }
    }
    return out.putShort((short) 0).putLong(row.main()).putInt(row.sub()).flip();
  }

  private static Bytes keyIn(ByteBuffer sortKey) {
    ByteWriter key = new ByteWriter(sortKey.remaining());
    int end = sortKey.limit() - Short.BYTES - REVISION_BYTES;
    for (int at = sortKey.position(); at < end; at += sortKey.get(at) == 0 ? 2 : 1) {
      key.put(sortKey.get(at));
    }
    return key.toBytes();
  }

  private void writeKeys(RowSorter.SortedRows sorted, RowSorter links) throws IOException {
    long meanBytes = workedBytes / Math.max(1, rows);
    hasMore = sorted.next();
    while (hasMore) {
      commit(txn -> {
        try (Cursor<ByteBuffer> cursor = generation.keys().openCursor(txn)) {
          while (hasMore && batchBytes < BATCH_BYTES_MAX) {
            appendKey(cursor, sorted, links, meanBytes);
          }
        }
      });
    }
  }

  /** Links all rows of the next key, and appends the last one. */
  private void appendKey(
      Cursor<ByteBuffer> cursor, RowSorter.SortedRows sorted, RowSorter links, long meanBytes)
      throws IOException {
    Bytes key = keyIn(sorted.key());
    Revision previous = null;
    while (true) {
      RevisionRow row = codec.decode(sorted.key(), sorted.value(), key, true);
      boolean hasValue = RowCodec.isComplete(sorted.value()) && !row.isTombstone();
      int plainBytes = codec.plainLength();
      if (previous != null) {
        ByteBuffer link = ByteBuffer.allocate(REVISION_BYTES);
        link.putLong(previous.main()).putInt(previous.sub());
        links.add(keys.ofRevision(row.revision()), link.flip());
      }
      advance(meanBytes);
      hasMore = sorted.next();
      if (!hasMore || !keyIn(sorted.key()).equals(key)) {
        RevisionRow newest = new RevisionRow(row.kv(), row.sub(), previous);
        ByteBuffer lmdbKey = keys.ofKey(key);
        ByteBuffer encoded =
            plainBytes > 0
                ? codec.encodeSized(lmdbKey, newest, plainBytes)
                : codec.encode(lmdbKey, newest, false, hasValue);
        cursor.put(lmdbKey, encoded, PutFlags.MDB_APPEND);
        batchBytes += newest.countedBytes();
        return;
      }
      previous = row.revision();
    }
  }

  private void writeRevisions(History history, RowSorter.SortedRows links) throws IOException {
    hasMore = links.next();
    history.read((kv, sub) -> {
      Revision previous = previous(new Revision(kv.modRevision(), sub), links);
      RevisionRow row = new RevisionRow(kv, sub, previous);
      batch.add(compresses ? row.with(kv.value().compressed()) : row);
      batchBytes += row.countedBytes();
      if (batchBytes >= BATCH_BYTES_MAX) {
        commit(this::appendRevisions);
      }
      advance(row.countedBytes() - RevisionRow.OVERHEAD_BYTES);
    });
    commit(this::appendRevisions);
  }

  private @Nullable Revision previous(Revision of, RowSorter.SortedRows links) throws IOException {
    if (!hasMore || !LmdbKeys.toRevision(links.key()).equals(of)) {
      return null;
    }
    Revision previous = new Revision(links.value().getLong(0), links.value().getInt(Long.BYTES));
    hasMore = links.next();
    return previous;
  }

  private void appendRevisions(Txn<ByteBuffer> txn) {
    try (Cursor<ByteBuffer> cursor = generation.revs().openCursor(txn)) {
      for (RevisionRow row : batch) {
        writer.putRevision(cursor, LmdbKeys.isLong(row.key()) ? linkLong(txn, row) : row);
      }
    }
  }

  private RevisionRow linkLong(Txn<ByteBuffer> txn, RevisionRow row) {
    LongKeyTable.LongKeyEntry before = LongKeyTable.find(generation, txn, row.key());
    LongKeyTable.put(generation, txn, row);
    return new RevisionRow(row.kv(), row.sub(), before == null ? null : before.revision());
  }

  private void commit(LmdbGeneration.Change<IOException> change) throws IOException {
    transactions.write(change);
    unsyncedBytes += batchBytes;
    batch.clear();
    batchBytes = 0;
    if (unsyncedBytes >= UNSYNCED_BYTES_MAX) {
      unsyncedBytes = 0;
      transactions.write(txn -> generation.env().sync(true));
    }
  }

  private void advance(long bytes) {
    workedBytes += bytes;
    progress.accept(workedBytes / STEPS);
  }
}
