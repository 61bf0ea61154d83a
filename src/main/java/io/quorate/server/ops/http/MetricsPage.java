package io.quorate.server.ops.http;

import io.quorate.core.raft.RoleKind;
import io.quorate.core.statemachine.Alarm;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.watch.WatchStats;
import io.quorate.node.Node;
import io.quorate.node.fleet.FleetView;
import io.quorate.node.raft.RaftStatus;
import io.quorate.node.watch.WatchActor;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import io.quorate.platform.metrics.ProcessMetrics;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;

/**
 * Renders the response of {@code /metrics}: the counters of all components, and gauges computed at
 * each request, with etcd's names. Thread-safe.
 */
final class MetricsPage {
  /** The time-out for the statistics of watches; without them the page omits their metrics. */
  private static final Duration WATCH_STATS_TIMEOUT = Duration.ofSeconds(1);

  /** Status codes that this page never sends; etcd exports a zero for them. */
  private static final List<String> OTHER_CODES = List.of("500", "503");

  private final Node node;
  private final Supplier<FleetView> fleet;
  private final EtcdHttp.Versions versions;
  private final List<MetricsSource> counted;
  private final LongAdder answers = new LongAdder();
  private final AtomicInteger inFlight = new AtomicInteger();

  /**
   * The metrics of one member.
   *
   * @param counted the metrics of HTTP and gRPC
   */
  MetricsPage(
      Node node,
      Supplier<FleetView> fleet,
      EtcdHttp.Versions versions,
      List<MetricsSource> counted) {
    this.node = node;
    this.fleet = fleet;
    this.versions = versions;
    this.counted = List.copyOf(counted);
  }

  /** Completes with the current page. */
  CompletionStage<String> render() {
    inFlight.incrementAndGet();
    return AskPattern.ask(
            node.watches(),
            WatchActor.GetStats::new,
            WATCH_STATS_TIMEOUT,
            node.threads().system().scheduler())
        .handle((stats, late) -> late == null ? render(stats) : render(null))
        .whenComplete((page, failure) -> {
          inFlight.decrementAndGet();
          answers.increment();
        });
  }

  private String render(@Nullable WatchStats watches) {
    MetricsText page = new MetricsText();
    writeServer(page);
    writeStore(page);
    if (watches != null) {
      writeWatches(page, watches);
    }
    node.metricsSources().forEach(source -> source.writeTo(page));
    counted.forEach(source -> source.writeTo(page));
    new ProcessMetrics().writeTo(page);
    new JvmMetrics().writeTo(page);
    new CompatibilityMetrics().writeTo(page);
    writeOwn(page);
    return page.toString();
  }

  private void writeServer(MetricsText page) {
    RaftStatus raft = node.state().status();
    boolean leads = raft.role() == RoleKind.LEADER;
    String etcd = versions.etcd();
    writeInfo(
        page,
        "etcd_server_version",
        "The etcd version that this member reports.",
        "server_version",
        etcd);
    writeInfo(
        page,
        "etcd_cluster_version",
        "The cluster version.",
        "cluster_version",
        node.state().summary().versions().current().toString());
    writeInfo(page, "etcd_server_id", "The ID of this member.", "server_id", hex(node.memberId()));
    page.gauge("etcd_server_has_leader", "Whether a leader exists.", node.hasLeader() ? 1 : 0)
        .gauge("etcd_server_is_leader", "Whether this member is the leader.", leads ? 1 : 0)
        .gauge(
            "etcd_server_is_learner",
            "Whether this member is a learner.",
            node.state().isLearner() ? 1 : 0)
        .gauge(
            "etcd_server_proposals_committed_total", "The highest committed index.", raft.commit())
        .gauge(
            "etcd_server_proposals_applied_total",
            "The highest applied index.",
            node.state().summary().appliedIndex())
        .gauge("etcd_server_quota_backend_bytes", "The quota in bytes.", node.quotaBytes());
    page.family("etcd_network_known_peers", MetricsText.Type.GAUGE, "The known members.");
    for (ClusterMember member : node.state().summary().members()) {
      String peers = MetricsText.labels("Local", hex(node.memberId()), "Remote", hex(member.id()));
      page.sample(peers, 1);
    }
    page.family("etcd_debugging_server_alarms", MetricsText.Type.GAUGE, "Active alarms.");
    for (Alarm alarm : node.state().summary().alarms()) {
      page.sample(
          MetricsText.labels("alarm_type", alarm.type().name(), "server_id", hex(alarm.member())),
          1);
    }
  }

  private void writeStore(MetricsText page) {
    long inUse = node.state().summary().countedBytes();
    long file = node.maintenance().fileBytes();
    page.gauge("quorate_store_file_bytes", "Size of the store file in bytes.", file)
        .gauge(
            "etcd_mvcc_db_total_size_in_bytes",
            "Size of the store file in bytes, or the size in use if that is larger.",
            Math.max(file, inUse))
        .gauge(
            "etcd_mvcc_db_total_size_in_use_in_bytes", "Bytes that count towards the quota.", inUse)
        .gauge(
            "etcd_mvcc_db_open_read_transactions",
            "Open read transactions of the store.",
            node.maintenance().openReads())
        .gauge("etcd_debugging_mvcc_current_revision", "The current revision.", node.revision())
        .gauge(
            "etcd_debugging_auth_revision",
            "The current auth revision.",
            node.state().auth().revision())
        .gauge(
            "etcd_debugging_mvcc_compact_revision",
            "The last compacted revision.",
            node.store().compacted())
        .family("etcd_debugging_mvcc_keys_total", MetricsText.Type.GAUGE, "Keys that exist.");
    node.store().keyCount().ifPresent(keys -> page.sample("", keys));
  }

  private static void writeWatches(MetricsText page, WatchStats watches) {
    page.gauge("etcd_debugging_mvcc_watch_stream_total", "Watch streams.", watches.streams())
        .gauge("etcd_debugging_mvcc_watcher_total", "Watches.", watches.watchers())
        .gauge("etcd_debugging_mvcc_slow_watcher_total", "Slow watchers.", watches.slow())
        .counter("etcd_debugging_mvcc_events_total", "Events sent to watchers.", watches.events());
  }

  private void writeOwn(MetricsText page) {
    page.family(
        "promhttp_metric_handler_requests_total",
        MetricsText.Type.COUNTER,
        "Scrapes by HTTP status code.");
    page.sample(MetricsText.labels("code", "200"), answers.sum());
    OTHER_CODES.forEach(code -> page.sample(MetricsText.labels("code", code), 0));
    page.gauge(
        "promhttp_metric_handler_requests_in_flight", "Scrapes in progress.", inFlight.get());
    FleetView members = fleet.get();
    page.gauge("quorate_fleet_members", "Members in the fleet of this member.", members.size())
        .gauge(
            "quorate_fleet_unreachable",
            "Unreachable members in the fleet.",
            members.unreachable());
    page.gauge("quorate_leader_priority", "The priority as a leader.", node.leaderPriority())
        .gauge(
            "quorate_read_replica",
            "Whether this member is a read replica.",
            node.readiness().isReadReplica() ? 1 : 0);
    writeInfo(page, "quorate_version", "The Quorate version.", "version", versions.quorate());
  }

  private static void writeInfo(
      MetricsText page, String name, String help, String label, String value) {
    page.family(name, MetricsText.Type.GAUGE, help).sample(MetricsText.labels(label, value), 1);
  }

  private static String hex(long id) {
    return Long.toHexString(id);
  }
}
