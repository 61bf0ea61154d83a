package io.quorate.client.pekko;

import static io.quorate.testkit.Stages.failure;
import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.ClientException;
import io.quorate.client.KeyValue;
import io.quorate.client.Range;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.SingleServerFixture;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.discovery.Discovery;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery;
import org.apache.pekko.discovery.ServiceDiscovery.ResolvedTarget;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Registrations and lookups with a real server. No host that is registered here is contacted. */
@Tag("java-client")
class ServiceDiscoveryIT extends SingleServerFixture {
  private static final String REGISTERS = Manual.settings("SelfRegistration");
  private static final String REGISTRATION = "pekko.discovery.quorate.registration.";

  private final Systems systems = new Systems();

  @AfterEach
  void close() {
    systems.close();
  }

  private ServiceDiscovery discovery(String endpoint) {
    return Discovery.get(systems.start(endpoint, "pekko.discovery.method = quorate")).discovery();
  }

  private static List<String> targets(ServiceDiscovery discovery, Lookup lookup) {
    return get(discovery.lookup(lookup, WaitLimit.MAX)).getAddresses().stream()
        .map(target -> target.host() + target.getPort().map(port -> ":" + port).orElse(""))
        .toList();
  }

  @Test
  void findsPortsByNameAndProtocol() {
    get(client.put("pekko/services/shop/1", "127.0.0.2 http=80 dns=53/udp"));
    get(client.put("pekko/services/shop/2", "127.0.0.2 http=80/tcp"));
    get(client.put("pekko/services/shop/3", "bare.example"));
    get(client.put("pekko/services/shop/4", "malformed.example http=70000"));
    get(client.put("pekko/services/shop/admin/1", "deeper.example http=80"));
    get(client.put("pekko/services/shopping/1", "longer.example http=80"));
    ServiceDiscovery discovery = discovery(server.clientUrl());
    Lookup shop = Lookup.create("shop");
    assertThat(targets(discovery, shop))
        .containsExactly("127.0.0.2:80", "127.0.0.2:53", "bare.example");
    assertThat(targets(discovery, shop.withPortName("http"))).containsExactly("127.0.0.2:80");
    assertThat(targets(discovery, shop.withProtocol("UDP")))
        .containsExactly("127.0.0.2:53", "bare.example");
    assertThat(targets(discovery, Lookup.parseSrv("_dns._tcp.shop"))).isEmpty();
    assertThat(targets(discovery, Lookup.create("shop/admin")))
        .containsExactly("deeper.example:80");
    assertThat(targets(discovery, Lookup.create("nothing"))).isEmpty();
    assertThat(get(discovery.lookup(shop, WaitLimit.MAX)).getAddresses())
        .extracting(ResolvedTarget::getAddress)
        .extracting(address -> address.map(InetAddress::getHostAddress).orElse(""))
        .containsExactly("127.0.0.2", "127.0.0.2", "");
  }

  @Test
  void lookupTimesOutAtItsOwnLimit() throws IOException {
    try (InterceptingProxy proxy = new InterceptingProxy(server.clientPort())) {
      proxy.disconnect();
      ActorSystem system =
          systems.start(
              proxy.endpoint(),
              "pekko.discovery.method = quorate",
              "quorate.client.call-timeout = 1ms");
      Throwable why =
          failure(Discovery.get(system).discovery().lookup("shop", Duration.ofMillis(500)));
      assertThat(ClientException.unwrap(why))
          .isInstanceOf(ServiceDiscovery.DiscoveryTimeoutException.class);
    }
  }

  @Test
  void systemIsRegisteredUntilItTerminates() {
    ServiceDiscovery discovery = discovery(server.clientUrl());
    ActorSystem system =
        systems.start(
            server.clientUrl(),
            REGISTERS,
            REGISTRATION + "time-to-live = 10m",
            "pekko.actor.provider = remote",
            "pekko.remote.artery.canonical { hostname = \"127.0.0.1\", port = 0 }");
    Lookup management = Lookup.create(Systems.NAME).withPortName("management");
    await().until(() -> targets(discovery, management).equals(List.of("127.0.0.1:7626")));
    KeyValue registered =
        get(client.range(Range.prefix("pekko/services/orders/"))).first().orElseThrow();
    get(client.leases().revoke(registered.lease()));
    await().until(() -> targets(discovery, management).equals(List.of("127.0.0.1:7626")));
    Systems.terminate(system);
    assertThat(targets(discovery, management)).isEmpty();
  }

  @Test
  void systemIsFoundByItsNameAndByThatOfClusterBootstrap() {
    ServiceDiscovery discovery = discovery(server.clientUrl());
    ActorSystem system =
        systems.startNamed(
            "Cluster_System", server.clientUrl(), REGISTERS, REGISTRATION + "host = a.example");
    List<Lookup> lookups =
        List.of(Lookup.create("Cluster_System"), Lookup.create("cluster-system"));
    await().until(() -> lookups.stream().allMatch(each -> targets(discovery, each).size() == 1));
    Systems.terminate(system);
    assertThat(lookups).allMatch(each -> targets(discovery, each).isEmpty());
  }

  @Test
  void registersTheConfiguredNameAndHostEvenWithoutCoordinatedShutdown() {
    ServiceDiscovery discovery = discovery(server.clientUrl());
    ActorSystem system =
        systems.start(
            server.clientUrl(),
            REGISTERS,
            "pekko.coordinated-shutdown.run-by-actor-system-terminate = off",
            REGISTRATION + "service-name = billing",
            REGISTRATION + "host = billing.example",
            REGISTRATION + "time-to-live = 10m",
            REGISTRATION + "ports.dns = 53/udp");
    Lookup dns = Lookup.parseSrv("_dns._udp.billing");
    await().until(() -> targets(discovery, dns).equals(List.of("billing.example:53")));
    Systems.terminate(system);
    assertThat(targets(discovery, dns)).isEmpty();
  }

  @Test
  void systemDoesNotStartWithAnIncompleteRegistration() {
    assertThatThrownBy(() -> systems.start(server.clientUrl(), REGISTERS))
        .hasMessage(REGISTRATION + "host is required without Pekko Remoting");
    assertThatThrownBy(() ->
            systems.start(
                server.clientUrl(),
                REGISTERS,
                REGISTRATION + "host = a.example",
                REGISTRATION + "ports.http = 0"))
        .hasMessageEndingWith("with a number from 1 to 65535, not http=0");
  }
}
