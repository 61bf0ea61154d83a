package io.quorate.simulator.member;

import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.snapshot.SnapshotChunks;
import io.quorate.storage.lmdb.DerivedTables;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.MetaRows;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The server's own store in a temporary directory, with its compaction, defragmentation and
 * snapshots. One thread uses it, so it is deterministic.
 */
public final class LmdbRows implements SimRows {
  private static final long MAP_BYTES = 256L << 20;

  /** The rows that one step of a compaction removes: few, so that crashes interrupt it. */
  private static final int STEP_ROWS_MAX = 40;

  /** A file system in memory, where a sync costs no real time. */
  private static final Path MEMORY = Path.of("/dev/shm");

  private record Chunks(SnapshotChunks content) implements Snapshot {}

  private interface FileWork {
    void run() throws IOException;
  }

  private Path dir;
  private LmdbStore store;
  // The copy of a defragmentation that is not completed yet.
  private @Nullable Path copy;

  public LmdbRows() {
    run(this::create);
  }

  private void create() throws IOException {
    Path parent = Files.isWritable(MEMORY) ? MEMORY : Path.of(System.getProperty("java.io.tmpdir"));
    dir = Files.createTempDirectory(parent, "quorate-sim-");
    store = new LmdbStore(dir, MAP_BYTES);
  }

  private static void run(FileWork work) {
    try {
      work.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public DiskView openView() {
    return store.openView();
  }

  @Override
  public long bytes() {
    return store.diskBytes();
  }

  @Override
  public void write(Memtable memtable, StoreMeta meta) {
    store.writeCheckpoint(memtable, meta);
  }

  @Override
  public boolean isUnfinished() {
    try (DiskView view = store.openView()) {
      MetaRows.DiskState state = MetaRows.stateOf(view);
      return state != null && state.unfinished();
    }
  }

  @Override
  public long removed() {
    return store.compactionProgress().finished();
  }

  @Override
  public void remove(long revision) {
    if (!isDefragmenting()) {
      store.compact(revision, STEP_ROWS_MAX);
    }
  }

  /** Replaces the tables that follow from the revisions. */
  void rebuild() {
    DerivedTables.rebuild(store);
  }

  boolean isDefragmenting() {
    return copy != null;
  }

  /** Copies the newest checkpoint. Compaction waits until the copy has replaced the store. */
  void beginDefragmentation() {
    run(() -> copy = store.beginDefragmentation().run());
  }

  /** Adds later checkpoints to the copy, and continues with it. */
  void finishDefragmentation() {
    run(() -> store.finishDefragmentation(copy));
    copy = null;
  }

  @Override
  public Snapshot snapshot() {
    return new Chunks(SnapshotChunks.of(store));
  }

  @Override
  public void install(Snapshot snapshot) {
    copy = null;
    run(() -> ((Chunks) snapshot).content().installIn(store));
  }

  @Override
  public void clear() {
    close();
    run(this::create);
  }

  @Override
  public void reopen() {
    store.close();
    copy = null;
    run(() -> store = new LmdbStore(dir, MAP_BYTES));
  }

  @Override
  public void close() {
    store.close();
    copy = null;
    run(this::delete);
  }

  private void delete() throws IOException {
    try (Stream<Path> files = Files.walk(dir)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
