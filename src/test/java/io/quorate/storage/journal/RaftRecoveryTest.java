package io.quorate.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.LogOutline;
import io.quorate.core.raft.LogSource;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.SnapshotMeta;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RaftRecoveryTest {
  private static final Membership TWO = Membership.of(Set.of(1L, 2L));
  private static final Membership ONE = Membership.of(Set.of(1L));

  private static RaftRecovery.StoreState store(RaftRecovery.Origin origin) {
    return new RaftRecovery.StoreState(origin, new SnapshotMeta(1, 1, TWO));
  }

  private static LogEntry entry(long index) {
    return new LogEntry(1, index, LogEntry.Kind.NORMAL, Bytes.utf8("e"));
  }

  private static RaftCore start(RaftRecovery.Origin origin, Membership recorded, long recordedAt) {
    LogContent recovered =
        new LogContent(
            new HardState(1, 0, 1),
            LogOutline.of(1, 1),
            List.of(entry(2), entry(3)),
            recorded,
            recordedAt);
    return RaftRecovery.newCore(
        new RaftConfig(1, 10, 1, true, RaftConfig.Limits.DEFAULT),
        recovered,
        store(origin),
        LogSource.NONE,
        1 << 20,
        new SeededRandom(1));
  }

  @Test
  void treatsARecordedMembershipAsCommitted() {
    // The last entry removed one of the two members, and its commit index was not persisted.
    assertThat(start(RaftRecovery.Origin.APPLIED, ONE, 3).log().commit()).isEqualTo(3);
    assertThat(start(RaftRecovery.Origin.APPLIED, TWO, 1).log().commit()).isEqualTo(1);
  }

  @Test
  void keepsTheLogOfAQuarantinedStore() {
    RaftCore core = start(RaftRecovery.Origin.QUARANTINED, ONE, 3);
    assertThat(core.membership()).isEqualTo(ONE);
    assertThat(core.ready().committed()).isEmpty();
    assertThat(
            RaftRecovery.resetIfNeeded(
                new LogContent(
                    new HardState(1, 0, 1), LogOutline.of(1, 1), List.of(entry(2)), ONE, 2),
                store(RaftRecovery.Origin.QUARANTINED)))
        .isNull();
  }

  @Test
  void rejectsALogOfAnotherStore() {
    // The log is that of a cluster restored from a snapshot, the store that of a new cluster.
    LogContent restored =
        new LogContent(new HardState(3, 0, 1), LogOutline.of(1, 2), List.of(entry(2)), TWO, 1);
    assertThatThrownBy(
            () -> RaftRecovery.resetIfNeeded(restored, store(RaftRecovery.Origin.APPLIED)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("journal holds entry 1 of term 2, but the store has term 1");
    // A quarantined store is repaired by other members, and needs no match.
    assertThat(RaftRecovery.resetIfNeeded(restored, store(RaftRecovery.Origin.QUARANTINED)))
        .isNull();
  }

  /** The member crashed after it had installed the snapshot, and before it reset its log. */
  @Test
  void dropsALogThatConflictsWithAnInstalledSnapshot() {
    LogContent log =
        new LogContent(
            new HardState(1, 0, 1),
            LogOutline.of(1, 1),
            List.of(entry(2), entry(3), entry(4)),
            TWO,
            1);
    LogContent reset = RaftRecovery.resetIfNeeded(log, installed(3, 2));
    assertThat(reset).isNotNull();
    assertThat(reset.entries()).isEmpty();
    assertThat(reset.lastIndex()).isEqualTo(3);
    assertThat(reset.termAt(3)).isEqualTo(2);
    assertThat(RaftRecovery.resetIfNeeded(log, installed(3, 1))).as("the same history").isNull();
  }

  private static RaftRecovery.StoreState installed(long index, long term) {
    return new RaftRecovery.StoreState(
        RaftRecovery.Origin.INSTALLED, new SnapshotMeta(index, term, TWO));
  }
}
