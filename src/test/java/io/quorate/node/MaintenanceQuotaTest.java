package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.storage.lmdb.SnapshotPages;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Maintenance that outlasts several compactions leaves the size in use as it would be without. */
class MaintenanceQuotaTest extends SimulatedCluster {
  private static final int KEYS = 20;

  private long inUse(long id) {
    return nodes.get(id).state().summary().countedBytes();
  }

  /** Member 2 does no maintenance. Each compaction is at a revision that supersedes a row. */
  private void assertKeepsUpWithCompactions() {
    for (int round = 0; round < 4; round++) {
      for (int i = 0; i < KEYS; i++) {
        put(leader(), "k" + i, "v".repeat(5_000));
      }
      propose(leader(), new StateMachineCommand.Compact(leader().revision()));
      pass(Duration.ofSeconds(10));
      assertThat(inUse(1)).isEqualTo(inUse(2));
    }
  }

  @Test
  void aDefragmentationRetainsRowsOutsideTheQuota() {
    bootstrap(3);
    assertKeepsUpWithCompactions();
    CompletableFuture<?> done = nodes.get(1L).maintenance().defragment().toCompletableFuture();
    stepUntil(() -> Files.exists(store(1).resolve("gen-2")));
    machines.get(1L).areReadersHung = true;
    assertKeepsUpWithCompactions();
    assertThat(done).isNotDone();

    machines.get(1L).areReadersHung = false;
    join(done);
    assertHolds(Duration.ofSeconds(10), () -> inUse(1) == inUse(2));
    assertThat(nodes.get(1L).parts.disk.diskBytes())
        .isEqualTo(nodes.get(2L).parts.disk.diskBytes());
    assertThat(hash(nodes.get(1L))).isEqualTo(hash(nodes.get(2L)));
    assertKeepsUpWithCompactions();
  }

  @Test
  void theLogIsSettledOnlyAfterAWriteThatHasTimedOut() {
    bootstrap(2);
    Node node = leader();
    long before = node.revision();
    machines.get(follower().memberId()).disk().isHung = true;
    assertThatThrownBy(() -> put(node, "late", "v")).hasMessageContaining("timed out");
    CompletableFuture<Long> settled =
        node.whenSettled().thenApply(_ -> node.revision()).toCompletableFuture();
    assertHolds(Duration.ofSeconds(5), () -> !settled.isDone());
    machines.values().forEach(machine -> machine.disk().isHung = false);
    assertThat(join(settled)).isEqualTo(before + 1);
  }

  @Test
  void aSnapshotRetainsNoRows() {
    bootstrap(3);
    try (SnapshotPages snapshot = join(nodes.get(1L).maintenance().openSnapshot())) {
      assertKeepsUpWithCompactions();
      assertThat(snapshot.isOpen()).isTrue();
    }
  }
}
