package io.quorate.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.net.dns.StubDns;
import io.quorate.net.x509.CertificateNames;
import io.quorate.net.x509.TestCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerAddressCheckTest {
  private static final String PEER = "10.0.0.1";

  private final Map<String, String> addresses =
      new ConcurrentHashMap<>(Map.of("one.test", PEER, "two.test", "10.0.0.2"));
  private final CompletableFuture<Void> dnsAnswers = new CompletableFuture<>();
  private final AtomicInteger lookups = new AtomicInteger();

  private final PeerAddressCheck.Resolver dns =
      new PeerAddressCheck.Resolver() {
        @Override
        public List<InetAddress> addressesOf(String name) throws IOException {
          lookups.incrementAndGet();
          dnsAnswers.join();
          if (!addresses.containsKey(name)) {
            throw new UnknownHostException(name + ": no such host");
          }
          return List.of(address(addresses.get(name)));
        }

        @Override
        public List<String> namesOf(InetAddress address) {
          return List.of("10-0-0-1.clients.test", "m-0.peers.ns.test");
        }
      };

  @AfterEach
  void releaseThreads() {
    dnsAnswers.complete(null);
  }

  private static InetAddress address(String text) {
    return CertificateNames.address(text).orElseThrow();
  }

  private static CompletableFuture<Void> check(PeerAddressCheck check, String... names)
      throws Exception {
    return check.check(
        CertificateNames.of(TestCertificate.leaf().names(names).x509()), address(PEER));
  }

  private static void assertRefused(CompletableFuture<Void> outcome, String why) {
    assertThatThrownBy(outcome::join)
        .cause()
        .isInstanceOf(SSLException.class)
        .hasMessageContaining("--peer-skip-client-san-verification")
        .hasMessageEndingWith(why);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "DNS:gone.test DNS:two.test DNS:one.test |",
        "IP:10.0.0.2 DNS:one.test |",
        "DNS:m-0.peers.ns.test |",
        "DNS:*.peers.ns.test |",
        "DNS:*.ns.test |",
        "DNS:*.s.test | valid for *.s.test",
        "DNS:*.peers.ns | valid for *.peers.ns",
        "IP:10.0.0.2 DNS:two.test | valid for 10.0.0.2, two.test",
        "DNS:gone.test | valid for gone.test; gone.test: no such host"
      })
  void aNameMustResolveToTheAddressOrTheAddressToAName(String names, String refusal)
      throws Exception {
    dnsAnswers.complete(null);
    CompletableFuture<Void> outcome =
        check(new PeerAddressCheck(dns, WaitLimit.MAX), names.split(" "));
    if (refusal == null) {
      assertThat(outcome).succeedsWithin(WaitLimit.MAX);
    } else {
      assertRefused(outcome, refusal);
    }
  }

  @Test
  void aRefusalIsNotRemembered() throws Exception {
    dnsAnswers.complete(null);
    PeerAddressCheck check = new PeerAddressCheck(dns, WaitLimit.MAX);
    assertRefused(check(check, "DNS:two.test"), "two.test");
    addresses.put("two.test", PEER);
    assertThat(check(check, "DNS:two.test")).succeedsWithin(WaitLimit.MAX);
  }

  @Test
  void aSlowLookupServesTheNextAttempt() throws Exception {
    PeerAddressCheck check = new PeerAddressCheck(dns, Duration.ofMillis(10));
    assertRefused(check(check, "DNS:one.test"), "DNS lookup timed out");
    assertRefused(check(check, "DNS:one.test"), "DNS lookup timed out");
    dnsAnswers.complete(null);
    await().ignoreExceptions().until(() -> check(check, "DNS:one.test").join() == null);
    assertThat(lookups).hasValue(1);
  }

  @Test
  void silentDnsOccupiesFewThreadsAndDelaysNoPeerWithItsAddress() throws Exception {
    PeerAddressCheck check = new PeerAddressCheck(dns, WaitLimit.MAX);
    List<CompletableFuture<Void>> waiting = new ArrayList<>();
    for (int i = 0; i < PeerAddressCheck.THREADS_MAX + PeerAddressCheck.QUEUE_LOOKUPS_MAX; i++) {
      waiting.add(check(check, "DNS:m" + i + ".test"));
    }
    assertRefused(check(check, "DNS:one.test"), "too many lookups are waiting");
    assertThat(check(check, "DNS:one.test", "IP:" + PEER)).isCompleted();
    await().until(() -> lookups.get() == PeerAddressCheck.THREADS_MAX);
    assertThat(waiting).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void findsAllNamesOfAnAddress(@TempDir Path dir) throws IOException {
    Path hosts =
        Files.writeString(dir.resolve("hosts"), "# all\n\n10.0.0.3\tm m.test # x\n10.0.0.3 n\n");
    try (StubDns server = new StubDns()) {
      server.ptr("1.0.0.10.in-addr.arpa", "a.test").ptr("1.0.0.10.in-addr.arpa", "b.test");
      server.ptr("2.1" + ".0".repeat(28) + ".d.f.ip6.arpa", "c.test");
      SystemResolver resolver = new SystemResolver(hosts, "dns://" + server.server());
      assertThat(resolver.namesOf(address(PEER))).containsExactly("a.test", "b.test");
      assertThat(resolver.namesOf(address("fd00::12"))).containsExactly("c.test");
      assertThat(resolver.namesOf(address("10.0.0.3"))).containsExactly("m", "m.test", "n");
      assertThatThrownBy(() -> resolver.namesOf(address("10.0.0.4")))
          .hasMessageStartingWith("lookup 10.0.0.4: ");
    }
  }
}
