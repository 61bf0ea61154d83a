package io.quorate.server.soak;

import static io.quorate.client.blocking.BlockingClient.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.client.Client;
import io.quorate.client.Put;
import io.quorate.client.Watch;
import io.quorate.platform.threads.Daemons;
import io.quorate.tools.bench.EverydayLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Runs the events of months at short intervals, and fails if a resource keeps growing. The
 * variables {@code SOAK_MINUTES} and {@code SOAK_WRITES} set the length, and the writes per second.
 */
@Tag("soak")
@EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
class SoakIT {
  private static final Duration LENGTH = Duration.ofMinutes(setting("SOAK_MINUTES", 20));
  private static final int WRITES_PER_SECOND = setting("SOAK_WRITES", 20);
  private static final int OBJECTS = 500;
  private static final Duration COMPACT_EVERY = Duration.ofSeconds(30);
  private static final Duration ROUND_EVERY = Duration.ofSeconds(30);
  private static final Duration CLIENT_EVERY = Duration.ofSeconds(3);
  private static final Duration TURN_EVERY = Duration.ofSeconds(5);
  private static final Duration LEASE_TTL = Duration.ofSeconds(30);

  /** An election restarts the TTL of a lease, so those of the load need over a minute to expire. */
  private static final Duration LEADER_EVERY = Duration.ofSeconds(80);

  /** Eight times in a run, but every one to four minutes. */
  private static final Duration REPLACE_EVERY =
      Duration.ofSeconds(Math.max(60, Math.min(240, LENGTH.toSeconds() / 8)));

  /** The mean time between samples: 80 in a run, but every 10 to 30 seconds. */
  private static final long SAMPLE_MILLIS =
      Math.max(10_000, Math.min(30_000, LENGTH.toMillis() / 80));

  private static final int FAILED_STEPS_MAX = 10;

  /** The test's CA is valid for a week. */
  private static final int DAYS_MAX = 6;

  private static final List<Event> IN_EACH_ROUND =
      List.of(
          Event.WRITE,
          Event.GET,
          Event.WATCH_EVENT,
          Event.SHORT_LIVED_CLIENT,
          Event.WATCHED_REVISION,
          Event.LINEARIZABLE_HISTORY);

  private final Path folder;
  private final Report report;
  private final Certificates tls;
  private final Cluster cluster;
  private final ScheduledExecutorService timer =
      Executors.newScheduledThreadPool(3, Daemons.named("soak"));
  private final AtomicInteger failedSteps = new AtomicInteger();
  private int visits;
  private long oldestUndoSeconds = Long.MAX_VALUE;

  SoakIT() throws IOException {
    folder = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "soak-");
    Files.createDirectory(folder.resolve("samples"));
    report = new Report(folder.resolve("report.txt"));
    tls = new Certificates(folder.resolve("tls"));
    cluster = new Cluster(folder, tls, report);
  }

  private static int setting(String variable, int unset) {
    return Integer.parseInt(System.getenv().getOrDefault(variable, "" + unset));
  }

  @Test
  @Timeout(value = DAYS_MAX + 1, unit = TimeUnit.DAYS)
  void nothingKeepsGrowing() throws Exception {
    assertThat(LENGTH).isBetween(Duration.ofMinutes(1), Duration.ofDays(DAYS_MAX));
    report.print(
        "%d minutes at %d writes per second, in %s"
            .formatted(LENGTH.toMinutes(), WRITES_PER_SECOND, folder));
    repeat(
        Certificates.RENEW_EVERY,
        () -> {
          tls.renew();
          report.add(Event.CERTIFICATE_RENEWAL);
        });
    try (cluster) {
      cluster.start();
      try (EverydayLoad load =
              new EverydayLoad(
                  cluster.permanent.stream().map(cluster::settings).toList(),
                  OBJECTS,
                  this::onError);
          LongLivedClient client = new LongLivedClient(cluster, folder.resolve("history"), report);
          Backups backups =
              new Backups(
                  folder.resolve("backup"), REPLACE_EVERY.dividedBy(2), cluster, tls, report)) {
        load.start(WRITES_PER_SECOND, COMPACT_EVERY);
        repeat(CLIENT_EVERY, this::visit);
        repeat(TURN_EVERY, client::takeTurn);
        runRounds(load, backups, Daemons.call("samples", () -> takeSamples(backups)));
        timer.shutdown();

        step("the logs", () -> readLogs(backups));
        assertThat(report.finish()).as("the failures in %s", folder).isEmpty();
      }
    } finally {
      timer.shutdownNow();
    }
  }

  /** Returns whether the run has reached its end, which a slow machine may postpone. */
  private boolean takeSamples(Backups backups) {
    Random random = new Random(1);
    Duration end = report.elapsed().plus(LENGTH);
    for (int taken = 0; taken < Growth.SAMPLES_MIN || !isPast(end); taken++) {
      // Samples at a fixed rate could drift along a sawtooth, and show it as a trend.
      Duration due =
          report.elapsed().plusMillis(SAMPLE_MILLIS / 2 + random.nextLong(SAMPLE_MILLIS));
      step("a sample", () -> sample(backups));
      if (failedSteps.get() >= FAILED_STEPS_MAX) {
        return false;
      }
      Cluster.until("the next sample", () -> isPast(due));
    }
    return true;
  }

  /** Each event waits for the one before, so a slow machine runs fewer of them. */
  private void runRounds(EverydayLoad load, Backups backups, CompletableFuture<Boolean> samples) {
    Duration replacement = report.elapsed().plus(REPLACE_EVERY);
    Duration election = Duration.ZERO;
    while (!samples.isDone()) {
      Duration due = report.elapsed().plus(ROUND_EVERY);
      if (isPast(election)) {
        step("a change of leader", cluster::changeLeader);
        election = report.elapsed().plus(LEADER_EVERY);
      }
      if (isPast(replacement)) {
        replacement = report.elapsed().plus(REPLACE_EVERY);
        step("a replacement", cluster::replaceThird);
        step("a verification", backups::verify);
      }
      report.add(Event.CERTIFICATE_EXPIRY, tls.takeExpired());
      step("the hashes", cluster::compareHashes);
      step("the clients", () -> awaitProgress(load));
      step("the backups", backups::awaitNext);
      Cluster.until("the next round", () -> isPast(due) || samples.isDone());
    }
    step("the whole length", () -> assertThat(samples.join()).isTrue());
  }

  private boolean isPast(Duration time) {
    return report.elapsed().compareTo(time) >= 0;
  }

  private void step(String name, Step step) {
    try {
      step.run();
    } catch (Exception | AssertionError e) {
      failedSteps.incrementAndGet();
      report.fail(name + ": " + e);
    }
  }

  private void repeat(Duration pause, Step step) {
    Runnable task =
        () -> {
          try {
            step.run();
          } catch (Exception | AssertionError e) {
            onError(e);
          }
        };
    var unused =
        timer.scheduleWithFixedDelay(
            task, pause.toMillis(), pause.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void onError(Throwable error) {
    if (!timer.isShutdown()) {
      report.error(error);
    }
  }

  /** A client that logs in, writes a new key, and leaves its token, lease and watch behind. */
  private void visit() {
    List<Member> members = new ArrayList<>(cluster.members());
    Collections.rotate(members, ++visits);
    // The third member may be gone.
    int endpoints = cluster.permanent.contains(members.get(0)) ? 1 : 2;
    String key = "/visitors/" + visits + "/key";
    try (Client client =
        cluster
            .client(members.subList(0, endpoints))
            .withoutMemberSync()
            .user(Cluster.USER, Cluster.PASSWORD)
            .open()) {
      long lease = await(client.lease(LEASE_TTL)).id();
      long revision = await(client.put(Put.of(key, "here").withLease(lease))).revision();
      assertThat(client.blocking().watch(Watch.of(key).at(revision)).poll(Cluster.WAIT_MAX))
          .as("the event of %s", key)
          .isPresent();
    }
    report.add(Event.SHORT_LIVED_CLIENT);
  }

  /** Errors are tolerated only because every kind of client must succeed again. */
  private void awaitProgress(EverydayLoad load) {
    count(load);
    Map<Event, Long> before = new EnumMap<>(Event.class);
    IN_EACH_ROUND.forEach(event -> before.put(event, report.count(event)));
    before.forEach((event, count) ->
        Cluster.until(
            "another " + event,
            () -> {
              count(load);
              return report.count(event) > count;
            }));
  }

  private void count(EverydayLoad load) {
    report.add(Event.WRITE, load.take("writes"));
    report.add(Event.GET, load.take("gets"));
    report.add(Event.WATCH_EVENT, load.take("watch events"));
  }

  private void sample(Backups backups) throws IOException, InterruptedException {
    for (Member member : cluster.permanent) {
      Path details = details(member.name());
      Map<Figure, Long> figures = Jvm.measure(cluster.process(member).pid(), details);
      Jvm.addFiles(member.home().toFile(), Figure.DISK_KIB, figures);
      Map<String, String> metrics = member.metrics();
      Files.write(
          details,
          metrics.entrySet().stream().map(it -> it.getKey() + " " + it.getValue()).toList(),
          StandardOpenOption.APPEND);
      // There are few status codes, but a rare one may first occur at any time.
      figures.put(
          Figure.SERIES,
          metrics.keySet().stream()
              .map(series -> series.replaceFirst("grpc_code=\"\\w+\"", ""))
              .distinct()
              .count());
      figures.put(
          Figure.IN_USE_KIB,
          Member.value(metrics, "etcd_mvcc_db_total_size_in_use_in_bytes") >> 10);
      report.sample(member.name(), figures);
      if (member.equals(cluster.permanent.get(0))) {
        countHistoryExpiry(metrics);
      }
    }
    Map<Figure, Long> figures = Jvm.measure(backups.job.pid(), details("backup"));
    Jvm.addFiles(backups.home.toFile(), Figure.BACKUPS_KIB, figures);
    report.sample("backup", figures);
    report.sample("clients", Jvm.measure(ProcessHandle.current().pid(), details("clients")));
  }

  /** Keeps the last sample of each tenth of the run. */
  private Path details(String process) {
    return folder.resolve(
        "samples/" + process + "-" + report.elapsed().multipliedBy(10).dividedBy(LENGTH) + ".txt");
  }

  private void countHistoryExpiry(Map<String, String> metrics) {
    if (Member.value(metrics, "quorate_undo_bytes") > 0) {
      long oldest =
          Member.value(metrics, "quorate_time_seconds")
              - Member.value(metrics, "quorate_undo_reach_seconds");
      // Smaller differences come from rounding.
      report.add(
          Event.HISTORY_EXPIRY, oldest - oldestUndoSeconds > COMPACT_EVERY.toSeconds() / 2 ? 1 : 0);
      oldestUndoSeconds = oldest;
    }
  }

  private void readLogs(Backups backups) throws IOException {
    for (Member member : cluster.permanent) {
      try (Stream<String> lines = Files.lines(cluster.process(member).logFile())) {
        lines.filter(line -> line.contains("\"level\":\"error\"")).forEach(report::fail);
      }
    }
    try (Stream<String> lines = Files.lines(backups.job.logFile())) {
      lines
          .filter(line -> line.contains("Error: "))
          .forEach(line -> report.tolerate("backup: " + line));
    }
  }

  private interface Step {
    void run() throws Exception;
  }
}
