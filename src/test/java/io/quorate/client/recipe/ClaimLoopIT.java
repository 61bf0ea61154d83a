package io.quorate.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.Put;
import io.quorate.client.recipe.Election.Leadership;
import io.quorate.client.recipe.core.Conditions;
import io.quorate.platform.files.FileTrees;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests registrations and leader latches. */
@Tag("java-client")
class ClaimLoopIT extends RecipeFixture {
  private static final Duration SHORT_TTL = Duration.ofSeconds(2);

  /** Records the calls of a listener. */
  private static class Calls implements LeaderLatch.Listener {
    final List<String> calls = new CopyOnWriteArrayList<>();

    @Override
    public void gained(Leadership leadership) {
      calls.add("gained");
    }

    @Override
    public void lost(LeaseState.Lost how) {
      calls.add(how.reason().name());
    }

    void await(String... expected) {
      until(() -> calls.size() >= expected.length);
      assertThat(calls).containsExactly(expected);
    }
  }

  private static Optional<KeyValue> read(String key) {
    return Stages.get(client.get(key));
  }

  /** Waits for a later write of the key that has a lease and this value. */
  private static KeyValue awaitReturn(KeyValue before, String value) {
    until(() ->
        read(before.keyText())
            .filter(kv -> kv.modRevision() > before.modRevision())
            .filter(kv -> kv.lease() != 0 && kv.valueText().equals(value))
            .isPresent());
    return read(before.keyText()).orElseThrow();
  }

  @Test
  void registrationComesBackWithItsLatestValue() {
    Registration registration = Registration.start(client, "back", "one", TTL);
    Stages.get(registration.awaitRegistered());
    assertThat(registration.isRegistered()).isTrue();
    KeyValue first = read("back").orElseThrow();
    assertThat(first.valueText()).isEqualTo("one");
    Stages.get(registration.update("two"));
    KeyValue kv = read("back").orElseThrow();
    assertThat(kv.valueText()).isEqualTo("two");
    assertThat(kv.createRevision()).isEqualTo(first.createRevision());

    Stages.get(client.delete("back"));
    kv = awaitReturn(kv, "two");
    Stages.get(client.leases().revoke(kv.lease()));
    kv = awaitReturn(kv, "two");
    Stages.get(client.put(Put.of("back", "with its lease").keepingLease()));
    kv = awaitReturn(kv, "two");
    Stages.get(client.put("back", "without a lease"));
    kv = awaitReturn(kv, "two");

    registration.close();
    assertThat(registration.isRegistered()).isFalse();
    Stages.get(registration.ended());
    assertThat(read("back")).isEmpty();
    assertThat(Stages.get(client.leases().list())).doesNotContain(first.lease(), kv.lease());
    assertThat(Stages.failure(registration.update("late")))
        .isInstanceOf(RecipeException.Closed.class);
    Stages.get(registration.closeAsync());
  }

  @Test
  void registrationEndsWithTheLastOfManyUpdates() {
    try (Registration registration = Registration.start(client, "many", "0", TTL)) {
      List<CompletionStage<Void>> updates = new ArrayList<>();
      for (int i = 1; i <= 200; i++) {
        updates.add(registration.update("" + i));
        if (i == 100) {
          Stages.get(client.delete("many"));
        }
      }
      updates.forEach(Stages::get);
      until(() -> read("many").map(KeyValue::valueText).equals(Optional.of("200")));
    }
  }

  @Test
  void registrationResolvesLostResponses() throws Exception {
    try (InterceptingProxy between = new InterceptingProxy(server.clientPort());
        Client through = open(between)) {
      between.dropResponseTo("first value");
      try (Registration registration = Registration.start(through, "unsure", "first value", TTL)) {
        until(() -> read("unsure").isPresent());
        between.disconnect();
        between.restore();
        Stages.get(registration.awaitRegistered());
        KeyValue created = read("unsure").orElseThrow();
        between.dropResponseTo("second value");
        CompletionStage<Void> second = registration.update("second value");
        awaitReturn(created, "second value");
        CompletionStage<Void> third = registration.update("third value");
        between.disconnect();
        between.restore();
        Stages.get(second);
        Stages.get(third);
        KeyValue updated = read("unsure").orElseThrow();
        assertThat(updated.valueText()).isEqualTo("third value");
        assertThat(updated.createRevision()).isEqualTo(created.createRevision());
      }
    }
  }

  @Test
  void registrationsOfOneKeyDoNotFight() {
    try (Registration older = Registration.start(client, "twice", "older", TTL)) {
      Stages.get(older.awaitRegistered());
      KeyValue taken;
      try (Registration newer = Registration.start(client, "twice", "newer", TTL)) {
        Stages.get(newer.awaitRegistered());
        taken = read("twice").orElseThrow();
        assertThat(taken.valueText()).isEqualTo("newer");
        until(() -> older.status().state() == Recipe.State.WAITING);
        assertThat(newer.status().state()).isEqualTo(Recipe.State.ACTIVE);
        compact();
        assertThat(older.isRegistered()).isFalse();
        assertThat(read("twice")).hasValue(taken);
      }
      awaitReturn(taken, "older");
    }
  }

  @Test
  void latchCampaignsAgainAfterEachKindOfLoss() {
    Calls calls = new Calls();
    LeaderLatch latch = LeaderLatch.start(client, "again", "a", TTL, calls);
    Leadership first = Stages.get(latch.awaitLeadership());
    Stages.get(client.delete(first.key()));
    calls.await("gained", "GONE", "gained");
    Stages.get(client.leases().revoke(queue("again").get(0).lease()));
    calls.await("gained", "GONE", "gained", "GONE", "gained");
    Stages.get(latch.leadership().orElseThrow().resign());
    calls.await("gained", "GONE", "gained", "GONE", "gained", "RELEASED", "gained");
    assertThat(latch.isLeader()).isTrue();
    Election.Leader leader = Stages.get(Election.of(client, "again", TTL).leader()).orElseThrow();
    assertThat(leader.valueText()).isEqualTo("a");
    assertThat(leader.fence())
        .isEqualTo(latch.leadership().orElseThrow().fence())
        .isGreaterThan(first.fence());
    latch.close();
    assertThat(latch.isLeader()).isFalse();
    Stages.get(latch.ended());
    assertThat(calls.calls).hasSize(8).endsWith("RELEASED");
    assertThat(keys("again")).isZero();
  }

  @Test
  void latchReportsItsLossBeforeItsSuccessorLeads() {
    Calls calls = new Calls();
    LeaderLatch first = LeaderLatch.start(client, "handover", "a", TTL, calls);
    Stages.get(first.awaitLeadership());
    try (LeaderLatch second = LeaderLatch.start(client, "handover", "b", TTL, calls)) {
      awaitKeys("handover", 2);
      KeyValue waiting = queue("handover").get(1);
      Stages.get(client.delete(waiting.key()));
      awaitKeys("handover", 2);
      assertThat(second.isLeader()).isFalse();
      first.close();
      calls.await("gained", "RELEASED", "gained");
      assertThat(second.isLeader()).isTrue();
    }
  }

  @Test
  void latchOutlastsAListenerThatThrowsAndCanBeClosedByOne() {
    CompletableFuture<LeaderLatch> started = new CompletableFuture<>();
    Calls calls =
        new Calls() {
          @Override
          public void lost(LeaseState.Lost how) {
            super.lost(how);
            if (calls.size() == 2) {
              throw new IllegalStateException("thrown by the test");
            }
            started.thenAccept(LeaderLatch::close);
          }
        };
    LeaderLatch latch = LeaderLatch.start(client, "odd", "a", TTL, calls);
    started.complete(latch);
    Stages.get(Stages.get(latch.awaitLeadership()).resign());
    Stages.get(Stages.get(latch.awaitLeadership()).resign());
    Stages.get(latch.ended());
    calls.await("gained", "RELEASED", "gained", "RELEASED");
    assertThat(keys("odd")).isZero();
  }

  @Test
  void closingAtAnyMomentLeavesNothing() {
    List<Long> before = Stages.get(client.leases().list());
    for (int requests = 0; requests < 6; requests++) {
      LeaderLatch latch = LeaderLatch.start(client, "early", "a", TTL);
      Registration registration = Registration.start(client, "early/key", "a", TTL);
      for (int i = 0; i < requests; i++) {
        read("meanwhile");
      }
      Stages.get(latch.closeAsync());
      Stages.get(registration.closeAsync());
      assertThat(keys("early")).isZero();
    }
    until(() -> before.containsAll(Stages.get(client.leases().list())));
  }

  @Test
  void waitersAreBoundedAndFailAtTheEnd() {
    Stages.get(Election.of(client, "crowded", TTL).campaign("other"));
    LeaderLatch latch = LeaderLatch.start(client, "crowded", "a", TTL);
    List<CompletionStage<Leadership>> waiters = new ArrayList<>();
    for (int i = 0; i < Conditions.WAITING_MAX; i++) {
      waiters.add(latch.awaitLeadership());
    }
    assertThat(Stages.failure(latch.awaitLeadership())).isInstanceOf(RecipeException.Crowded.class);
    waiters.remove(0).toCompletableFuture().cancel(false);
    waiters.add(latch.awaitLeadership());
    latch.close();
    assertThat(waiters)
        .extracting(Stages::failure)
        .allMatch(RecipeException.Closed.class::isInstance);
    assertThat(keys("crowded")).isEqualTo(1);
  }

  @Test
  void bothEndAtARefusalThatNoRetryCures() {
    String tooLarge = "x".repeat(1_600_000);
    LeaderLatch latch = LeaderLatch.start(client, "refused", tooLarge, TTL);
    CompletionStage<Leadership> waiting = latch.awaitLeadership();
    Registration registration = Registration.start(client, "refused/key", "small", TTL);
    Stages.get(registration.awaitRegistered());
    CompletionStage<Void> updated = registration.update(tooLarge);
    assertThat(List.of(latch.ended(), waiting, updated, registration.ended()))
        .extracting(Stages::failure)
        .allSatisfy(why ->
            assertThat(((ClientException.Refused) why).error())
                .hasValue(EtcdError.REQUEST_TOO_LARGE));
    assertThat(registration.isRegistered()).isFalse();
    assertThat(keys("refused")).isZero();
  }

  @Test
  void bothEndWithTheirClient() {
    Calls calls = new Calls();
    Client own = open();
    LeaderLatch latch = LeaderLatch.start(own, "orphan", "a", TTL, calls);
    Registration registration = Registration.start(own, "orphaned", "a", TTL);
    Stages.get(latch.awaitLeadership());
    Stages.get(registration.awaitRegistered());
    own.close();
    assertThat(List.of(latch.ended(), registration.ended()))
        .extracting(Stages::failure)
        .allMatch(ClientException.Closed.class::isInstance);
    calls.await("gained", "CLOSED");
    assertThat(Stages.failure(LeaderLatch.start(own, "orphan", "b", TTL).ended()))
        .isInstanceOf(ClientException.Closed.class);
    latch.close();
  }

  @Test
  void bothOutlastAnOutage() throws Exception {
    Calls calls = new Calls();
    try (InterceptingProxy between = new InterceptingProxy(server.clientPort());
        Client through =
            Client.at(between.endpoint())
                .withoutMemberSync()
                .callTimeout(Duration.ofSeconds(1))
                .open();
        LeaderLatch latch = LeaderLatch.start(through, "outage", "a", SHORT_TTL, calls);
        Registration registration = Registration.start(through, "outlasts", "old", SHORT_TTL)) {
      Stages.get(latch.awaitLeadership());
      Stages.get(registration.awaitRegistered());
      between.disconnect();
      // As after a restart of the cluster, the leases outlive the outage.
      List<Long> stale = new ArrayList<>();
      queue("outage").forEach(kv -> stale.add(kv.lease()));
      read("outlasts").ifPresent(kv -> stale.add(kv.lease()));
      List<CompletionStage<Lease>> kept = stale.stream().map(client.leases()::keep).toList();
      CompletionStage<Void> updated = registration.update("new");
      until(() -> !registration.isRegistered() && calls.calls.size() % 2 == 0);
      assertThat(latch.isLeader()).isFalse();
      for (int i = 0; i < 2; i++) {
        assertThat(Stages.failure(through.get("x")))
            .isInstanceOf(ClientException.Unavailable.class);
      }
      between.restore();
      Stages.get(updated);
      Stages.get(latch.awaitLeadership());
      until(() -> read("outlasts").map(KeyValue::valueText).equals(Optional.of("new")));
      assertThat(calls.calls).containsSequence("gained", "UNRENEWED", "gained");
      kept.forEach(lease -> lease.thenAccept(Lease::abandon));
    }
  }

  @Test
  void bothComeBackInAnotherStore() throws Exception {
    Calls calls = new Calls();
    try (Client own = open();
        LeaderLatch latch = LeaderLatch.start(own, "wiped", "a", TTL, calls);
        Registration registration = Registration.start(own, "rewritten", "a", TTL)) {
      Stages.get(latch.awaitLeadership());
      Stages.get(registration.awaitRegistered());
      for (int i = 0; i < 10; i++) {
        Stages.get(own.put("history", "" + i));
      }
      client.close();
      server.kill();
      FileTrees.delete(server.dataDir());
      server.start();
      client = open();
      calls.await("gained", "GONE", "gained");
      assertThat(queue("wiped").get(0).createRevision())
          .isEqualTo(latch.leadership().orElseThrow().fence());
      until(() -> read("rewritten").isPresent());
    }
  }
}
