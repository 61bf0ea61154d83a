package io.quorate.server.ops.http;

import io.quorate.platform.metrics.Histogram;
import io.quorate.platform.metrics.MetricsSource;
import io.quorate.platform.metrics.MetricsText;
import java.lang.management.ManagementFactory;
import java.util.List;

/**
 * The metrics of etcd's internals and of Go that dashboards and agents ask for. They show the JVM's
 * counterpart where there is one, and are constant otherwise.
 */
final class CompatibilityMetrics implements MetricsSource {
  private static final String CONSTANT = "A constant, for dashboards and agents of etcd.";
  private static final Histogram DURATIONS = Histogram.exponential(0.001, 14);

  private static final List<String> GAUGES =
      List.of(
          "etcd_debugging_mvcc_pending_events_total",
          "etcd_debugging_store_watchers",
          "etcd_grpc_proxy_cache_hits_total",
          "etcd_grpc_proxy_cache_keys_total",
          "etcd_grpc_proxy_cache_misses_total",
          "etcd_grpc_proxy_watchers_coalescing_total",
          "go_memstats_buck_hash_sys_bytes",
          "go_memstats_gc_sys_bytes",
          "go_memstats_heap_objects",
          "go_memstats_heap_released_bytes",
          "go_memstats_last_gc_time_seconds",
          "go_memstats_mcache_inuse_bytes",
          "go_memstats_mcache_sys_bytes",
          "go_memstats_mspan_inuse_bytes",
          "go_memstats_mspan_sys_bytes",
          "go_memstats_next_gc_bytes",
          "go_memstats_other_sys_bytes",
          "go_memstats_stack_inuse_bytes",
          "go_memstats_stack_sys_bytes");

  private static final List<String> COUNTERS =
      List.of(
          "etcd_debugging_store_expires_total",
          "etcd_debugging_store_watch_requests_total",
          "etcd_grpc_proxy_events_coalescing_total",
          "go_memstats_alloc_bytes_total",
          "go_memstats_frees_total",
          "go_memstats_mallocs_total");

  private static final List<String> HISTOGRAMS =
      List.of(
          "etcd_debugging_snap_save_marshalling_duration_seconds",
          "etcd_debugging_snap_save_total_duration_seconds",
          "etcd_snap_db_fsync_duration_seconds",
          "etcd_snap_fsync_duration_seconds");

  @Override
  public void writeTo(MetricsText page) {
    GAUGES.forEach(name -> page.gauge(name, CONSTANT, 0));
    COUNTERS.forEach(name -> page.counter(name, CONSTANT, 0));
    HISTOGRAMS.forEach(name -> page.histogram(name, CONSTANT, DURATIONS));
    page.histogram(
            "etcd_debugging_mvcc_index_compaction_pause_duration_milliseconds",
            CONSTANT,
            Histogram.exponentialMillis(0.5, 14))
        .histogram(
            "etcd_snap_db_save_total_duration_seconds", CONSTANT, Histogram.exponential(0.1, 10));
    page.family("etcd_debugging_store_reads_total", MetricsText.Type.COUNTER, CONSTANT)
        .sample(MetricsText.labels("action", "get"), 0)
        .family("etcd_debugging_store_writes_total", MetricsText.Type.COUNTER, CONSTANT)
        .sample(MetricsText.labels("action", "set"), 0)
        .family("etcd_server_client_requests_total", MetricsText.Type.COUNTER, CONSTANT)
        .sample(MetricsText.labels("client_api_version", "unknown", "type", "unary"), 0)
        .family("etcd_server_apply_duration_seconds", MetricsText.Type.HISTOGRAM, CONSTANT)
        .samples(
            MetricsText.labels("op", "Put", "success", "true", "version", "v3"),
            Histogram.exponential(0.0001, 20))
        .family("go_gc_duration_seconds", MetricsText.Type.SUMMARY, CONSTANT)
        .sample(MetricsText.labels("quantile", "1"), 0)
        .samplesOfNanos("", 0, 0);
    writeRuntime(page);
  }

  private static void writeRuntime(MetricsText page) {
    String java = "java" + Runtime.version().feature();
    page.family("etcd_server_go_version", MetricsText.Type.GAUGE, "The Java version.")
        .sample(MetricsText.labels("server_go_version", java), 1)
        .family("go_info", MetricsText.Type.GAUGE, "The Java version.")
        .sample(MetricsText.labels("version", java), 1);
    int threads = ManagementFactory.getThreadMXBean().getThreadCount();
    long committed = Runtime.getRuntime().totalMemory();
    long used = JvmMetrics.usedBytes(committed);
    page.gauge("go_goroutines", "Threads of the JVM.", threads)
        .gauge("go_threads", "Threads of the JVM.", threads)
        .gauge("go_memstats_alloc_bytes", "Heap in use.", used)
        .gauge("go_memstats_heap_alloc_bytes", "Heap in use.", used)
        .gauge("go_memstats_heap_inuse_bytes", "Heap in use.", used)
        .gauge("go_memstats_heap_idle_bytes", "Heap that is not in use.", committed - used)
        .gauge("go_memstats_heap_sys_bytes", "The size of the heap.", committed)
        .gauge("go_memstats_sys_bytes", "The size of the heap.", committed);
  }
}
