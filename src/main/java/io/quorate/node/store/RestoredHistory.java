package io.quorate.node.store;

import io.quorate.base.Bytes;
import io.quorate.core.auth.AuthState;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.mvcc.SystemTable;
import io.quorate.core.statemachine.EndedLeases;
import io.quorate.core.statemachine.HistoryReplay;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.config.NodeLimits;
import io.quorate.platform.files.DiskFullException;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.MetaRows;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Adds or removes revisions in the store of a snapshot before {@link RestoredStore#bootstrap}. The
 * memory is bounded by checkpoints. After an exception the store must be discarded. For one thread.
 */
public final class RestoredHistory implements AutoCloseable {
  private final Path dir;
  private final LmdbStore disk;
  private HistoryReplay replay;
  private DiskView view;

  /**
   * Opens the store in {@code dir}.
   *
   * @throws BadSnapshotException if it is not one of Quorate
   */
  public RestoredHistory(Path dir) throws IOException {
    this.dir = dir;
    this.disk = new LmdbStore(dir, InitialStore.MAP_BYTES);
    StoreMeta meta = disk.meta();
    if (meta == null) {
      disk.close();
      throw new BadSnapshotException("the file is not a Quorate snapshot: it has no state");
    }
    begin(meta);
  }

  private void begin(StoreMeta meta) {
    view = disk.openView();
    replay = new HistoryReplay(meta, view, disk.diskBytes(), MetaRows.allowCompression(view));
    replay.beginBatch(view);
  }

  /**
   * Removes the revisions above {@code revision}, which is not compacted, before any change. The
   * leases with keys get the time to live that they had then, see {@link #leasesWithoutTtl}.
   */
  public void rewind(long revision) throws IOException {
    change(() -> disk.rewind(revision));
    Map<Long, Long> ttls = new TreeMap<>();
    view.scan(
        SystemTable.LEASE_KEY,
        Bytes.EMPTY,
        (key, _) -> {
          ttls.computeIfAbsent(key.longAt(0), id -> EndedLeases.ttlAt(view(), id, revision));
          return true;
        });
    // The store may use the removed revisions again, for other leases.
    change(() -> disk.clear(SystemTable.ENDED_LEASE));
    ttls.forEach(this::setLease);
  }

  private void change(Runnable onDisk) throws IOException {
    view.close();
    try {
      onDisk.run();
    } catch (DiskFullException e) {
      throw e.getCause();
    } finally {
      begin(Objects.requireNonNull(disk.meta()));
    }
  }

  /** See {@link HistoryReplay#leasesWithoutTtl}. */
  public List<Long> leasesWithoutTtl() {
    return replay.leasesWithoutTtl();
  }

  /** The newest revision. */
  public long revision() {
    return replay.meta().revision();
  }

  /** Whether the lease {@code id} exists. */
  public boolean hasLease(long id) {
    return replay.hasLease(id);
  }

  /** See {@link HistoryReplay#setLease}. */
  public void setLease(long id, long ttl) {
    replay.setLease(id, ttl);
  }

  /** Gives the next revisions a time, in seconds since 1970; 0 if it is unknown. */
  public void setTime(long unixSeconds) {
    replay.setTime(unixSeconds);
  }

  /** See {@link HistoryReplay#restartLeases}. */
  public void restartLeases() {
    replay.restartLeases();
  }

  /** Compacts at {@code revision}, unless that is done. The member removes the rows later. */
  public void compact(long revision) {
    replay.compact(revision);
  }

  /**
   * Adds the next revision; the leases of all {@code pairs} exist.
   *
   * @param pairs what the revision wrote, in order
   * @throws BadSnapshotException if the revision does not belong to this store
   */
  public void write(List<MvccKeyValue> pairs) throws IOException {
    try {
      replay.write(pairs);
    } catch (IllegalArgumentException e) {
      throw new BadSnapshotException(String.valueOf(e.getMessage()));
    }
    if (replay.heapBytes() >= NodeLimits.DEFAULT.memtableBytes()) {
      checkpoint();
    }
  }

  /** The users and roles. */
  public AuthState auth() {
    return replay.auth();
  }

  /** Replaces the users and roles. */
  public void set(AuthState users) {
    replay.set(users);
  }

  /** The keys as they are now; valid until the next change or checkpoint. */
  public StoreView view() {
    return replay.view();
  }

  /**
   * Writes all revisions to disk; they are durable when this returns.
   *
   * @throws IOException if they cannot be written
   */
  public void checkpoint() throws IOException {
    replay.endBatch();
    replay.dropImmutableMemtable(write(replay.switchMemtable()));
    DiskView next = disk.openView();
    view.close();
    view = next;
    replay.beginBatch(view);
  }

  private long write(Memtable memtable) throws IOException {
    try {
      return disk.writeCheckpoint(memtable, replay.meta());
    } catch (DiskFullException e) {
      throw e.getCause();
    } catch (RuntimeException e) {
      FileSystemException failure =
          new FileSystemException(dir.toString(), null, "the store cannot be written");
      failure.initCause(e);
      throw failure;
    }
  }

  @Override
  public void close() {
    view.close();
    disk.close();
  }
}
