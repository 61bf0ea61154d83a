package io.quorate.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.LeaseState;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.recipe.Election.Leader;
import io.quorate.client.recipe.Election.Leadership;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.SingleServerFixture;
import io.quorate.testkit.Stages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests elections of the client on a real server, also together with those of etcdctl. */
@Tag("java-client")
class ElectionIT extends SingleServerFixture {
  private static final Duration TTL = Duration.ofSeconds(60);
  private static final Duration WITHIN = Duration.ofSeconds(30);

  private static void awaitKeys(Client at, String name, long count) {
    await().atMost(WITHIN).until(() -> Stages.get(at.count(Interval.prefix(name + "/"))) == count);
  }

  private static void awaitLeaders(SignalRecorder<Leader> subscriber, String... words) {
    await()
        .atMost(WITHIN)
        .untilAsserted(() ->
            assertThat(subscriber.items()).extracting(Leader::valueText).containsExactly(words));
  }

  @Test
  void candidatesLeadOneAfterTheOther() {
    Election election = Election.of(client, "lead", TTL);
    SignalRecorder<Leader> subscriber = new SignalRecorder<>();
    election.observe().subscribe(subscriber);
    Leadership first = Stages.get(election.campaign("a"));
    awaitLeaders(subscriber, "a");
    CompletionStage<Leadership> waiting = election.campaign("b");
    awaitKeys(client, "lead", 2);
    long proclaimed = Stages.get(first.proclaim("a again"));
    Leader leader = Stages.get(election.leader()).orElseThrow();
    assertThat(leader)
        .isEqualTo(new Leader(first.key(), Bytes.utf8("a again"), proclaimed, first.fence()));
    awaitLeaders(subscriber, "a", "a again");
    assertThat(waiting.toCompletableFuture()).isNotDone();
    Stages.get(first.resign());
    Leadership second = Stages.get(waiting);
    assertThat(second.fence()).isGreaterThan(0);
    assertThat(Stages.failure(first.proclaim("a still"))).isInstanceOf(RecipeException.Lost.class);
    assertThat(Stages.get(first.lost()).reason()).isEqualTo(LeaseState.Reason.RELEASED);
    Txn late = Txn.when(first.guard()).then(Put.of("led-by", "a"));
    assertThat(Stages.get(client.txn(late)).succeeded()).isFalse();
    Txn timely = Txn.when(second.guard()).then(Put.of("led-by", "b"));
    assertThat(Stages.get(client.txn(timely)).succeeded()).isTrue();
    awaitLeaders(subscriber, "a", "a again", "b");
    assertThat(subscriber.items()).extracting(Leader::fence).isSorted();
    assertThat(subscriber.items().get(1)).isEqualTo(leader);
    subscriber.cancel();
    Stages.get(second.resign());
    assertThat(Stages.get(election.leader())).isEmpty();
  }

  @Test
  void observeResumesAfterARestartAndACompaction() throws Exception {
    Path own = Files.createDirectories(folder.resolve("restart"));
    try (ServerProcess other = ServerProcess.start(Servers.underTest(), own, List.of());
        InterceptingProxy between = new InterceptingProxy(other.clientPort());
        Client direct = Client.at(other.clientUrl()).callTimeout(WITHIN).open();
        Client through =
            Client.at(between.endpoint()).withoutMemberSync().callTimeout(WITHIN).open()) {
      SignalRecorder<Leader> subscriber = new SignalRecorder<>();
      Election.of(through, "again", TTL).observe().subscribe(subscriber);
      Leadership leadership = Stages.get(Election.of(direct, "again", TTL).campaign("a"));
      awaitLeaders(subscriber, "a");
      between.disconnect();
      other.kill();
      other.start();
      Stages.get(leadership.proclaim("missed"));
      Stages.get(leadership.resign());
      Leadership next = Stages.get(Election.of(direct, "again", TTL).campaign("missed too"));
      Stages.get(direct.compact(Stages.get(next.proclaim("b")), true));
      between.restore();
      awaitLeaders(subscriber, "a", "b");
      Stages.get(next.proclaim("c"));
      awaitLeaders(subscriber, "a", "b", "c");
      assertThat(subscriber.isOver()).isFalse();
    }
  }

  @Test
  void sharesElectionsWithEtcdctl() throws Exception {
    Election election = Election.of(client, "shared", TTL);
    SignalRecorder<Leader> subscriber = new SignalRecorder<>();
    election.observe().subscribe(subscriber);
    Process listener = etcdctl("listener.txt", "elect", "-l", "shared");
    Process theirs = etcdctl("theirs.txt", "elect", "shared", "theirs");
    awaitLeaders(subscriber, "theirs");
    awaitLine("listener.txt", "theirs");
    CompletionStage<Leadership> waiting = election.campaign("ours");
    awaitKeys(client, "shared", 2);
    assertThat(waiting.toCompletableFuture()).isNotDone();
    theirs.destroy();
    Leadership leadership = Stages.get(waiting);
    awaitLeaders(subscriber, "theirs", "ours");
    awaitLine("listener.txt", "ours");
    Process queued = etcdctl("queued.txt", "elect", "shared", "theirs again");
    awaitKeys(client, "shared", 2);
    Stages.get(leadership.proclaim("ours still"));
    awaitLine("listener.txt", "ours still");
    Stages.get(leadership.resign());
    awaitLine("queued.txt", "theirs again");
    awaitLeaders(subscriber, "theirs", "ours", "ours still", "theirs again");
    assertThat(Files.readAllLines(folder.resolve("listener.txt")))
        .contains("theirs", "ours", leadership.key().utf8());
    for (Process process : List.of(queued, listener)) {
      process.destroy();
      assertThat(process.waitFor(WITHIN.toSeconds(), TimeUnit.SECONDS)).isTrue();
    }
    subscriber.cancel();
  }

  private static void awaitLine(String output, String line) {
    await().atMost(WITHIN).until(() -> Files.readAllLines(folder.resolve(output)).contains(line));
  }

  private static Process etcdctl(String output, String... words) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Servers.etcdProgram("etcdctl").toString());
    command.add("--endpoints=" + server.endpoint());
    command.addAll(List.of(words));
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(folder.resolve(output).toFile())
        .start();
  }
}
