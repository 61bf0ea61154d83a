package io.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.client.LeaseState;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.TxnResult;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.codec.Codec;
import io.quorate.client.recipe.Barrier;
import io.quorate.client.recipe.Cache;
import io.quorate.client.recipe.DistributedReadWriteLock;
import io.quorate.client.recipe.DistributedSemaphore;
import io.quorate.client.recipe.Election;
import io.quorate.client.recipe.Job;
import io.quorate.client.recipe.LeaderLatch;
import io.quorate.client.recipe.Mutex;
import io.quorate.client.recipe.Registration;
import io.quorate.client.recipe.Session;
import io.quorate.client.recipe.Stm;
import io.quorate.client.recipe.Stm.Done;
import io.quorate.client.recipe.TypedCache;
import io.quorate.client.recipe.WorkQueue;
import io.quorate.client.recipe.Worker;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.SingleServerFixture;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the examples of {@code docs/develop/recipes.md} on a real server. */
@Tag("java-client")
class RecipesIT extends SingleServerFixture {
  private static final Duration WITHIN = Duration.ofSeconds(30);

  private static CompletionStage<TxnResult> writeUnderLock() {
    Mutex mutex = Mutex.of(client, "jobs/nightly", Duration.ofSeconds(10));
    CompletionStage<TxnResult> written =
        mutex.withLock(
            Duration.ofMinutes(1),
            held -> client.txn(Txn.when(held.guard()).then(Put.of("jobs/last", "tonight"))));
    return written;
  }

  private static void awaitKeys(String prefix, long count) {
    await().atMost(WITHIN).until(() -> Stages.get(client.count(Interval.prefix(prefix))) == count);
  }

  @Test
  void locksAndLeavesNothingBehindAfterACancellation() {
    Mutex mutex = Mutex.of(client, "jobs/nightly", WITHIN);
    Mutex.Held other = Stages.get(mutex.acquire());
    CompletionStage<TxnResult> cancelled = writeUnderLock();
    awaitKeys("jobs/nightly/", 2);
    assertThat(cancelled.toCompletableFuture().cancel(false)).isTrue();
    Stages.get(other.release());
    awaitKeys("jobs/", 0);
    assertThat(Stages.get(writeUnderLock()).succeeded()).isTrue();
    assertThat(Stages.get(mutex.tryAcquire())).isPresent();
  }

  @Test
  void limits() {
    DistributedSemaphore exports =
        DistributedSemaphore.of(client, "exports/running", 3, Duration.ofSeconds(10));
    CompletionStage<TxnResult> exported =
        exports.withLock(
            held -> client.txn(Txn.when(held.guard()).then(Put.of("exports/last", "orders"))));
    assertThat(Stages.get(exported).succeeded()).isTrue();
  }

  @Test
  void readsAndWrites() {
    DistributedReadWriteLock lock =
        DistributedReadWriteLock.of(client, "schema/lock", Duration.ofSeconds(10));
    CompletionStage<Optional<KeyValue>> version =
        lock.writeLock()
            .withLock(held -> client.txn(Txn.when(held.guard()).then(Put.of("schema/v", "2"))))
            .thenCompose(written -> lock.readLock().withLock(held -> client.get("schema/v")));
    assertThat(Stages.get(version)).map(KeyValue::valueText).hasValue("2");
  }

  @Test
  void leads() {
    AtomicLong token = new AtomicLong();
    LeaderLatch.Listener listener =
        new LeaderLatch.Listener() {
          @Override
          public void gained(Election.Leadership leadership) {
            token.set(leadership.fence());
          }

          @Override
          public void lost(LeaseState.Lost how) {
            token.set(0);
          }
        };
    LeaderLatch latch =
        LeaderLatch.start(client, "scheduler", "10.0.0.1:8080", Duration.ofSeconds(10), listener);
    assertThat(Stages.get(latch.awaitLeadership()).fence()).isEqualTo(token.get());
    latch.close();
    assertThat(token).hasValue(0);
  }

  @Test
  void registers() {
    Registration registration =
        Registration.start(client, "services/orders/a", "starting", Duration.ofSeconds(10));
    CompletionStage<Void> announced =
        registration.awaitRegistered().thenCompose(done -> registration.update("10.0.0.1:8080"));
    Stages.get(announced);
    assertThat(Stages.get(client.get("services/orders/a")))
        .map(KeyValue::valueText)
        .hasValue("10.0.0.1:8080");
    registration.close();
    assertThat(Stages.get(client.get("services/orders/a"))).isEmpty();
  }

  @Test
  void elects() {
    Election election = Election.of(client, "region/leader", Duration.ofSeconds(10));
    CompletionStage<Long> proclaimed =
        election
            .campaign("10.0.0.1:8080")
            .thenCompose(leadership -> leadership.proclaim("10.0.0.1:9090"));
    long revision = Stages.get(proclaimed);
    Optional<Election.Leader> leader = Stages.get(election.leader());
    assertThat(leader).map(Election.Leader::revision).hasValue(revision);
  }

  @Test
  void transacts() {
    Stages.get(client.put("account/a", "10"));
    CompletionStage<Done<Integer>> moved =
        Stm.of(client)
            .run(view ->
                view.get("account/a")
                    .thenCombine(
                        view.get("account/b"),
                        (a, b) -> {
                          int left = Integer.parseInt(a.orElse("0")) - 1;
                          view.put("account/a", "" + left);
                          view.put("account/b", "" + (Integer.parseInt(b.orElse("0")) + 1));
                          return left;
                        }));
    assertThat(Stages.get(moved).value()).isEqualTo(9);
    assertThat(Stages.get(client.get("account/b"))).map(KeyValue::valueText).hasValue("1");
  }

  @Test
  void caches() {
    Cache cache = BlockingClient.await(Cache.open(client, "config/"));
    CompletionStage<Optional<String>> seen =
        client
            .put("config/colour", "green")
            .thenCompose(put -> cache.awaitRevision(put.revision(), Duration.ofSeconds(5)))
            .thenApply(revision -> cache.get("config/colour").map(KeyValue::valueText));
    assertThat(Stages.get(seen)).hasValue("green");
    cache.close();
  }

  @Test
  void barrierBlocksUntilItIsReleased() {
    Barrier barrier = Barrier.of(client, "loaded");
    CompletionStage<Boolean> closed = barrier.hold();
    assertThat(Stages.get(closed)).isTrue();
    assertThat(Stages.get(barrier.hold())).isFalse();
    CompletableFuture<Void> left = barrier.await().toCompletableFuture();
    CompletionStage<KeyValue> first =
        barrier.await().thenCompose(open -> client.get("first")).thenApply(Optional::orElseThrow);
    assertThat(left.cancel(false)).isTrue();
    // The watch on the same connection gets its list after the barrier has got its own.
    SignalRecorder<WatchSignal> subscriber = new SignalRecorder<>();
    client.watch(Watch.of("loaded").withList()).subscribe(subscriber);
    await().atMost(WITHIN).until(() -> !subscriber.items().isEmpty());
    subscriber.cancel();
    Stages.get(client.put("first", "of all"));
    assertThat(first.toCompletableFuture()).isNotDone();
    assertThat(Stages.get(barrier.release())).isTrue();
    assertThat(Stages.get(first).valueText()).isEqualTo("of all");
    Stages.get(barrier.await());
    assertThat(Stages.get(barrier.release())).isFalse();
  }

  @Test
  void sharesASession() {
    try (Session session = Session.of(client, Duration.ofSeconds(10));
        Mutex.Held held = Mutex.of(session, "shards/7").acquireBlocking()) {
      Put owner = Put.of("owners/7", "alice").withLease(held.lease().id());
      client.blocking().txn(Txn.when(held.guard()).then(owner));
    }
    assertThat(Stages.get(client.count(Interval.prefix("shards/")))).isZero();
  }

  @Test
  void cachesTypedValues() {
    TypedCache<Long> limits = BlockingClient.await(TypedCache.open(client, "limits/", Codec.LONG));
    limits.onChange(
        change -> System.out.println(change.previous() + " became " + change.current()));
    long limit = limits.get("limits/orders").orElse(100L);
    limits.close();
    assertThat(limit).isEqualTo(100);
  }

  @Test
  void runsAWorker() {
    try (Session session = Session.of(client, Duration.ofSeconds(10))) {
      WorkQueue<String> queue =
          WorkQueue.of(session, "outbox", Codec.TEXT)
              .maxAttempts(5)
              .claimTimeout(Duration.ofMinutes(1));
      Worker worker = queue.start(8, job -> System.out.println("sending " + job.value()));
      BlockingClient.await(queue.offer("welcome alice"));
      BlockingClient.await(queue.offerAfter("remind alice", Duration.ofDays(1)));
      BlockingClient.await(worker.stop(Duration.ofSeconds(30)));
    }
    assertThat(Stages.get(client.count(Interval.prefix("outbox/delayed/")))).isOne();
    assertThat(Stages.get(client.count(Interval.prefix("outbox/takers/")))).isZero();
  }

  @Test
  void takesAJob() {
    try (Session session = Session.of(client, Duration.ofSeconds(10))) {
      WorkQueue<String> queue = WorkQueue.of(session, "mail", Codec.TEXT);
      BlockingClient.await(queue.offer("welcome alice"));
      try (Job<String> job = queue.takeBlocking()) {
        BlockingClient.await(job.ack(Txn.when().then(Put.of("sent/" + job.id(), job.value()))));
      }
    }
    assertThat(Stages.get(client.count(Interval.prefix("sent/")))).isOne();
  }
}
