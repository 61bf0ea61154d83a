package io.quorate.base;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UrlTest {
  @ParameterizedTest
  @CsvFileSource(resources = "/etcd/urls.txt", delimiterString = " => ", quoteCharacter = '`')
  void answersAsEtcdDoes(String text, String recorded) {
    if (recorded.startsWith("! ")) {
      assertThatThrownBy(() -> Url.parseOfMember(text)).hasMessage(recorded.substring(2));
      return;
    }
    String[] parts = recorded.split(" ", -1);
    Url url = Url.parseOfMember(text);
    assertThat(List.of(url.text(), url.host(), url.port()))
        .containsExactly(parts[0], parts[1], Integer.parseInt(parts[2]));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a",
        ":::",
        "1::2::3",
        "12345::",
        "1:2:3:4:5:6:7",
        "1:2:3:4::5:6:7:8",
        ":1::",
        "::1.2.3",
        "::1.2.3.04",
        "::1.2.3.256",
        "1.2.3.4::",
        "::1%",
        "::g"
      })
  void refusesWhatIsNoIpv6AddressInBrackets(String host) {
    assertThatThrownBy(() -> Url.parse("http://[" + host + "]:1"))
        .hasMessageContaining(": invalid host: ");
  }

  @ParameterizedTest
  @CsvSource({
    "fd00:0:0:a::1, FD00:0000:0:000a:0:0:0:1, true",
    "10.0.0.1, ::ffff:a00:1, true",
    "::ffff:10.0.0.1, 10.0.0.1, true",
    "::10.0.0.1, 10.0.0.1, false",
    "1::, ::1, false",
    "fe80::1%a, fe80::01%a, true",
    "fe80::1%a, fe80::1%b, false"
  })
  void spellingsOfAnAddressHaveOneCanonicalText(String one, String other, boolean isSame) {
    assertThat(IpAddresses.canonical(one).orElseThrow().equals(IpAddresses.canonical(other).get()))
        .isEqualTo(isSame);
  }

  @Test
  void takesAZoneAfterAPlainPercentSign() {
    assertThat(Url.parse("http://[fe80::1%eth0]:1").host()).isEqualTo("fe80::1%eth0");
    assertThat(Url.parse("http://[fe80::1%25]:1").host()).isEqualTo("fe80::1%25");
    assertThat(Url.authority("fe80::1%25", 1)).isEqualTo("[fe80::1%2525]:1");
  }

  @Test
  void takesAnyPathOfASocket() {
    assertThat(Url.parseOfMember("UNIX://a b%?#"))
        .isEqualTo(new Url("unix", "", Url.NO_PORT, "a b%?#", "unix://a b%?#"));
  }

  @Test
  void aHugePortDoesNotWrapAround() {
    assertThat(Url.parse("http://a:18446744073709551617").hasHostAndPort()).isFalse();
  }
}
