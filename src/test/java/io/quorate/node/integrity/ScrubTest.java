package io.quorate.node.integrity;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.lmdb.LmdbDisk;
import io.quorate.mvcc.DiskView;
import io.quorate.mvcc.KvOp;
import io.quorate.mvcc.KvStoreHarness;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubTest {
  @Test
  void aStepEndsAfterFewKeysWithLargeValues(@TempDir Path dir) {
    Bytes half = Bytes.wrap(new byte[(int) Scrub.STEP_BYTES / 2]);
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      KvStoreHarness harness = new KvStoreHarness(disk);
      for (String key : List.of("a", "b", "c")) {
        harness.write(new KvOp.Put(Bytes.utf8(key), half, 0, false, false, false));
      }
      harness.flush();
      try (DiskView view = disk.openView()) {
        assertThat(Scrub.readKeys(view, Bytes.EMPTY)).isEqualTo(Bytes.utf8("c"));
        assertThat(Scrub.readKeys(view, Bytes.utf8("c"))).isNull();
      }
    }
  }

  @Test
  void pausesLongerAfterAStepThatHasWaitedForTheDisk() {
    assertThat(Scrub.stepsSkippedAfter(Duration.ofMillis(1))).isZero();
    assertThat(Scrub.stepsSkippedAfter(Duration.ofMillis(50))).isEqualTo(20);
    assertThat(Scrub.stepsSkippedAfter(Duration.ofHours(1))).isEqualTo(40);
  }
}
