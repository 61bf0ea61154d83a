package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs ulimit -v")
class AddressSpaceTest {
  /** A shell that limits the address space of its command to 8 GiB; the JVM needs a part of it. */
  private static final List<String> LIMITED =
      List.of("/bin/sh", "-c", "ulimit -v 8388608 && exec \"$@\"", "sh");

  @TempDir Path dir;

  @Test
  void storeTakesWhatALimitLeaves() throws Exception {
    assertThat(StoreProcess.run(LIMITED, dir, dir, 1L << 40))
        .contains("address space is limited")
        .contains("done");
  }
}
