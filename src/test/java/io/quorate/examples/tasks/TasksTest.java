package io.quorate.examples.tasks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.WatchSignal;
import io.quorate.client.recipe.Election;
import io.quorate.embedded.Quorate;
import io.quorate.junit.QuorateTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests the tasks of our client. {@code ThirdPartyClientsIT} runs those with jetcd. */
@QuorateTest
class TasksTest {
  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static long revisionOf(Client client, String key) {
    return get(client.get(key)).orElseThrow().modRevision();
  }

  @Test
  void connectNamesTheMissingFile(Quorate quorate) {
    String endpoint = "https://" + quorate.endpoints().get(0).getAuthority();
    Path none = Path.of("no-such-authority.pem");
    assertThatThrownBy(() -> Tasks.connect(List.of(endpoint), none, "user", "secret"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("no-such-authority.pem");
  }

  @Test
  void putAndGetReturnsTheValue(Client client) {
    assertThat(get(Tasks.putAndGet(client, "a", "1"))).isEqualTo("1");
  }

  @Test
  void listReturnsEveryKey(Client client) {
    int keys = 300;
    for (int i = 0; i < keys; i++) {
      get(client.put("list/" + i, "v"));
    }
    AtomicInteger received = new AtomicInteger();
    CompletableFuture<String> end = new CompletableFuture<>();
    Tasks.list(client, "list/", kv -> received.incrementAndGet(), end::complete);
    assertThat(get(end)).isEqualTo("done");
    assertThat(received).hasValue(keys);
  }

  @Test
  void replaceFailsIfTheKeyHasChanged(Client client) {
    get(client.put("swap", "1"));
    KeyValue seen = get(client.get("swap")).orElseThrow();
    assertThat(get(Tasks.replace(client, seen, "2"))).isTrue();
    assertThat(get(Tasks.replace(client, seen, "3"))).isFalse();
  }

  @Test
  void watchResumesAfterACompaction(Client client) {
    get(client.put("watch/a", "1"));
    long from = revisionOf(client, "watch/a");
    get(client.put("watch/a", "2"));
    get(client.put("watch/a", "3"));
    get(client.compact(revisionOf(client, "watch/a"), true));
    Queue<WatchSignal> signals = new ConcurrentLinkedQueue<>();
    CompletableFuture<Void> gap = new CompletableFuture<>();
    Tasks.watch(client, "watch/", from, signals::add, () -> gap.complete(null));
    get(gap);
    await().until(() -> values(signals).equals(List.of("3")));
  }

  private static List<String> values(Queue<WatchSignal> signals) {
    return signals.stream()
        .filter(WatchSignal.Changes.class::isInstance)
        .flatMap(signal -> ((WatchSignal.Changes) signal).changes().stream())
        .map(change -> change.isDelete() ? "deleted" : change.kv().valueText())
        .toList();
  }

  @Test
  void listThenWatchMissesNoChange(Client client) {
    get(client.put("both/a", "1"));
    Queue<WatchSignal> signals = new ConcurrentLinkedQueue<>();
    Tasks.listThenWatch(client, "both/", signals::add);
    await().until(() -> signals.peek() instanceof WatchSignal.Listing listing && listing.isLast());
    get(client.delete("both/a"));
    await().until(() -> values(signals).equals(List.of("deleted")));
  }

  @Test
  void announceReportsALostLease(Client client) {
    CompletableFuture<LeaseState.Lost> lost = new CompletableFuture<>();
    Lease lease = get(Tasks.announce(client, "here", Duration.ofSeconds(60), lost::complete));
    assertThat(get(client.get("here")).orElseThrow().lease()).isEqualTo(lease.id());
    get(lease.revoke());
    assertThat(get(lost).reason()).isEqualTo(LeaseState.Reason.RELEASED);
    assertThat(get(client.get("here"))).isEmpty();
  }

  @Test
  void lockIsExclusive(Client client) {
    CompletableFuture<String> work = new CompletableFuture<>();
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletionStage<String> first =
        Tasks.locked(
            client,
            "lock",
            () -> {
              begun.complete(null);
              return work;
            });
    get(begun);
    CompletionStage<Boolean> second =
        Tasks.locked(client, "lock", () -> CompletableFuture.completedStage(work.isDone()));
    work.complete("done");
    assertThat(get(first)).isEqualTo("done");
    assertThat(get(second)).isTrue();
  }

  @Test
  void leaderHasTheValueOfItsCampaign(Client client) {
    Election election = Election.of(client, "election", Duration.ofSeconds(10));
    assertThat(get(Tasks.lead(client, "election", "me", election::leader)))
        .hasValueSatisfying(leader -> assertThat(leader.valueText()).isEqualTo("me"));
  }

  @Test
  void leaderResignsAfterACancellationAndAFailure(Client client) {
    Election election = Election.of(client, "resigns", Duration.ofSeconds(10));
    Election.Leadership first = get(election.campaign("first"));
    CompletableFuture<Void> begun = new CompletableFuture<>();
    Supplier<CompletionStage<Void>> work =
        () -> {
          begun.complete(null);
          throw new IllegalStateException();
        };
    Tasks.lead(client, "resigns", "second", work).toCompletableFuture().cancel(false);
    get(first.resign());
    assertThat(begun).succeedsWithin(WaitLimit.MAX);
    await().until(() -> get(election.leader()).isEmpty());
  }

  @Test
  void closedClientRejectsCalls(Quorate quorate) {
    Client client = Client.at(quorate.endpoints().get(0).toString()).open();
    Tasks.close(client);
    assertThatThrownBy(() -> get(client.get("a"))).hasCauseInstanceOf(ClientException.Closed.class);
  }
}
