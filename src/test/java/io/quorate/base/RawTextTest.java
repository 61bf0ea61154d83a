package io.quorate.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RawTextTest {
  @ParameterizedTest
  @CsvSource({
    "'', true",
    "00c3a4, true",
    // The replacement character, and a character whose second half looks like an escape.
    "efbfbd, true",
    "f09f9280, true",
    "ff, false",
    "61c3, false",
    "f09f9280ff, false",
    "f09f92, false",
    // Too long an encoding, and an encoded surrogate.
    "c080, false",
    "edb280, false"
  })
  void keepsBytes(String hex, boolean isUtf8) {
    byte[] bytes = HexFormat.of().parseHex(hex);
    assertThat(RawText.bytes(RawText.of(bytes))).isEqualTo(bytes);
    assertThat(RawText.isUtf8(RawText.of(bytes))).isEqualTo(isUtf8);
  }

  @Test
  void decodesUtf8BetweenOtherBytes() {
    assertThat(RawText.of(HexFormat.of().parseHex("e2c3a4ff"))).isEqualTo("\udce2\u00e4\udcff");
  }
}
