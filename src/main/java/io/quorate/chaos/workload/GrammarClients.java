package io.quorate.chaos.workload;

import io.quorate.chaos.grammar.CallClient;
import io.quorate.chaos.grammar.ResultComparison;
import io.quorate.client.Client;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.TlsFiles;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * The clients of the workload {@code grammar}, in a cluster with logins on: one sends generated
 * calls, and one for each member tries to read without a login. No other workload can run beside
 * them, since generated calls delete any key and compact any revision.
 */
public final class GrammarClients implements Clients {
  /** The name of the workload. */
  public static final String NAME = "grammar";

  private static final ChannelSettings.Credentials ROOT =
      new ChannelSettings.Credentials("root", "chaos");

  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration SETUP_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration ANONYMOUS_EVERY = Duration.ofMillis(50);

  private final Map<String, String> endpoints;
  private final int rate;
  private final HistoryRecorder recorder;
  private final Map<String, CallClient> byMember = new LinkedHashMap<>();
  private final Client clusterClient;
  private final GrammarWorkload workload;
  private final ClientThreads threads = new ClientThreads();

  /**
   * Enables authentication, and creates the clients without starting them.
   *
   * @param endpoints the client URL of each member by name
   * @param answers says whether the members are etcd's
   * @throws IOException if authentication cannot be enabled
   */
  public GrammarClients(
      WorkloadRunner.Settings settings,
      Map<String, String> endpoints,
      ResultComparison answers,
      HistoryRecorder recorder)
      throws IOException {
    this.endpoints = endpoints;
    this.rate = settings.rate();
    this.recorder = recorder;
    enableLogins(List.copyOf(endpoints.values()));
    endpoints.forEach((member, url) ->
        byMember.put(member, new CallClient(url, Optional.of(ROOT), CALL_TIMEOUT)));
    this.clusterClient =
        WorkloadRunner.clientBuilder(List.copyOf(endpoints.values()))
            .user(ROOT.user(), ROOT.password())
            .open();
    this.workload = new GrammarWorkload(byMember, answers, settings.seed(), recorder);
  }

  /** Returns when every member has applied the change. */
  private static void enableLogins(List<String> endpoints) throws IOException {
    try (Client client =
        TlsFiles.NONE
            .client(endpoints.stream().map(Endpoint::parse).toList())
            .callTimeout(SETUP_TIMEOUT)
            .open()) {
      client.auth().addUser(ROOT.user(), ROOT.password()).toCompletableFuture().join();
      client.auth().grantRole(ROOT.user(), "root").toCompletableFuture().join();
      client.auth().enable().toCompletableFuture().join();
      for (String endpoint : endpoints) {
        try (Client root =
            Client.at(endpoint)
                .withoutMemberSync()
                .withoutConnectionLog()
                .callTimeout(SETUP_TIMEOUT)
                .user(ROOT.user(), ROOT.password())
                .open()) {
          root.auth().users().toCompletableFuture().join();
        }
      }
    } catch (CompletionException e) {
      throw new IOException(
          "logins cannot be enabled: " + RecordingClient.describe(e.getCause()), e);
    }
  }

  @Override
  public Optional<ChannelSettings.Credentials> login() {
    return Optional.of(ROOT);
  }

  @Override
  public Client clusterClient() {
    return clusterClient;
  }

  @Override
  public void startAll() {
    threads.start(NAME + "-0", workload, TimeUnit.SECONDS.toNanos(1) / rate);
    endpoints.forEach((member, url) ->
        threads.start(
            "anonymous-" + member,
            new AnonymousWorkload(
                member, new CallClient(url, Optional.empty(), CALL_TIMEOUT), recorder),
            ANONYMOUS_EVERY.toNanos()));
  }

  @Override
  public long fewestAnswered() {
    return recorder.answered(NAME);
  }

  @Override
  public Optional<Throwable> failure() {
    return threads.failure().or(() -> workload.difference().map(IllegalStateException::new));
  }

  @Override
  public void stop() throws InterruptedException {
    threads.stop();
  }

  @Override
  public void recordFinalReads() throws IOException, InterruptedException {
    workload.finish();
  }

  @Override
  public void close() {
    threads.cancel();
    byMember.values().forEach(CallClient::close);
    clusterClient.close();
  }
}
