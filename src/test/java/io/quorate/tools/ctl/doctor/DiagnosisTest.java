package io.quorate.tools.ctl.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.client.wire.Endpoint;
import io.quorate.proto.etcd.MemberListResponse;
import io.quorate.proto.own.Coverage;
import io.quorate.tools.ctl.doctor.Facts.Backups;
import io.quorate.tools.ctl.doctor.Facts.Probe;
import io.quorate.tools.ctl.doctor.Observation.Known;
import io.quorate.tools.ctl.doctor.Observation.Missing;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.session.MemberMetrics;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

/** The findings for three members, whose metrics differ from healthy ones in a few lines. */
class DiagnosisTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_000_000);
  private static final String HEALTHY =
      """
      etcd_server_has_leader 1
      etcd_server_proposals_committed_total 500
      etcd_server_proposals_applied_total 500
      etcd_server_leader_changes_seen_total 1
      etcd_server_quota_backend_bytes 1000
      etcd_mvcc_db_total_size_in_bytes 900
      etcd_mvcc_db_total_size_in_use_in_bytes 100
      etcd_debugging_mvcc_current_revision 400
      etcd_debugging_mvcc_compact_revision 0
      etcd_disk_wal_fsync_duration_seconds_bucket{le="0.128"} 900
      etcd_disk_wal_fsync_duration_seconds_bucket{le="0.256"} 1000
      etcd_disk_wal_fsync_duration_seconds_count 1000
      process_start_time_seconds 900000
      jvm_memory_max_bytes{area="heap"} 1000
      quorate_version{version="1.0"} 1
      quorate_heap_live_bytes 100
      quorate_quarantined 0
      quorate_budget_limit_bytes{budget="watches"} 100
      quorate_heartbeat_interval_seconds 0.1
      quorate_election_timeout_seconds 1
      quorate_auto_compaction_retention_seconds 3600
      quorate_auto_compaction_retention_revisions 0
      quorate_time_seconds 1000000
      quorate_disk_free_bytes 1000
      quorate_disk_free_min_bytes 100
      """;

  private final MemberListResponse.Builder members = MemberListResponse.newBuilder();
  private final List<Probe> probes = new ArrayList<>();
  private boolean hasAuth = true;
  private boolean hasApiServer;
  private boolean hasCertificate;
  private Observation<Instant> backup = new Known<>(NOW);

  DiagnosisTest() {
    for (int id = 1; id <= 3; id++) {
      members.addMembersBuilder().setID(id).setName("m" + id).addClientURLs(url(id));
      probes.add(probe(id, reading(id, ""), reading(id, "")));
    }
  }

  private static String url(int id) {
    return "http://127.0.0.1:" + id;
  }

  private static Probe probe(int id, Reading first, Reading last) {
    return new Probe(Endpoint.parse(url(id)), first, last, Optional.empty(), List.of(), Map.of());
  }

  /** A healthy member with changes such as {@code name 1; 3:name 4}, where 3 is an id. */
  private static Reading reading(int id, String changes) {
    Map<String, String> lines = new LinkedHashMap<>();
    Stream.concat(HEALTHY.lines(), Stream.of(changes.split(";", -1)))
        .map(String::strip)
        .map(line -> line.replaceFirst("^" + id + ":", ""))
        .filter(line -> !line.isEmpty() && !line.matches("\\w+:.*"))
        .forEach(line -> lines.put(line.substring(0, line.lastIndexOf(' ')), line));
    lines.put("id", "etcd_server_id{server_id=\"" + id + "\"} 1");
    String page = String.join("\n", lines.values());
    long millis = NOW.toEpochMilli();
    return new Reading(
        new Missing<>("not asked"),
        new Known<>(
            new Reading.Scrape(page, new MemberMetrics(page), millis - 100, millis + 100, 0)));
  }

  private Facts facts() {
    return new Facts(
        NOW,
        new Known<>(members.build()),
        probes,
        new Known<>(hasAuth),
        hasApiServer,
        hasCertificate,
        Optional.of(new Backups("/b", backup, Duration.ofHours(1))));
  }

  private String found() {
    Findings findings = Diagnosis.of(facts()).findings();
    return findings.all().stream()
        .map(each ->
            (each.isProblem() ? "PROBLEM " : "ADVICE ")
                + each.fault().label
                + ": "
                + String.join("; ", findings.evidence(each)))
        .collect(Collectors.joining(" + "));
  }

  private String text() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    new DoctorText(Diagnosis.of(facts())).print(new Output(out));
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void namesThePrefixesWithTheShortestUndoHistoryAsNoProblem() {
    Reading gap = reading(1, "quorate_undo_retention_seconds 7200; quorate_undo_gaps 1");
    probes.set(0, probe(1, gap, gap));
    Coverage.Builder all = Coverage.newBuilder();
    for (int i = 1; i <= 7; i++) {
      all.addEvictionsBuilder().setPrefix(ByteString.copyFromUtf8("p" + i)).setRevision(i);
    }
    Diagnosis found = Diagnosis.of(facts());
    DoctorText report = new DoctorText(found.roster(), found.findings(), Optional.of(all.build()));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    report.print(new Output(out));

    assertThat(out.toString(StandardCharsets.UTF_8))
        .contains("shorter for \"p7\" (since revision 7)", "2 more prefixes", "No problem found")
        .doesNotContain("p2", "with gaps");
    assertThat(report.json()).contains("\"evictions\":[{\"prefix\":\"cDE=\",\"revision\":1}");
    assertThat(text()).contains("with gaps");
  }

  @Test
  void namesThePeerUrlThatCannotBeDialled() {
    members.getMembersBuilder(2).addPeerURLs("http://m3:2380");
    String link = "quorate_peer_url_unreachable{Local=\"1\",Remote=";
    Reading reading = reading(1, link + "\"2\"} 0;" + link + "\"3\"} 1");
    probes.set(0, probe(1, reading, reading));
    assertThat(found())
        .isEqualTo("PROBLEM PeerUrlUnreachable: m1 cannot dial m3 at http://m3:2380");
  }

  @Test
  void findsNothingInAHealthyCluster() {
    assertThat(found()).isEmpty();
    assertThat(text()).endsWith("\n\nNo problem found.\n");
  }

  @ParameterizedTest
  @CsvFileSource(resources = "findings.txt", delimiter = '|', quoteCharacter = '\'')
  void namesTheFault(String atBothLooks, String atTheLastLook, String expected) {
    for (int id = 1; id <= 3; id++) {
      String both = atBothLooks == null ? "" : atBothLooks;
      String last = both + ";" + (atTheLastLook == null ? "" : atTheLastLook);
      probes.set(id - 1, probe(id, reading(id, both), reading(id, last)));
    }
    assertThat(found()).isEqualTo(expected == null ? "" : expected);
  }

  @ParameterizedTest
  @CsvSource({
    "http://localhost:1, false, ADVICE",
    "http://[::1]:1, false, ADVICE",
    "unix:///run/q.sock, false, ADVICE",
    "http://127.example.org:1, false, PROBLEM",
    "http://0.0.0.0:1, true, PROBLEM",
    "https://m1.example.org:1, false, PROBLEM",
    "https://m1.example.org:1, true, ADVICE"
  })
  void wantsAPasswordWhereStrangersCanConnect(String url, boolean showsCertificate, String level) {
    hasAuth = false;
    hasCertificate = showsCertificate;
    members.getMembersBuilder(0).addClientURLs(url);
    assertThat(found()).startsWith(level + " NoPassword");
  }

  @ParameterizedTest
  @CsvSource({"-3600, ''", "-7300, is 2h old", "7300, is 2h in the future"})
  void judgesTheAgeOfTheBackup(long seconds, String expected) {
    backup = new Known<>(NOW.plusSeconds(seconds));
    assertThat(found()).contains(expected).matches(expected.isEmpty() ? "" : "PROBLEM QuorateBa.*");
  }

  @ParameterizedTest
  @CsvSource({
    "1, has one voter",
    "2, 'has 2 voters, but survives no more failures than one with 1'"
  })
  void advisesAnOddNumberOfVoters(int voters, String expected) {
    for (int id = voters + 1; id <= 3; id++) {
      members.getMembersBuilder(id - 1).setIsLearner(true);
    }
    assertThat(found()).startsWith("ADVICE VoterCount").contains(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "process_start_time_seconds 999900, ''",
    "etcd_debugging_mvcc_compact_revision 1; etcd_debugging_mvcc_current_revision 200000, ''",
    "'', 'ADVICE CompactionOff: kube-apiserver uses this cluster, but the history is not"
        + " compacted yet'"
  })
  void leavesCompactionToAnApiServer(String changes, String expected) {
    hasApiServer = true;
    for (int id = 1; id <= 3; id++) {
      Reading reading = reading(id, "quorate_auto_compaction_retention_seconds 0;" + changes);
      probes.set(id - 1, probe(id, reading, reading));
    }
    assertThat(found()).isEqualTo(expected);
  }

  @Test
  void doesNotTakeAnotherMemberAtAnAdvertisedUrlForTheRightOne() {
    probes.set(1, probe(2, reading(1, ""), reading(1, "")));
    probes.set(2, probe(3, reading(9, ""), reading(9, "")));
    members.addMembersBuilder().setID(4);
    assertThat(found())
        .contains(
            "PROBLEM DifferentClusters: http://127.0.0.1:3 ",
            "m2 is down or cut off: http://127.0.0.1:2 leads to the member 1",
            "4 is down or cut off: it was added, but has never started");
  }

  @Test
  void doesNotCompareTheCountersOfTwoMembersBehindABalancer() {
    String dropped = "quorate_audit_dropped_lines_total ";
    probes.set(0, probe(1, reading(2, dropped + 0), reading(1, dropped + 5)));
    assertThat(found()).startsWith("ADVICE QuorateAuditLinesDropped");
  }

  @Test
  void reportsAMemberThatServesNoRead() {
    Reading reading = reading(1, "");
    Endpoint endpoint = probes.get(0).endpoint();
    probes.set(0, new Probe(endpoint, reading, reading, Optional.of("late"), List.of(), Map.of()));
    assertThat(found())
        .isEqualTo("PROBLEM QuorateMemberLagging: m1 has a leader but serves no read: late");
  }

  @Test
  void keepsTheNamesOfMembersAwayFromTheTerminal() {
    members.addMembersBuilder().setID(4).setName("\u001b[2J\n\u202e" + "x".repeat(1 << 20));
    assertThat(text()).doesNotContain("\u001b", "\u202e").hasSizeLessThan(3000);
  }

  @Test
  void leavesSecretsInUrlsAndFlagsOutOfTheBundle() {
    members.getMembersBuilder(0).addPeerURLs("http://u:SECRET@a@host:1?t=SECRET&u=SECRET");
    String vars =
        """
        {
        "cmdline": ["java","-Dpass=SECRET","-Xmx1g","Main","--discovery-password","--secret",\
        "--discovery-token=SECRET","--discovery-user","u:SECRET","--name","a\\",\\"--secret",\
        "-discovery-password=1","--auto-tls","--election-timeout","1500","SECRET"],
        "other": ["--secret"]
        }
        """;
    Probe old = probes.get(0);
    Map<String, String> pages = Map.of(Probe.VARS, vars);
    probes.set(
        0, new Probe(old.endpoint(), old.first(), old.last(), old.readFailure(), List.of(), pages));
    Map<String, String> files = Bundle.entries(facts(), new DoctorText(Diagnosis.of(facts())));
    assertThat(files.toString()).doesNotContainIgnoringCase("secret");
    assertThat(files.get("members.json")).contains("[\"http://host:1\"]");
    assertThat(files.get("endpoint-1/flags.txt"))
        .contains("-Xmx1g\n", "\n--auto-tls\n--election-timeout=1500\n")
        .contains("\n-discovery-password=(omitted)\n");
  }

  @Test
  void pointsToSectionsOfTheManualAndIsListedThere() throws IOException {
    String reference = Files.readString(Path.of("docs/reference/cli.md"));
    for (Fault fault : Fault.values()) {
      String[] link = fault.manual.split("#", -1);
      assertThat(Files.readAllLines(Path.of(link[0])))
          .filteredOn(line -> line.startsWith("#"))
          .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT).replace(' ', '-'))
          .contains(link[1]);
      assertThat(reference).contains("| `" + fault.label + "` |");
    }
  }
}
