package io.quorate.tools.ctl.doctor;

import static io.quorate.tools.ctl.doctor.Diagnosis.size;
import static io.quorate.tools.ctl.doctor.Diagnosis.span;

import io.quorate.base.GoText;
import io.quorate.tools.ctl.doctor.Roster.Up;
import io.quorate.tools.ctl.session.MemberMetrics.Sample;
import java.util.List;

/** The store, the disk and the memory of one member. The limits are those of the alerts. */
record MemberChecks(Up member, Findings findings) {
  private static final double QUOTA_SHARE_MAX = 0.8;
  private static final double FLOOD_SECONDS_MAX = 7 * 24 * 3600;
  private static final double HEAP_SHARE_MAX = 0.85;

  /**
   * The live heap includes garbage until the collector has marked it, so one reading may mislead.
   */
  private static final double HEAP_SHARE_CERTAIN = 0.9;

  private static final double BUDGET_SHARE_MAX = 0.95;
  private static final double SLOW_SYNC_SECONDS = 0.256;
  private static final double SLOW_SYNC_SHARE_MAX = 0.01;
  private static final int SLOW_SYNCS_MIN = 2;

  /** This many fast syncs between the readings show that the disk has recovered. */
  private static final int FAST_SYNCS_MIN = 10;

  private static final String SYNCS = "etcd_disk_wal_fsync_duration_seconds";

  /** The budgets that stay full until clients release something. */
  private static final List<String> LONG_LIVED = List.of("watches", "leases", "users");

  private static final String MAKE_ROOM =
      "Resolve the lack of quota or disk space that is listed below, if it remains.";
  private static final String REPAIR =
      "Save a snapshot first. Then stop, verify and repair one member at a time.";

  void run() {
    checkAlarms();
    checkQuota();
    if (member.last().ownScrape().isEmpty()) {
      String why = member.last().scrape().reason();
      findings.skip(
          "disk, memory, clock and settings of " + member.name(),
          "no metrics: " + (why.isEmpty() ? "those at its endpoint are not its own" : why));
      return;
    }
    member.last().samples("quorate_flood_bytes").forEach(this::checkFlood);
    checkSyncs();
    checkDamage();
    checkFreeSpace();
    checkHeap();
    checkRefusals();
    checkCounter(
        Fault.INTERNAL_ERRORS,
        "quorate_internal_errors_total",
        "met # internal errors while serving clients",
        "Report a bug, with the stack trace from its log.");
    checkCounter(
        Fault.AUDIT_LINES_DROPPED,
        "quorate_audit_dropped_lines_total",
        "dropped # lines of its audit log",
        "Check that the disk of the audit log has space and keeps up.");
  }

  /** Whether the member has a metric; if not, the check is listed as skipped. */
  static boolean tells(Up member, String metric, String what, Findings findings) {
    Reading reading = member.last();
    if (reading.ownScrape().isPresent() && reading.samples(metric).isEmpty()) {
      findings.skip(what, reading.version().orElse("the member") + " does not report them");
    }
    return !reading.samples(metric).isEmpty();
  }

  private double value(String metric) {
    return member.last().value(metric);
  }

  /** That command disarms all alarms, so it would lift a fence. */
  private String thenDisarm(String remedy) {
    return remedy + (member.last().isFenced() ? "" : " Then run \"quorate ctl alarm disarm\".");
  }

  private void checkAlarms() {
    if (member.last().isFenced()) {
      findings.problem(
          Fault.FENCED,
          "a migration has fenced this cluster, so writes fail; nothing is damaged",
          "Point the clients to the new cluster. Leave the alarm raised: a write here would be"
              + " missing there.");
    }
    if (member.last().hasAlarm("CORRUPT")) {
      findings.problem(
          Fault.CORRUPTION, "the CORRUPT alarm is raised, so writes fail", thenDisarm(REPAIR));
    }
    if (member.last().hasAlarm("NOSPACE")) {
      findings.problem(
          Fault.QUOTA_FULL,
          "the NOSPACE alarm is raised, so puts fail",
          member.last().isEtcd()
              ? thenDisarm(MAKE_ROOM)
              : MAKE_ROOM + " The alarm ends a minute later, unless an operator has raised it.");
    }
  }

  private void checkQuota() {
    Reading reading = member.last();
    // Quorate limits the size in use, and etcd that of the file.
    double counted = reading.isEtcd() ? reading.fileBytes() : reading.usedBytes();
    if (counted > QUOTA_SHARE_MAX * reading.quotaBytes()) {
      findings.problem(
          Fault.QUOTA_NEARLY_FULL,
          "%s uses %s of its quota of %s"
              .formatted(member.name(), size(counted), size(reading.quotaBytes())),
          "\"quorate ctl usage\" shows what takes the space. Compact"
              + " the history, which deletes old revisions for good,"
              + (reading.isEtcd() ? " and defragment," : "")
              + " or raise --quota-backend-bytes.");
    }
  }

  private void checkFlood(Sample flood) {
    String resource = GoText.escape(flood.label("resource"), "");
    String remedy =
        "Stop the client that creates them, and delete some with kubectl. kube-apiserver frees"
            + " their space within two of its compactions.";
    double seconds = value("quorate_flood_closes_in_seconds");
    if (value("quorate_flood_closed") > 0) {
      findings.problem(
          Fault.RESOURCE_CLOSED,
          "%s refuses new %s, which take %s"
              .formatted(member.name(), resource, size(flood.value())),
          remedy);
    } else if (seconds < FLOOD_SECONDS_MAX) {
      findings.problem(
          Fault.RESOURCE_GROWING,
          "%s will refuse new %s in about %s; they take %s"
              .formatted(member.name(), resource, span(seconds), size(flood.value())),
          remedy);
    }
  }

  private void checkSyncs() {
    if (!tells(member, SYNCS + "_count", "the speed of disks", findings)) {
      return;
    }
    double all = value(SYNCS + "_count");
    double slow = slowSyncs(member.last());
    double recent = member.growth(SYNCS + "_count");
    double recentSlow = slow - slowSyncs(member.first());
    boolean isSlowNow = isSlow(recentSlow, recent);
    if (isSlowNow || isSlow(slow, all)) {
      findings.add(
          Fault.SLOW_DISK,
          !(recent >= FAST_SYNCS_MIN && recentSlow == 0),
          "%s needed more than 250 ms for %.0f of %.0f syncs %s"
              .formatted(
                  member.name(),
                  isSlowNow ? recentSlow : slow,
                  isSlowNow ? recent : all,
                  isSlowNow ? "just now" : "since it started"),
          "Find what else uses its disk, or give it a faster one.");
    }
  }

  private static boolean isSlow(double slow, double all) {
    return slow >= SLOW_SYNCS_MIN && slow > SLOW_SYNC_SHARE_MAX * all;
  }

  private static double slowSyncs(Reading reading) {
    return reading.value(SYNCS + "_count")
        - reading.samples(SYNCS + "_bucket").stream()
            .filter(bucket -> bucket.bound() >= SLOW_SYNC_SECONDS)
            .mapToDouble(Sample::value)
            .min()
            .orElse(Double.NaN);
  }

  private void checkDamage() {
    if (!tells(member, "quorate_quarantined", "damaged rows", findings)) {
      return;
    }
    if (member.last().isQuarantined()) {
      findings.problem(
          Fault.MEMBER_QUARANTINED,
          member.name() + " has a damaged store and refuses clients",
          "Leave it running: it fetches a snapshot from the leader. If that does not end, read"
              + " its log. Then check its disk.");
    } else if (value("quorate_scrub_damaged") > 0) {
      findings.problem(
          Fault.CORRUPTION,
          member.name() + " has found a damaged row",
          member.last().hasAlarm("CORRUPT")
              ? thenDisarm(REPAIR)
              : "Bring all members up, so that it can repair itself, and read its log.");
    } else if (value("quorate_repairs_total") > 0) {
      findings.advice(
          Fault.MEMBER_QUARANTINED,
          "%s has repaired its store within the last %s"
              .formatted(member.name(), span(member.last().uptimeSeconds())),
          "Check its disk and its memory for faults.");
    }
  }

  private void checkFreeSpace() {
    double free = value("quorate_disk_free_bytes");
    double least = value("quorate_disk_free_min_bytes");
    String remedy = "Delete other files on its disk, or enlarge it.";
    if (value("quorate_disk_full") > 0) {
      findings.problem(
          Fault.DISK_FULL,
          member.name() + " has no space left on its device, and waits for room",
          remedy + " It then continues by itself.");
    } else if (tells(member, "quorate_disk_free_bytes", "free disk space", findings)
        && free < 2 * least) {
      findings.problem(
          Fault.DISK_NEARLY_FULL,
          "%s has %s of free disk space, and needs a reserve of %s"
              .formatted(member.name(), size(free), size(least)),
          remedy);
    }
  }

  private void checkHeap() {
    String metric = "quorate_heap_live_bytes";
    double live = Math.min(value(metric), member.first().value(metric));
    double most = value("jvm_memory_max_bytes");
    if (tells(member, metric, "memory limits", findings)
        && most > 0
        && live > HEAP_SHARE_MAX * most) {
      findings.add(
          Fault.HEAP_NEARLY_FULL,
          live > HEAP_SHARE_CERTAIN * most,
          "%s keeps %s of its heap of %s".formatted(member.name(), size(live), size(most)),
          "Raise QUORATE_HEAP on that member, and restart it.");
    }
  }

  private void checkRefusals() {
    String remedy =
        "\"quorate ctl top\" shows who sends the load. Slow that client down, or raise"
            + " QUORATE_HEAP.";
    String overload = "refused # calls because of overload";
    checkCounter(Fault.CALLS_REFUSED, "quorate_admission_refused_total", overload, remedy);
    String memory = "refused # calls for lack of memory";
    checkCounter(Fault.CALLS_REFUSED, "quorate_budget_refused_total", memory, remedy);
    for (String budget : LONG_LIVED) {
      double limit = budget("quorate_budget_limit_bytes", budget);
      if (budget("quorate_budget_used_bytes", budget) > BUDGET_SHARE_MAX * limit) {
        findings.problem(
            Fault.CALLS_REFUSED,
            "%s has filled its %s for %s".formatted(member.name(), size(limit), budget),
            "Find the client that creates them, or raise QUORATE_HEAP.");
      }
    }
  }

  private double budget(String metric, String budget) {
    return member.last().samples(metric).stream()
        .filter(sample -> sample.label("budget").equals(budget))
        .mapToDouble(Sample::value)
        .findFirst()
        .orElse(Double.NaN);
  }

  /** A counter of failures is a problem while it grows, and later a hint. */
  private void checkCounter(Fault fault, String metric, String verb, String remedy) {
    if (value(metric) > 0) {
      boolean grows = member.growth(metric) > 0;
      findings.add(
          fault,
          grows,
          "%s has %s in %s, %s just now"
              .formatted(
                  member.name(),
                  verb.replace("#", Long.toString((long) value(metric))),
                  span(member.last().uptimeSeconds()),
                  grows ? "some" : "none"),
          remedy);
    }
  }
}
