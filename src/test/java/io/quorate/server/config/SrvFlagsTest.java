package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.dns.StubDns;
import io.quorate.net.urls.EtcdUrl;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Flags name the SRV records that list the initial members. */
class SrvFlagsTest {
  private static final String SERVER = "quorate.discovery.dns-server";
  private static final String RESOLV_CONF = "quorate.discovery.resolv-conf";

  @AfterEach
  void forgetServer() {
    System.clearProperty(SERVER);
    System.clearProperty(RESOLV_CONF);
  }

  @Test
  void membersAreThoseOfTheNamedService() throws Exception {
    try (StubDns dns = new StubDns()) {
      dns.a("h1.blue.test", "10.0.0.1")
          .a("h2.blue.test", "10.0.0.2")
          .srv("_etcd-server-new._tcp.blue.test", 0, "h1.blue.test.", 2380)
          .srv("_etcd-server-new._tcp.blue.test", 0, "h2.blue.test.", 2380)
          .srv("_etcd-server._tcp.blue.test", 0, "h1.blue.test.", 2380);
      System.setProperty(SERVER, dns.server());
      SortedMap<String, List<EtcdUrl>> members =
          ConfigResolverTest.resolve(
                  "--name=m",
                  "--initial-advertise-peer-urls=http://h1.blue.test:2380",
                  "--discovery-srv=blue.test",
                  "--discovery-srv-name=new")
              .bootstrap()
              .initialCluster();
      assertThat(members)
          .isEqualTo(
              Map.of(
                  "m", List.of(EtcdUrl.parse("http://h1.blue.test:2380")),
                  "0", List.of(EtcdUrl.parse("http://h2.blue.test:2380"))));
    }
  }

  @Test
  void theServiceIsFoundInASearchDomain(@TempDir Path dir) throws Exception {
    try (StubDns dns = new StubDns()) {
      dns.a("h_1.ns.test", "10.0.0.1").srv("_etcd-server._tcp.shop.ns.test", 0, "h_1.ns.test.", 1);
      System.setProperty(SERVER, dns.server());
      Path file = Files.writeString(dir.resolve("resolv.conf"), "search ns.test\n");
      System.setProperty(RESOLV_CONF, file.toString());
      ServerConfig config =
          ConfigResolverTest.resolve(
              "--name=m",
              "--initial-advertise-peer-urls=http://10.0.0.1:1",
              "--discovery-srv=shop");
      assertThat(config.bootstrap().initialCluster())
          .isEqualTo(Map.of("m", List.of(EtcdUrl.parse("http://h_1.ns.test:1"))));
    }
  }
}
