package io.quorate.node.store;

import io.quorate.base.Membership;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.storage.journal.RaftRecovery;
import io.quorate.storage.lmdb.LmdbStore;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/** The initial content of the store of a new member. Stateless. */
public final class InitialStore {
  /** The address space reserved for a store, in bytes; the store can never grow larger. */
  public static final long MAP_BYTES = 1L << 40;

  /** The term of the entry at {@link RaftRecovery#BOOTSTRAP_INDEX}. */
  public static final long BOOTSTRAP_TERM = 1;

  private InitialStore() {}

  /** Writes the state after the bootstrap entry of a cluster with these {@code members}. */
  public static void bootstrap(LmdbStore disk, Collection<ClusterMember> members) {
    write(disk, members, RaftRecovery.BOOTSTRAP_INDEX, BOOTSTRAP_TERM);
  }

  /** Writes a state without members: a joining member gets all of its state by a snapshot. */
  public static void join(LmdbStore disk) {
    write(disk, List.of(), 0, 0);
  }

  private static void write(
      LmdbStore disk, Collection<ClusterMember> members, long index, long term) {
    disk.writeCheckpoint(
        StateMachine.bootstrapMemtable(members),
        new StoreMeta(
            index, term, KvStore.FIRST_REVISION, KvStore.NEVER_COMPACTED, 0, membership(members)));
  }

  static Membership membership(Collection<ClusterMember> members) {
    TreeSet<Long> voters = new TreeSet<>();
    TreeSet<Long> learners = new TreeSet<>();
    members.forEach(member -> (member.learner() ? learners : voters).add(member.id()));
    return new Membership(voters, new TreeSet<>(), learners, new TreeSet<>(), false);
  }
}
