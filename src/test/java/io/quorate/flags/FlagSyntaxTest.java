package io.quorate.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.BadValueException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FlagSyntaxTest {
  private final FlagValues values = new FlagValues();

  private Flag set(Flag.Kind kind, String text) throws BadValueException {
    Flag flag = Stream.of(Flag.values()).filter(each -> each.kind() == kind).findFirst().get();
    values.put(flag, text);
    return flag;
  }

  private long number(Flag.Kind kind, String text) throws BadValueException {
    return values.number(set(kind, text));
  }

  private boolean isTrue(String text) throws BadValueException {
    return values.isTrue(set(Flag.Kind.BOOL, text));
  }

  @ParameterizedTest
  @CsvSource({
    "0,0",
    "10,10",
    "0x10,16",
    "010,8",
    "0o17,15",
    "0b101,5",
    "1_000,1000",
    "0x_ff,255",
    "18446744073709551615,9223372036854775807"
  })
  void readsUnsignedNumbersInEveryNotationOfGo(String text, long number) throws Exception {
    assertThat(number(Flag.Kind.UINT, text)).isEqualTo(number);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x", "-1", "+1", "1.5", "1_", "_1", "09", "0x", " 1", "1k"})
  void refusesMalformedUnsignedNumbers(String text) {
    assertThatThrownBy(() -> Flag.Kind.UINT.check(text)).hasMessage("parse error");
  }

  @Test
  void reportsNumbersOutOfRange() {
    assertThatThrownBy(() -> Flag.Kind.UINT.check("18446744073709551616"))
        .hasMessage("value out of range");
    assertThatThrownBy(() -> Flag.Kind.INT.check("9223372036854775808"))
        .hasMessage("value out of range");
  }

  @Test
  void readsSignedNumbers() throws Exception {
    assertThat(number(Flag.Kind.INT, "-1")).isEqualTo(-1);
    assertThat(number(Flag.Kind.INT, "-0x8000000000000000")).isEqualTo(Long.MIN_VALUE);
  }

  @Test
  void readsTheBooleansOfGoAndNoOthers() throws Exception {
    assertThat(isTrue("T")).isTrue();
    assertThat(isTrue("0")).isFalse();
    assertThatThrownBy(() -> Flag.Kind.BOOL.check("yes")).hasMessage("parse error");
  }
}
