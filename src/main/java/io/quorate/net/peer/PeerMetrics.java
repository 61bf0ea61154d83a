package io.quorate.net.peer;

import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/**
 * The metrics of the traffic between this member and its peers, under etcd's names. Disconnected
 * members are removed, so there are never more peers than members. Thread-safe.
 */
public final class PeerMetrics implements MetricsSource {
  private final String local;
  private final Map<Long, PeerTraffic> peers = new ConcurrentSkipListMap<>();

  PeerMetrics(long memberId) {
    this.local = Long.toHexString(memberId);
  }

  /** The counters for {@code member}; looked up once for each connection. */
  PeerTraffic of(long member) {
    return peers.computeIfAbsent(member, id -> new PeerTraffic());
  }

  void forget(long member) {
    peers.remove(member);
  }

  @Override
  public void writeTo(MetricsText page) {
    String sent = "etcd_network_peer_sent_bytes_total";
    write(page, sent, "Bytes sent to members.", "To", peer -> peer.sentBytes);
    String received = "etcd_network_peer_received_bytes_total";
    write(page, received, "Bytes received from members.", "From", peer -> peer.receivedBytes);
    write(
        page,
        "etcd_network_peer_sent_failures_total",
        "Messages that could not be sent.",
        "To",
        peer -> peer.sentFailures);
    write(
        page,
        "etcd_network_peer_received_failures_total",
        "Peer connections that failed.",
        "From",
        peer -> peer.receivedFailures);
    page.family(
        "etcd_network_active_peers",
        MetricsText.Type.GAUGE,
        "Whether the link to a member is open.");
    peers.forEach((id, peer) -> page.sample(pair(id), peer.isOpen() ? 1 : 0));
    page.family(
        "quorate_peer_url_unreachable",
        MetricsText.Type.GAUGE,
        "Whether a member is reached only through connections that it dials.");
    peers.forEach((id, peer) -> page.sample(pair(id), peer.usesCallback() ? 1 : 0));
    page.family(
        "etcd_network_disconnected_peers_total", MetricsText.Type.COUNTER, "Peer disconnections.");
    peers.forEach((id, peer) -> page.sample(pair(id), peer.disconnects.sum()));
    page.family(
        "etcd_network_peer_round_trip_time_seconds",
        MetricsText.Type.HISTOGRAM,
        "Round-trip time of heartbeats sent by this leader.");
    peers.forEach((id, peer) -> page.samples(label("To", id), peer.roundTrip));
    writeSnapshots(page, "send", "To", peer -> peer.sending);
    writeSnapshots(page, "receive", "From", peer -> peer.receiving);
  }

  private void write(
      MetricsText page,
      String name,
      String help,
      String label,
      Function<PeerTraffic, LongAdder> counter) {
    page.family(name, MetricsText.Type.COUNTER, help);
    peers.forEach((id, peer) -> page.sample(label(label, id), counter.apply(peer).sum()));
  }

  private void writeSnapshots(
      MetricsText page,
      String verb,
      String label,
      Function<PeerTraffic, PeerTraffic.SnapshotCounters> transfers) {
    String prefix = "etcd_network_snapshot_" + verb;
    write(
        page,
        prefix + "_success",
        "Snapshots transferred successfully.",
        label,
        peer -> transfers.apply(peer).arrived);
    write(
        page,
        prefix + "_failures",
        "Snapshot transfers that failed.",
        label,
        peer -> transfers.apply(peer).failed);
    page.family(
        prefix + "_inflights_total", MetricsText.Type.GAUGE, "Snapshot transfers in progress.");
    peers.forEach(
        (id, peer) -> page.sample(label(label, id), transfers.apply(peer).inFlight.get()));
    page.family(
        prefix + "_total_duration_seconds",
        MetricsText.Type.HISTOGRAM,
        "Duration of snapshot transfers.");
    peers.forEach((id, peer) -> page.samples(label(label, id), transfers.apply(peer).duration));
  }

  private String pair(long remote) {
    return MetricsText.labels("Local", local, "Remote", Long.toHexString(remote));
  }

  private static String label(String name, long member) {
    return MetricsText.labels(name, Long.toHexString(member));
  }
}
