package io.quorate.chaos.junit.runtime;

import io.quorate.chaos.cluster.LocalCluster;
import io.quorate.chaos.cluster.MemberProcess;
import io.quorate.chaos.history.Fact;
import io.quorate.chaos.history.History;
import io.quorate.chaos.history.HistoryFile;
import io.quorate.chaos.junit.spi.Harness;
import io.quorate.chaos.nemesis.Kind;
import io.quorate.chaos.nemesis.LocalFaultTarget;
import io.quorate.chaos.nemesis.Nemesis;
import io.quorate.chaos.nemesis.Schedule;
import io.quorate.chaos.nemesis.Schedule.ScheduledFault;
import io.quorate.chaos.report.ApplicationReport;
import io.quorate.chaos.workload.HistoryRecorder;
import io.quorate.chaos.workload.RecordingClient;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.Watch;
import io.quorate.platform.files.FileTrees;
import io.quorate.platform.process.MemberProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The harness of one test. Its own client bypasses the proxies, which only the application uses.
 */
public final class LocalHarness implements Harness {
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);
  private static final int ATTEMPTS_MAX = 3;
  private static final String HISTORY = "history.jsonl";
  private static final Logger LOG = LoggerFactory.getLogger(LocalHarness.class);

  private final ChaosPlan plan;
  private final Path folder;
  private final LocalCluster cluster;
  private final HistoryRecorder recorder;
  private final ApplicationLog application;
  private final Map<String, List<String>> instances = new HashMap<>();
  private final Client client;
  private final WriteProbe probe;
  private final Nemesis nemesis;
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** The entry point, which the extension instantiates by name. */
  public static final class Entry implements Factory {
    @Override
    public Harness create(Settings settings, Listener listener) throws IOException {
      LocalCluster.checkSystem();
      ChaosPlan plan =
          ChaosPlan.of(
              MemberProgram.of(settings.program()),
              settings.members(),
              settings.faults(),
              settings.seed(),
              LOG::info);
      LOG.info("{} with seed {}", settings.test(), plan.seed());
      LocalCluster.Setup setup = plan.setup();
      Path folder = Files.createTempDirectory("quorate-chaos-");
      LocalCluster cluster = LocalCluster.create(folder.resolve("members"), setup);
      try {
        return new LocalHarness(plan, folder, cluster, listener);
      } catch (IOException e) {
        cluster.close();
        throw e;
      }
    }
  }

  private LocalHarness(ChaosPlan plan, Path folder, LocalCluster cluster, Listener listener)
      throws IOException {
    this.plan = plan;
    this.folder = folder;
    this.cluster = cluster;
    this.recorder =
        new HistoryRecorder(
            HistoryFile.create(folder.resolve(HISTORY)), fact -> report(fact, listener));
    this.application = new ApplicationLog(recorder);
    cluster.network().observe(application::onCall);
    this.client =
        Client.at(cluster.members().stream().map(MemberProcess::directEndpoint).toList())
            .withoutMemberSync()
            .withoutConnectionLog()
            .callTimeout(CALL_TIMEOUT)
            .attemptTimeout(ATTEMPT_TIMEOUT)
            .open();
    this.probe = new WriteProbe(new RecordingClient("probe-0", "", client, recorder));
    this.nemesis =
        new Nemesis(
            LocalFaultTarget.ofApplication(cluster, plan.kinds(), application),
            client,
            Optional.empty(),
            recorder,
            stopped,
            LOG::info);
  }

  private static void report(Fact fact, Listener listener) {
    if (fact instanceof Fact.Fault fault) {
      listener.onFault(
          fault.at(),
          fault.span().end(),
          fault.kind(),
          fault.targets(),
          fault.isProven(),
          fault.evidence());
    }
  }

  @Override
  public Path folder() {
    return folder;
  }

  @Override
  public List<String> endpoints() {
    return cluster.endpoints();
  }

  @Override
  public synchronized List<String> endpoints(String instance) throws IOException {
    if (!instances.containsKey(instance)) {
      instances.put(instance, cluster.network().addInstance(instance));
    }
    return Objects.requireNonNull(instances.get(instance));
  }

  @Override
  public void event(String instance, String text) {
    recorder.record(new Fact.Note(recorder.now(), instance, text));
  }

  @Override
  public Instant epoch() {
    return Instant.now().minusNanos(recorder.now());
  }

  @Override
  public void start() throws IOException, InterruptedException {
    cluster.startAll();
    probe.begin();
    awaitHealthy("the start");
    // It ends with the client.
    var _ =
        client.watch(
            Watch.of(Interval.all()).withList(), new LockHolders(recorder, application), _ -> {});
  }

  @Override
  public void injectFaults() throws IOException, InterruptedException {
    Schedule schedule = new Schedule(plan.kinds(), plan.seed());
    // Isolations that came before the application had leases.
    SequencedMap<Kind, ScheduledFault> premature = new LinkedHashMap<>();
    while (stopped.getCount() > 0) {
      boolean usesLeases = application.hasUsedLeases();
      ScheduledFault fault =
          usesLeases && !premature.isEmpty()
              ? premature.pollFirstEntry().getValue()
              : schedule.next();
      if (fault.kind().isolates() && !usesLeases) {
        premature.put(fault.kind(), fault);
      }
      injectUntilProven(fault);
    }
  }

  private void injectUntilProven(ScheduledFault fault) throws IOException, InterruptedException {
    try {
      for (int attempt = 1; !nemesis.inject(fault) && stopped.getCount() > 0; attempt++) {
        if (attempt == ATTEMPTS_MAX) {
          throw new IOException(
              "%s had no effect in %d attempts".formatted(fault.kind().label(), attempt));
        }
      }
    } catch (Nemesis.RecoveryException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public void stopFaults() {
    stopped.countDown();
  }

  @Override
  public void awaitRecovery() throws IOException, InterruptedException {
    awaitHealthy("all faults");
    probe.close();
  }

  private void awaitHealthy(String after) throws IOException, InterruptedException {
    try {
      nemesis.awaitHealthy(after);
    } catch (Nemesis.RecoveryException e) {
      throw new IOException(e.getMessage(), e);
    }
    // Also opens the proxies of members that have just started.
    cluster.network().heal();
  }

  @Override
  public boolean hasSeenCall() {
    return application.hasSeenCall();
  }

  @Override
  public void close(Optional<String> failure) throws IOException {
    nemesis.close();
    probe.close();
    client.close();
    cluster.close();
    application.recordLeases();
    recorder.record(new Fact.End(recorder.now(), true, ""));
    recorder.close();
    if (failure.isEmpty()) {
      FileTrees.delete(folder);
    } else {
      History history = HistoryFile.read(folder.resolve(HISTORY));
      Files.writeString(
          folder.resolve(REPORT),
          ApplicationReport.page(history, failure.get(), plan.seed(), epoch()));
    }
  }
}
