package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.mvcc.DiskRows;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.snapshot.SnapshotReader;
import io.quorate.node.store.Checkpointer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tests that no row is removed between two chunks of a snapshot, whatever compactions are
 * requested.
 */
class SnapshotHoldTest extends SimulatedCluster {
  private static final int PUTS = 60;
  private static final String VALUE = "v".repeat(64 * 1024);

  private Node node;

  private void bootstrapOne() {
    bootstrap(1);
    node = leader();
    for (int i = 0; i < PUTS; i++) {
      put(node, "k" + i % 3, VALUE);
    }
    join(node.maintenance().checkpoint());
  }

  private long rowsOnDisk() {
    try (DiskView view = node.parts.disk.openView()) {
      return DiskRows.of(view).size();
    }
  }

  private static long readAll(SnapshotReader reader) {
    while (reader.hasNext()) {
      reader.next();
    }
    return reader.rowsSent();
  }

  @Test
  void delaysCompactionUntilTheSnapshotIsRead() {
    bootstrapOne();
    SnapshotReader reader =
        join(
            SnapshotReader.open(
                node.parts.snapshotStore(), node.threads().readerPool(), Revision.START));
    while (reader.rowsSent() == 0) {
      reader.next();
    }
    propose(node, new StateMachineCommand.Compact(node.revision()));
    join(node.maintenance().checkpoint());
    // When this write is applied, the compaction has reached the checkpointer; the barrier comes
    // behind it.
    put(node, "after", "that");
    join(Checkpointer.barrier(node.parts.actors.checkpointer()));
    assertThat(node.parts.disk.compactionProgress().finished()).isEqualTo(KvStore.NEVER_COMPACTED);
    assertThat(readAll(reader)).isEqualTo(PUTS);
    reader.close();
    join(node.maintenance().whenCompacted());
    assertThat(rowsOnDisk()).isEqualTo(3);
  }

  @Test
  void delaysTheSnapshotUntilARunningCompactionStepEnds() {
    bootstrapOne();
    CompletableFuture<Checkpointer.Done> step = new CompletableFuture<>();
    // Runs on the compacting thread, like a step that was allowed before the hold was taken.
    step.thenRun(() -> node.threads().clock().park(Duration.ofSeconds(2)));
    node.parts.actors.checkpointer().tell(new Checkpointer.Barrier(step));
    join(step);
    CompletableFuture<SnapshotReader> open =
        SnapshotReader.open(node.parts.snapshotStore(), node.threads().readerPool(), Revision.START)
            .toCompletableFuture();
    assertHolds(Duration.ofSeconds(1), () -> !open.isDone());
    try (SnapshotReader reader = join(open)) {
      assertThat(readAll(reader)).isEqualTo(rowsOnDisk());
    }
  }
}
