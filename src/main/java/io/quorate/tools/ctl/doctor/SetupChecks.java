package io.quorate.tools.ctl.doctor;

import static io.quorate.tools.ctl.doctor.Diagnosis.size;
import static io.quorate.tools.ctl.doctor.Diagnosis.span;

import io.quorate.client.wire.Endpoint;
import io.quorate.tools.ctl.doctor.Facts.Backups;
import io.quorate.tools.ctl.doctor.Facts.Certificate;
import io.quorate.tools.ctl.doctor.Facts.Probe;
import io.quorate.tools.ctl.doctor.Reading.Scrape;
import io.quorate.tools.ctl.doctor.Roster.Up;
import io.quorate.tools.ctl.output.Cells;
import io.quorate.tools.ctl.session.MemberMetrics.Sample;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** How the cluster is set up: clocks, settings, certificates, the password and backups. */
record SetupChecks(Facts facts, Roster roster, Findings findings) {
  private static final double CLOCK_SKEW_SECONDS_MAX = 1;
  private static final long CERTIFICATE_SECONDS_MIN = Duration.ofDays(14).toSeconds();

  /** A longer history shows that no client compacts it, as kube-apiserver does. */
  private static final long HISTORY_REVISIONS_MAX = 100_000;

  /** kube-apiserver compacts for the first time after ten minutes. */
  private static final long FIRST_COMPACTION_SECONDS_MAX = 900;

  /** Default heaps differ a little between machines of the same type. */
  private static final double HEAP_RATIO_MIN = 0.9;

  private static final String EXPIRY = "quorate_certificate_expiry_seconds";
  private static final String ELECTION = "quorate_election_timeout_seconds";
  private static final String RETENTION = "quorate_auto_compaction_retention_seconds";
  private static final Pattern FORCE_FLAG = Pattern.compile("\"--?force-new-cluster(=true)?\"");
  private static final Pattern LOOPBACK = Pattern.compile("(?i)localhost|127(\\.\\d+){3}|\\[::1]");

  /** The bounds, in seconds, of how far a member's clock is ahead of this machine's. */
  private record Offset(String member, double least, double most) {}

  void run() {
    checkClocks();
    checkSame(
        Fault.MIXED_VERSIONS,
        false,
        member -> member.last().version(),
        "Finish the upgrade, one member at a time, before you use new features.");
    checkSame(
        Fault.MIXED_TIMEOUTS,
        true,
        this::timeouts,
        "Give all members the same values, and restart those that change, one at a time.");
    checkSame(
        Fault.MIXED_QUOTAS,
        false,
        SetupChecks::quota,
        "Give all members the same --quota-backend-bytes: the smallest stops all writes.");
    roster.up().forEach(this::checkForceFlag);
    checkVoters();
    checkHeaps();
    checkCertificates();
    checkPassword();
    checkCompaction();
    facts
        .backups()
        .ifPresentOrElse(
            this::checkBackups,
            () -> findings.skip("backups", "name their folder or metrics file with --backup"));
  }

  private static Optional<String> quota(Up member) {
    return Optional.of(member.last().quotaBytes())
        .filter(bytes -> bytes > 0)
        .map(bytes -> "--quota-backend-bytes=%.0f".formatted(bytes));
  }

  /** etcd shows its arguments in {@code /debug/vars}. */
  private void checkForceFlag(Up member) {
    if (member.last().value("quorate_force_new_cluster") > 0
        || FORCE_FLAG.matcher(member.probe().pages().getOrDefault(Probe.VARS, "")).find()) {
      findings.problem(
          Fault.FORCE_FLAG_SET,
          member.name() + " runs with --force-new-cluster, so a restart removes all other members",
          "Remove the flag from its settings, and restart it before you add members.");
    }
  }

  private void checkVoters() {
    long voters = facts.voters();
    if (voters == 1) {
      findings.advice(
          Fault.VOTER_COUNT,
          "the cluster has one voter, so the loss of its disk loses the data",
          "Unless this is a trial, add two members.");
    } else if (voters > 0 && voters % 2 == 0) {
      findings.advice(
          Fault.VOTER_COUNT,
          "the cluster has %d voters, but survives no more failures than one with %d"
              .formatted(voters, voters - 1),
          "Add a member, or remove one.");
    }
  }

  private void checkHeaps() {
    List<Up> bySize =
        roster.up().stream()
            .filter(member -> heapBytes(member) > 0)
            .sorted(Comparator.comparingDouble(SetupChecks::heapBytes))
            .toList();
    if (bySize.isEmpty()) {
      return;
    }
    Up smallest = bySize.get(0);
    double largest = heapBytes(bySize.get(bySize.size() - 1));
    if (heapBytes(smallest) < HEAP_RATIO_MIN * largest) {
      findings.add(
          Fault.MIXED_HEAPS,
          false,
          "%s has the smallest heap, %s compared with %s, which limits leases, users and keys"
              .formatted(smallest.name(), size(heapBytes(smallest)), size(largest)),
          "If the cluster needs more of them, raise QUORATE_HEAP on that member.");
    }
  }

  private static double heapBytes(Up member) {
    return member.last().value("jvm_memory_max_bytes");
  }

  private void checkClocks() {
    List<Offset> offsets = roster.up().stream().flatMap(up -> offset(up).stream()).toList();
    String remedy = "Synchronize the clocks, for example with NTP.";
    boolean agree = true;
    for (Offset ahead : offsets) {
      for (Offset behind : offsets) {
        if (ahead.least() - behind.most() > CLOCK_SKEW_SECONDS_MAX) {
          agree = false;
          findings.problem(
              Fault.CLOCKS_DIFFER,
              "the clock of %s is %s ahead of that of %s"
                  .formatted(ahead.member(), span(ahead.least() - behind.most()), behind.member()),
              remedy);
        }
      }
    }
    for (Offset offset : offsets) {
      double skew = Math.max(offset.least(), -offset.most());
      if (agree && skew > CLOCK_SKEW_SECONDS_MAX) {
        findings.advice(
            Fault.CLOCKS_DIFFER,
            "the clocks of %s and this machine differ by %s".formatted(offset.member(), span(skew)),
            remedy);
      }
    }
  }

  /** etcd tells its time only in the {@code Date} header, rounded down to a second. */
  private Optional<Offset> offset(Up member) {
    Optional<Scrape> scrape = member.last().ownScrape();
    boolean hasDate = scrape.filter(page -> page.dateMillis() > 0).isPresent();
    if (!hasDate && !MemberChecks.tells(member, "quorate_time_seconds", "clocks", findings)) {
      return Optional.empty();
    }
    Scrape page = scrape.orElseThrow();
    double exact = member.last().value("quorate_time_seconds");
    double time = exact > 0 ? exact : page.dateMillis() / 1e3;
    return Optional.of(
        new Offset(
            member.name(),
            time - page.receivedMillis() / 1e3,
            time + (exact > 0 ? 0 : 1) - page.sentMillis() / 1e3));
  }

  private Optional<String> timeouts(Up member) {
    if (!MemberChecks.tells(member, ELECTION, "time-outs", findings)) {
      return Optional.empty();
    }
    return Optional.of(
        "--heartbeat-interval=%.0f --election-timeout=%.0f"
            .formatted(
                1000 * member.last().value("quorate_heartbeat_interval_seconds"),
                1000 * member.last().value(ELECTION)));
  }

  private void checkSame(
      Fault fault, boolean isProblem, Function<Up, Optional<String>> setting, String remedy) {
    Map<String, List<String>> names = new LinkedHashMap<>();
    for (Up member : roster.up()) {
      setting
          .apply(member)
          .ifPresent(own -> names.computeIfAbsent(own, s -> new ArrayList<>()).add(member.name()));
    }
    if (names.size() > 1) {
      names.forEach((own, who) ->
          findings.add(fault, isProblem, String.join(", ", who) + ": " + own, remedy));
    }
  }

  private void checkCertificates() {
    for (Up member : roster.up()) {
      for (Sample sample : member.last().samples(EXPIRY)) {
        String which = sample.label("use") + " certificate " + sample.label("subject");
        checkExpiry(which + " of " + member.name(), sample.value());
      }
      if (member.last().samples(EXPIRY).isEmpty()
          && (member.probe().endpoint().isTls() || peersUseTls())) {
        findings.skip("peer and CA certificates", "only those of the TLS handshake are visible");
      }
    }
    // An expired certificate keeps the doctor from reading the metrics.
    for (Probe probe : facts.probes()) {
      if (probe.last().samples(EXPIRY).isEmpty()) {
        for (Certificate shown : probe.certificates()) {
          checkExpiry(
              "certificate " + shown.subject() + " at " + probe.endpoint(),
              Duration.between(facts.now(), shown.end()).toMillis() / 1e3);
        }
      }
    }
  }

  private boolean peersUseTls() {
    return facts.members().value().stream()
        .flatMap(list -> list.getMembersList().stream())
        .flatMap(member -> member.getPeerURLsList().stream())
        .anyMatch(url -> url.startsWith("https:") || url.startsWith("unixs:"));
  }

  private void checkExpiry(String which, double seconds) {
    if (seconds < CERTIFICATE_SECONDS_MIN) {
      String when =
          seconds < 0 ? "expired " + span(-seconds) + " ago" : "expires in " + span(seconds);
      findings.problem(
          Fault.CERTIFICATE_EXPIRING,
          "the " + which + " " + when,
          "Issue a new certificate, and write it over the old files. Replace a CA only"
              + " in the steps of the manual.");
    }
  }

  private void checkPassword() {
    if (facts.hasAuth().value().isEmpty()) {
      findings.skip("the password", facts.hasAuth().reason());
    } else if (!facts.hasAuth().value().get()) {
      Stream<Endpoint> advertised =
          facts.members().value().stream()
              .flatMap(list -> list.getMembersList().stream())
              .flatMap(member -> member.getClientURLsList().stream())
              .flatMap(Roster::parse);
      List<Endpoint> exposed =
          Stream.concat(advertised, facts.probes().stream().map(Probe::endpoint))
              .filter(url -> !url.isUnix() && !LOOPBACK.matcher(url.host()).matches())
              .toList();
      Optional<Endpoint> open =
          exposed.stream().filter(url -> !url.isTls() || !facts.hasClientCertificate()).findFirst();
      String who =
          open.map(url -> "whoever reaches " + url)
              .orElse(exposed.isEmpty() ? "every local user" : "every client that TLS admits");
      findings.add(
          Fault.NO_PASSWORD,
          open.isPresent(),
          "authentication is off, so " + who + " can read and change all keys",
          "Unless this is a trial, give your clients users, and then set the root password.");
    }
  }

  private void checkCompaction() {
    for (Up member : roster.up()) {
      Reading reading = member.last();
      double compacted = Math.max(0, reading.value("etcd_debugging_mvcc_compact_revision"));
      double history = reading.value("etcd_debugging_mvcc_current_revision") - compacted;
      boolean isOff =
          MemberChecks.tells(member, RETENTION, "compaction settings", findings)
              ? reading.value(RETENTION)
                          + reading.value("quorate_auto_compaction_retention_revisions")
                      == 0
                  && (compacted == 0 || history > HISTORY_REVISIONS_MAX)
              : compacted == 0 && history > HISTORY_REVISIONS_MAX;
      boolean isOverdue = compacted == 0 && reading.uptimeSeconds() > FIRST_COMPACTION_SECONDS_MAX;
      if (isOff && !facts.hasApiServer()) {
        findings.advice(
            Fault.COMPACTION_OFF,
            (compacted == 0 ? "the history is not compacted yet" : "the history is long")
                + ", and auto-compaction is off, so it may grow until the quota is full",
            "Start all members with --auto-compaction-retention=1h, unless a client compacts.");
      } else if (isOff && isOverdue) {
        findings.advice(
            Fault.COMPACTION_OFF,
            "kube-apiserver uses this cluster, but the history is not compacted yet",
            "It should be within ten minutes of the API server's start. Otherwise check its"
                + " --etcd-compaction-interval.");
      }
    }
  }

  private void checkBackups(Backups backups) {
    String remedy = "Read the output of the backup job, and run \"quorate utl backup\" now.";
    Optional<Instant> last = backups.last().value();
    if (last.isEmpty()) {
      findings.problem(
          Fault.BACKUP_TOO_OLD, backups.path() + ": " + backups.last().reason(), remedy);
      return;
    }
    Duration age = Duration.between(last.get(), facts.now());
    if (age.abs().compareTo(backups.ageMax()) > 0) {
      findings.problem(
          Fault.BACKUP_TOO_OLD,
          "the last backup in %s is %s %s, and the limit is %s"
              .formatted(
                  backups.path(),
                  span((double) age.abs().toSeconds()),
                  age.isNegative() ? "in the future" : "old",
                  Cells.millis(backups.ageMax().toMillis())),
          remedy);
    }
  }
}
