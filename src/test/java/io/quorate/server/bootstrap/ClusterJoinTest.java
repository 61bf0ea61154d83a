package io.quorate.server.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.quorate.base.WaitLimit;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.net.tls.TlsContext;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.net.urls.UrlComparison;
import io.quorate.node.members.MembersClient;
import io.quorate.platform.pekko.TemporarySystem;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterJoinTest {
  private static final Map<String, List<String>> DNS =
      Map.of(
          "shop_a", List.of("10.0.0.1"),
          "shop_b", List.of("10.0.0.2", "fd00:0:0:0:0:0:0:2"),
          "shop", List.of("10.0.0.1", "10.0.0.2"),
          "localhost", List.of("127.0.0.1"));

  private final List<String> lookups = new ArrayList<>();

  private List<String> resolve(String name) throws UnknownHostException {
    lookups.add(name);
    if (!DNS.containsKey(name)) {
      throw new UnknownHostException(name);
    }
    return DNS.get(name);
  }

  /** The id that {@code b} of the flags gets in a cluster whose members 1 and 2 have these URLs. */
  private long idOfB(String a, String b, String first, String second) throws Exception {
    return ClusterJoin.findSelf(
            new StartMode.ExistingCluster("b", EtcdUrl.parseCluster("a=" + a + ",b=" + b)),
            List.of(
                new ClusterMember(1, "", List.of(first), List.of(), false),
                new ClusterMember(2, "", List.of(second), List.of(), false)),
            new UrlComparison(this::resolve, Duration.ZERO, new CompletableFuture<>()))
        .id();
  }

  @ParameterizedTest
  @CsvSource({
    "http://10.0.0.1:1, http://10.0.0.2:1, http://shop_a:1, http://shop_b:1",
    "http://shop_a:1, http://shop_b:1, http://10.0.0.1:1, http://[fd00::2]:1",
    "http://10.0.0.1:1, http://shop:1, http://10.0.0.1:1, http://10.0.0.2:1"
  })
  void namesMatchTheirAddresses(String a, String b, String first, String second) throws Exception {
    assertThat(idOfB(a, b, first, second)).isEqualTo(2);
    assertThat(idOfB(a, b, second, first)).isEqualTo(1);
  }

  @Test
  void spellingsMatchWithoutALookup() throws Exception {
    assertThat(
            idOfB(
                "http://gone:1",
                "http://[fd00:0:0:a::1]:1",
                "http://GONE:01",
                "http://[fd00:0:0:000a::1]:1"))
        .isEqualTo(2);
    assertThat(lookups).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "http://shop_a:1, http://shop_b:2, http://shop_a:1, http://10.0.0.2:1",
    "http://shop_a:1, https://shop_b:1, http://shop_a:1, http://10.0.0.2:1",
    "http://shop_a:1, http://10.0.0.1:1, http://shop_a:1, http://shop_b:1",
    "http://shop_a:1, http://unknown:1, http://shop_a:1, http://other:1",
    "http://shop_a:1, http://localhost:1, http://shop_a:1, http://127.0.0.1:1",
    "http://shop_a:1, http://shop_b:1, http://shop_a:1, http://[",
    "http://10.0.0.1:1, http://10.0.0.2:1, http://shop:1, http://SHOP:1"
  })
  void takesNoIdWithoutOneClearMatch(String a, String b, String first, String second) {
    assertThatThrownBy(() -> idOfB(a, b, first, second))
        .hasMessageContaining("unmatched member while checking PeerURLs");
  }

  @Test
  void aNameWithTheAddressesOfSeveralMembersMatchesNone() {
    assertThatThrownBy(() ->
            idOfB("http://shop:1", "http://10.0.0.9:1", "http://10.0.0.1:1", "http://shop_b:1"))
        .hasMessageContaining("(\"http://shop:1\"); run \"member add\"");
  }

  @Test
  void waitsForANameToAppear() {
    AtomicInteger tries = new AtomicInteger();
    UrlComparison comparison =
        new UrlComparison(
            name -> resolve(tries.incrementAndGet() < 2 ? "not yet" : name),
            WaitLimit.MAX,
            new CompletableFuture<>());
    assertThat(comparison.difference(List.of("http://shop_a:1"), List.of("http://10.0.0.1:1")))
        .isEmpty();
  }

  @Test
  void aStopEndsTheWaitForAName() {
    UrlComparison comparison =
        new UrlComparison(
            this::resolve, Duration.ofSeconds(5), CompletableFuture.completedFuture(null));
    assertThatThrownBy(
            () -> comparison.difference(List.of("http://unknown:1"), List.of("http://10.0.0.1:1")))
        .isInstanceOf(CancellationException.class);
    assertThat(lookups).hasSize(1);
  }

  @Test
  void saysInTheEndWhyEachPeerHasNotAnswered() {
    List<String> urls = List.of("http://127.0.0.1:0", "unix://");
    try (TemporarySystem system = MembersClient.temporarySystem(ConfigFactory.empty())) {
      MembersClient peers = new MembersClient(system, TlsContext.none(), WaitLimit.MAX);
      assertThatThrownBy(() ->
              ClusterJoin.inquire(urls, peers, Duration.ofMillis(1), new CompletableFuture<>()))
          .hasMessage(
              "cannot fetch cluster info from peer urls: could not retrieve cluster information"
                  + " from the given URLs (http://127.0.0.1:0: peer URL without host and port:"
                  + " http://127.0.0.1:0; unix://: peer URL without host and port: unix://)");
    }
  }
}
