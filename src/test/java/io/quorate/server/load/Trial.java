package io.quorate.server.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.DynamicMessage;
import io.quorate.server.load.Load.Login;
import io.quorate.testkit.GrpcMethods;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/** Runs the plans of one setup against one cluster, and checks the outcome of each. */
final class Trial implements AutoCloseable {
  private static final boolean CHECKS_ACCOUNT =
      Boolean.parseBoolean(System.getProperty("load.account", "true"));

  /** The loads stop after so many rounds of the light clients, even if they have more to send. */
  private static final int ROUNDS_MAX = 40;

  /** The loads are complete or blocked when they have made no progress for so many rounds. */
  private static final int QUIET_ROUNDS = 5;

  private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(40);
  private static final int WATCH_STREAMS = 10;
  private static final int WATCHED_KEYS_MAX = 2_000;

  final Plan.Setup setup;
  final Cluster cluster;
  private final Operator operator;
  private final List<AccountCheck> accounts = new ArrayList<>();
  private final List<LightClient> clients = new ArrayList<>();

  Trial(Plan.Setup setup, Path folder) throws IOException {
    this.setup = setup;
    cluster = new Cluster(setup, folder);
    operator = new Operator(cluster.members.get(0));
  }

  /** Starts the members, and measures them once they have served each kind of light call. */
  void start() throws Exception {
    cluster.start();
    if (setup.authentication()) {
      operator.enableAuthentication();
    }
    connectClients();
    clearUp();
    for (Member member : CHECKS_ACCOUNT ? cluster.members : List.<Member>of()) {
      accounts.add(new AccountCheck(member));
    }
  }

  /** Runs a plan, and returns a summary. */
  String run(Plan plan) throws Exception {
    StringJoiner summary = new StringJoiner("; ");
    connectClients();
    operator.fill(plan);
    try (Generator generator = new Generator()) {
      if (plan.watches() > 0) {
        generator.add(watches(plan.watches()), cluster.ports());
        generator.runDuring(() -> serveClients(generator, Integer.MAX_VALUE));
      }
      for (Load load : plan.loads()) {
        String token = operator.token(load.habits().login());
        generator.add(
            new Script(load, token, Requests.draw(load, operator.revision())), cluster.ports());
      }
      generator.runDuring(() -> serveClients(generator, ROUNDS_MAX));
      for (AccountCheck account : accounts) {
        summary.add("loaded: " + account.assertCloseToHeap());
      }
      // The load may have displaced the operator's idle connection, and leave room for no other.
      clients.getFirst().compact(operator.costlyRevision());
      round();
      summary.add((generator.progress() >> 20) + " MiB of traffic").add(clients.toString());
    }
    for (LightClient client : clients) {
      client.assertNoPutIsLost();
    }
    clearUp();
    cluster.members.forEach(operator::defragment);
    for (AccountCheck account : accounts) {
      summary.add("afterwards: " + account.assertCloseToHeap());
    }
    assertThat(cluster.allRun()).as("all members run").isTrue();
    Member.Metrics metrics = cluster.members.get(0).metrics();
    return summary
        .add(metrics.sum("quorate_budget_refused_total") + " refusals so far")
        .add(metrics.sum("quorate_heap_breaker_trips_total") + " trips so far")
        .toString();
  }

  private Script watches(int count) throws IOException {
    List<DynamicMessage> requests =
        IntStream.range(0, Math.min(count / WATCH_STREAMS, WATCHED_KEYS_MAX))
            .mapToObj(i -> "create_request { key: '" + Requests.name(i) + "' }")
            .map(text -> GrpcMethods.request("Watch", text))
            .toList();
    Load load = Load.plain("Watch", new Load.Amount(WATCH_STREAMS, 1, count / WATCH_STREAMS));
    return new Script(load, operator.token(Login.ROOT), requests);
  }

  private void connectClients() throws IOException {
    for (Member member : cluster.members) {
      clients.add(new LightClient(member, operator.token(Login.ROOT)));
    }
    round();
  }

  private void round() throws IOException {
    for (LightClient client : clients) {
      client.round();
    }
  }

  /** Rounds measure the length of a load, so a slow machine changes no verdict. */
  private void serveClients(Generator generator, int roundsMax) {
    List<Long> progress = new ArrayList<>();
    await()
        .forever()
        .pollInSameThread()
        .pollInterval(BETWEEN_ROUNDS)
        .until(() -> {
          round();
          progress.add(generator.progress());
          int last = progress.size() - 1;
          return progress.size() == roundsMax
              || last - progress.indexOf(progress.get(last)) == QUIET_ROUNDS;
        });
  }

  /** Removes all that clients have left, until the accounts are back where they began. */
  private void clearUp() {
    clients.forEach(LightClient::close);
    clients.clear();
    await()
        .pollInSameThread()
        .untilAsserted(() -> {
          assertThat(operator.empty() || operator.empty()).as("the cluster is empty").isTrue();
          for (AccountCheck account : accounts) {
            assertThat(account.leftOver()).as("bytes that stay in the account").isEmpty();
          }
        });
  }

  @Override
  public void close() throws IOException {
    clients.forEach(LightClient::close);
    operator.close();
    cluster.close();
  }
}
