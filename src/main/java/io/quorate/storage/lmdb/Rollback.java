package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.AttachedKeys;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.platform.log.Progress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Txn;

/**
 * Removes the rows above the revision of a checkpoint. They belong to an entry that the process did
 * not finish; no reader has seen them, and the log still has the entry. Each row gives its key, and
 * the key's lease, back to the row that it superseded. The last row goes first, so the store is
 * consistent after each step, and a crash between two of them changes nothing.
 */
final class Rollback {
  /** What the rows of one transaction count, in bytes. */
  private static final long STEP_BYTES_MAX = 8L << 20;

  /** The rows that one step of a compaction removes; no client waits yet. */
  private static final int COMPACTION_ROWS_MAX = 50_000;

  private final LmdbStore store;
  private final LmdbGeneration generation;
  private final LmdbWriter writer;

  Rollback(LmdbStore store) {
    this.store = store;
    this.generation = store.generation();
    this.writer = new LmdbWriter(generation);
  }

  /** Makes the rows above {@code revision} such rows, and removes their times. */
  void lowerRevision(long revision) {
    StoreMeta state = Objects.requireNonNull(store.meta());
    Check.that(state.compacted() <= revision, "revision %d is compacted", revision);
    try (DiskView view = store.openView()) {
      generation.write(txn -> {
        // The first of these rows has the time of the revision itself.
        List<Bytes> own = new ArrayList<>(1);
        view.scanFrom(
            SystemTable.TIME,
            Bytes.ofLong(revision),
            (key, value) -> {
              writer.putTable(txn, SystemTable.TIME, key, null);
              return !own.isEmpty() || own.add(value);
            });
        own.forEach(row ->
            RevisionTimes.endedAt(revision, Bytes.ofLong(Long.MAX_VALUE), row)
                .forEach((key, value) -> writer.putTable(txn, SystemTable.TIME, key, value)));
        writer.putState(
            txn,
            new StoreMeta(
                state.appliedIndex(),
                state.appliedTerm(),
                revision,
                state.compacted(),
                state.digest(),
                state.membership()));
      });
    }
  }

  /** Removes all such rows; returns what the others count against the quota, in bytes. */
  long run() {
    StoreMeta state = store.meta();
    if (state == null || !isUnfinished()) {
      return store.diskBytes();
    }
    // A row does not link to a compacted tombstone, which therefore could not get its key back.
    while (store.compactionProgress().finished() < state.compacted()) {
      store.compact(state.compacted(), COMPACTION_ROWS_MAX);
      Progress.current().report("finishing a compaction", store.diskBytes(), 0);
    }
    long diskBytes = store.diskBytes();
    while (isUnfinished()) {
      diskBytes = step(state, diskBytes);
      Progress.current().report("removing an unfinished write", diskBytes, 0);
    }
    return diskBytes;
  }

  private boolean isUnfinished() {
    try (DiskView view = store.openView()) {
      return Objects.requireNonNull(MetaRows.stateOf(view)).unfinished();
    }
  }

  /** Removes some rows in one synced transaction; returns what is left of {@code diskBytes}. */
  private long step(StoreMeta state, long diskBytes) {
    long[] removedBytes = {0};
    generation.write(txn -> {
      LmdbView view = new LmdbView(generation, txn);
      for (RevisionRow row = last(view);
          row != null && row.main() > state.revision() && removedBytes[0] < STEP_BYTES_MAX;
          row = last(view)) {
        undo(txn, row, superseded(view, row, state.compacted()));
        removedBytes[0] += row.countedBytes();
      }
      writer.putState(txn, state);
      writer.putMeta(txn, MetaRows.DISK_BYTES, Bytes.ofLong(diskBytes - removedBytes[0]));
    });
    return diskBytes - removedBytes[0];
  }

  private static @Nullable RevisionRow last(LmdbView view) {
    Revision last = view.lastRevision();
    return last == null ? null : view.at(last);
  }

  private void undo(Txn<ByteBuffer> txn, RevisionRow row, @Nullable RevisionRow before) {
    writer.removeRevisions(txn, List.of(row.revision()));
    attach(txn, row, false);
    if (before == null) {
      writer.removeKey(txn, row);
    } else {
      writer.putKey(txn, before);
      attach(txn, before, true);
    }
  }

  private static @Nullable RevisionRow superseded(LmdbView view, RevisionRow row, long compacted) {
    Revision previous = row.previous();
    if (previous == null) {
      return null;
    }
    RevisionRow found = view.at(previous);
    // A key that was created again before a compaction links to a tombstone that is gone.
    if (found == null && (row.kv().version() != 1 || previous.main() > compacted)) {
      throw new CorruptStoreException(
          "revision " + row.revision() + " supersedes " + previous + ", which does not exist");
    }
    return found;
  }

  private void attach(Txn<ByteBuffer> txn, RevisionRow row, boolean attached) {
    long lease = row.kv().lease();
    if (lease != 0) {
      writer.putTable(
          txn,
          SystemTable.LEASE_KEY,
          AttachedKeys.rowKey(lease, row.key()),
          attached ? AttachedKeys.rowValue(row.key()) : null);
    }
  }
}
