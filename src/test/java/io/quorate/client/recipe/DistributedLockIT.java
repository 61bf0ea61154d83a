package io.quorate.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.LeaseState.Reason;
import io.quorate.client.Put;
import io.quorate.client.Txn;
import io.quorate.client.VirtualClock;
import io.quorate.client.recipe.Mutex.Held;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@code withLock}, semaphores and read-write locks. */
@Tag("java-client")
class DistributedLockIT extends RecipeFixture {
  /** Work under a lock that ends when the test says so. */
  private static final class Work implements Function<Held, CompletionStage<String>> {
    final CompletableFuture<Held> begun = new CompletableFuture<>();
    final CompletableFuture<String> stage = new CompletableFuture<>();

    @Override
    public CompletionStage<String> apply(Held held) {
      begun.complete(held);
      return stage;
    }
  }

  private static DistributedSemaphore semaphore(String name, int permits) {
    return DistributedSemaphore.of(client, name, permits, TTL);
  }

  /** Requests a lock, and waits until the request has its place in the queue. */
  private static CompletableFuture<Held> enqueue(DistributedLock lock, String name) {
    long before = keys(name);
    CompletableFuture<Held> acquiring = lock.acquire().toCompletableFuture();
    awaitKeys(name, before + 1);
    return acquiring;
  }

  /** Checks after more requests than a contender needs to be admitted. */
  private static void assertWaiting(CompletableFuture<?>... contenders) {
    for (int i = 0; i < 5; i++) {
      Stages.get(client.put("meanwhile", "" + i));
    }
    assertThat(contenders).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void withLockReleasesHoweverTheFunctionEnds() {
    Mutex mutex = Mutex.of(client, "ends", TTL);
    RuntimeException failure = new IllegalStateException("failed");
    var ownKey = mutex.withLock(held -> client.get(held.key()));
    assertThat(Stages.get(ownKey)).isPresent();
    assertThat(keys("ends")).isZero();
    CompletionStage<String> failed = CompletableFuture.failedFuture(failure);
    assertThat(Stages.failure(mutex.withLock(held -> failed.thenApply(String::trim))))
        .isSameAs(failure);
    assertThat(keys("ends")).isZero();
    Function<Held, CompletionStage<String>> throwing =
        held -> {
          throw failure;
        };
    assertThat(Stages.failure(mutex.withLock(throwing))).isSameAs(failure);
    assertThat(keys("ends")).isZero();
    assertThat(Stages.failure(mutex.withLock(held -> null))).hasMessageContaining("no stage");
    assertThat(keys("ends")).isZero();
    Work cancelled = new Work();
    cancelled.stage.cancel(false);
    assertThat(Stages.failure(mutex.withLock(cancelled))).isNotNull();
    assertThat(keys("ends")).isZero();
    var released = mutex.withLock(held -> held.release().thenApply(done -> "early"));
    assertThat(Stages.get(released)).isEqualTo("early");
  }

  @Test
  void withLockLeavesTheQueueWhenItIsCancelledOrTimesOut() {
    Mutex mutex = Mutex.of(client, "leaves", TTL);
    Held held = Stages.get(mutex.acquire());
    Work work = new Work();
    CompletableFuture<String> waiting = mutex.withLock(work).toCompletableFuture();
    awaitKeys("leaves", 2);
    waiting.cancel(false);
    assertThat(Stages.failure(mutex.withLock(Duration.ofMillis(50), work)))
        .isInstanceOf(RecipeException.TimedOut.class);
    awaitKeys("leaves", 1);
    Stages.get(held.release());
    Stages.get(mutex.acquire());
    assertThat(work.begun).isNotDone();
  }

  @Test
  void withLockKeepsTheLockAfterACancellationUntilTheWorkHasEnded() {
    Mutex mutex = Mutex.of(client, "keeps", TTL);
    Work work = new Work();
    CompletableFuture<String> running = mutex.withLock(work).toCompletableFuture();
    Held held = Stages.get(work.begun);
    assertThat(running.cancel(true)).isTrue();
    CompletableFuture<Held> next = enqueue(mutex, "keeps");
    assertWaiting(next, work.stage);
    assertThat(held.isHeld()).isTrue();
    work.stage.complete("done");
    assertThat(Stages.get(next).fence()).isGreaterThan(held.fence());
  }

  @Test
  void withLockReportsALossDuringTheWork() {
    Work work = new Work();
    CompletableFuture<String> running =
        Mutex.of(client, "loses", TTL).withLock(work).toCompletableFuture();
    Held held = Stages.get(work.begun);
    Stages.get(client.delete(held.key()));
    Stages.get(held.lost());
    assertWaiting(running);
    work.stage.complete("done");
    assertThat(Stages.failure(running))
        .isInstanceOfSatisfying(
            RecipeException.Lost.class, lost -> assertThat(lost.reason()).isEqualTo(Reason.GONE));
  }

  @Test
  void semaphoreAdmitsInOrderWhicheverHolderLeaves() {
    DistributedSemaphore semaphore = semaphore("order", 3);
    List<Held> holders = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      holders.add(Stages.get(semaphore.acquire()));
    }
    CompletableFuture<Held> fourth = enqueue(semaphore, "order");
    CompletableFuture<Held> fifth = enqueue(semaphore, "order");
    CompletableFuture<Held> sixth = enqueue(semaphore, "order");
    assertWaiting(fourth, fifth, sixth);
    Stages.get(holders.get(1).release());
    holders.add(Stages.get(fourth));
    assertWaiting(fifth, sixth);
    Stages.get(client.delete(holders.get(0).key()));
    assertThat(Stages.get(holders.get(0).lost()).reason()).isEqualTo(Reason.GONE);
    holders.add(Stages.get(fifth));
    assertWaiting(sixth);
    Stages.get(holders.get(4).release());
    holders.add(Stages.get(sixth));
    assertThat(holders).extracting(Held::fence).isSorted().doesNotHaveDuplicates();
    assertThat(holders)
        .extracting(held -> Stages.get(client.txn(Txn.when(held.guard()).then(Put.of("used", "")))))
        .extracting(result -> result.succeeded())
        .containsExactly(false, false, true, true, false, true);
  }

  @Test
  void semaphoreNeverExceedsItsPermits() {
    AtomicInteger inside = new AtomicInteger();
    List<CompletionStage<Integer>> turns = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      turns.add(
          semaphore("crowd", 3)
              .withLock(held -> {
                inside.incrementAndGet();
                return client.put("busy", "").thenApply(put -> inside.getAndDecrement());
              }));
    }
    assertThat(turns).extracting(Stages::get).allMatch(holders -> holders <= 3);
    assertThat(keys("crowd")).isZero();
  }

  @Test
  void semaphoreIsTriedWithoutWaiting() {
    DistributedSemaphore semaphore = semaphore("tried", 2);
    Held first = Stages.get(semaphore.tryAcquire()).orElseThrow();
    assertThat(Stages.get(semaphore.tryAcquire())).isPresent();
    assertThat(Stages.get(semaphore.tryAcquire())).isEmpty();
    assertThat(keys("tried")).isEqualTo(2);
    Stages.get(first.release());
    assertThat(Stages.get(semaphore.tryAcquire())).isPresent();
  }

  @Test
  void semaphoreRefusesAnotherNumberOfPermits() {
    Held held = Stages.get(semaphore("agreed", 2).acquire());
    for (int permits : List.of(1, 3)) {
      assertThat(Stages.failure(semaphore("agreed", permits).acquire()))
          .isInstanceOf(RecipeException.PermitMismatch.class)
          .hasMessageContaining("requested with " + permits + " permits")
          .hasMessageEndingWith(" has 2");
      assertThat(keys("agreed")).isEqualTo(1);
    }
    Stages.get(held.release());
    Stages.get(Stages.get(semaphore("agreed", 3).acquire()).release());
    Stages.get(Mutex.of(client, "agreed", TTL).acquire());
    assertThat(Stages.failure(semaphore("agreed", 3).tryAcquire()))
        .hasMessageEndingWith("is no semaphore");
    for (int permits : List.of(0, DistributedSemaphore.PERMITS_MAX + 1)) {
      assertThatIllegalArgumentException().isThrownBy(() -> semaphore("agreed", permits));
    }
  }

  @Test
  void semaphoreDoesNotOvertakeAContenderThatDisagrees() {
    DistributedSemaphore semaphore = semaphore("between", 5);
    Stages.get(semaphore.acquire());
    // A contender that has not read the queue yet, and would be admitted if it were first then.
    Stages.get(client.put("between/1", "1"));
    CompletableFuture<Held> behind = enqueue(semaphore, "between");
    assertWaiting(behind);
    Stages.get(client.delete("between/1"));
    assertThat(Stages.get(behind).isHeld()).isTrue();
  }

  @Test
  void readersShareAndNobodyOvertakes() {
    DistributedReadWriteLock lock = DistributedReadWriteLock.of(client, "rw", TTL);
    Held one = Stages.get(lock.readLock().acquire());
    Held two = Stages.get(lock.readLock().tryAcquire()).orElseThrow();
    assertThat(Stages.get(lock.writeLock().tryAcquire())).isEmpty();
    CompletableFuture<Held> writer = enqueue(lock.writeLock(), "rw");
    assertThat(Stages.get(lock.readLock().tryAcquire())).isEmpty();
    CompletableFuture<Held> three = enqueue(lock.readLock(), "rw");
    CompletableFuture<Held> four = enqueue(lock.readLock(), "rw");
    CompletableFuture<Held> last = enqueue(Mutex.of(client, "rw", TTL), "rw");
    Stages.get(two.release());
    assertWaiting(writer, three, four, last);
    Stages.get(client.delete(one.key()));
    assertThat(Stages.get(one.lost()).reason()).isEqualTo(Reason.GONE);
    Held writing = Stages.get(writer);
    assertWaiting(three, four, last);
    Stages.get(writing.release());
    List<Held> readers = List.of(Stages.get(three), Stages.get(four));
    assertWaiting(last);
    readers.forEach(Held::release);
    assertThat(List.of(one, two, writing, readers.get(0), readers.get(1), Stages.get(last)))
        .extracting(Held::fence)
        .isSorted()
        .doesNotHaveDuplicates();
  }

  @Test
  void readerResolvesAnAmbiguousTry() throws Exception {
    try (InterceptingProxy between = new InterceptingProxy(server.clientPort());
        Client through = open(between)) {
      between.dropResponseTo("ambiguous/");
      var trying = DistributedReadWriteLock.of(through, "ambiguous", TTL).readLock().tryAcquire();
      between.awaitForwarded();
      awaitKeys("ambiguous", 1);
      between.disconnect();
      between.restore();
      assertThat(Stages.get(trying).orElseThrow().fence())
          .isEqualTo(queue("ambiguous").get(0).createRevision());
    }
  }

  @Test
  void aLimitedWaitOutlastsAnOutage() throws Exception {
    VirtualClock clock = new VirtualClock();
    Duration ttl = Duration.ofSeconds(60);
    Duration day = Duration.ofDays(1);
    Held held = Stages.get(Mutex.of(client, "outage", TTL).acquire());
    try (InterceptingProxy between = new InterceptingProxy(server.clientPort());
        Client through = clock.open(Client.at(between.endpoint()).withoutMemberSync())) {
      var queued = Mutex.of(through, "outage", ttl).acquire(day);
      awaitKeys("outage", 2);
      long lease = queue("outage").get(1).lease();
      between.disconnect();
      var late = Election.of(through, "late", TTL).campaign(Bytes.EMPTY, day);
      var unlimited = Mutex.of(through, "unlimited", TTL).acquire();
      clock.advance(ttl);
      assertThat(Stages.failure(unlimited)).isInstanceOf(ClientException.Unavailable.class);
      assertWaiting(queued.toCompletableFuture(), late.toCompletableFuture());
      // The member's clock is real, so it has not expired the lease.
      Stages.get(client.leases().revoke(lease));
      Stages.get(held.release());
      between.restore();
      until(() -> {
        clock.advance(Duration.ofMillis(20));
        return queued.toCompletableFuture().isDone() && late.toCompletableFuture().isDone();
      });
      assertThat(Stages.get(queued).fence()).isGreaterThan(held.fence());
      assertThat(Stages.get(late).isHeld()).isTrue();
    }
  }
}
