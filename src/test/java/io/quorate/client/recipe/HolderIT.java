package io.quorate.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.Bytes;
import io.quorate.client.Auth;
import io.quorate.client.Auth.Permission;
import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.LeaseState.Reason;
import io.quorate.client.Put;
import io.quorate.client.recipe.Election.Leadership;
import io.quorate.client.recipe.Mutex.Held;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.Stages;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that a contender and its key do not outlive each other. */
@Tag("java-client")
class HolderIT extends RecipeFixture {
  @Test
  void leaderLearnsThatItsKeyWasDeleted() {
    Election election = Election.of(client, "deleted", TTL);
    Leadership first = Stages.get(election.campaign("a"));
    long lease = queue("deleted").get(0).lease();
    CompletionStage<Leadership> second = election.campaign("b");
    awaitKeys("deleted", 2);
    Stages.get(client.delete(first.key()));
    assertThat(Stages.get(first.lost()).reason()).isEqualTo(Reason.GONE);
    assertThat(first.isHeld()).isFalse();
    assertThat(Stages.get(second).isHeld()).isTrue();
    until(() -> !Stages.get(client.leases().list()).contains(lease));
  }

  @Test
  void waiterLearnsThatItsKeyWasDeleted() {
    Mutex mutex = Mutex.of(client, "waiter", TTL);
    Held held = Stages.get(mutex.acquire());
    CompletionStage<Held> waiting = mutex.acquire();
    awaitKeys("waiter", 2);
    Stages.get(client.delete(queue("waiter").get(1).key()));
    assertThat(Stages.failure(waiting)).isInstanceOf(RecipeException.Lost.class);
    assertThat(held.isHeld()).isTrue();
  }

  @Test
  void holderLearnsOfChangesThatWereCompacted() throws Exception {
    try (InterceptingProxy between = new InterceptingProxy(server.clientPort());
        Client through = open(between)) {
      Held kept = Stages.get(Mutex.of(through, "kept", TTL).acquire());
      Held removed = Stages.get(Mutex.of(through, "removed", TTL).acquire());
      Held replaced = Stages.get(Mutex.of(through, "replaced", TTL).acquire());
      KeyValue original = queue("replaced").get(0);
      between.disconnect();
      Stages.get(client.delete(removed.key()));
      Stages.get(client.delete(replaced.key()));
      Stages.get(client.put(Put.of(original.key(), Bytes.EMPTY).withLease(original.lease())));
      compact();
      between.restore();
      assertThat(Stages.get(removed.lost()).reason()).isEqualTo(Reason.GONE);
      assertThat(Stages.get(replaced.lost()).reason()).isEqualTo(Reason.GONE);
      // The key that has replaced it would block everybody else.
      awaitKeys("replaced", 0);
      assertThat(kept.isHeld()).isTrue();

      between.disconnect();
      Stages.get(client.delete(kept.key()));
      compact();
      between.restore();
      assertThat(Stages.get(kept.lost()).reason()).isEqualTo(Reason.GONE);
    }
  }

  @Test
  void waiterLeavesTheQueueHoweverItsStageIsCompleted() {
    Mutex mutex = Mutex.of(client, "impatient", TTL);
    Stages.get(mutex.acquire());
    CompletableFuture<Held> timedOut = mutex.acquire().toCompletableFuture();
    CompletableFuture<Held> completed = mutex.acquire().toCompletableFuture();
    awaitKeys("impatient", 3);
    assertThat(Stages.failure(timedOut.orTimeout(1, TimeUnit.MILLISECONDS)))
        .isInstanceOf(TimeoutException.class);
    completed.complete(null);
    awaitKeys("impatient", 1);
  }

  @Test
  void holderThatMayNotWatchItsKeyLosesTheLock() throws Exception {
    Auth auth = client.auth();
    Interval keys = Interval.prefix("blind/");
    Stages.get(auth.addUser("root", "secret"));
    Stages.get(auth.addRole("root"));
    Stages.get(auth.grantRole("root", "root"));
    Stages.get(auth.addRole("worker"));
    Stages.get(auth.permit("worker", new Permission(Permission.Access.READ_WRITE, keys)));
    Stages.get(auth.addUser("alice", "wonder"));
    Stages.get(auth.grantRole("alice", "worker"));
    Stages.get(auth.enable());
    try (InterceptingProxy between = new InterceptingProxy(server.clientPort());
        Client root = login(server.endpoint(), "root", "secret");
        Client alice = login(between.endpoint(), "alice", "wonder")) {
      try {
        Held held = Stages.get(Mutex.of(alice, "blind", TTL).acquire());
        between.disconnect();
        Stages.get(root.auth().forbid("worker", keys));
        between.restore();
        assertThat(Stages.get(held.lost()).message()).contains("cannot watch", "permission denied");
        assertThat(held.isHeld()).isFalse();
      } finally {
        Stages.get(root.auth().disable());
      }
    }
  }

  private static Client login(String endpoint, String user, String password) {
    return Client.at(endpoint).withoutMemberSync().user(user, password).callTimeout(WITHIN).open();
  }

  @Test
  void holderLearnsThatItsClientWasClosed() {
    Held held;
    try (Client own = open()) {
      held = Stages.get(Mutex.of(own, "closed", TTL).acquire());
    }
    assertThat(Stages.get(held.lost()).reason()).isEqualTo(Reason.CLOSED);
    assertThat(held.isHeld()).isFalse();
  }
}
