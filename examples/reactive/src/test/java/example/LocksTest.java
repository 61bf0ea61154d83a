package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.recipe.Mutex;
import io.quorate.client.recipe.Mutex.Held;
import io.quorate.client.recipe.RecipeException;
import io.quorate.junit.QuorateTest;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.test.StepVerifier;

@QuorateTest
@Timeout(300)
class LocksTest {
  private static final Duration WITHIN = Duration.ofMinutes(2);

  /** Longer than any test, so that neither an expiry nor a timeout can make one pass. */
  private static final Duration HOUR = Duration.ofHours(1);

  private final String name = UUID.randomUUID().toString();
  private final Client client;
  private final Mutex mutex;

  LocksTest(Client client) {
    this.client = client;
    this.mutex = Mutex.of(client, name, HOUR);
  }

  private void awaitContenders(long count) {
    await().atMost(WITHIN).until(() -> client.blocking().count(Interval.prefix(name)) == count);
  }

  /** The race: a stage that completes after Reactor has decided to cancel it. */
  private static CompletableFuture<Held> overtakingItsCancellation(Held held) {
    return new CompletableFuture<>() {
      @Override
      public boolean cancel(boolean mayInterrupt) {
        complete(held);
        return super.cancel(mayInterrupt);
      }
    };
  }

  /** The form to avoid. */
  @Test
  void usingWhenDropsALockThatArrivesWithTheCancellation() {
    Held held = BlockingClient.await(mutex.acquire());
    Mono.usingWhen(
            Mono.fromCompletionStage(overtakingItsCancellation(held)),
            lock -> Mono.never(),
            lock -> Mono.fromCompletionStage(lock.release()))
        .subscribe()
        .dispose();
    assertThat(held.isHeld()).isTrue();
  }

  @Test
  void usingReleasesALockThatArrivesWithTheCancellation() {
    Held held = BlockingClient.await(mutex.acquire());
    Locks.using(() -> overtakingItsCancellation(held), lock -> Mono.never(), Held::release)
        .subscribe()
        .dispose();
    assertThat(held.isHeld()).isFalse();
    awaitContenders(0);
  }

  @Test
  void usingReleasesTheLockAfterTheWork() {
    assertThat(
            Locks.using(mutex::acquire, held -> Mono.just(held.isHeld()), Held::release)
                .blockLast())
        .isTrue();
    awaitContenders(0);
  }

  @Test
  void aCancelledWaitLeavesTheQueue() {
    BlockingClient.await(mutex.acquire());
    Disposable one = Locks.withLock(mutex, HOUR, held -> Mono.never()).subscribe();
    Disposable two = Locks.using(mutex::acquire, held -> Mono.never(), Held::release).subscribe();
    awaitContenders(3);
    one.dispose();
    two.dispose();
    awaitContenders(1);
  }

  @Test
  void cancelledWorkKeepsTheLockUntilItEnds() throws Exception {
    CompletableFuture<Held> begun = new CompletableFuture<>();
    CompletableFuture<String> work = new CompletableFuture<>();
    Disposable request =
        Locks.withLock(
                mutex, HOUR, held -> Mono.fromFuture(work).doFirst(() -> begun.complete(held)))
            .subscribe();
    Held held = begun.get();
    request.dispose();
    assertThat(held.isHeld()).isTrue();
    assertThat(work.complete("done")).isTrue();
    awaitContenders(0);
  }

  @Test
  void theWorkAndTheWaitHaveSeparateTimeouts() {
    Duration brief = Duration.ofMillis(10);
    StepVerifier.create(Locks.withLock(mutex, HOUR, held -> Mono.never().timeout(brief)))
        .verifyError(TimeoutException.class);
    assertThat(BlockingClient.await(mutex.tryAcquire())).isPresent();
    StepVerifier.create(Locks.withLock(mutex, brief, held -> Mono.never()))
        .verifyError(RecipeException.TimedOut.class);
  }

  @Test
  void workCanStopWhenTheLockIsLost() {
    Mono<Object> work =
        Locks.withLock(
            mutex,
            HOUR,
            held ->
                Mono.fromCompletionStage(client.delete(held.key()))
                    .then(Mono.never())
                    .takeUntilOther(Mono.fromCompletionStage(held.lost())));
    StepVerifier.create(work).verifyError(RecipeException.Lost.class);
  }
}
