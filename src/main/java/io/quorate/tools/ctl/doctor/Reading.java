package io.quorate.tools.ctl.doctor;

import io.quorate.proto.etcd.StatusResponse;
import io.quorate.tools.cli.MigrationFence;
import io.quorate.tools.ctl.session.MemberMetrics;
import io.quorate.tools.ctl.session.MemberMetrics.Sample;
import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.regex.Pattern;

/**
 * An endpoint at one moment. Either source may be missing: a Unix socket has no metrics, and the
 * status needs a login, which needs a majority. An unknown number is NaN.
 */
record Reading(Observation<StatusResponse> status, Observation<Scrape> scrape) {
  private static final MemberMetrics NONE = new MemberMetrics("");

  /** How a channel says that a server has rejected the client's certificate, or wants one. */
  private static final Pattern REJECTED =
      Pattern.compile("TLS handshake failed: it (requires a|does not accept the) client cert");

  /**
   * A page of metrics. Times are milliseconds since 1970.
   *
   * @param sentMillis the time on this machine before the request
   * @param receivedMillis the time on this machine after the response
   * @param dateMillis the {@code Date} header; 0 if there is none
   */
  record Scrape(
      String text, MemberMetrics metrics, long sentMillis, long receivedMillis, long dateMillis) {}

  /** The id of the member in hexadecimal; empty if no member has responded. */
  Optional<String> id() {
    return status
        .value()
        .map(known -> Long.toHexString(known.getHeader().getMemberId()))
        .or(() -> scrape.value().flatMap(page -> page.metrics().memberId()));
  }

  /** The metrics, unless a proxy has returned its own or those of another member. */
  Optional<Scrape> ownScrape() {
    return scrape
        .value()
        .filter(page -> id().isPresent() && page.metrics().memberId().equals(id()));
  }

  MemberMetrics metrics() {
    return ownScrape().map(Scrape::metrics).orElse(NONE);
  }

  double value(String metric) {
    return metrics().value(metric);
  }

  List<Sample> samples(String metric) {
    return metrics().samples(metric);
  }

  private double either(ToDoubleFunction<StatusResponse> field, String metric) {
    return status.value().map(field::applyAsDouble).orElseGet(() -> value(metric));
  }

  /** Whether the member runs, but rejects the doctor's login or certificate. */
  boolean isDenied() {
    return status instanceof Observation.Denied<?> || REJECTED.matcher(status.reason()).find();
  }

  boolean hasLeader() {
    return either(known -> known.getLeader() == 0 ? 0 : 1, "etcd_server_has_leader") > 0;
  }

  boolean isLeader() {
    return either(
            known -> known.getLeader() == known.getHeader().getMemberId() ? 1 : 0,
            "etcd_server_is_leader")
        > 0;
  }

  boolean isLearner() {
    return either(known -> known.getIsLearner() ? 1 : 0, "etcd_server_is_learner") > 0;
  }

  boolean isReplica() {
    return isLearner() && value("quorate_read_replica") > 0;
  }

  boolean isQuarantined() {
    return value("quorate_quarantined") > 0;
  }

  double committed() {
    return either(StatusResponse::getRaftIndex, "etcd_server_proposals_committed_total");
  }

  double applied() {
    return either(StatusResponse::getRaftAppliedIndex, "etcd_server_proposals_applied_total");
  }

  double fileBytes() {
    return either(StatusResponse::getDbSize, "etcd_mvcc_db_total_size_in_bytes");
  }

  double usedBytes() {
    return either(StatusResponse::getDbSizeInUse, "etcd_mvcc_db_total_size_in_use_in_bytes");
  }

  /** The quota; NaN if there is none. The status of etcd 3.5 does not have it. */
  double quotaBytes() {
    double metric = value("etcd_server_quota_backend_bytes");
    double quota = metric > 0 ? metric : status.value().map(s -> s.getDbSizeQuota()).orElse(0L);
    return quota > 0 ? quota : Double.NaN;
  }

  /** Whether the cluster has an alarm, such as {@code NOSPACE}. */
  boolean hasAlarm(String type) {
    return hasAlarm(type, false);
  }

  /** Whether the cluster is the source of a migration, which has stopped its writes. */
  boolean isFenced() {
    return hasAlarm("CORRUPT", true);
  }

  private boolean hasAlarm(String type, boolean ofFence) {
    long fence = MigrationFence.MEMBER_ID;
    return status.value().stream()
            .flatMap(known -> known.getErrorsList().stream())
            .filter(error -> error.contains("memberID:" + fence + " ") == ofFence)
            .anyMatch(error -> error.contains("alarm:" + type))
        || samples("etcd_debugging_server_alarms").stream()
            .filter(alarm -> alarm.label("server_id").equals(Long.toHexString(fence)) == ofFence)
            .anyMatch(alarm -> alarm.value() > 0 && alarm.label("alarm_type").equals(type));
  }

  /** Whether the metrics show that the member is etcd. */
  boolean isEtcd() {
    return ownScrape().isPresent() && metrics().quorateVersion().isEmpty();
  }

  /** The program and its version. Quorate's status has that of etcd's API. */
  Optional<String> version() {
    return metrics()
        .quorateVersion()
        .map(version -> "Quorate " + version)
        .or(() -> metrics().info("etcd_server_version", "server_version").map(v -> "etcd " + v));
  }

  double uptimeSeconds() {
    double own = value("quorate_time_seconds");
    double now = own > 0 ? own : ownScrape().map(page -> page.receivedMillis() / 1e3).orElse(0.0);
    return Math.max(0, now - value("process_start_time_seconds"));
  }
}
