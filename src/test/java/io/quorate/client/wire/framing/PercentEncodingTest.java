package io.quorate.client.wire.framing;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PercentEncodingTest {
  @ParameterizedTest
  @CsvSource({
    "etcdserver: no leader, etcdserver: no leader",
    "100%25, 100%",
    "%C3%A9t%c3%a9, été",
    "%zz, %zz",
    "100%, 100%",
    "100%2, 100%2",
    "%25%, %%"
  })
  void decodesEscapesAndKeepsTheRest(String encoded, String text) {
    assertThat(PercentEncoding.decode(encoded)).isEqualTo(text);
  }

  @Test
  void decodesEmptyText() {
    assertThat(PercentEncoding.decode("")).isEmpty();
  }
}
