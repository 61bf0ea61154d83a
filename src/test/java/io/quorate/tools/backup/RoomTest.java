package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.files.Volume;
import org.junit.jupiter.api.Test;

class RoomTest {
  @Test
  void aPodLeavesItsNodeWhatTheKubeletRequires() {
    Volume node = new Volume(100, 35);
    assertThat(Room.freeBytes(node, true)).isEqualTo(20);
    assertThat(Room.freeBytes(node, false)).isEqualTo(35);
  }
}
