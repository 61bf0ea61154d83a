package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.config.NodeLimits;
import io.quorate.node.raft.LogErasure;
import io.quorate.platform.files.Volume;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.member.SimMachine;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/**
 * Members catch up while a client keeps writing and compacting. The store has 200 kB, a snapshot is
 * sent at 40 kB/s, the client writes 20 kB/s, and a log of 1 kB is kept if nobody lags.
 */
class CatchUpTest extends SimulatedCluster {
  private static final int KEYS = 100;
  private static final String VALUE = "v".repeat(2_000);
  private static final long STORE_BYTES = (long) KEYS * VALUE.length();
  private static final Duration WRITE_EVERY = Duration.ofMillis(100);
  private static final int WRITES_PER_COMPACTION = 10;
  private static final long CHUNK_NANOS = 50 * VirtualTime.MILLIS;

  /** Four times as long as a snapshot takes. */
  private static final int WRITES_MAX = 200;

  private int writes;

  private void bootstrapFilled() {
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
            /* snapshotChunkBytes= */ VALUE.length(),
            usual.pieces(),
            usual.leaseCheckpointInterval());
    bootstrap(3);
    for (int i = 0; i < KEYS; i++) {
      put(leader(), "k" + i, VALUE);
    }
    machines.values().forEach(machine -> machine.chunkNanos = CHUNK_NANOS);
  }

  /** Fails if compactions do not keep the leader's size in use near that of the live keys. */
  private void write(int count) {
    for (int i = 0; i < count; i++) {
      put(leader(), "k" + writes % KEYS, VALUE);
      if (++writes % WRITES_PER_COMPACTION == 0) {
        propose(leader(), new StateMachineCommand.Compact(leader().revision()));
      }
      pass(WRITE_EVERY);
      assertThat(leader().parts.disk.diskBytes()).as("in use").isLessThan(STORE_BYTES * 3 / 2);
    }
  }

  private void writeUntil(BooleanSupplier condition) {
    for (int i = 0; !condition.getAsBoolean(); i++) {
      assertThat(i).as("the writes until the condition holds").isLessThan(WRITES_MAX);
      write(1);
    }
  }

  /** Stops a follower for {@code missed} writes, and starts it again. */
  private SimMachine returnAfter(int missed) {
    long id = follower().memberId();
    kill(id);
    write(missed);
    start(id);
    return machines.get(id);
  }

  private void assertCatchesUp(SimMachine member, int snapshots) {
    Node node = nodes.get(member.id);
    writeUntil(() -> node.revision() == leader().revision());
    assertThat(member.snapshots).as("snapshots").isEqualTo(snapshots);
    assertThat(hash(node)).isEqualTo(hash(leader()));
  }

  @Test
  void aMemberThatMissedLessThanTheStoreNeedsNoSnapshot() {
    bootstrapFilled();
    assertCatchesUp(returnAfter(KEYS * 3 / 4), 0);
  }

  @Test
  void aMemberThatMissedMoreNeedsOneSnapshot() {
    bootstrapFilled();
    assertCatchesUp(returnAfter(KEYS * 2), 1);
  }

  @Test
  void aNewMemberNeedsOneSnapshot() {
    bootstrapFilled();
    add(4, true);
    startJoining(4);
    machines.get(4L).chunkNanos = CHUNK_NANOS;
    assertCatchesUp(machines.get(4L), 1);
  }

  @Test
  void aDefragmentationFailsRatherThanCutTheLogBehindASnapshot() {
    bootstrapFilled();
    SimMachine member = returnAfter(KEYS * 2);
    member.chunkNanos = VirtualTime.SECONDS;
    writeUntil(() -> member.snapshots == 1);
    write(WRITES_PER_COMPACTION);
    assertThatThrownBy(() -> join(leader().maintenance().defragment()))
        .hasMessageContaining("has deleted values: member " + member.id + " needs it to catch up");
    member.chunkNanos = CHUNK_NANOS;
    assertCatchesUp(member, 1);
    join(leader().maintenance().defragment());
  }

  @Test
  void theErasureOfTheLogWaitsForACheckpointOfAnyDuration() {
    bootstrap(3);
    Node node = leader();
    put(node, "a", "1");
    CompletableFuture<Long> written = new CompletableFuture<>();
    CompletionStage<?> erased =
        new LogErasure(node.threads(), node.parts.actors.raft()).finish(() -> written);
    pass(Duration.ofMinutes(1));
    long index = join(node.maintenance().checkpoint());
    node.threads().readerPool().execute(() -> written.complete(index));
    assertThat(join(erased)).isNotNull();
  }

  @Test
  void theNextLeaderContinuesASnapshot() {
    bootstrapFilled();
    SimMachine member = returnAfter(KEYS * 2);
    writeUntil(() -> member.snapshotBytes > STORE_BYTES / 2);
    long old = leader().memberId();
    moveLeader(nodes.keySet().stream().filter(id -> id != old && id != member.id).findAny().get());
    assertCatchesUp(member, 2);
    assertThat(member.snapshotBytes).isLessThan(STORE_BYTES * 3 / 2);
  }

  @Test
  void aStuckMemberLosesItsSnapshot() {
    bootstrapFilled();
    SimMachine member = returnAfter(KEYS * 2);
    member.chunkNanos = Duration.ofHours(1).toNanos();
    writeUntil(() -> member.snapshots == 1);
    write(WRITES_PER_COMPACTION * 2);
    pass(Duration.ofSeconds(50));
    assertThat(leader().maintenance().openReads()).isOne();
    pass(Duration.ofSeconds(11));
    assertThat(leader().maintenance().openReads()).isZero();
  }

  @Test
  void aSlowMemberLosesItsSnapshotBeforeTheLeadersDiskFills() {
    bootstrapFilled();
    long spare = 1 << 20;
    Volume disk = new Volume(8 * spare, 3 * spare);
    volumes.put(leader().memberId(), disk);
    SimMachine member = returnAfter(KEYS * 2);
    member.chunkNanos = 30 * VirtualTime.SECONDS;
    writeUntil(() -> member.snapshots == 1);
    long before = leader().maintenance().fileBytes();
    write(WRITES_MAX);
    assertThat(leader().maintenance().fileBytes() - before).isBetween(spare / 4, spare);
  }
}
