package io.quorate.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class GoTextTest {
  private static String unquoted(String quoted) {
    return new String(GoText.unquote(quoted), StandardCharsets.UTF_8);
  }

  @Test
  void quotesAsGoDoes() {
    assertThat(GoText.quote("a\"b\\c\n\u0001\u007f\u00a0é\ud83d\ude00"))
        .isEqualTo("\"a\\\"b\\\\c\\n\\x01\\x7f\\u00a0é\ud83d\ude00\"");
  }

  @Test
  void quotesBytesThatAreNotUtf8() {
    byte[] bytes = {'a', (byte) 0xff, (byte) 0xc3, (byte) 0xa9, (byte) 0xc3};
    assertThat(GoText.quote(bytes)).isEqualTo("\"a\\xffé\\xc3\"");
  }

  @Test
  void readsWhatItQuotes() {
    String text = "tab\t \"quoted\" \\ \u0001 é \ud83d\ude00";
    assertThat(unquoted(GoText.quote(text))).isEqualTo(text);
    assertThat(unquoted("`raw \\n`")).isEqualTo("raw \\n");
    assertThat(unquoted("\"\\101\\x42\\u0043\"")).isEqualTo("ABC");
    assertThatThrownBy(() -> GoText.unquote("\"\\q\""))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
