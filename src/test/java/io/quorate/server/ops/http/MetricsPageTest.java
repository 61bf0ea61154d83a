package io.quorate.server.ops.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.embedded.Quorate;
import io.quorate.embedded.QuorateOptions;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import io.quorate.platform.heap.HeapUse;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metrics that only Quorate has, on an embedded member. */
class MetricsPageTest {
  private static final Path MANUAL = Path.of("docs/reference/metrics.md");
  private static final TestAuthority AUTHORITY = new TestAuthority("ca");

  @TempDir static Path dir;
  @AutoClose private static Quorate quorate;

  @BeforeAll
  static void start() throws IOException {
    Path ca = AUTHORITY.writeTo(dir.resolve("ca.pem"));
    // The same certificate twice, and more than the page shows.
    StringBuilder bundle = new StringBuilder(Files.readString(ca).repeat(2));
    for (int i = 0; i < 20; i++) {
      bundle.append(Files.readString(issue("other", "other" + i, 100 + i).certificate()));
    }
    Stream<String> files =
        Stream.of("", "client-", "peer-", "peer-client-").flatMap(MetricsPageTest::keyFlags);
    Stream<String> others =
        Stream.of(
            "--trusted-ca-file=" + ca,
            "--peer-trusted-ca-file=" + Files.writeString(dir.resolve("bundle.pem"), bundle),
            "--heartbeat-interval=50",
            "--election-timeout=750",
            "--auto-compaction-retention=2h",
            "--admission-control");
    quorate =
        Quorate.start(
            QuorateOptions.defaults()
                .withFlags(Stream.concat(files, others).toArray(String[]::new)));
  }

  private static Stream<String> keyFlags(String prefix) {
    TlsContext.KeyFiles files = issue(prefix + "own", prefix + "own", 30);
    return Stream.of(
        "--" + prefix + "cert-file=" + files.certificate(),
        "--" + prefix + "key-file=" + files.key());
  }

  private static TlsContext.KeyFiles issue(String folder, String name, int days) {
    Instant end = Instant.now().plus(Duration.ofDays(days));
    TestAuthority.Subject subject =
        new TestAuthority.Subject(name, List.of(), end.minus(Duration.ofDays(365)), end);
    try {
      return AUTHORITY.issue(dir.resolve(folder), subject, TestAuthority.keyPair("EC"));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static String page() throws IOException {
    try (InputStream in = quorate.member().endpoint().resolve("/metrics").toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** The values of the samples of {@code name} whose labels contain {@code labels}. */
  private static List<Double> values(String name, String labels) throws IOException {
    return page()
        .lines()
        .filter(line -> line.startsWith(name + " ") || line.startsWith(name + "{"))
        .filter(line -> line.contains(labels))
        .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
        .toList();
  }

  private static double sum(String name, String labels) throws IOException {
    return values(name, labels).stream().reduce(Double::sum).orElseThrow();
  }

  private static double sum(String name) throws IOException {
    return sum(name, "");
  }

  private static List<Long> days(String labels) throws IOException {
    return values("quorate_certificate_expiry_seconds", labels).stream()
        .map(seconds -> Math.round(seconds / Duration.ofDays(1).toSeconds()))
        .toList();
  }

  private static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(found -> found.group(1)).toList();
  }

  @Test
  void theManualListsEveryMetricOfQuorateAndNoOther() throws IOException {
    Set<String> names = new TreeSet<>(find("# TYPE ((?:quorate|jvm)_\\w+)", page()));
    // Some metrics need a flag or another program.
    try (Stream<Path> files = Files.walk(Path.of("src/main/java/io/quorate"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String source = Files.readString(file);
        names.addAll(find("# TYPE (quorate_\\w+)", source));
        if (source.contains("MetricsText")) {
          names.addAll(find("\"(quorate_\\w*[a-z])\\b", source));
        }
      }
    }
    assertThat(find("(?m)^\\| `((?:quorate|jvm)_\\w+)`", Files.readString(MANUAL)))
        .containsExactlyInAnyOrderElementsOf(names);
  }

  @Test
  void theLiveHeapHasWhatSurvivesACollection() throws IOException {
    double collections = sum("jvm_gc_collection_seconds_count");
    byte[] kept = new byte[64 << 20];
    System.gc();
    double max = sum("jvm_memory_max_bytes", "area=\"heap\"");
    assertThat(max).isEqualTo(Runtime.getRuntime().maxMemory());
    assertThat(sum("quorate_heap_live_bytes")).isBetween((double) kept.length, max);
    assertThat(sum("jvm_memory_used_bytes")).isBetween((double) kept.length, max);
    assertThat(sum("jvm_gc_collection_seconds_count")).isGreaterThan(collections);
    assertThat(sum("jvm_gc_collection_seconds_sum")).isPositive();
    Reference.reachabilityFence(kept);
  }

  @Test
  void certificatesHaveTheTimeUntilTheyExpire() throws IOException {
    assertThat(days("subject=\"CN=own\",use=\"server\"")).containsExactly(30L);
    assertThat(days("subject=\"CN=client-own\",use=\"client\"")).containsExactly(30L);
    assertThat(days("subject=\"CN=ca\",use=\"client_ca\"")).containsExactly(7L);
    assertThat(days("subject=\"CN=peer-client-own\",use=\"peer_client\"")).containsExactly(30L);
    assertThat(days("use=\"peer_ca\"")).hasSize(16).startsWith(7L, 100L).endsWith(114L);
  }

  @Test
  void certificatesFollowTheirFiles() throws IOException {
    assertThat(days("use=\"peer\"")).containsExactly(30L);
    TlsContext.KeyFiles files = issue("peer-own", "odd \"\u001b\n", -2);
    assertThat(days("use=\"peer\"")).containsExactly(-2L);
    assertThat(page()).doesNotContain("\u001b");
    // The member keeps the last valid one.
    Files.writeString(files.certificate(), "damaged");
    assertThat(days("use=\"peer\"")).containsExactly(-2L);
  }

  @Test
  void budgetsCountWhatClientsKeep() throws IOException {
    assertThat(find("quorate_budget_limit_bytes\\{budget=\"(\\w+)\"} [1-9]", page()))
        .containsExactlyElementsOf(Stream.of(HeapUse.values()).map(HeapUse::label).toList());
    try (Client client = Client.at(quorate.member().endpoint().toString()).open()) {
      assertThat(sum("quorate_budget_used_bytes", "leases")).isZero();
      client.leases().grant(Duration.ofMinutes(10)).toCompletableFuture().join();
      await().until(() -> sum("quorate_budget_used_bytes", "leases") > 0);
    }
    assertThat(sum("quorate_budget_refused_total")).isZero();
  }

  @Test
  void showsSettingsClockAndDisk() throws IOException {
    assertThat(page())
        .contains(
            "\nquorate_heartbeat_interval_seconds 0.05\n",
            "\nquorate_election_timeout_seconds 0.75\n",
            "\nquorate_auto_compaction_retention_seconds 7200\n",
            "\nquorate_auto_compaction_retention_revisions 0\n");
    double before = System.currentTimeMillis() / 1e3;
    assertThat(sum("quorate_time_seconds")).isBetween(before, System.currentTimeMillis() / 1e3);
    await().until(() -> !values("quorate_disk_free_bytes", "").isEmpty());
    assertThat(sum("quorate_disk_free_bytes")).isGreaterThan(sum("quorate_disk_free_min_bytes"));
  }

  @Test
  void theScrubCompletesAPass() throws IOException {
    await().until(() -> sum("quorate_scrub_passes_total") > 0);
    assertThat(sum("quorate_scrub_steps_total")).isGreaterThanOrEqualTo(2);
    assertThat(sum("quorate_scrub_last_pass_timestamp_seconds"))
        .isPositive()
        .isLessThanOrEqualTo(sum("quorate_time_seconds"));
    assertThat(sum("quorate_scrub_damaged") + sum("quorate_repairs_total")).isZero();
  }
}
