package io.quorate.net.dns;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchListTest {
  /** A slash stands for the end of a line. */
  @ParameterizedTest
  @CsvSource({
    "search x y., host, a, a.x a.y a",
    "search x y., host, a.b, a.b a.b.x a.b.y",
    "search x/options rotate ndots:5, host, a.b, a.b.x a.b",
    "search x/options ndots:0, host, a, a a.x",
    "search x/options ndots:many, host, a.b, a.b a.b.x",
    "search x, host, a., a",
    "search x/domain y z, host, a, a.y a",
    "domain y/search\tx ./# search z/; search z, host, a, a.x a",
    "nameserver 127.0.0.1, host.x.y, a, a.x.y a",
    "'', host, a, a"
  })
  void triesNamesInTheOrderOfTheResolver(String file, String host, String name, String tried) {
    assertThat(SearchList.parse(file.replace('/', '\n'), host).candidates(name))
        .containsExactly(tried.split(" "));
  }
}
