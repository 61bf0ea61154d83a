package io.quorate.platform.files;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MappedFilesTest {
  @ParameterizedTest
  @CsvSource({"0, 0, 64", "0, 4000, 1024", "1024, 0, 1088", "0, 1000000, 8192", "8192, 4000, 8192"})
  void pinnedMapCoversItsFileAndAQuarterOfTheFreeSpace(long fileMib, long freeMib, long mapMib) {
    assertThat(MappedFiles.pinnedBytes(fileMib << 20, freeMib << 20)).isEqualTo(mapMib << 20);
  }
}
