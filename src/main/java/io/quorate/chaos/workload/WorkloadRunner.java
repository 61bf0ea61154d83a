package io.quorate.chaos.workload;

import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.TlsFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Runs the clients of all workloads. Most clients use one member, some use all. Watchers at each
 * member, and one that uses all members, observe all keys. Others observe rarely changing keys, so
 * that they get bookmarks. Can be started once.
 */
public final class WorkloadRunner implements Clients {
  /** The most clients of a workload. */
  public static final int CLIENTS_MAX = 100;

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration CATCH_UP_WITHIN = Duration.ofSeconds(60);
  private static final String ALL = "";

  /** The keys of one lease client. They change so rarely that bookmarks arrive between events. */
  private static final String QUIET_PREFIX = "lease/lease-0";

  /**
   * The workloads and their load.
   *
   * @param kinds the workloads
   * @param clients the number of clients of each workload
   * @param rate the largest total rate of all clients, in operations per second
   * @param seed the seed of all clients
   */
  public record Settings(List<Workload.Kind> kinds, int clients, int rate, long seed) {
    /** Copies the list. */
    public Settings {
      kinds = List.copyOf(kinds);
    }
  }

  private final Settings settings;
  private final Set<String> replicas;
  private final HistoryRecorder recorder;
  private final Map<String, Client> byMember = new LinkedHashMap<>();
  private final List<RecordingWatcher> watchers = new ArrayList<>();
  private final ClientThreads threads = new ClientThreads();

  /**
   * Creates the clients without starting them.
   *
   * @param endpoints the client URL of each member by name
   * @param replicas the names of the read replicas among them, at which clients only read and watch
   */
  public WorkloadRunner(
      Settings settings,
      Map<String, String> endpoints,
      Set<String> replicas,
      HistoryRecorder recorder) {
    this.replicas = Set.copyOf(replicas);
    this.settings = settings;
    this.recorder = recorder;
    Map<String, String> voters = new LinkedHashMap<>(endpoints);
    voters.keySet().removeAll(replicas);
    byMember.put(ALL, clientBuilder(List.copyOf(voters.values())).open());
    endpoints.forEach(
        (member, endpoint) -> byMember.put(member, clientBuilder(List.of(endpoint)).open()));
  }

  static ClientBuilder clientBuilder(List<String> endpoints) {
    return TlsFiles.NONE
        .client(endpoints.stream().map(Endpoint::parse).toList())
        .callTimeout(CALL_TIMEOUT)
        .attemptTimeout(ATTEMPT_TIMEOUT);
  }

  @Override
  public Optional<ChannelSettings.Credentials> login() {
    return Optional.empty();
  }

  @Override
  public Client clusterClient() {
    return Objects.requireNonNull(byMember.get(ALL));
  }

  @Override
  public void startAll() {
    byMember.forEach((member, client) -> {
      String name = member.isEmpty() ? "all" : member;
      watch(new RecordingWatcher("watch-" + name, member, client, "", recorder));
      watch(new RecordingWatcher("watch-some-" + name, member, client, QUIET_PREFIX, recorder));
    });
    List<String> members = byMember.keySet().stream().filter(it -> !replicas.contains(it)).toList();
    long pause =
        TimeUnit.SECONDS.toNanos(1)
            * settings.kinds().size()
            * settings.clients()
            / settings.rate();
    int number = 0;
    for (Workload.Kind kind : settings.kinds()) {
      for (int i = 0; i < settings.clients(); i++) {
        String member = members.get(i % members.size());
        Client client = Objects.requireNonNull(byMember.get(member));
        RecordingClient recordingClient =
            new RecordingClient(kind.label() + "-" + i, member, client, recorder);
        Workload workload =
            kind.of(recordingClient, new Random(settings.seed() * 1_000 + number++));
        threads.start(recordingClient.name(), workload, pause);
      }
    }
    for (String replica : replicas) {
      Client client = Objects.requireNonNull(byMember.get(replica));
      String name = Workload.Kind.REGISTER.label() + "-" + number++;
      RecordingClient reader = new RecordingClient(name, replica, client, recorder);
      Random random = new Random(settings.seed() * 1_000 + number);
      threads.start(name, new RegisterWorkload(reader, random)::read, pause);
    }
  }

  private void watch(RecordingWatcher watcher) {
    watcher.start(1);
    watchers.add(watcher);
  }

  @Override
  public long fewestAnswered() {
    return settings.kinds().stream()
        .mapToLong(kind -> recorder.answered(kind.label()))
        .min()
        .orElse(0);
  }

  @Override
  public Optional<Throwable> failure() {
    return threads.failure();
  }

  @Override
  public void stop() throws InterruptedException {
    threads.stop();
  }

  /** Also waits until every watcher has caught up with the final state. */
  @Override
  public void recordFinalReads() throws IOException, InterruptedException {
    long revision = FinalReads.revision(clusterClient(), recorder);
    Map<String, Client> members = new LinkedHashMap<>(byMember);
    members.remove(ALL);
    FinalReads.record(members, revision, recorder);
    long deadline = System.nanoTime() + CATCH_UP_WITHIN.toNanos();
    for (RecordingWatcher watcher : watchers) {
      if (!watcher.awaitProgress(revision, deadline)) {
        throw new IOException(
            watcher.name() + " received events up to " + watcher.progress() + " of " + revision);
      }
    }
  }

  @Override
  public void close() {
    threads.cancel();
    watchers.forEach(RecordingWatcher::close);
    byMember.values().forEach(Client::close);
  }
}
