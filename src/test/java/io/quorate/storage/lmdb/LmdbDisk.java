package io.quorate.storage.lmdb;

import io.quorate.base.Membership;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.MemtableView;
import io.quorate.core.mvcc.TestDisk;
import io.quorate.core.statemachine.StoreMeta;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeSet;

/** The real store for tests; the metadata of its checkpoints has only revisions. */
public final class LmdbDisk implements TestDisk {
  /** The address space, in bytes; enough for any test. */
  static final long MAP_BYTES = 1L << 30;

  private final Path dir;
  private LmdbStore store;
  private ValuePieces.Rule rule = ValuePieces.Rule.NEVER;

  /** Opens the store in {@code dir}. */
  public LmdbDisk(Path dir) {
    this.dir = dir;
    this.store = openStore(dir);
  }

  private LmdbStore openStore(Path dir) {
    try {
      LmdbStore opened = new LmdbStore(dir, MAP_BYTES);
      opened.splitValues(rule);
      return opened;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static StoreMeta meta(long revision, long compacted) {
    Membership nobody =
        new Membership(new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), new TreeSet<>(), false);
    return new StoreMeta(revision, 1, revision, compacted, 0, nobody);
  }

  /** Splits the values of later checkpoints by {@code newRule}. */
  public void splitValues(ValuePieces.Rule newRule) {
    rule = newRule;
    store().splitValues(rule);
  }

  /** The store itself. */
  public LmdbStore store() {
    return store;
  }

  @Override
  public DiskView openView() {
    return store.openView();
  }

  /** Opens as many views as the store allows. */
  public List<DiskView> openAll() {
    List<DiskView> views = new ArrayList<>();
    for (int i = 0; i < LmdbGeneration.READERS_MAX; i++) {
      views.add(openView());
    }
    return views;
  }

  @Override
  public void write(Memtable memtable, long revision, long compacted) {
    store.writeCheckpoint(memtable, meta(revision, compacted));
  }

  @Override
  public boolean compact(long at, int rowsMax) {
    return store.compact(at, rowsMax).finished();
  }

  @Override
  public long bytes() {
    return store.diskBytes();
  }

  @Override
  public OptionalLong keyCount(MemtableView memtables) {
    return store.keyCount(memtables);
  }

  /** Defragments the store. */
  public void defragment() {
    try {
      store.finishDefragmentation(store.beginDefragmentation().run());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void reopen() {
    store.close();
    store = openStore(dir);
  }

  @Override
  public void close() {
    store.close();
  }
}
