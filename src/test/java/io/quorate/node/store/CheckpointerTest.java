package io.quorate.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.node.config.NodeSettings.CompactionPace;
import io.quorate.storage.lmdb.LmdbDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointerTest {
  private final List<String> heard = new ArrayList<>();
  private final HashCache hashes = new HashCache();

  private Checkpointer.Dependencies dependencies() {
    return new Checkpointer.Dependencies(
        new CompactionHold(() -> 0, CompactionHold.HOLD_MAX),
        hashes,
        index -> heard.add("checkpoint"),
        (bytes, step) -> heard.add("removed " + step.result().removed()),
        bytes -> heard.add("memtable"),
        new Checkpointer.InstallListener() {
          @Override
          public void begins() {
            heard.add("installing");
          }

          @Override
          public void done() {
            heard.add("installed");
          }
        });
  }

  @Test
  void reportsTheLastStepOfACompactionBeforeItsClientIsAnswered(@TempDir Path dir) {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      CompactionPace pace = new CompactionPace(100, Duration.ofMillis(10));
      BehaviorTestKit<Checkpointer.Command> checkpointer =
          BehaviorTestKit.create(Checkpointer.create(disk.store(), pace, dependencies()));
      KvStoreHarness harness = new KvStoreHarness(disk);
      KvOp.Put put = new KvOp.Put(Bytes.utf8("k"), Bytes.utf8("v"), 0, false, false, false);
      harness.write(put);
      harness.write(put);
      harness.compact(3);
      hashes.compactionStarted(3);
      hashes.whenCompacted().thenRun(() -> heard.add("answered"));

      checkpointer.run(new Checkpointer.Compact(KvStore.NEVER_COMPACTED, 3));

      assertThat(heard).containsExactly("removed 1", "answered");
    }
  }
}
