package io.quorate.node.store;

import io.quorate.base.Ancestry;
import io.quorate.base.Ancestry.Fork;
import io.quorate.base.Incarnation;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.statemachine.AncestryTable;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.platform.files.DiskFullException;
import io.quorate.platform.files.Volume;
import io.quorate.storage.journal.RaftRecovery;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.StoreCopy;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.function.LongConsumer;

/**
 * The store of a member of a new cluster that starts from a snapshot.
 *
 * <p>It is like the store of every initial member: at the bootstrap entry, with an empty log. So a
 * restored member whose disk is wiped is found by the same check, and cannot be restored a second
 * time.
 *
 * <p>But its state is not empty and cannot be recovered from a log that belongs to it. Therefore
 * the bootstrap entry has a term of its own, in which store and log must agree.
 */
public final class RestoredStore {
  /** The term of the entry at {@link RaftRecovery#BOOTSTRAP_INDEX} after a restore. */
  static final long BOOTSTRAP_TERM = InitialStore.BOOTSTRAP_TERM + 1;

  /** The rows that one step of a compaction removes; no client waits yet. */
  private static final int COMPACTION_ROWS_MAX = 50_000;

  private RestoredStore() {}

  /** Chooses the timeline of a restored store. */
  public interface Departure {
    /** The fork of a store at {@code revision}, which has had {@code ancestry} so far. */
    Fork from(long revision, Ancestry ancestry) throws IOException;
  }

  /**
   * Turns the store in {@code dir} into that of a new cluster, on a new timeline. Keys, leases and
   * alarms stay. Leases restart with their full TTL, since they may have been renewed after the
   * snapshot. Blocks.
   *
   * @param members all members of the new cluster
   * @throws BadSnapshotException if the store is not one of Quorate
   * @throws IllegalArgumentException if a later version wrote the store
   * @throws IOException if the store cannot be opened or written
   */
  public static Fork bootstrap(Path dir, Collection<ClusterMember> members, Departure departure)
      throws IOException {
    try (LmdbStore disk = new LmdbStore(dir, InitialStore.MAP_BYTES)) {
      KvStore store = storeOf(disk);
      Fork fork;
      try (DiskView view = disk.openView()) {
        store.beginBatch(view);
        Fork chosen = departure.from(store.revision(), AncestryTable.read(store.view()));
        fork = AncestryTable.withImportedParent(chosen, view, store);
        AncestryTable.fork(store, fork);
        store.endBatch();
      }
      write(disk, store, members, BOOTSTRAP_TERM, Incarnation.UNKNOWN);
      return fork;
    }
  }

  /**
   * Like {@link #bootstrap}, for a cluster that keeps its ID and its timeline. Clients such as
   * Patroni take a member for stale if its term is below the last {@code term} of that cluster.
   */
  public static void continueCluster(
      Path dir, Collection<ClusterMember> members, long term, long incarnation) throws IOException {
    try (LmdbStore disk = new LmdbStore(dir, InitialStore.MAP_BYTES)) {
      write(disk, storeOf(disk), members, Math.max(BOOTSTRAP_TERM, term), incarnation);
    }
  }

  /**
   * Removes every compacted value from the store in {@code dir}, and from the bytes of its file. A
   * member would copy such values to its undo history, although the former cluster may have erased
   * them. If the file may hold any, it is replaced by a copy, which needs room beside it. Blocks.
   *
   * @param hasOldPages whether the file is a copy of one that a member has written
   * @param isRewound whether its free pages have the values of later revisions
   * @param progress gets the bytes that are removed so far, and then those that are copied
   */
  public static void eraseCompacted(
      Path dir, boolean hasOldPages, boolean isRewound, LongConsumer progress) throws IOException {
    try (LmdbStore disk = new LmdbStore(dir, InitialStore.MAP_BYTES)) {
      boolean hasRemnants = isRewound || (hasOldPages && disk.compactionProgress().hasBegun());
      long at = storeOf(disk).compacted();
      long before = disk.diskBytes();
      while (disk.compactionProgress().finished() < at) {
        hasRemnants |= disk.compact(at, COMPACTION_ROWS_MAX).removed() > 0;
        report(progress, before - disk.diskBytes());
      }
      if (hasRemnants) {
        defragment(dir, disk, progress);
      }
    } catch (DiskFullException e) {
      throw e.getCause();
    }
  }

  private static void defragment(Path dir, LmdbStore disk, LongConsumer progress)
      throws IOException {
    // The message names the room that the next attempt needs in all.
    Volume.of(dir).checkRoom(disk.fileBytes() + disk.copyBytes(), disk.fileBytes());
    StoreCopy copy = disk.beginDefragmentation();
    try (copy) {
      while (copy.next()) {
        report(progress, copy.fileBytes());
      }
    }
    disk.finishDefragmentation(copy.dir());
  }

  private static void report(LongConsumer progress, long bytes) throws InterruptedIOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("interrupted");
    }
    progress.accept(bytes);
  }

  private static KvStore storeOf(LmdbStore disk) throws BadSnapshotException {
    StoreMeta meta = disk.meta();
    if (meta == null) {
      throw new BadSnapshotException("the file is not a Quorate snapshot: it has no state");
    }
    return new KvStore(meta.revision(), meta.compacted(), 0);
  }

  private static void write(
      LmdbStore disk,
      KvStore store,
      Collection<ClusterMember> members,
      long term,
      long incarnation) {
    Memtable rows;
    try (DiskView view = disk.openView()) {
      rows = StateMachine.bootstrapMemtable(members, incarnation, store, view);
    }
    disk.replaceMembership(
        rows,
        new StoreMeta(
            RaftRecovery.BOOTSTRAP_INDEX,
            term,
            store.revision(),
            store.compacted(),
            0,
            InitialStore.membership(members)));
  }
}
