package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.Client;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EndpointTest {
  @Test
  void parsesUrlsAndHostPortPairs() {
    Map.of(
            "http://a:1", new Endpoint(false, "a", 1),
            "https://a.b.c:65535", new Endpoint(true, "a.b.c", 65_535),
            "shop_etcd:2379", new Endpoint(false, "shop_etcd", 2_379),
            "[fe80::1%25eth0]:1", new Endpoint(false, "[fe80::1%eth0]", 1),
            "a:2379", new Endpoint(false, "a", 2_379),
            "127.0.0.1:2379", new Endpoint(false, "127.0.0.1", 2_379),
            "[::1]:2379", new Endpoint(false, "[::1]", 2_379),
            "https://[fe80::1]:2379/", new Endpoint(true, "[fe80::1]", 2_379))
        .forEach((text, endpoint) -> assertThat(Endpoint.parse(text)).isEqualTo(endpoint));
  }

  @Test
  void toStringCanBeParsed() {
    for (String text : new String[] {"http://a:1", "https://[::1]:2", "http://10.0.0.1:3"}) {
      assertThat(Endpoint.parse(text)).hasToString(text);
    }
  }

  @Test
  void parsesSocketsInTheFormsOfEtcd() {
    Map.of(
            "unix:///run/a b.sock", "unix:///run/a b.sock",
            "unix:/run/a.sock", "unix:///run/a.sock",
            "unix://localhost:2379", "unix://localhost:2379",
            "unix:a.sock", "unix://a.sock",
            "UNIXS:a.sock", "unixs://a.sock",
            "unix:2379", "http://unix:2379")
        .forEach((text, url) -> assertThat(Endpoint.parse(text)).hasToString(url));
    assertThat(Endpoint.parse("unixs:///run/localhost:2379").serverName()).isEqualTo("localhost");
  }

  @Test
  void onlyEndpointsThatLeaveItOpenFollowThePreferenceForTls() {
    assertThat(Endpoint.parse("a:1", true)).hasToString("https://a:1");
    assertThat(Endpoint.parse("unix:a", true)).hasToString("unixs://a");
    assertThat(Endpoint.parse("http://a:1", true)).hasToString("http://a:1");
  }

  @Test
  void splitsListsAtCommasAndSpaces() {
    assertThat(Endpoint.split(" a:1,b:2 , c:3 d:4\r\n\thttp://e:5,,"))
        .containsExactly("a:1", "b:2", "c:3", "d:4", "http://e:5");
    assertThat(Endpoint.split("a:1 unix:///my files/s unix:///t,unix:u v"))
        .containsExactly("a:1", "unix:///my files/s", "unix:///t", "unix:u v");
  }

  private static void assertRefused(String text, String why) {
    assertThatThrownBy(() -> Endpoint.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("cannot use endpoint " + text + ": ")
        .hasMessageContaining(why);
  }

  @Test
  void rejectsInvalidEndpoints() {
    assertRefused("", "");
    assertRefused("a", "it needs a host and a port");
    assertRefused("http://a", "it needs a host and a port");
    assertRefused("a:0", "it needs a host and a port");
    assertRefused("a:65536", "it needs a host and a port");
    assertRefused("a:-1", "");
    assertRefused(":2379", "it needs a host and a port");
    assertRefused("::1:2379", "");
    assertRefused("a b:1", "");
    assertRefused("ftp://a:1", "its scheme is ftp, not http, https, unix or unixs");
    assertRefused("unix://", "it needs the path of a socket");
    assertRefused("unix:///" + "a".repeat(107), "the path of a socket has at most 107 bytes");
    assertRefused("http://a:1/path", "it has a path: /path");
    assertRefused("a/b://c:1", "it has no scheme");
    assertRefused("?://a:1", "it has no scheme");
  }

  @Test
  void refusalsOmitAPassword() {
    assertThatThrownBy(() -> Endpoint.parse("https://root:secret@a"))
        .hasMessageStartingWith("cannot use endpoint https://a: ");
    assertThatThrownBy(() -> Client.at("https://root:secret@a:1", "http://b:1").open())
        .hasMessageEndingWith("but https://a:1 asks for TLS");
  }

  @Test
  void splitsAListOfSockets() {
    assertThat(Endpoint.split("unix:a b.sock unixs:c.sock"))
        .containsExactly("unix:a b.sock", "unixs:c.sock");
  }

  @Test
  void parsesOrRejectsAnyText() {
    Random random = new Random(1);
    String letters = "ahtps0179:/[].@?#%_-\\ \u00e4";
    for (int i = 0; i < 20_000; i++) {
      StringBuilder text = new StringBuilder();
      for (int left = random.nextInt(14); left > 0; left--) {
        text.append(
            random.nextInt(8) == 0 ? "://" : letters.charAt(random.nextInt(letters.length())));
      }
      try {
        Endpoint read = Endpoint.parse(text.toString());
        assertThat(Endpoint.parse(read.toString())).isEqualTo(read);
      } catch (IllegalArgumentException e) {
        // What precedes an @ may be a password, and is left out.
        String shown = text.indexOf("@") < 0 ? text + ": " : "";
        assertThat(e).hasMessageStartingWith("cannot use endpoint " + shown);
      }
    }
  }
}
