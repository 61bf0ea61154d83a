package io.quorate.node;

import static io.quorate.node.NodeMetricsTest.of;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.platform.metrics.MetricsSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializationExtension$;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what a member sends over real connections. It is the only voter, so it always leads. */
@Tag("slow")
class PeerSocketsTest extends SocketCluster {
  private static final int PREFACE_BYTES = 34;

  @Test
  void sendsValuesLargerThanAFrameInASnapshot() {
    bootstrap(1);
    for (int i = 0; i < 4; i++) {
      put(leader(), "large" + i, "v".repeat(3 << 19));
    }
    Node added = grow(2, true);
    assertThat(keys(added)).hasSize(4);
    assertThat(hash(added)).isEqualTo(hash(leader()));
  }

  /** A proxy of etcd's tests accepts only 16 connections while its member does not listen. */
  @Test
  void aLeaderOpensOnlyRaftConnectionsToAMemberThatHasYetToStart() throws IOException {
    bootstrap(1);
    put(leader(), "a", "1");
    ClusterMember added = declare(9, true);
    try (ServerSocket proxy = new ServerSocket(portOf(9), 8, InetAddress.getLoopbackAddress())) {
      proxy.setSoTimeout((int) WaitLimit.MAX.toMillis());
      join(leader().cluster().changes().add(added));
      try (Socket first = proxy.accept();
          Socket second = proxy.accept()) {
        // The preface of any other connection has another type, or names no member.
        assertThat(second.getInputStream().readNBytes(PREFACE_BYTES))
            .isEqualTo(first.getInputStream().readNBytes(PREFACE_BYTES));
      }
    }
  }

  @Test
  void replicatesWithoutStartingPekkoSerialization() {
    bootstrap(1);
    Node added = grow(2, true);
    put(leader(), "k", "v");
    assertThat(keys(added)).hasSize(1);
    assertThat(nodes.values())
        .noneMatch(node ->
            Adapter.toClassic(node.threads().system())
                .hasExtension(SerializationExtension$.MODULE$));
  }

  @Test
  void countsTrafficBetweenMembers() {
    bootstrap(1);
    grow(2, true);
    Node leader = leader();
    put(leader, "k", "v");
    Node follower = follower();
    String to = "{To=\"" + Long.toHexString(follower.memberId()) + "\"}";
    String from = "{From=\"" + Long.toHexString(leader.memberId()) + "\"}";
    MetricsSource atLeader = leader.cluster().peerMetrics();
    MetricsSource atFollower = follower.cluster().peerMetrics();
    await(() -> of(atLeader, "etcd_network_peer_round_trip_time_seconds_count" + to) > 0);
    assertThat(of(atLeader, "etcd_network_peer_sent_bytes_total" + to)).isGreaterThan(10);
    assertThat(of(atFollower, "etcd_network_peer_received_bytes_total" + from)).isGreaterThan(10);
    String link =
        String.format("{Local=\"%x\",Remote=\"%x\"}", leader.memberId(), follower.memberId());
    assertThat(of(atLeader, "etcd_network_active_peers" + link)).isEqualTo(1);
    String failures = "etcd_network_peer_sent_failures_total" + to;
    String disconnections = "etcd_network_disconnected_peers_total" + link;
    // Messages also fail before the follower has started.
    double failuresBefore = of(atLeader, failures);
    stop(follower.memberId());
    await(() -> of(atLeader, failures) > failuresBefore);
    await(() -> of(atLeader, disconnections) == 1);
    assertThat(of(atLeader, "etcd_network_active_peers" + link)).isZero();
  }
}
