package io.quorate.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.raft.progress.Progress;
import io.quorate.node.config.NodeLimits;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how much of the log is kept after each checkpoint. */
class LogRetentionTest {
  private static final long MIB = 1 << 20;
  private static final long MEMBER = 2;

  private long spareBytes = 64L << 30;
  private long storeBytes = 1000 * MIB;
  private final LogRetention retention =
      new LogRetention(NodeLimits.DEFAULT.retainedLogBytes(), () -> storeBytes, () -> spareBytes);
  private final Progress follower = new Progress(MEMBER, 1, 1, 1);
  private long last;

  /** Writes {@code mib} entries of 1 MiB each and a checkpoint; returns the last deleted index. */
  private long write(int mib) {
    retention.appended(mib * MIB);
    last += mib;
    return checkpoint(last, false, List.of(follower));
  }

  private long checkpoint(long index, boolean isAlone, List<Progress> followers) {
    retention.checkpointed(index, isAlone);
    retention.release(retention.discarded() + 1, followers);
    return retention.discarded();
  }

  @Test
  void keepsNothingForASoleMember() {
    retention.appended(MIB);
    assertThat(checkpoint(7, true, List.of())).isEqualTo(7);
  }

  @Test
  void alwaysKeepsTheMinimum() {
    follower.acknowledged(1000, 1);
    assertThat(write(10)).isZero();
    assertThat(write(16)).isZero();
    assertThat(write(1)).isEqualTo(10);
  }

  @ParameterizedTest
  @CsvSource({"1, 256", "1000, 1000", "10000, 10000"})
  void keepsWhatAFollowerLacksUpToTheSizeOfTheStore(int storeMib, int keptMib) {
    storeBytes = storeMib * MIB;
    assertThat(write(10)).isZero();
    assertThat(write(keptMib)).isZero();
    assertThat(retention.obsolete()).as("what a restart skips").isEqualTo(10);
    assertThat(write(1)).isEqualTo(10);
  }

  @Test
  void keepsNothingForAFollowerThatNeedsASnapshotAnyway() {
    write(10);
    write(500);
    assertThat(write(501)).isEqualTo(10);
    assertThat(write(1)).isEqualTo(510);
  }

  @Test
  void keepsTheEntriesAfterASnapshotUntilTheFollowerHasThem() {
    write(10);
    write(1001);
    follower.sentSnapshot(last);
    write(10);
    storeBytes = MIB;
    assertThat(write(400)).isEqualTo(1011);
    assertThat(write(400)).isEqualTo(1011);
    follower.snapshotEnded(true);
    assertThat(write(1)).isEqualTo(1011);
    follower.acknowledged(1012, 1012);
    assertThat(write(1)).isEqualTo(1011);
    follower.acknowledged(last, 1012);
    assertThat(retention.release(1012, List.of(follower))).isTrue();
    assertThat(retention.discarded()).isEqualTo(1421);
  }

  @Test
  void aLaggingFollowerDoesNotFillASmallDisk() {
    spareBytes = 80 * MIB;
    assertThat(write(10)).isZero();
    assertThat(write(20)).isZero();
    assertThat(write(1)).isEqualTo(10);
    spareBytes = -MIB;
    assertThat(write(1)).isEqualTo(32);
  }

  @Test
  void keepsOnlyTheMinimumOfEarlierRuns() {
    retention.recovered(new TreeMap<>(Map.of(10L, 90 * MIB, 80L, 20 * MIB, 90L, 10 * MIB)), 100);
    assertThat(checkpoint(100, false, List.of())).isEqualTo(80);
    retention.appended(7 * MIB);
    assertThat(checkpoint(107, false, List.of())).isEqualTo(90);
  }

  @Test
  void keepsRecoveredEntriesThatTheStoreLacks() {
    retention.recovered(new TreeMap<>(Map.of(10L, 90 * MIB, 80L, 20 * MIB)), 50);
    assertThat(checkpoint(60, false, List.of())).isEqualTo(10);
  }
}
