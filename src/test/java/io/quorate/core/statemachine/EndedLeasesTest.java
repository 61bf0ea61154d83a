package io.quorate.core.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EndedLeasesTest {
  @TempDir Path dir;
  @AutoClose private StateMachineHarness machine;

  @BeforeEach
  void open() {
    machine = new StateMachineHarness(dir);
  }

  /** The TTLs of lease 7 at the revisions from 1 on. */
  private List<Long> ttls() {
    return machine.read(view ->
        LongStream.rangeClosed(1, view.revision())
            .mapToObj(revision -> EndedLeases.ttlAt(view, 7, revision))
            .toList());
  }

  private void holdAndRevoke(long ttl) {
    machine.grant(7, ttl);
    machine.put("k", "v", 7);
    machine.apply(new StateMachineCommand.LeaseRevoke(7));
  }

  @Test
  void eachGrantOfAnIdHasItsOwnRevisions() {
    holdAndRevoke(100);
    machine.checkpoint();
    holdAndRevoke(200);
    machine.grant(7, 250);
    machine.apply(new StateMachineCommand.LeaseRevoke(7));
    machine.grant(7, 300);
    machine.put("k", "v", 7);
    assertThat(ttls()).containsExactly(0L, 100L, 0L, 200L, 0L, 300L);
    machine.checkpoint();
    machine.restore();
    assertThat(ttls()).containsExactly(0L, 100L, 0L, 200L, 0L, 300L);
  }

  @Test
  void forgetsALeaseAtTheSecondCompactionThatPassesIt() {
    holdAndRevoke(100);
    holdAndRevoke(200);
    machine.apply(new StateMachineCommand.Compact(4));
    assertThat(ttls()).containsExactly(0L, 100L, 0L, 200L, 0L);
    machine.apply(new StateMachineCommand.Compact(5));
    assertThat(ttls()).containsExactly(0L, 0L, 0L, 200L, 0L);
  }

  @Test
  void keepsOnlyTheLatestLeasesOfAStoreThatIsNeverCompacted() {
    KvStore store = new KvStore(10, KvStore.NEVER_COMPACTED, 0);
    try (DiskView disk = machine.disk().openView()) {
      store.beginBatch(disk);
      EndedLeases ended = new EndedLeases(store, 2);
      LongStream.rangeClosed(1, 4).forEach(id -> ended.add(new ReplicatedLease(id, 9, 0, 1), 10));
      assertThat(LongStream.rangeClosed(1, 4).map(id -> EndedLeases.ttlAt(store.view(), id, 10)))
          .containsExactly(0L, 0L, 9L, 9L);
    }
  }

  @Test
  void aLeaseOfAnEarlierReleaseKeepsItsRow() {
    Bytes released = Bytes.wrap(new byte[] {60, 20});
    assertThat(ReplicatedLease.decode(7, released).encode()).isEqualTo(released);
    assertThat(new ReplicatedLease(7, 60, 20, 5).encode())
        .isEqualTo(Bytes.wrap(new byte[] {60, 20, 5}));
  }
}
