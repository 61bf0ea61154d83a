package io.quorate.platform.threads;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CoresTest {
  @ParameterizedTest
  @CsvSource({
    "1, 2048, 1, 1, 4, 1",
    "2, 32, 2, 1, 4, 2",
    "64, 128, 4, 2, 4, 4",
    "192, 247, 8, 4, 8, 8",
    "16, 2048, 16, 8, 16, 16",
    "192, 65536, 64, 32, 32, 32"
  })
  void poolsGrowWithTheProcessorsAsFarAsTheHeapAllows(
      int processors, long heapMib, int count, int half, int readers, int longRanges) {
    Cores cores = Cores.of(processors, heapMib << 20);
    assertThat(new int[] {cores.count(), cores.half(), cores.readers(), cores.longRanges()})
        .containsExactly(count, half, readers, longRanges);
  }
}
