package io.quorate.node.snapshot;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SnapshotRoomTest {
  private long usable = 1_000;
  private long nanos;
  private final SnapshotRoom room = new SnapshotRoom(() -> usable, 100, () -> nanos);

  private void fillTheDisk() {
    long before = usable;
    room.begin();
    room.check();
    usable = 99;
    assertThatThrownBy(room::check).hasMessageContaining("enough disk space");
    usable = before;
    assertThatThrownBy(room::begin).hasMessageContaining("enough disk space");
  }

  @Test
  void waitsUntilThereIsMoreRoom() {
    fillTheDisk();
    usable += SnapshotRoom.GAIN_BYTES_MIN;
    room.begin();
    room.completed();
    room.begin();
  }

  @Test
  void triesAgainAfterPausesThatDouble() {
    fillTheDisk();
    nanos += Duration.ofSeconds(10).toNanos();
    fillTheDisk();
    nanos += Duration.ofSeconds(10).toNanos();
    assertThatThrownBy(room::begin).hasMessageContaining("enough disk space");
    nanos += Duration.ofSeconds(10).toNanos();
    room.begin();
  }
}
