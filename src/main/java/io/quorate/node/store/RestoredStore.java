package io.quorate.node.store;

import io.quorate.base.Incarnation;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.storage.journal.RaftRecovery;
import io.quorate.storage.lmdb.BadSnapshotException;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.function.LongUnaryOperator;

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

  private RestoredStore() {}

  /**
   * Turns the store in {@code dir} into that of a new cluster. Keys, leases and alarms stay. Leases
   * restart with their full TTL, since they may have been renewed after the snapshot. Blocks.
   *
   * @param members all members of the new cluster
   * @param bump given the revision of the store, how many revisions are skipped, at least 0, so
   *     that no revision that a client may know is used twice. If it is positive, all revisions up
   *     to the last skipped one are compacted
   * @return that number
   * @throws BadSnapshotException if there are not so many revisions, or the store is not one of
   *     Quorate
   * @throws IllegalArgumentException if a later version wrote the store
   * @throws IOException if the store cannot be opened or written
   */
  public static long bootstrap(Path dir, Collection<ClusterMember> members, LongUnaryOperator bump)
      throws IOException {
    return write(dir, members, bump, BOOTSTRAP_TERM, Incarnation.UNKNOWN);
  }

  /**
   * Like {@link #bootstrap}, for a cluster that keeps its ID. Clients such as Patroni take a member
   * for stale if its term is below the last {@code term} of that cluster.
   */
  public static void continueCluster(
      Path dir, Collection<ClusterMember> members, long term, long incarnation) throws IOException {
    write(dir, members, revision -> 0, Math.max(BOOTSTRAP_TERM, term), incarnation);
  }

  private static long write(
      Path dir,
      Collection<ClusterMember> members,
      LongUnaryOperator skipped,
      long term,
      long incarnation)
      throws IOException {
    try (LmdbStore disk = new LmdbStore(dir, InitialStore.MAP_BYTES)) {
      StoreMeta before = disk.meta();
      if (before == null) {
        throw new BadSnapshotException("the file is not a Quorate snapshot: it has no state");
      }
      long bump = skipped.applyAsLong(before.revision());
      if (bump < 0 || bump > Long.MAX_VALUE / 2 - before.revision()) {
        throw new BadSnapshotException(
            "--bump-revision is " + Long.toUnsignedString(bump) + ", beyond the last revision");
      }
      long revision = before.revision() + bump;
      Memtable rows;
      try (DiskView view = disk.openView()) {
        rows = StateMachine.bootstrapMemtable(members, incarnation, view);
      }
      disk.replaceMembership(
          rows,
          new StoreMeta(
              RaftRecovery.BOOTSTRAP_INDEX,
              term,
              revision,
              bump > 0 ? revision : before.compacted(),
              0,
              InitialStore.membership(members)));
      return bump;
    }
  }
}
