package io.quorate.storage.lmdb;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView.KeyCursor;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.RevisionRow;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.platform.files.DiskFullException;
import io.quorate.platform.files.DurableFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.lmdbjava.Env;
import org.lmdbjava.LmdbException;

/**
 * Builds a new store from the history of another program, in the order of its revisions. It finds
 * out itself which revision each one supersedes. Nothing is durable before {@link #finish}, so a
 * crash leaves a directory that nobody may use. Not thread-safe; blocks.
 */
public final class StoreBuilder implements AutoCloseable {
  /**
   * The bounds of one transaction, in rows and in bytes. Each row changes a few pages of 4 KiB
   * anywhere in the table of keys, and their former versions stay in the file.
   */
  static final int BATCH_ROWS_MAX = 2_000;

  private static final long BATCH_BYTES_MAX = 32L << 20;

  /** Receives keys; may add rows of system tables meanwhile. */
  public interface KeySink {
    /** Takes the newest revisions of the next keys. */
    void take(List<MvccKeyValue> keys) throws IOException;
  }

  private final Path dir;
  private final LmdbGeneration generation;
  private final LmdbWriter writer;
  private long countedBytes;

  /**
   * Begins a store in {@code dir}, which is empty.
   *
   * @param mapBytes the address space to reserve, in bytes
   */
  public StoreBuilder(Path dir, long mapBytes) throws IOException {
    this.dir = dir;
    Path data = GenerationDirs.createFirst(dir);
    this.generation = LmdbGeneration.openForBuild(data.resolveSibling(""), mapBytes);
    this.writer = new LmdbWriter(generation);
  }

  /**
   * Adds all revisions. Call it at most once, before anything else.
   *
   * @param compresses whether to compress their values
   * @param progress gets a number that grows to about the size of their keys and values
   * @throws IOException if the disk is full or fails
   */
  public void addAll(SortedImport.History history, boolean compresses, LongConsumer progress)
      throws IOException {
    SortedImport sorted = new SortedImport(generation, this::write, compresses, progress);
    countedBytes = sorted.run(history);
    if (sorted.hasCompressed()) {
      writer.allowCompression();
    }
  }

  /** Passes the newest revision of each key that is not deleted to {@code sink}, without values. */
  public void forEachKey(KeySink sink) throws IOException {
    for (List<MvccKeyValue> keys = keysFrom(Bytes.EMPTY); !keys.isEmpty(); ) {
      sink.take(keys);
      keys = keysFrom(keys.get(keys.size() - 1).key().concat(Bytes.wrap(new byte[1])));
    }
  }

  /** Closes its view before the next write, which could otherwise reuse no pages. */
  private List<MvccKeyValue> keysFrom(Bytes from) {
    List<MvccKeyValue> found = new ArrayList<>();
    generation.retain();
    try (LmdbView view = generation.view();
        KeyCursor keys = view.keys(from, null)) {
      long bytes = 0;
      while (found.size() < BATCH_ROWS_MAX && bytes < BATCH_BYTES_MAX && keys.next()) {
        if (!keys.isTombstone()) {
          RevisionRow row = keys.row(false);
          found.add(row.kv());
          bytes += row.countedBytes();
        }
      }
    }
    return found;
  }

  /** Adds rows of system tables. */
  public void add(Memtable tables) throws IOException {
    write(txn -> writer.putMemtable(txn, tables, ValuePieces.Rule.NEVER));
  }

  /**
   * Ends the store, which is durable then.
   *
   * @param state its metadata
   * @param finished the revision up to which compaction has removed rows, or {@link
   *     io.quorate.core.mvcc.KvStore#NEVER_COMPACTED}
   */
  public void finish(StoreMeta state, long finished) throws IOException {
    write(txn -> {
      writer.putMeta(txn, MetaRows.DISK_BYTES, Bytes.ofLong(countedBytes));
      writer.putMeta(txn, MetaRows.COMPACTION, CompactionProgress.finishedAt(finished).encode());
      writer.putState(txn, state);
    });
    try {
      generation.env().sync(true);
    } catch (LmdbException e) {
      throw failed(e);
    }
    DurableFile.syncDirectory(generation.dir());
    GenerationDirs.makeCurrent(dir, generation.dir());
  }

  private void write(LmdbGeneration.Change<IOException> change) throws IOException {
    try {
      generation.write(change);
    } catch (DiskFullException e) {
      throw e.getCause();
    } catch (LmdbException e) {
      throw failed(e);
    }
  }

  private IOException failed(LmdbException e) {
    String why = e instanceof Env.MapFullException ? DiskFullException.REASON : e.getMessage();
    IOException failure = new FileSystemException(dir.toString(), null, why);
    failure.initCause(e);
    return failure;
  }

  @Override
  public void close() {
    generation.release();
  }
}
