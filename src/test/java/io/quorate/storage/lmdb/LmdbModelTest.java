package io.quorate.storage.lmdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.mvcc.KvStoreHarness;
import io.quorate.core.mvcc.StoreModelRun;
import io.quorate.core.mvcc.StoreScript;
import io.quorate.testkit.Script;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class LmdbModelTest {
  @TempDir Path dir;

  static Stream<Path> scripts() {
    return Script.in("mvcc").stream();
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void answersFromDiskAsEtcdDid(Path file) {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      StoreScript script =
          new StoreScript(new KvStoreHarness(disk), StoreScript.FlushMode.STEPWISE);
      Script.run(file, script::run);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void answersAsTheModel(long seed) {
    try (LmdbDisk disk = new LmdbDisk(dir)) {
      if (seed % 2 == 0) {
        disk.splitValues(new ValuePieces.Rule(/* wholeBytesMax= */ 0, /* freeBytesMin= */ 0));
      }
      KvStoreHarness harness = new KvStoreHarness(disk);
      new StoreModelRun(harness, seed).play(500);
      assertThat(disk.keyCount(harness.store().memtables())).isPresent();
    }
  }
}
