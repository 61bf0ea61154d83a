package io.quorate.tools.console;

import io.quorate.tools.ctl.session.MemberMetrics;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * What the console needs from one page of a member's metrics, by the names that etcd and Quorate
 * share. An unknown number is NaN.
 */
final class Metrics {
  static final String HEAP = "go_memstats_heap_alloc_bytes";
  static final String HEAP_MAX = "jvm_memory_max_bytes";
  static final String RESIDENT = "process_resident_memory_bytes";
  static final String QUOTA = "etcd_server_quota_backend_bytes";
  static final String FILE = "quorate_store_file_bytes";

  /** The series and the metrics that they come from, after {@link #kind}. */
  private static final Map<String, String> RATES =
      Map.of(
          "reads", "grpc_server_handled_total:read",
          "writes", "grpc_server_handled_total:write",
          "proposals", "etcd_server_proposals_committed_total",
          "receivedBytes", "etcd_network_client_grpc_received_bytes_total",
          "sentBytes", "etcd_network_client_grpc_sent_bytes_total");

  private static final Map<String, String> LATENCIES =
      Map.of(
          "readMillis", "grpc_server_handling_seconds_bucket:read",
          "writeMillis", "grpc_server_handling_seconds_bucket:write",
          "fsyncMillis", "etcd_disk_wal_fsync_duration_seconds_bucket",
          "commitMillis", "etcd_disk_backend_commit_duration_seconds_bucket");

  private static final double QUANTILE = 0.99;

  private final long nanos;
  private final MemberMetrics page;

  /** Parses a page that was read at the time {@code nanos}. */
  Metrics(String page, long nanos) {
    this.nanos = nanos;
    this.page = new MemberMetrics(page);
  }

  /** The samples of a metric, or with {@code :read} or {@code :write} those of such calls. */
  private Stream<MemberMetrics.Sample> samples(String name) {
    String metric = name.split(":", 2)[0];
    return page.samples(metric).stream().filter(sample -> name.equals(metric + kind(sample)));
  }

  /** Tells the calls that read keys from those that may write them. */
  private static String kind(MemberMetrics.Sample sample) {
    return switch (sample.label("grpc_method")) {
      case "Range", "RangeStream" -> ":read";
      case "Put", "DeleteRange", "Txn" -> ":write";
      default -> "";
    };
  }

  double value(String name) {
    return samples(name).map(MemberMetrics.Sample::value).reduce(Double::sum).orElse(Double.NaN);
  }

  /** The version of Quorate; empty for etcd. */
  Optional<String> quorateVersion() {
    return page.quorateVersion();
  }

  boolean isOf(long member) {
    return page.memberId().equals(Optional.of(Long.toHexString(member)));
  }

  /** Whether the member measures calls, as with {@code --metrics=extensive}. */
  boolean hasCallLatencies() {
    return LATENCIES.values().stream()
        .anyMatch(name -> name.startsWith("grpc_") && !buckets(name).isEmpty());
  }

  /** The rates and latencies since an earlier page of the same member. */
  Map<String, Double> since(Metrics earlier) {
    Map<String, Double> point = new HashMap<>();
    double seconds = (nanos - earlier.nanos) / 1e9;
    RATES.forEach((series, name) -> {
      // A counter that has fallen is that of a restarted member.
      double growth = value(name) - earlier.value(name);
      point.put(series, growth < 0 ? Double.NaN : growth / seconds);
    });
    LATENCIES.forEach(
        (series, name) -> point.put(series, 1000 * quantile(earlier.buckets(name), buckets(name))));
    return point;
  }

  private NavigableMap<Double, Double> buckets(String name) {
    NavigableMap<Double, Double> buckets = new TreeMap<>();
    samples(name).forEach(bucket -> buckets.merge(bucket.bound(), bucket.value(), Double::sum));
    return buckets;
  }

  /** Interpolates within a bucket, as Prometheus does. */
  private static double quantile(Map<Double, Double> before, NavigableMap<Double, Double> after) {
    if (after.isEmpty() || !after.keySet().equals(before.keySet())) {
      return Double.NaN;
    }
    double rank =
        QUANTILE * (after.lastEntry().getValue() - before.getOrDefault(after.lastKey(), 0.0));
    double lower = 0;
    double below = 0;
    for (Map.Entry<Double, Double> bucket : after.entrySet()) {
      double upper = bucket.getKey();
      double count = bucket.getValue() - before.getOrDefault(upper, 0.0);
      if (rank > 0 && count >= rank) {
        double share = (rank - below) / (count - below);
        return Double.isInfinite(upper) ? lower : lower + (upper - lower) * share;
      }
      lower = upper;
      below = count;
    }
    return Double.NaN;
  }
}
