package io.quorate.chaos;

import io.quorate.chaos.check.Completeness;
import io.quorate.chaos.grammar.ResultComparison;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.HistoryFile;
import io.quorate.chaos.nemesis.Kind;
import io.quorate.chaos.nemesis.Nemesis;
import io.quorate.chaos.nemesis.Schedule;
import io.quorate.chaos.workload.Clients;
import io.quorate.chaos.workload.GrammarClients;
import io.quorate.chaos.workload.HistoryRecorder;
import io.quorate.chaos.workload.WorkloadRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * One run of the harness. It starts the members and clients, injects faults for a time, waits until
 * the cluster has recovered, reads the final state of each member, and records all of this in a
 * history. If something fails, the last fact of the history says that the run is incomplete, and
 * why.
 */
final class ChaosRun {
  /** The name of the history file in the folder of a run. */
  static final String HISTORY_FILE = "history.jsonl";

  /** Longer than clients wait for the answers to their last requests. */
  private static final Duration ABORT_WITHIN = Duration.ofSeconds(20);

  private static final Duration WARM_UP = Duration.ofSeconds(3);

  /** How long clients continue after the last fault if the checkers need more operations. */
  private static final Duration EXTRA_TIME_MAX = Duration.ofMinutes(1);

  private static final Duration EXTRA_TIME_POLL = Duration.ofMillis(50);

  private final Options options;
  private final Path folder;
  private final Consumer<String> log;
  private final CountDownLatch aborted = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);

  /**
   * Creates a run.
   *
   * @param folder gets the history; created if it is missing
   * @param log gets a line for each step
   */
  ChaosRun(Options options, Path folder, Consumer<String> log) {
    this.options = options;
    this.folder = folder;
    this.log = log;
  }

  /** Returns the path of its history. */
  Path historyFile() {
    return folder.resolve(HISTORY_FILE);
  }

  /**
   * Ends the run early; it is then incomplete. Waits until its fault has ended and its history is
   * written, but not for long.
   */
  void abort() {
    aborted.countDown();
    try {
      ended.await(ABORT_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Executes the run.
   *
   * @throws IOException if the history cannot be created
   */
  void execute() throws IOException, InterruptedException {
    try {
      recordRun();
    } finally {
      ended.countDown();
    }
  }

  private void recordRun() throws IOException, InterruptedException {
    Files.createDirectories(folder);
    try (ClusterUnderTest cluster = createCluster();
        HistoryRecorder recorder = new HistoryRecorder(HistoryFile.create(historyFile()))) {
      String why = "";
      recorder.record(
          new Fact.Run(options.seed(), cluster.title(), cluster.memberNames(), options.toFlags()));
      try {
        cluster.prepare();
        why = runWorkloads(cluster, recorder);
        cluster.readLogs(recorder);
      } catch (IOException e) {
        why = String.valueOf(e.getMessage());
      } catch (RuntimeException e) {
        why = "the harness failed: " + e;
      }
      if (aborted.getCount() == 0) {
        why = "the run was stopped early";
      }
      String incomplete =
          why.isEmpty() ? recorder.failure().map(IOException::toString).orElse("") : why;
      recorder.record(new Fact.End(recorder.now(), incomplete.isEmpty(), incomplete));
    }
  }

  private ClusterUnderTest createCluster() throws IOException {
    return options.target() instanceof Target.External foreign
        ? new ExternalClusterUnderTest(foreign, options, log)
        : new LocalClusterUnderTest(
            (Target.Local) options.target(), options, folder.resolve("members"), log);
  }

  /** Returns why the run is incomplete, or an empty text. */
  private String runWorkloads(ClusterUnderTest cluster, HistoryRecorder recorder)
      throws InterruptedException {
    try (Clients runner = createClients(cluster, recorder);
        Nemesis nemesis =
            new Nemesis(
                cluster.faultTarget(),
                runner.clusterClient(),
                runner.login(),
                recorder,
                aborted,
                log)) {
      runner.startAll();
      nemesis.awaitHealthy("the start");
      aborted.await(WARM_UP.toMillis(), TimeUnit.MILLISECONDS);
      long end = recorder.now() + options.time().toNanos();
      Schedule schedule = new Schedule(cluster.possibleFaults(), options.seed());
      while ((recorder.now() < end || schedule.roundsCompleted() < options.rounds())
          && isRunning(runner)) {
        nemesis.inject(schedule.next());
        cluster.readLogs(recorder);
      }
      List<String> omitted = schedule.omitted().stream().map(Kind::label).sorted().toList();
      if (!omitted.isEmpty() && isRunning(runner)) {
        log.accept(
            "no time left for " + String.join(", ", omitted) + "; --rounds 1 injects every fault");
      }
      if (!cluster.sites().preferred().isEmpty()) {
        nemesis.awaitLeaderAmong(cluster.sites().preferred());
      }
      awaitEnoughOperations(runner, recorder);
      runner.stop();
      if (aborted.getCount() == 0) {
        return "";
      }
      if (runner.failure().isPresent()) {
        return "a client failed: " + runner.failure().get();
      }
      log.accept("reading the final state of each member");
      runner.recordFinalReads();
      return "";
    } catch (Nemesis.RecoveryException | IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private Clients createClients(ClusterUnderTest cluster, HistoryRecorder recorder)
      throws IOException {
    if (!options.load().isGrammar()) {
      return new WorkloadRunner(
          options.workloadSettings(), cluster.endpoints(), cluster.sites().replicas(), recorder);
    }
    ResultComparison answers = cluster.isEtcd() ? ResultComparison.OF_ETCD : ResultComparison.EXACT;
    return new GrammarClients(options.workloadSettings(), cluster.endpoints(), answers, recorder);
  }

  private boolean isRunning(Clients runner) {
    return aborted.getCount() > 0 && runner.failure().isEmpty();
  }

  /**
   * Waits until the checkers have enough operations. A short run on a slow machine may end before
   * most clients have completed many, since requests fail during faults.
   */
  private void awaitEnoughOperations(Clients runner, HistoryRecorder recorder)
      throws InterruptedException {
    long end = recorder.now() + EXTRA_TIME_MAX.toNanos();
    while (runner.fewestAnswered() < Completeness.OPERATIONS_MIN
        && recorder.now() < end
        && isRunning(runner)) {
      aborted.await(EXTRA_TIME_POLL.toMillis(), TimeUnit.MILLISECONDS);
    }
  }
}
