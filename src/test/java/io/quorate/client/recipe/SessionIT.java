package io.quorate.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.KeyValue;
import io.quorate.client.recipe.Mutex.Held;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("java-client")
class SessionIT extends RecipeFixture {
  @Test
  void recipesShareOneLeaseThatCloseReleases() {
    Session session = Session.of(client, TTL);
    Held held = Mutex.of(session, "one/lock").acquireBlocking();
    Stages.get(LeaderLatch.start(session, "one/latch", "v").awaitLeadership());
    Stages.get(Registration.start(session, "one/me", "v").awaitRegistered());
    CompletionStage<Held> waiting = Mutex.of(session, "one/lock").acquire();
    awaitKeys("one", 4);
    assertThat(queue("one")).extracting(KeyValue::lease).containsOnly(held.lease().id());
    Stages.get(session.closeAsync());
    assertThat(keys("one")).isZero();
    assertThat(held.isHeld()).isFalse();
    assertThat(Stages.failure(waiting)).isInstanceOf(RecipeException.Lost.class);
    assertThat(Stages.failure(session.lease())).isInstanceOf(RecipeException.Closed.class);
  }

  @Test
  void releaseKeepsTheLeaseAndALossRenewsIt() {
    try (Session session = Session.of(client, TTL)) {
      Mutex mutex = Mutex.of(session, "renewed");
      Held first = mutex.acquireBlocking();
      Stages.get(first.release());
      assertThat(keys("renewed")).isZero();
      Held second = mutex.acquireBlocking();
      assertThat(second.lease()).isSameAs(first.lease());
      Stages.get(second.lease().revoke());
      assertThat(Stages.get(second.lost())).isNotNull();
      assertThat(mutex.acquireBlocking().lease().id()).isNotEqualTo(first.lease().id());
    }
  }

  @Test
  void cancelledRequestWhoseResponseIsLostLeavesNoKey() throws Exception {
    try (InterceptingProxy proxy = new InterceptingProxy(server.clientPort());
        Client through = open(proxy);
        Session session = Session.of(through, TTL)) {
      Stages.get(session.lease());
      proxy.dropResponseTo("orphan");
      CompletionStage<Held> request = Mutex.of(session, "orphan").acquire();
      awaitKeys("orphan", 1);
      request.toCompletableFuture().cancel(false);
      proxy.disconnect();
      proxy.restore();
      awaitKeys("orphan", 0);
    }
  }

  @Test
  void closeDeletesTheKeysOnAnInterruptedThread() {
    try (Client own = open();
        Session session = Session.of(own, TTL);
        Mutex.Held _ = Mutex.of(session, "interrupted").acquireBlocking()) {
      Stages.get(LeaderLatch.start(session, "interrupted/latch", "me").awaitLeadership());
      Thread.currentThread().interrupt();
    }
    assertThat(Thread.interrupted()).isTrue();
    assertThat(keys("interrupted")).isZero();
  }

  @Test
  void aContinuationOfALossMayWaitForTheRelease() {
    try (Session session = Session.of(client, TTL)) {
      Mutex mutex = Mutex.of(session, "continued");
      Mutex.Held held = mutex.acquireBlocking();
      CompletionStage<Mutex.Held> next = held.lost().thenApply(_ -> mutex.acquireBlocking(WITHIN));
      held.close();
      assertThat(Stages.get(next).fence()).isGreaterThan(held.fence());
    }
  }

  @Test
  void timeoutNamesAForeignKey() {
    Stages.get(client.put("foreign/config", "v"));
    await()
        .untilAsserted(() ->
            assertThat(
                    Stages.failure(Mutex.of(client, "foreign", TTL).acquire(Duration.ofSeconds(1))))
                .hasMessageContaining("foreign/config, which has no lease"));
  }

  @Test
  void observerSeesAVacancy() {
    Election election = Election.of(client, "vacant", TTL);
    SignalRecorder<Election.Leader> seen = new SignalRecorder<>();
    election.observe().subscribe(seen);
    try (var _ = election.campaignBlocking("a")) {
      until(() -> seen.items().size() == 1);
    }
    until(() -> seen.items().size() == 2);
    assertThat(seen.items()).map(Election.Leader::isVacant).containsExactly(false, true);
    seen.cancel();
  }

  @Test
  void acquisitionReleasesALockThatArrivesWithItsCancellation() {
    Held held = Mutex.of(client, "raced", TTL).acquireBlocking();
    CompletableFuture<Held> racing =
        new CompletableFuture<>() {
          @Override
          public boolean cancel(boolean mayInterrupt) {
            return !complete(held);
          }
        };
    Acquisition<Held> acquisition = Acquisition.of(() -> racing, Held::release);
    acquisition.start().toCompletableFuture().cancel(false);
    Stages.get(acquisition.release());
    assertThat(keys("raced")).isZero();
  }
}
