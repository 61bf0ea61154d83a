package io.quorate.simulator.member;

import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.MemoryDisk;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.statemachine.StoreMeta;

/** Rows in memory. A compaction takes one step, and so must every entry. */
public final class MemoryRows implements SimRows {
  private record Copy(MemoryDisk disk, long compacted) implements Snapshot {}

  private MemoryDisk disk = new MemoryDisk();
  private long compacted = KvStore.NEVER_COMPACTED;
  private long removed = KvStore.NEVER_COMPACTED;

  @Override
  public DiskView openView() {
    return disk.openView();
  }

  @Override
  public long bytes() {
    return disk.bytes();
  }

  @Override
  public void write(Memtable memtable, StoreMeta meta) {
    disk.write(memtable, meta.revision(), meta.compacted());
    compacted = meta.compacted();
  }

  @Override
  public boolean isUnfinished() {
    return false;
  }

  @Override
  public long removed() {
    return removed;
  }

  @Override
  public void remove(long revision) {
    disk.compact(revision, Integer.MAX_VALUE);
    removed = revision;
  }

  @Override
  public Snapshot snapshot() {
    return new Copy(disk.copy(), compacted);
  }

  @Override
  public void install(Snapshot snapshot) {
    Copy copy = (Copy) snapshot;
    disk = copy.disk().copy();
    compacted = copy.compacted();
    removed = compacted;
  }

  @Override
  public void clear() {
    install(new Copy(new MemoryDisk(), KvStore.NEVER_COMPACTED));
  }

  @Override
  public void reopen() {
    disk.reopen();
  }

  @Override
  public void close() {
    disk.close();
  }
}
