package io.quorate.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GoNumbersTest {
  @ParameterizedTest
  @CsvSource({"8_589_934_592,8589934592", "0x_ff,255", "010,8", "0o17,15", "0b101,5", "0,0"})
  void readsEveryNotationOfGo(String text, long number) {
    assertThat(GoNumbers.parseUnsigned(text, GoNumbers.BASE_BY_PREFIX)).isEqualTo(number);
    assertThat(GoNumbers.parse("-" + text, GoNumbers.BASE_BY_PREFIX)).isEqualTo(-number);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "-", "1_", "_1", "1__0", "0x", "0x-1", "--1", "1Gi", "\u0661"})
  void refusesWhatGoRefuses(String text) {
    for (int base : new int[] {GoNumbers.BASE_BY_PREFIX, 10, 16}) {
      assertThatThrownBy(() -> GoNumbers.parse(text, base))
          .hasMessage("strconv.ParseInt: parsing \"" + text + "\": invalid syntax");
    }
  }
}
