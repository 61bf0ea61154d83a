package io.quorate.tools.inspect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimeTextTest {
  private static Instant parse(String text) {
    Instant now = Instant.parse("2026-12-24T23:30:00Z");
    return TimeText.parse(text, ZoneId.of("Europe/Berlin"), () -> now);
  }

  @ParameterizedTest
  @CsvSource({
    "2026-12-24T09:30:00Z, 2026-12-24T09:30:00Z",
    "2026-12-24t09:30:00.25z, 2026-12-24T09:30:00.25Z",
    "2026-12-24 09:30:00 -0500, 2026-12-24T14:30:00Z",
    "2026-12-24T09:30+02:00, 2026-12-24T07:30:00Z",
    "2026-12-24 09:30, 2026-12-24T08:30:00Z",
    "2026-07-24T09:30:05, 2026-07-24T07:30:05Z",
    "00:10, 2026-12-24T23:10:00Z",
    "10m ago, 2026-12-24T23:20:00Z",
    "1 hour 5 minutes ago, 2026-12-24T22:25:00Z",
    "1d2h ago, 2026-12-23T21:30:00Z"
  })
  void readsWhatPeopleType(String text, Instant expected) {
    assertThat(parse(text)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "2026-10-25 02:30, use 2026-10-25T02:30+02:00 or 2026-10-25T02:30+01:00",
    "2026-03-29 02:30, does not exist in Europe/Berlin",
    "2026-12-24, add the time of day",
    "2026-02-30 10:00, invalid time",
    "2026-12-24 25:00, invalid time",
    "99999999999999999999d ago, invalid time",
    "10m, 10m ago",
    "'', invalid time"
  })
  void saysWhatToDoAboutAnythingElse(String text, String advice) {
    assertThatThrownBy(() -> parse(text))
        .isInstanceOf(BadPointException.class)
        .hasMessageContaining(advice);
  }
}
