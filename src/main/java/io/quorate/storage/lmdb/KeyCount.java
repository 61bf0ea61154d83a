package io.quorate.storage.lmdb;

import io.quorate.base.ByteWriter;
import io.quorate.base.Bytes;
import io.quorate.base.Digest;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.StoreMeta;
import org.jspecify.annotations.Nullable;

/**
 * The number of keys on disk, for metrics only. A checkpoint stores it with its revision. A row of
 * another revision was left by a release that does not count, and is ignored like a damaged or
 * missing one: the keys are then counted again, in steps between the checkpoints.
 *
 * @param keys the keys below {@code uncounted} that are not deleted
 * @param last no row on disk follows it
 * @param uncounted the first key that is not counted yet; null if all are
 */
record KeyCount(long keys, Revision last, @Nullable Bytes uncounted) {
  private static final int ROW_BYTES = 3 * Long.BYTES;

  /** That of a store without a checkpoint. */
  static final KeyCount EMPTY = new KeyCount(0, Revision.START, null);

  /** That of the checkpoint {@code state}, without the rows of an unfinished entry. */
  static KeyCount read(DiskView view, @Nullable StoreMeta state) {
    if (state == null) {
      return EMPTY;
    }
    Revision last = new Revision(state.revision(), Integer.MAX_VALUE);
    return view.get(SystemTable.META, MetaRows.KEY_COUNT)
        .filter(row -> row.size() == ROW_BYTES)
        .filter(row -> row.equals(encode(state.revision(), row.longAt(Long.BYTES))))
        .map(row -> new KeyCount(row.longAt(Long.BYTES), last, null))
        .orElse(new KeyCount(0, last, Bytes.EMPTY));
  }

  /** The row for the checkpoint {@code state}; null unless this is the number at its revision. */
  @Nullable Bytes rowFor(StoreMeta state) {
    return isComplete() && last.main() <= state.revision() ? encode(state.revision(), keys) : null;
  }

  private static Bytes encode(long revision, long keys) {
    Digest digest = new Digest(0);
    digest.add(revision);
    digest.add(keys);
    return new ByteWriter(ROW_BYTES)
        .putLong(revision)
        .putLong(keys)
        .putLong(digest.value())
        .toBytes();
  }

  boolean isComplete() {
    return uncounted == null;
  }

  /** The count once {@code memtable} is on disk. */
  KeyCount plus(Memtable memtable) {
    long[] sum = {keys};
    Revision[] reached = {last};
    memtable.forEachRevision(row -> {
      if (uncounted == null || row.key().compareTo(uncounted) < 0) {
        sum[0] += row.keysAdded();
      }
      reached[0] = row.revision();
    });
    return new KeyCount(sum[0], reached[0], uncounted);
  }

  /** The count after up to {@code rowsMax} more keys of {@code view}, the newest commit. */
  KeyCount step(DiskView view, int rowsMax) {
    if (uncounted == null) {
      return this;
    }
    long sum = keys;
    try (DiskView.KeyCursor cursor = view.keys(uncounted, null)) {
      for (int rows = 0; cursor.next(); rows++) {
        if (rows == rowsMax) {
          return new KeyCount(sum, last, cursor.row(false).key());
        }
        sum += cursor.isTombstone() ? 0 : 1;
      }
    }
    return new KeyCount(sum, last, null);
  }
}
