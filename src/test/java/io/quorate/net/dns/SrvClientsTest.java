package io.quorate.net.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SrvClientsTest {
  @TempDir Path dir;

  @Test
  void findsClientUrlsWithTlsFirst() throws Exception {
    try (StubDns dns = new StubDns()) {
      dns.srv("_etcd-client._tcp.a.test", 0, "h1.a.test.", 2379)
          .srv("_etcd-client-ssl._tcp.a.test", 0, "h2.a.test.", 2380)
          .srv("_etcd-client-blue._tcp.a.test", 0, "h3.a.test.", 2381);
      assertThat(SrvClients.find("a.test", "", dns.settings(dir.resolve("none"))))
          .containsExactly("https://h2.a.test:2380", "http://h1.a.test:2379");
      assertThat(SrvClients.find("a.test", "blue", dns.settings(dir.resolve("none"))))
          .containsExactly("http://h3.a.test:2381");
      assertThatThrownBy(() -> SrvClients.find("b.test", "", dns.settings(dir.resolve("none"))))
          .isInstanceOf(DnsException.class)
          .hasMessageContaining("_etcd-client._tcp.b.test");
    }
  }

  @Test
  void followsSearchAndNdots() throws Exception {
    Path file = dir.resolve("resolv.conf");
    try (StubDns dns = new StubDns()) {
      dns.srv("_etcd-client._tcp.shop", 0, "outside.test.", 1)
          .a("_etcd-client._tcp.shop.first.test", "127.0.0.1")
          .srv("_etcd-client._tcp.shop.ns.test", 0, "inside.test.", 1)
          .srv("_etcd-client._tcp.shop.last.test", 0, "last.test.", 1);
      Files.writeString(file, "search none.test first.test ns.test last.test\noptions ndots:5\n");
      assertThat(SrvClients.find("shop", "", dns.settings(file)))
          .containsExactly("http://inside.test:1");
      assertThat(SrvClients.find("shop.", "", dns.settings(file)))
          .containsExactly("http://outside.test:1");
      Files.writeString(file, "search ns.test\n");
      assertThat(SrvClients.find("shop", "", dns.settings(file)))
          .containsExactly("http://outside.test:1");
    }
  }
}
