package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.config.NodeLimits;
import io.quorate.simulator.member.SimDisk;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Members 1 and 2 continue from older copies of their disks. Member 3 returns with a longer
 * history, whose log is compacted beyond the point where the two part.
 */
class CompactedHistoryTest extends SimulatedCluster {
  private static final List<Long> MAJORITY = List.of(1L, 2L);

  private void rollBackTheMajority() {
    NodeLimits usual = NodeLimits.DEFAULT;
    limits =
        new NodeLimits(
            usual.raft(),
            usual.writes(),
            usual.watches(),
            /* memtableBytes= */ 10_000,
            /* memtablesBytesMax= */ 30_000,
            /* logTailBytes= */ 4_000,
            /* retainedLogBytes= */ 1_000,
            usual.watchBacklogBytes(),
            usual.snapshotChunkBytes(),
            usual.pieces(),
            usual.leaseCheckpointInterval());
    bootstrap(3);
    List.copyOf(members.keySet()).forEach(this::publish);
    put(leader(), "early", "v");
    pass(Duration.ofSeconds(2));
    List<SimDisk> copies = MAJORITY.stream().map(id -> machines.get(id).disk().copy()).toList();
    for (int i = 0; i < 6; i++) {
      put(leader(), "lost", "v");
      restart(leader().memberId());
    }
    compactLogs("lost", 60);
    List.copyOf(members.keySet()).forEach(this::kill);
    for (int i = 0; i < copies.size(); i++) {
      machines.get(MAJORITY.get(i)).replaceDisk(copies.get(i));
      copies.get(i).exportLog();
    }
    MAJORITY.forEach(this::start);
    put(leader(), "acknowledged", "v");
  }

  private void compactLogs(String key, int writes) {
    for (int i = 0; i < writes; i++) {
      put(leader(), key, "v".repeat(2_000));
    }
    // Otherwise the scrub would find the difference first.
    propose(leader(), new StateMachineCommand.Compact(leader().revision()));
    pass(Duration.ofSeconds(3));
  }

  private void assertOnlyTheThirdExits(Node third) {
    assertThat(join(third.failed())).hasMessageContaining("has writes that the cluster has lost");
    kill(3);
    for (long id : MAJORITY) {
      await(nodes.get(id)::hasLeader);
      assertThat(keys(nodes.get(id))).contains("acknowledged=v");
    }
  }

  @Test
  void theMajorityRefusesTheSnapshotOfTheOtherHistory() {
    rollBackTheMajority();
    readIndex(nodes.get(1L));
    readIndex(nodes.get(2L));
    stop(1);
    Node third = start(3);
    await(() -> machines.get(2L).snapshots > 0);
    pass(Duration.ofSeconds(2));
    start(1);
    assertOnlyTheThirdExits(third);
  }

  @Test
  void theReturningMemberKeepsItsStoreIfTheMajorityHasCompactedToo() {
    rollBackTheMajority();
    for (int i = 0; i < 10; i++) {
      restart(leader().memberId());
    }
    compactLogs("later", 200);
    MAJORITY.forEach(this::restart);
    put(leader(), "later", "v");
    assertOnlyTheThirdExits(start(3));
  }
}
