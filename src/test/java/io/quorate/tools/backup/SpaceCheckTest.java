package io.quorate.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.platform.files.Volume;
import org.junit.jupiter.api.Test;

class SpaceCheckTest {
  @Test
  void aPodLeavesItsNodeWhatTheKubeletRequires() {
    Volume node = new Volume(100, 35);
    assertThat(SpaceCheck.freeBytes(node, true)).isEqualTo(20);
    assertThat(SpaceCheck.freeBytes(node, false)).isEqualTo(35);
  }
}
