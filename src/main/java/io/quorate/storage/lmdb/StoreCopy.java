package io.quorate.storage.lmdb;

import static org.lmdbjava.PutFlags.MDB_APPEND;

import io.quorate.core.mvcc.RevisionRow;
import io.quorate.platform.files.Madvise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.Dbi;
import org.lmdbjava.SeekOp;
import org.lmdbjava.Txn;

/**
 * Copies the newest commit of a store to the next generation, without free pages and with whole
 * values. It works in steps, between which its caller may pause: LMDB's own copy writes as fast as
 * the disk can, and meanwhile every fsync of the log waits.
 *
 * <p>Then it catches up with the rows that were written meanwhile. Checkpoints wait while {@link
 * LmdbStore#finishDefragmentation} copies the rest, so that rest must not grow with the store. If
 * rows come faster than it copies them, it gives up after as many steps as the tables took. Not
 * thread-safe; blocks.
 */
public final class StoreCopy implements AutoCloseable {
  /** One step copies about so many bytes. Its sync delays those of other files. */
  private static final long STEP_BYTES = 1L << 20;

  /** A table, and the one that its rows are copied to. */
  private record Table(Dbi<ByteBuffer> from, Dbi<ByteBuffer> to) {}

  private final LmdbGeneration source;
  private final LmdbGeneration target;
  private final Txn<ByteBuffer> snapshot;
  private final ReadAhead readAhead = new ReadAhead();
  private final ReadAhead.OfRevisions revisionsAhead;
  private final LmdbView snapshotRows;
  private final LmdbWriter writer;
  private final Iterator<Table> tables;
  private @Nullable Table table;
  private @Nullable Cursor<ByteBuffer> rows;
  private long catchUpStepsLeft = 1;
  private boolean open = true;
  private boolean complete;

  private StoreCopy(LmdbGeneration source, LmdbGeneration target) {
    this.source = source;
    this.target = target;
    this.snapshot = source.env().txnRead();
    this.revisionsAhead =
        new ReadAhead.OfRevisions(source, snapshot, Madvise::willNeed, System::nanoTime);
    this.snapshotRows = new LmdbView(source, snapshot);
    this.writer = new LmdbWriter(target);
    this.tables =
        List.of(
                new Table(source.keys(), target.keys()),
                new Table(source.revs(), target.revs()),
                new Table(source.longKeys(), target.longKeys()),
                new Table(source.systemTables(), target.systemTables()))
            .iterator();
  }

  /**
   * Begins a copy in the directory of the next generation.
   *
   * @param source has a reference, which the copy releases
   * @param storeDir the directory of all generations
   * @param mapBytes the address space to reserve for the copy, in bytes
   */
  static StoreCopy begin(LmdbGeneration source, Path storeDir, long mapBytes) throws IOException {
    Path created = null;
    LmdbGeneration target = null;
    try {
      created = GenerationDirs.createNext(storeDir, source.dir());
      target = LmdbGeneration.openForImport(created, mapBytes);
      return new StoreCopy(source, target);
    } catch (IOException | RuntimeException e) {
      source.release();
      if (target != null) {
        target.release();
      }
      if (created != null) {
        GenerationDirs.remove(created);
      }
      throw e;
    }
  }

  /** Copies some more rows; returns whether others are left. */
  public boolean next() {
    while (rows == null && tables.hasNext()) {
      table = tables.next();
      rows = table.from().openCursor(snapshot);
      if (!rows.seek(SeekOp.MDB_FIRST)) {
        endTable();
      }
    }
    if (rows != null && table != null) {
      copy(rows, table);
    } else if (!catchUp()) {
      target.env().sync(true);
      complete = true;
    }
    return !complete;
  }

  private void copy(Cursor<ByteBuffer> from, Table into) {
    boolean[] more = {true};
    target.write(txn -> {
      try (Cursor<ByteBuffer> to = into.to().openCursor(txn)) {
        for (long bytes = 0; more[0] && bytes < STEP_BYTES; more[0] = advance(from, into)) {
          bytes += copyRow(from, into, to);
        }
      }
    });
    catchUpStepsLeft++;
    if (!more[0]) {
      endTable();
    }
  }

  /** Moves to the next row; false at the end, or at the pieces, which come last. */
  private boolean advance(Cursor<ByteBuffer> from, Table of) {
    return from.next()
        && !(of.from().equals(source.systemTables()) && LmdbKeys.isOfPiece(from.key()));
  }

  /** Returns the size of the row, in bytes. */
  private long copyRow(Cursor<ByteBuffer> from, Table of, Cursor<ByteBuffer> to) {
    boolean isRevision = of.from().equals(source.revs());
    if (isRevision) {
      revisionsAhead.reached(from.key(), from.val(), Integer.MAX_VALUE);
    } else {
      readAhead.reached(from.key(), from.val());
    }
    if (isRevision && RowCodec.isInPieces(from.val())) {
      RevisionRow whole = Objects.requireNonNull(snapshotRows.at(LmdbKeys.toRevision(from.key())));
      writer.putRevision(to, whole);
      return whole.countedBytes();
    }
    long bytes = (long) from.key().remaining() + from.val().remaining();
    to.put(from.key(), from.val(), MDB_APPEND);
    return bytes;
  }

  private void endTable() {
    if (rows != null) {
      rows.close();
      rows = null;
    }
  }

  /** LMDB requires that cursors end before their transaction. Does nothing the second time. */
  private void endSnapshot() {
    endTable();
    revisionsAhead.close();
    snapshot.close();
  }

  /** Copies rows of later commits; returns whether to go on. */
  private boolean catchUp() {
    // Lets the store reuse the pages of the copied commit.
    endSnapshot();
    source.retain();
    try (LmdbView view = source.view()) {
      return writer.copyNewRows(view, STEP_BYTES) && --catchUpStepsLeft > 0;
    }
  }

  /** Copies all rows without a pause; returns {@link #dir}. */
  public Path run() {
    try (this) {
      while (next()) {
        // Each step copies some rows.
      }
    }
    return dir();
  }

  /** The size of the copy so far, in bytes. */
  public long fileBytes() {
    return target.fileBytes();
  }

  /** The directory of the copy. */
  public Path dir() {
    return target.dir();
  }

  /** Ends the copy, and deletes it unless it is complete. */
  @Override
  public void close() {
    if (!open) {
      return;
    }
    open = false;
    endSnapshot();
    source.release();
    target.release();
    if (!complete) {
      GenerationDirs.free(dir());
    }
  }
}
