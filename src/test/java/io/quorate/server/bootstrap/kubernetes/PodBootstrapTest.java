package io.quorate.server.bootstrap.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.quorate.net.discovery.DiscoverySettings;
import io.quorate.net.discovery.PodOrdinals;
import io.quorate.net.discovery.StatefulSetApi;
import io.quorate.net.tls.TlsContext;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.config.StartException;
import io.quorate.node.datadir.DataDir;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.node.members.MembersClient;
import io.quorate.server.bootstrap.StartMode;
import io.quorate.server.config.StatefulSetPods;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PodBootstrapTest {
  private static Optional<DataDir.Owner> ownerFor(int ordinal, int size) throws Exception {
    return ownerFor(ordinal, new PodOrdinals(0, size));
  }

  private static Optional<DataDir.Owner> ownerFor(int ordinal, PodOrdinals ordinals)
      throws Exception {
    String url = "https://q-" + ordinal + ".peers.ns.svc:2380";
    StatefulSetPods pods = new StatefulSetPods("q", ordinal, EtcdUrl.parseList(url));
    return PodBootstrap.ownerFor(pods, ordinals, "t");
  }

  @Test
  void allPodsDeriveTheSameInitialCluster() throws Exception {
    DataDir.Owner first = ownerFor(0, 3).orElseThrow();
    DataDir.Owner third = ownerFor(2, 3).orElseThrow();
    assertThat(first.initialMembers()).isEqualTo(third.initialMembers()).hasSize(3);
    assertThat(first.identity().clusterId()).isEqualTo(third.identity().clusterId());
    assertThat(first.identity().memberId()).isNotEqualTo(third.identity().memberId());
    assertThat(ownerFor(0, 1).orElseThrow().identity().clusterId())
        .isNotEqualTo(first.identity().clusterId());
    assertThat(ownerFor(2, 2)).isEmpty();
  }

  @Test
  void firstOrdinalNeedNotBeZero() throws Exception {
    PodOrdinals ordinals = new PodOrdinals(5, 3);
    DataDir.Owner first = ownerFor(5, ordinals).orElseThrow();
    assertThat(first.initialMembers())
        .extracting(MemberIdentity.InitialMember::name)
        .containsExactlyInAnyOrder("q-5", "q-6", "q-7");
    assertThat(ownerFor(7, ordinals).orElseThrow().initialMembers())
        .isEqualTo(first.initialMembers());
    assertThat(ownerFor(0, ordinals)).isEmpty();
    assertThat(ownerFor(8, ordinals)).isEmpty();
  }

  @Test
  void anInterruptIsNoStop() throws Exception {
    StatefulSetPods pods =
        new StatefulSetPods("q", 0, EtcdUrl.parseList("https://q-0.peers.ns.svc:2380"));
    // Without the variables of a pod there is no API to ask.
    StatefulSetApi api = new StatefulSetApi(DiscoverySettings.load(), Map.of(), "q");
    PodBootstrap bootstrap =
        new PodBootstrap(
            new StartMode.StatefulSetPod(pods, "t"),
            api,
            new MembersClient(
                MembersClient.temporarySystem(ConfigFactory.empty()),
                TlsContext.none(),
                Duration.ZERO),
            new CompletableFuture<>());
    Thread.currentThread().interrupt();
    assertThatThrownBy(bootstrap::bootstrap)
        .isInstanceOf(StartException.class)
        .hasMessageContaining("interrupted");
    assertThat(Thread.interrupted()).isTrue();
  }
}
