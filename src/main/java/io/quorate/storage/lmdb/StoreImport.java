package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.base.Check;
import io.quorate.base.Digest;
import io.quorate.base.Heap;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.AppliedTerms;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.storage.sort.RowSorter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

/**
 * A store that is built beside the present one from the rows of another member's snapshot. The
 * present one does not change until {@link LmdbStore#install}. {@link #close} deletes the import
 * unless it was installed; {@link #suspend} keeps its rows on disk, for an import that resumes it.
 *
 * <p>Rows come in the order of revisions, in which only {@code revs} is written fast: each of them
 * would change another page of {@code keys}. So a {@link RowSorter} collects the rows of {@code
 * keys}, and {@link #writeKeys} appends them after the last row.
 *
 * <p>The snapshot of a resumed import may lack some of its rows, since a compaction may have
 * removed them meanwhile. So {@link #keep} first says which rows belong to the snapshot, and the
 * others are removed. The import ends with exactly the rows that a new one would have, and {@link
 * #digest} is that of all of them in order.
 *
 * <p>One thread adds rows. Another one may close the import, since the stream of a snapshot can end
 * while one of its chunks is being added: closing waits for that chunk, and the next one finds the
 * import closed. Without this, LMDB would write to unmapped memory.
 */
public final class StoreImport implements AutoCloseable {
  /** The bounds of one transaction, in rows and in bytes: its sync delays those of other files. */
  private static final int BATCH_ROWS_MAX = 10_000;

  private static final long BATCH_BYTES_MAX = Heap.queue(8L << 20);

  private enum State {
    OPEN,
    SUSPENDED,
    FINISHED,
    CLOSED
  }

  private Path dir;
  private final RowSorter sorter;
  private final LmdbGeneration generation;
  private final LmdbWriter writer;
  private final List<RevisionRow> batch = new ArrayList<>();
  private final Digest digest = new Digest(0);
  private final Revision resumedFrom;
  private Revision reviewed = Revision.START;
  private long batchBytes;
  private long rows;
  private long countedBytes;
  private long totalBytes;
  private Bytes terms = Bytes.EMPTY;
  private @Nullable StoreMeta meta;
  private RowSorter.@Nullable SortedRows sorted;
  private State state = State.OPEN;

  /** An import into {@code dir}, which has rows up to {@code resumed}. */
  StoreImport(Path dir, long mapBytes, Revision resumed) throws IOException {
    this.dir = dir;
    // Halves the number of syncs, which delay those of other files; end() syncs everything.
    this.generation = LmdbGeneration.openForImport(dir, mapBytes);
    this.writer = new LmdbWriter(generation);
    this.resumedFrom = resumed;
    try {
      // The snapshot brings the system tables again, and the present ones may be obsolete. The keys
      // follow from the rows.
      generation.write(txn -> {
        generation.systemTables().drop(txn, false);
        generation.keys().drop(txn, false);
        generation.longKeys().drop(txn, false);
      });
      this.sorter = new RowSorter(dir);
    } catch (IOException | RuntimeException e) {
      generation.release();
      throw e;
    }
  }

  /** Adds the next row in the order of revisions. */
  public synchronized void add(RevisionRow row) {
    checkOpen();
    Check.that(
        reviewed.compareTo(resumedFrom) >= 0,
        "rows up to %s are neither kept nor removed",
        resumedFrom);
    Check.that(sorted == null, "a row after the last one");
    batch.add(row);
    count(row);
    batchBytes += row.storedBytes();
    if (batch.size() >= BATCH_ROWS_MAX || batchBytes >= BATCH_BYTES_MAX) {
      flush();
    }
  }

  /**
   * Reviews the present rows from the end of the last call up to {@code to}: keeps those in {@code
   * revisions} and removes the others.
   *
   * @param revisions the revisions to keep, ascending
   * @throws IllegalStateException when there is no row for one of them
   */
  public synchronized void keep(List<Revision> revisions, Revision to) {
    checkOpen();
    Deque<Revision> left = new ArrayDeque<>(revisions);
    while (reviewed.compareTo(to) < 0) {
      List<RevisionRow> kept = new ArrayList<>();
      List<Revision> obsolete = new ArrayList<>();
      for (RevisionRow row : presentRows(to)) {
        if (row.revision().equals(left.peek())) {
          left.remove();
          kept.add(row);
          count(row);
        } else {
          obsolete.add(row.revision());
        }
      }
      write(txn -> {
        writer.sortKeys(txn, kept, sorter);
        writer.removeRevisions(txn, obsolete);
      });
    }
    Check.that(left.isEmpty(), "row %s is not there", left.peek());
  }

  /** The next present rows up to {@code to}, as many as one transaction may write. */
  private List<RevisionRow> presentRows(Revision to) {
    List<RevisionRow> found = new ArrayList<>();
    long bytes = 0;
    try (Txn<ByteBuffer> txn = generation.env().txnRead();
        Cursor<ByteBuffer> cursor = generation.revs().openCursor(txn)) {
      RowCodec codec = new RowCodec();
      ReadAhead readAhead = new ReadAhead();
      ByteBuffer from = new LmdbKeys().ofRevision(reviewed.next());
      boolean more = cursor.get(from, GetOp.MDB_SET_RANGE);
      while (more && found.size() < BATCH_ROWS_MAX && bytes < BATCH_BYTES_MAX) {
        readAhead.reached(cursor.key(), cursor.val());
        RevisionRow row = codec.decode(cursor.key(), cursor.val());
        Revision revision = row.revision();
        more = revision.compareTo(to) <= 0;
        if (more) {
          found.add(row);
          bytes += row.countedBytes();
          reviewed = revision;
          more = cursor.next();
        }
      }
      if (!more) {
        reviewed = to;
      }
    }
    return found;
  }

  private void count(RevisionRow row) {
    rows++;
    countedBytes += row.countedBytes();
    row.addTo(digest);
  }

  /** Adds rows of a system table. */
  public synchronized void add(SystemTable table, List<TableRow> entries) {
    checkOpen();
    write(txn -> {
      for (TableRow entry : entries) {
        writer.putTable(txn, table, entry.key(), entry.value());
        if (table == SystemTable.META && entry.key().equals(MetaRows.STATE)) {
          meta = StoreMeta.decode(entry.value());
        } else if (table == SystemTable.META && entry.key().equals(MetaRows.DISK_BYTES)) {
          totalBytes = entry.value().longAt(0);
        } else if (table == SystemTable.META && entry.key().equals(AppliedTerms.KEY)) {
          terms = entry.value();
        }
      }
    });
  }

  /** How the latest terms of the finished store began. */
  public synchronized AppliedTerms terms() {
    return AppliedTerms.ofRow(terms, Objects.requireNonNull(meta));
  }

  /**
   * A row of a system table.
   *
   * @param key its key within the table
   * @param value its value
   */
  public record TableRow(Bytes key, Bytes value) {}

  private void flush() {
    write(txn -> {
      writer.appendRevisions(txn, batch);
      writer.sortKeys(txn, batch, sorter);
    });
    batch.clear();
    batchBytes = 0;
  }

  /**
   * Writes some of the table of keys, after the last row; returns whether others are left. {@link
   * #finish} writes the rest.
   */
  public synchronized boolean writeKeys() {
    checkOpen();
    if (sorted == null) {
      flush();
    }
    boolean[] more = {false};
    write(txn -> {
      RowSorter.SortedRows from = sorted == null ? sorter.sorted() : sorted;
      sorted = from;
      more[0] = writer.appendKeys(txn, from, BATCH_BYTES_MAX);
    });
    return more[0];
  }

  /** Changes the store, and may read or write the file of the sorter. */
  private void write(LmdbGeneration.Change<IOException> change) {
    try {
      generation.write(change);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Ends the import after its last row; all rows are durable when this returns.
   *
   * @throws UncheckedIOException when the directory cannot be renamed
   */
  public synchronized void finish() {
    while (writeKeys()) {
      // Each step writes some of them.
    }
    Check.that(meta != null, "an imported store has no metadata");
    StoreMeta state = Objects.requireNonNull(meta);
    add(SystemTable.META, List.of(MetaRows.installedMark(state.appliedIndex())));
    end(State.FINISHED);
    try {
      dir = GenerationDirs.completeImport(dir);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends this import, and keeps its rows on disk for {@link StoreImports#resume}. */
  public synchronized void suspend() {
    if (state == State.OPEN) {
      flush();
      end(State.SUSPENDED);
    }
  }

  /** The number of rows added and kept. */
  public synchronized long rows() {
    return rows;
  }

  /** What these rows count against the quota, in bytes. */
  public synchronized long countedBytes() {
    return countedBytes;
  }

  /** The same of the whole snapshot; 0 until its metadata has been added. */
  public synchronized long totalBytes() {
    return totalBytes;
  }

  /** The digest of all rows that were added and kept, in their order. */
  public synchronized long digest() {
    return digest.value();
  }

  Path dir() {
    return dir;
  }

  @Override
  public synchronized void close() {
    if (state == State.SUSPENDED) {
      // Another import may have resumed it.
      return;
    }
    if (state == State.OPEN) {
      end(State.CLOSED);
    }
    GenerationDirs.free(dir);
  }

  private void checkOpen() {
    if (state != State.OPEN) {
      throw new IllegalStateException("the import was closed");
    }
  }

  private void end(State next) {
    state = next;
    if (next != State.CLOSED) {
      generation.env().sync(true);
    }
    generation.release();
    try {
      sorter.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
