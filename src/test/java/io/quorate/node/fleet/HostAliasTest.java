package io.quorate.node.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostAliasTest {
  @ParameterizedTest
  @ValueSource(strings = {"shop_etcd", "a.b_c.d", "3f2a.9c", "-a", "[fe80::1%br-0]"})
  void pekkoCanParseTheAliasOfAnyHost(String host) {
    Address address = new Address("pekko", "fleet", HostAlias.of(host), 1);
    Address parsed = AddressFromURIString.parse(address.toString());
    assertThat(parsed.getHost().map(HostAlias::hostOf)).contains(host);
  }

  /** Members of earlier releases know each other by these. */
  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.1", "Node-1.example", "[::1]", "x61"})
  void otherHostsKeepTheirNames(String host) {
    assertThat(HostAlias.of(host)).isEqualTo(host);
    assertThat(HostAlias.hostOf(host)).isEqualTo(host);
  }
}
