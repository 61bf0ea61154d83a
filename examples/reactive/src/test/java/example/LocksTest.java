package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.Interval;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.recipe.Mutex;
import io.quorate.client.recipe.Mutex.Held;
import io.quorate.junit.QuorateTest;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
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

  private <T> Mono<T> locked(Function<Held, Mono<T>> work) {
    return Mono.usingWhen(
        Mono.fromSupplier(() -> mutex.acquisition(HOUR)),
        lock -> Mono.fromCompletionStage(lock::start).flatMap(work),
        lock -> Mono.fromCompletionStage(lock::release));
  }

  @Test
  void releasesTheLockAfterTheWork() {
    assertThat(locked(held -> Mono.just(held.isHeld())).block()).isTrue();
    assertThat(BlockingClient.await(mutex.tryAcquire())).isPresent();
  }

  @Test
  void aCancelledWaitLeavesTheQueue() {
    mutex.acquireBlocking();
    Disposable waiting = locked(held -> Mono.never()).subscribe();
    awaitContenders(2);
    waiting.dispose();
    awaitContenders(1);
  }

  /** The timeouts vary, so that some of them race with the arrival of the lock. */
  @Test
  void timeoutsLeaveNoLockHeld() {
    Flux.range(0, 5_000)
        .concatMap(
            i ->
                locked(held -> Mono.never())
                    .timeout(Duration.ofNanos(1_000L * (1 + i % 3_000)), Mono.empty()))
        .blockLast();
    awaitContenders(0);
  }

  @Test
  void workCanStopWhenTheLockIsLost() {
    Mono<Object> work =
        locked(
            held ->
                Mono.fromCompletionStage(client.delete(held.key()))
                    .then(Mono.never())
                    .takeUntilOther(Mono.fromCompletionStage(held.lost())));
    StepVerifier.create(work).verifyComplete();
  }
}
