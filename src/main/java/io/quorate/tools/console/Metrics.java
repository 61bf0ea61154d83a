package io.quorate.tools.console;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the console needs from one page of a member's metrics, by the names that etcd and Quorate
 * share. An unknown number is NaN.
 */
final class Metrics {
  static final String HEAP = "go_memstats_heap_alloc_bytes";
  static final String HEAP_MAX = "jvm_memory_max_bytes";
  static final String RESIDENT = "process_resident_memory_bytes";
  static final String QUOTA = "etcd_server_quota_backend_bytes";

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
  private static final Pattern SAMPLE = Pattern.compile("(\\w+)(\\{.*})? (\\S+)");

  private final long nanos;
  private final Map<String, Double> sums = new HashMap<>();
  private final Map<String, NavigableMap<Double, Double>> histograms = new HashMap<>();
  private final Map<String, String> infos = new HashMap<>();

  /** Parses a page that was read at the time {@code nanos}, and skips malformed lines. */
  Metrics(String page, long nanos) {
    this.nanos = nanos;
    page.lines().map(SAMPLE::matcher).filter(Matcher::matches).forEach(this::add);
  }

  private void add(Matcher sample) {
    String labels = sample.group(2) == null ? "" : sample.group(2);
    String name = sample.group(1) + kind(labels);
    double value = number(sample.group(3));
    if (LATENCIES.containsValue(name)) {
      histograms
          .computeIfAbsent(name, same -> new TreeMap<>())
          .merge(number(label(labels, "le")), value, Double::sum);
    } else if (name.equals("quorate_version")) {
      infos.put(name, label(labels, "version"));
    } else if (name.equals("etcd_server_id")) {
      infos.put(name, label(labels, "server_id"));
    } else if (!name.endsWith("_bucket")) {
      sums.merge(name, value, Double::sum);
    }
  }

  /** Tells the calls that read keys from those that may write them. */
  private static String kind(String labels) {
    return switch (label(labels, "grpc_method")) {
      case "Range", "RangeStream" -> ":read";
      case "Put", "DeleteRange", "Txn" -> ":write";
      default -> "";
    };
  }

  private static String label(String labels, String name) {
    int at = Math.max(labels.indexOf("{" + name + "=\""), labels.indexOf("," + name + "=\""));
    int begin = at + name.length() + 3;
    int end = at < 0 ? -1 : labels.indexOf('"', begin);
    return end < 0 ? "" : labels.substring(begin, end);
  }

  private static double number(String text) {
    try {
      return Double.parseDouble(text.replace("Inf", "Infinity"));
    } catch (NumberFormatException e) {
      return Double.NaN;
    }
  }

  double value(String name) {
    return sums.getOrDefault(name, Double.NaN);
  }

  /** The version of Quorate; empty for etcd. */
  Optional<String> quorateVersion() {
    return Optional.ofNullable(infos.get("quorate_version"));
  }

  boolean isOf(long member) {
    return Long.toHexString(member).equals(infos.get("etcd_server_id"));
  }

  /** Whether the member measures calls, as with {@code --metrics=extensive}. */
  boolean hasCallLatencies() {
    return histograms.keySet().stream().anyMatch(name -> name.startsWith("grpc_"));
  }

  /** The rates and latencies since an earlier page of the same member. */
  Map<String, Double> since(Metrics earlier) {
    Map<String, Double> point = new HashMap<>();
    double seconds = (nanos - earlier.nanos) / 1e9;
    RATES.forEach(
        (series, name) -> {
          // A counter that has fallen is that of a restarted member.
          double growth = value(name) - earlier.value(name);
          point.put(series, growth < 0 ? Double.NaN : growth / seconds);
        });
    LATENCIES.forEach(
        (series, name) -> point.put(series, 1000 * quantile(earlier.buckets(name), buckets(name))));
    return point;
  }

  private NavigableMap<Double, Double> buckets(String name) {
    return histograms.getOrDefault(name, new TreeMap<>());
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
