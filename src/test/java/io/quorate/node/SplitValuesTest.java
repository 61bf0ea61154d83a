package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.node.config.NodeLimits;
import io.quorate.storage.lmdb.Tampering;
import io.quorate.storage.lmdb.ValuePieces;
import org.junit.jupiter.api.Test;

/** Whether a member splits values does not depend on which other members are up. */
class SplitValuesTest extends SimulatedCluster {
  private boolean splitsAValue() {
    put(leader(), "key", "v".repeat(10_000));
    join(leader().maintenance().checkpoint());
    return Tampering.hasPieces(store(leader().memberId()));
  }

  @Test
  void valuesAreSplitWhileAMemberIsMissing() {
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
    assertThat(splitsAValue()).isTrue();
  }
}
