package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.core.statemachine.Alarm;
import io.quorate.platform.files.DiskFullException;
import io.quorate.platform.files.Volume;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Members whose disks report little free space. {@code SmallVolumeIT} fills real ones. */
class FullDiskTest extends SimulatedCluster {
  private static final Volume SHORT = new Volume(1L << 30, 100L << 20);

  /** Reserve and free space are too small for a copy of {@link #putLargeValue}. */
  private static final Volume TINY = new Volume(400_000, 300_000);

  private List<Alarm> alarms() {
    return leader().state().summary().alarms();
  }

  private void putLargeValue() {
    put(leader(), "large", "v".repeat(500_000));
  }

  @Test
  void aLeaderThatIsShortHandsOverAndIsNotReadyUntilItHasRoom() {
    priorities.put(1L, 1L);
    bootstrap(3);
    Node first = nodes.get(1L);
    readIndex(first);
    await(first.state()::isLeader);
    volumes.put(1L, SHORT);
    await(() -> first.hasLeader() && !first.state().isLeader());
    put(first, "a", "1");
    assertThat(alarms()).isEmpty();
    assertThat(first.readiness().isServing()).isFalse();
    volumes.remove(1L);
    await(() -> first.readiness().isServing());
  }

  @Test
  void aMajorityThatIsShortRaisesTheAlarmAndStaysReady() {
    bootstrap(3);
    volumes.put(1L, SHORT);
    volumes.put(2L, SHORT);
    await(() -> alarms().size() == 2 && leader().memberId() == 3);
    await(() -> nodes.values().stream().allMatch(node -> node.readiness().isServing()));
  }

  @Test
  void aLearnerRefusesASnapshotThatDoesNotFitAndTakesItOnceItDoes() {
    bootstrap(1);
    putLargeValue();
    add(2, true);
    volumes.put(2L, TINY);
    Node learner = startJoining(2);
    await(() -> learner.readiness().lacksSpace() || learner.revision() > 1);
    assertThat(learner.revision()).isOne();
    assertThat(store(2).resolve("import-partial")).doesNotExist();
    put(leader(), "a", "1");
    assertThat(alarms()).isEmpty();
    volumes.remove(2L);
    await(() -> learner.revision() == leader().revision() && learner.readiness().isServing());
  }

  @Test
  void refusesADefragmentationThatDoesNotFit() {
    bootstrap(1);
    putLargeValue();
    volumes.put(1L, TINY);
    assertThatThrownBy(() -> join(leader().maintenance().defragment()))
        .hasMessageContaining("no space left on device: a copy of the store needs");
    put(leader(), "a", "1");
    volumes.remove(1L);
    join(leader().maintenance().defragment());
  }

  /** Stands in for a write of the log or of a checkpoint. */
  private CompletableFuture<Boolean> writeWhileFull(Node node) {
    long id = node.memberId();
    volumes.put(id, new Volume(ROOMY.totalBytes(), ROOMY.freeBytes() / 2));
    return CompletableFuture.supplyAsync(
        () ->
            node.parts.diskSpace.whenRoom(() -> {
              if (volumes.containsKey(id)) {
                throw new DiskFullException(store(id));
              }
              return true;
            }),
        node.threads().readerPool());
  }

  @Test
  void aMemberWhoseWriteWaitsSitsOutAndThenCatchesUp() {
    bootstrap(3);
    Node full = leader();
    CompletableFuture<Boolean> write = writeWhileFull(full);
    await(() -> !full.hasLeader() && leader() != full);
    put(leader(), "a", "1");
    nodes.values().stream().filter(node -> node != full).forEach(this::readIndex);
    assertThat(full.hasLeader()).isFalse();
    assertThat(full.revision()).isOne();
    volumes.remove(full.memberId());
    join(write);
    assertThat(keys(full)).containsExactly("a=1");
  }

  @Test
  void aMemberStopsWhileAWriteWaits() {
    bootstrap(1);
    CompletableFuture<Boolean> write = writeWhileFull(leader());
    await(leader().readiness()::lacksSpace);
    join(leader().stop());
    assertThatThrownBy(() -> join(write)).hasCauseInstanceOf(DiskFullException.class);
  }
}
