package io.quorate.server.soak;

import static io.quorate.client.blocking.BlockingClient.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.chaos.check.CheckVerdict;
import io.quorate.chaos.check.Checkers;
import io.quorate.chaos.check.Finding;
import io.quorate.chaos.check.Linearizability;
import io.quorate.chaos.history.HistoryFile;
import io.quorate.chaos.workload.HistoryRecorder;
import io.quorate.chaos.workload.RecordingClient;
import io.quorate.chaos.workload.Workload;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.Delete;
import io.quorate.client.Interval;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.Watcher;
import io.quorate.client.recipe.Mutex;
import io.quorate.platform.threads.Daemons;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * One Java client that follows the membership, watches all keys, keeps a lease, and uses locks and
 * registers.
 */
final class LongLivedClient implements AutoCloseable {
  private static final int WRITERS = 2;
  private static final int STEPS = 10;
  private static final Duration LOCK_TTL = Duration.ofSeconds(60);

  private final Client client;
  private final Mutex mutex;
  private final Watcher watcher;
  private final Path historyFile;
  private final Report report;
  private long watched;
  private long turn;
  private volatile boolean isClosed;

  LongLivedClient(Cluster cluster, Path historyFile, Report report) {
    this.historyFile = historyFile;
    this.report = report;
    client = cluster.client(cluster.members()).user(Cluster.USER, Cluster.PASSWORD).open();
    var unused =
        await(client.lease(Cluster.WAIT_MAX))
            .lost()
            .thenAccept(lost -> {
              if (!isClosed) {
                report.fail("the lease has ended: " + lost);
              }
            });
    mutex = Mutex.of(client, "/lock", LOCK_TTL);
    watcher =
        client.watch(
            Watch.of(Interval.all()).withList(),
            this::onSignal,
            error -> report.fail("the watch has ended: " + error));
  }

  /** Each revision changes a key, so none may be missing or repeated. */
  private void onSignal(WatchSignal signal) {
    if (signal instanceof WatchSignal.Resync) {
      report.tolerate("the watch fell behind a compaction");
    }
    for (long revision :
        signal.changes().stream().mapToLong(Change::revision).distinct().toArray()) {
      if (revision != watched + 1) {
        report.fail("the watch got revision " + revision + " after " + watched);
      }
      watched = revision;
      report.add(Event.WATCHED_REVISION);
    }
    if (signal instanceof WatchSignal.Listing) {
      watched = signal.revision();
    }
  }

  /** Checks a short history of new registers under a lock, so the checker's memory is bounded. */
  void takeTurn() throws IOException {
    Mutex.Held held = await(mutex.acquire(Cluster.WAIT_MAX));
    report.add(Event.LOCK);
    try {
      await(client.delete(Delete.of(Interval.prefix("/registers/"))));
      record(client.namespace("/registers/" + ++turn + "/"));
      List<Finding> findings = new Linearizability().check(HistoryFile.read(historyFile));
      CheckVerdict verdict = Checkers.verdict(findings);
      assertThat(verdict).as("%s", findings).isNotEqualTo(CheckVerdict.BROKEN);
      report.add(Event.LINEARIZABLE_HISTORY, verdict == CheckVerdict.HELD ? 1 : 0);
    } finally {
      await(held.release());
    }
  }

  private void record(Client registers) throws IOException {
    Files.deleteIfExists(historyFile);
    try (HistoryRecorder recorder = new HistoryRecorder(HistoryFile.create(historyFile))) {
      List<CompletableFuture<Boolean>> writers = new ArrayList<>();
      for (int i = 0; i < WRITERS; i++) {
        String name = Workload.Kind.REGISTER.label() + "-" + i;
        Workload workload =
            Workload.Kind.REGISTER.of(
                new RecordingClient(name, "", registers, recorder), new Random(turn * WRITERS + i));
        writers.add(
            Daemons.call(
                name,
                () -> {
                  for (int step = 0; step < STEPS; step++) {
                    workload.step();
                  }
                  return true;
                }));
      }
      writers.forEach(CompletableFuture::join);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    watcher.close();
    client.close();
  }
}
