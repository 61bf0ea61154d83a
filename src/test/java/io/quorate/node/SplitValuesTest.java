package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.config.NodeLimits;
import io.quorate.storage.lmdb.Tampering;
import io.quorate.storage.lmdb.ValuePieces;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A store with pieces prevents a rollback, which must stay possible during an upgrade. */
class SplitValuesTest extends SimulatedCluster {
  private boolean splitsAValue() {
    put(leader(), "key", "v".repeat(10_000));
    join(leader().maintenance().checkpoint());
    return Tampering.hasPieces(store(leader().memberId()));
  }

  @Test
  void noValueIsSplitUntilEveryMemberIsKnownToReadPieces() {
    NodeLimits usual = NodeLimits.DEFAULT;
    limits =
        new NodeLimits(
            usual.raft(),
            usual.writes(),
            usual.watches(),
            usual.memtableBytes(),
            usual.memtablesBytesMax(),
            usual.logTailBytes(),
            usual.retainedLogBytes(),
            usual.watchBacklogBytes(),
            usual.snapshotChunkBytes(),
            new ValuePieces.Rule(/* wholeBytesMax= */ 100, /* freeBytesMin= */ 0),
            usual.leaseCheckpointInterval());
    declareVoters(3);
    start(1);
    start(2);
    pass(Duration.ofSeconds(30));
    assertThat(splitsAValue()).isFalse();
    start(3);
    pass(Duration.ofSeconds(30));
    assertThat(splitsAValue()).isTrue();
  }
}
