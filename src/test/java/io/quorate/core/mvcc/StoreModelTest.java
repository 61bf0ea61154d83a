package io.quorate.core.mvcc;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoreModelTest {
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
  void answersAsTheModel(long seed) {
    KvStoreHarness harness = new KvStoreHarness(new MemoryDisk());
    new StoreModelRun(harness, seed).play(400);
  }
}
