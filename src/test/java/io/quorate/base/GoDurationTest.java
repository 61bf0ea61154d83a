package io.quorate.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GoDurationTest {
  @ParameterizedTest
  @CsvSource({
    "0,0",
    "-0,0",
    "300ms,300000000",
    "1h30m,5400000000000",
    "1.5s,1500000000",
    ".5s,500000000",
    "5.s,5000000000",
    "1us,1000",
    "1\u03bcs,1000",
    "-2s,-2000000000",
    "+1ns,1",
    "1m0.5s,60500000000",
    "0.3333333333333333333333h,1200000000000",
    "9223372036854775807ns,9223372036854775807"
  })
  void readsWhatGoReads(String text, long nanos) {
    assertThat(GoDuration.parse(text)).isEqualTo(Duration.ofNanos(nanos));
    assertThat(GoDuration.parseExtended(text)).isEqualTo(Duration.ofNanos(nanos));
  }

  @ParameterizedTest
  @CsvSource({
    "x,'time: invalid duration \"x\"'",
    "'','time: invalid duration \"\"'",
    "1s.,'time: invalid duration \"1s.\"'",
    "-1,'time: missing unit in duration \"-1\"'",
    "1.2.3s,'time: missing unit in duration \"1.2.3s\"'",
    "1d,'time: unknown unit \"d\" in duration \"1d\"'",
    "1S,'time: unknown unit \"S\" in duration \"1S\"'",
    "2562048h,'time: invalid duration \"2562048h\"'",
    "9223372036854775807h,'time: invalid duration \"9223372036854775807h\"'"
  })
  void refusesInTheWordsOfGo(String text, String message) {
    assertThatThrownBy(() -> GoDuration.parse(text)).hasMessage(message);
  }

  @ParameterizedTest
  @CsvSource({"7d,P7D", "1D12H,PT36H", "1.5d,PT36H", "'1,5s',PT1.5S", "200000d,P200000D"})
  void readsMoreForOwnTools(String text, Duration expected) {
    assertThat(GoDuration.parseExtended(text)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0s", "999ns", "1.5\u00b5s", "9.616018ms", "1s", "1m30s", "1h0m0s"})
  void formatsAsGoDoes(String text) {
    assertThat(GoDuration.format(GoDuration.parse(text).toNanos())).isEqualTo(text);
  }
}
