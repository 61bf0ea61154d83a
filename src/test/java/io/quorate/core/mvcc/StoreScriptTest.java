package io.quorate.core.mvcc;

import io.quorate.testkit.Script;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The store answers like etcd, whether the rows are in memory, on disk, or partly flushed. */
class StoreScriptTest {
  static Stream<Arguments> scripts() {
    return Script.in("mvcc").stream()
        .flatMap(file ->
            List.of(StoreScript.FlushMode.values()).stream()
                .map(between -> Arguments.of(file, between)));
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void answersAsEtcdDid(Path file, StoreScript.FlushMode between) {
    StoreScript script = new StoreScript(new KvStoreHarness(new MemoryDisk()), between);
    Script.run(file, script::run);
  }
}
