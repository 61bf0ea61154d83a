package io.quorate.platform.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MappedFilesTest {
  private static final Charset WESTERN = Charset.forName("windows-1252");

  @ParameterizedTest
  @CsvSource({"0, 0, 64", "0, 4000, 1024", "1024, 0, 1088", "0, 1000000, 8192", "8192, 4000, 8192"})
  void pinnedMapCoversItsFileAndAQuarterOfTheFreeSpace(long fileMib, long freeMib, long mapMib) {
    assertThat(MappedFiles.pinnedBytes(fileMib << 20, freeMib << 20)).isEqualTo(mapMib << 20);
  }

  @Test
  void codePagePassesUtf8OrRefuses() throws Exception {
    assertThat(MappedFiles.asUtf8("J\u00fcrgen", WESTERN).getBytes(WESTERN))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo("J\u00fcrgen");
    assertThatThrownBy(() -> MappedFiles.asUtf8("\u0141ukasz", WESTERN))
        .hasMessage("the path \u0141ukasz needs -Dfile.encoding=UTF-8");
  }
}
