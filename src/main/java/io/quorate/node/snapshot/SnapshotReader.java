package io.quorate.node.snapshot;

import io.quorate.base.Bytes;
import io.quorate.base.Digest;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.raft.SnapshotMeta;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.store.FinishedCheckpoint;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.MetaRows;
import io.quorate.storage.lmdb.StoreImport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot chunk by chunk, from one view of a checkpoint. Compactions continue meanwhile,
 * but the file reuses no page that is freed while the view is open. Blocks. One thread reads, and
 * any may close.
 */
public final class SnapshotReader implements Iterator<Bytes>, AutoCloseable {
  /** A chunk names the kept rows that would fill so many chunks. */
  private static final int KEPT_CHUNKS = 4;

  private final int chunkBytes;
  private final DiskView view;
  private final long totalBytes;
  private final Deque<SystemTable> tables = new ArrayDeque<>(List.of(SystemTable.values()));
  private final StoreMeta meta;
  // Whether the checkpoint lies between two entries; no other one may be sent.
  private final boolean finished;
  private final Revision resumed;
  private final Digest digest = new Digest(0);
  private Bytes tableFrom = Bytes.EMPTY;
  private Revision last = Revision.START;
  // At the row of last. It stays open between chunks, since it reads ahead.
  private DiskView.@Nullable RevisionCursor cursor;
  private long rows;
  private long rowsSent;
  private long bytesRead;
  private boolean rowsRead;
  private boolean ended;

  /**
   * Forces a checkpoint and begins to read it, on {@code pool}.
   *
   * @param held see {@link #SnapshotReader}
   * @return a reader that the caller must close
   */
  public static CompletionStage<SnapshotReader> open(
      SnapshotStore store, Executor pool, Revision held) {
    return FinishedCheckpoint.open(
        store.checkpoint(),
        () ->
            Optional.of(new SnapshotReader(store.disk(), held, store.chunkBytes()))
                .filter(SnapshotReader::keptIfFinished),
        pool);
  }

  /**
   * A reader of the newest checkpoint.
   *
   * @param held the last row that the receiver has. Rows up to there are only named, unless the
   *     receiver has rows that are not in the snapshot
   */
  SnapshotReader(LmdbStore disk, Revision held, int chunkBytes) {
    this.chunkBytes = chunkBytes;
    this.view = disk.openView();
    try {
      MetaRows.DiskState state = Objects.requireNonNull(MetaRows.stateOf(view), "no checkpoint");
      meta = state.meta();
      finished = !state.unfinished();
      totalBytes = MetaRows.diskBytes(view);
    } catch (RuntimeException e) {
      view.close();
      throw e;
    }
    resumed = held.main() <= meta.revision() ? held : Revision.START;
  }

  /** Omits what the member cannot read that has sent {@code answer} to the offer. */
  SnapshotReader fittedTo(Bytes answer) {
    if (!SnapshotCodec.takesEndedLeases(answer)) {
      tables.remove(SystemTable.ENDED_LEASE);
    }
    return this;
  }

  private boolean keptIfFinished() {
    if (!finished) {
      close();
    }
    return finished;
  }

  /** The next chunk of the system tables; null after the last one. */
  private @Nullable Bytes nextTable() {
    while (!tables.isEmpty()) {
      SystemTable table = tables.element();
      List<StoreImport.TableRow> entries = new ArrayList<>();
      long[] bytes = {0};
      boolean[] more = {false};
      view.scanFrom(
          table,
          tableFrom,
          (key, value) -> {
            if (bytes[0] >= chunkBytes) {
              tableFrom = key;
              more[0] = true;
              return false;
            }
            entries.add(new StoreImport.TableRow(key, value));
            bytes[0] += (long) key.size() + value.size();
            return true;
          });
      if (!more[0]) {
        tables.remove();
        tableFrom = Bytes.EMPTY;
      }
      if (!entries.isEmpty()) {
        return SnapshotCodec.table(table, entries);
      }
    }
    return null;
  }

  /** The metadata of the snapshot for Raft. */
  SnapshotMeta snapshotMeta() {
    return metaOf(meta);
  }

  /** The metadata of a checkpoint for Raft. */
  public static SnapshotMeta metaOf(StoreMeta checkpoint) {
    return new SnapshotMeta(
        checkpoint.appliedIndex(), checkpoint.appliedTerm(), checkpoint.membership());
  }

  /** The last row that is only named. */
  Revision resumed() {
    return resumed;
  }

  /** The number of rows in the chunks so far, without those that are only named. */
  public long rowsSent() {
    return rowsSent;
  }

  /** The size of all key rows, as the quota counts it. */
  long totalBytes() {
    return totalBytes;
  }

  /** The same of the rows so far, including those that are only named. */
  synchronized long bytesRead() {
    return bytesRead;
  }

  @Override
  public synchronized boolean hasNext() {
    return !ended;
  }

  @Override
  public synchronized Bytes next() {
    if (ended) {
      throw new NoSuchElementException();
    }
    Bytes table = nextTable();
    if (table != null) {
      return table;
    }
    if (last.compareTo(resumed) < 0) {
      return nextKept();
    }
    List<RevisionRow> chunk = rowsRead ? List.of() : nextRows();
    if (!chunk.isEmpty()) {
      return SnapshotCodec.rows(chunk);
    }
    close();
    return SnapshotCodec.end(rows, digest.value());
  }

  @Override
  public synchronized void close() {
    if (!ended) {
      ended = true;
      closeCursor();
      view.close();
    }
  }

  private Bytes nextKept() {
    List<Revision> kept = new ArrayList<>();
    long[] bytes = {0};
    boolean more =
        read(
            row -> {
              if (row.revision().compareTo(resumed) > 0) {
                return false;
              }
              kept.add(row.revision());
              bytes[0] += row.countedBytes();
              return true;
            },
            () -> bytes[0] < (long) KEPT_CHUNKS * chunkBytes);
    if (!more) {
      last = resumed;
    }
    return SnapshotCodec.kept(kept, last, digest.value());
  }

  private List<RevisionRow> nextRows() {
    List<RevisionRow> chunk = new ArrayList<>();
    long[] bytes = {0};
    boolean more =
        read(
            row -> {
              if (row.main() > meta.revision()) {
                return false;
              }
              chunk.add(row);
              bytes[0] += row.storedBytes();
              return true;
            },
            () -> bytes[0] < chunkBytes);
    rowsRead = !more;
    rowsSent += chunk.size();
    return chunk;
  }

  /**
   * Passes the next rows to {@code consumer} while there is {@code room}, until it rejects one.
   * False if it has rejected one, or there are no more rows.
   */
  private boolean read(Predicate<RevisionRow> consumer, BooleanSupplier room) {
    if (cursor == null) {
      cursor = view.revisions(last.next());
    }
    while (room.getAsBoolean()) {
      RevisionRow row = cursor.next() ? cursor.row() : null;
      if (row == null || !consumer.test(row)) {
        closeCursor();
        return false;
      }
      last = row.revision();
      rows++;
      bytesRead += row.countedBytes();
      row.addTo(digest);
    }
    return true;
  }

  private void closeCursor() {
    if (cursor != null) {
      cursor.close();
      cursor = null;
    }
  }
}
