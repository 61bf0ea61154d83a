package io.quorate.net.peer;

import static io.quorate.testkit.MetricsPages.page;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.platform.metrics.MetricsText;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;

/** Tests the metrics of peer connections. */
class PeerMetricsTest extends PeerFixture {
  @Test
  void measuresAHeartbeatOnceUntilItIsAnswered() {
    PeerTraffic traffic = new PeerTraffic();
    traffic.heartbeatAnswered(5);
    assertThat(traffic.roundTrip.count()).isZero();
    traffic.heartbeatSent(1_000_000);
    traffic.heartbeatSent(900_000_000);
    traffic.heartbeatAnswered(3_000_000);
    traffic.heartbeatAnswered(950_000_000);
    MetricsText page = new MetricsText();
    page.histogram("h", "H.", traffic.roundTrip);
    assertThat(page.toString()).contains("h_sum 0.002\n", "h_count 1\n");
  }

  @Test
  void aClosedConnectionEndsTheMeasurement() {
    PeerTraffic traffic = new PeerTraffic();
    traffic.opened(false);
    traffic.heartbeatSent(1);
    traffic.closed();
    traffic.opened(false);
    traffic.heartbeatAnswered(1_000_000_000);
    assertThat(traffic.roundTrip.count()).isZero();
    assertThat(traffic.disconnects.sum()).isEqualTo(1);
  }

  @Test
  void removesTheMetricsOfADisconnectedPeer() {
    PeerMetrics metrics = new PeerMetrics(1);
    metrics.of(0xab).sentBytes.add(7);
    assertThat(page(metrics)).contains("etcd_network_peer_sent_bytes_total{To=\"ab\"} 7\n");
    metrics.forget(0xab);
    assertThat(page(metrics)).doesNotContain("\"ab\"");
  }

  @Test
  void countsSnapshotsAtBothEnds() {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2)) {
      a.connect(b);
      b.receive =
          transfer ->
              transfer.chunks().runWith(Sink.ignore(), system).thenApply(done -> Bytes.EMPTY);
      Bytes chunk = Bytes.wrap(new byte[10_000]);
      a.links.transfer(2, Bytes.EMPTY, Source.repeat(chunk).take(3)).toCompletableFuture().join();
      b.receive = transfer -> CompletableFuture.failedFuture(new IllegalStateException("no"));
      CompletableFuture<Throwable> failed = new CompletableFuture<>();
      a.links
          .transfer(2, Bytes.EMPTY, Source.single(chunk))
          .whenComplete((verdict, failure) -> failed.complete(failure));
      assertThat(failed.join()).isInstanceOf(LinkException.class);
      await()
          .untilAsserted(() -> {
            assertThat(page(a.links.metrics()))
                .contains(
                    "etcd_network_snapshot_send_success{To=\"2\"} 1\n",
                    "etcd_network_snapshot_send_failures{To=\"2\"} 1\n",
                    "etcd_network_snapshot_send_inflights_total{To=\"2\"} 0\n",
                    "etcd_network_snapshot_send_total_duration_seconds_count{To=\"2\"} 2\n");
            assertThat(page(b.links.metrics()))
                .contains(
                    "etcd_network_snapshot_receive_success{From=\"1\"} 1\n",
                    "etcd_network_snapshot_receive_failures{From=\"1\"} 1\n",
                    "etcd_network_snapshot_receive_inflights_total{From=\"1\"} 0\n");
          });
      assertThat(b.links.metrics().of(1).receivedBytes.sum()).isGreaterThan(30_000);
      assertThat(a.links.metrics().of(2).sentBytes.sum()).isGreaterThanOrEqualTo(30_000);
    }
  }
}
