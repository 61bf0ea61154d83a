package io.quorate.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.raft.progress.Progress;
import io.quorate.node.config.NodeLimits;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests how much of the log is kept after each checkpoint. */
class LogRetentionTest {
  private static final long MIB = 1 << 20;
  private static final long MEMBER = 2;

  private long spareBytes = 8L << 30;
  private final LogRetention retention =
      new LogRetention(NodeLimits.DEFAULT.retainedLogBytes(), () -> spareBytes);
  private final Progress follower = new Progress(MEMBER, 1, 1, 1);
  private long last;

  /** Writes {@code mib} entries of 1 MiB each and a checkpoint; returns the last deleted index. */
  private long write(int mib) {
    retention.appended(mib * MIB);
    last += mib;
    return retention.checkpointed(last, false, List.of(follower));
  }

  @Test
  void keepsNothingForASoleMember() {
    retention.appended(MIB);
    assertThat(retention.checkpointed(7, true, List.of())).isEqualTo(7);
  }

  @Test
  void alwaysKeepsTheMinimum() {
    follower.acknowledged(1000, 1);
    assertThat(write(10)).isZero();
    assertThat(write(16)).isZero();
    assertThat(write(1)).isEqualTo(10);
  }

  @Test
  void keepsEntriesOfALaggingFollowerWithinABound() {
    assertThat(write(10)).isZero();
    assertThat(write(256)).isZero();
    assertThat(write(1)).isEqualTo(10);
  }

  @Test
  void keepsMoreBehindASnapshotInTransfer() {
    spareBytes = 2048 * MIB;
    assertThat(write(10)).isZero();
    retention.snapshotBegun(MEMBER, 5);
    assertThat(write(500)).isZero();
    assertThat(write(12)).isZero();
    assertThat(write(1)).isEqualTo(10);
  }

  @Test
  void keepsEntriesUntilTheFollowerHasThem() {
    write(10);
    retention.snapshotBegun(MEMBER, 5);
    write(300);
    retention.snapshotEnded(MEMBER, true);
    assertThat(write(1)).isZero();
    follower.acknowledged(310, 1);
    assertThat(write(1)).isEqualTo(10);
  }

  @Test
  void keepsNoMoreForASnapshotThatFailed() {
    write(10);
    retention.snapshotBegun(MEMBER, 5);
    write(300);
    retention.snapshotEnded(MEMBER, false);
    assertThat(write(1)).isEqualTo(10);
  }

  @Test
  void keepsLessForASnapshotOnAFullDisk() {
    write(10);
    retention.snapshotBegun(MEMBER, 5);
    assertThat(write(256)).isZero();
    spareBytes = 1024 * MIB;
    assertThat(write(1)).isEqualTo(10);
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
    assertThat(retention.checkpointed(100, false, List.of())).isEqualTo(80);
    retention.appended(7 * MIB);
    assertThat(retention.checkpointed(107, false, List.of())).isEqualTo(90);
  }

  @Test
  void keepsRecoveredEntriesThatTheStoreLacks() {
    retention.recovered(new TreeMap<>(Map.of(10L, 90 * MIB, 80L, 20 * MIB)), 50);
    assertThat(retention.checkpointed(60, false, List.of())).isEqualTo(10);
  }
}
