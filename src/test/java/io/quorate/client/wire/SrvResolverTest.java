package io.quorate.client.wire;

import static io.quorate.client.wire.Outcomes.assertRefused;
import static io.quorate.client.wire.Outcomes.assertServed;
import static io.quorate.client.wire.Outcomes.assertUnavailable;
import static io.quorate.client.wire.Outcomes.awaitUnavailable;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.ConnectionState.Status;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.net.dns.StubDns;
import io.quorate.net.tls.TestAuthority;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SrvResolverTest {
  private static final String PLAIN = "_etcd-client._tcp.shop.test";
  private static final String TLS = "_etcd-client-ssl._tcp.shop.test";

  @TempDir private Path dir;
  private final TestAuthority authority = new TestAuthority("authority");
  private final FakeStore store = new FakeStore();
  @AutoClose private final FakeGrpcMember plain = new FakeGrpcMember(store);
  @AutoClose private StubDns dns;
  private Path ca;

  @BeforeEach
  void start() throws IOException {
    dns = new StubDns();
    ca = authority.writeTo(dir.resolve("ca.pem"));
  }

  private ClientBuilder discover() {
    return Client.discover("shop.test.").dnsServer(dns.address());
  }

  private void announce(String name, FakeGrpcMember member) throws IOException {
    dns.srv(name, 0, "127.0.0.1.", Endpoint.parse(member.endpoint()).port());
  }

  private FakeGrpcMember secure(String name) throws IOException {
    return new FakeGrpcMember(store, authority.issue(dir.resolve(name), "m", name));
  }

  @Test
  void findsTheMembersOfAService() throws IOException {
    announce("_etcd-client-blue._tcp.shop.test", plain);
    assertServed(Client.discover("shop.test", "blue").dnsServer(dns.address()));
    assertUnavailable(discover(), "there are no SRV records for " + TLS + ". or " + PLAIN);
  }

  @Test
  void verifiesTheDomainAndNotTheHostOfARecord() throws IOException {
    try (FakeGrpcMember wrong = secure("127.0.0.1")) {
      announce(TLS, wrong);
      assertUnavailable(discover().caCertificate(ca), "valid for 127.0.0.1, not shop.test");
      assertServed(discover().caCertificate(ca).serverName("127.0.0.1"));
      try (FakeGrpcMember right = secure("shop.test")) {
        announce(TLS, right);
        assertServed(discover().caCertificate(ca));
      }
    }
    assertThat(plain.count(RpcMethods.MEMBER_LIST)).isZero();
  }

  @Test
  void clientWithTlsSettingsIgnoresRecordsWithoutTls() throws IOException {
    announce(PLAIN, plain);
    assertUnavailable(discover().caCertificate(ca), "there are no SRV records for " + TLS);
    assertThat(plain.count(RpcMethods.MEMBER_LIST)).isZero();
  }

  @Test
  void failedLookupOfTlsRecordsIsNoReasonForClearText() throws IOException {
    announce(PLAIN, plain);
    dns.fail(TLS);
    assertUnavailable(discover(), "cannot discover the members of shop.test.: lookup " + TLS);
    assertThat(plain.count(RpcMethods.MEMBER_LIST)).isZero();
  }

  @Test
  void staysWithTlsOnceRecordsHaveNamedIt() throws IOException {
    announce(PLAIN, plain);
    try (FakeGrpcMember untrusted = secure("shop.test")) {
      announce(TLS, untrusted);
      try (Client client = discover().callTimeout(Duration.ofMillis(50)).open()) {
        awaitUnavailable(client, "https://" + untrusted.endpoint(), "unknown authority");
        dns.remove(TLS);
        int before = dns.asked().size();
        await().until(() -> dns.asked().size() >= before + 2);
        assertThat(dns.asked()).doesNotContain(PLAIN);
      }
    }
    assertThat(plain.count(RpcMethods.MEMBER_LIST)).isZero();
  }

  @Test
  void looksUpAgainWhileNoMemberIsReady() throws IOException {
    dns.srv(PLAIN, 0, ".", 0);
    try (Client client = discover().withoutMemberSync().callTimeout(WaitLimit.MAX).open()) {
      await().until(() -> client.connectionState().status() == Status.UNAVAILABLE);
      assertThat(client.connectionState().detail()).endsWith("name no host and port");
      try (FakeGrpcMember first = new FakeGrpcMember(store)) {
        announce(PLAIN, first);
        Stages.get(client.get("k"));
        dns.remove(PLAIN);
        announce(PLAIN, plain);
      }
      Stages.get(client.get("k"));
      assertThat(client.connectionState().detail()).isEqualTo("http://" + plain.endpoint());
    }
  }

  @Test
  void neitherOpenNorIoThreadWaitsForDns() throws IOException {
    try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        Client client =
            Client.discover("shop.test.")
                .dnsServer((InetSocketAddress) silent.getLocalSocketAddress())
                .callTimeout(Duration.ofMillis(50))
                .open()) {
      silent.setSoTimeout((int) WaitLimit.MAX.toMillis());
      silent.receive(new DatagramPacket(new byte[512], 512));
      // The I/O thread ends the call while the lookup has no result.
      assertThatThrownBy(() -> Stages.get(client.get("k")))
          .hasMessageContaining("the SRV records of shop.test. are being looked up");
    }
  }

  @Test
  void refusesWhatIsNoDomain() {
    for (String domain : new String[] {"", ".", "a..b", "http://a", "a/b", "a:53"}) {
      assertThatThrownBy(() -> Client.discover(domain)).hasMessageEndingWith("not a DNS name");
    }
    assertThatThrownBy(() -> Client.discover("a", "b.c")).hasMessageEndingWith("a DNS label");
    assertRefused(
        Client.at(plain.endpoint()).dnsServer(dns.address()), "dnsServer needs Client.discover");
  }
}
