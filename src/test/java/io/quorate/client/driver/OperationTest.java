package io.quorate.client.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OperationTest {
  private final Client client = Client.at("unix:///nonexistent/quorate.sock").open();
  private final CompletableFuture<String> work = new CompletableFuture<>();

  @AfterEach
  void close() {
    client.close();
  }

  private Operation<String> start(Duration within, Runnable onEnd) {
    return Operation.start(
        client,
        "a test",
        call -> {
          call.scope().onEnd(_ -> call.scope().tell(onEnd));
          call.failAfter(within, IllegalStateException::new);
        });
  }

  @Test
  void aTimeoutOfTheCallerEndsTheWork() {
    Operation<String> endless =
        start(ChronoUnit.FOREVER.getDuration(), () -> work.complete("ended"));
    var _ = endless.orTimeout(1, TimeUnit.MILLISECONDS);
    assertThat(Stages.get(work)).isEqualTo("ended");
    assertThat(Stages.failure(endless)).isInstanceOf(TimeoutException.class);
  }

  @Test
  void timesOutWhileTheCommonPoolAndAnotherCallbackAreBlocked() {
    Semaphore busy = new Semaphore(0);
    int threads = ForkJoinPool.getCommonPoolParallelism();
    try {
      for (int i = 0; i < threads; i++) {
        ForkJoinPool.commonPool().execute(busy::acquireUninterruptibly);
      }
      var _ = start(Duration.ZERO, busy::acquireUninterruptibly);
      await().until(() -> busy.getQueueLength() == threads + 1);
      assertThat(Stages.failure(start(Duration.ZERO, () -> work.complete("ended"))))
          .isInstanceOf(IllegalStateException.class);
      assertThat(Stages.get(work)).isEqualTo("ended");
    } finally {
      busy.release(threads + 1);
    }
  }

  @Test
  void aTimeoutNamesTheLastFailureAndCancelsTheRetry() {
    List<CompletableFuture<String>> made = new CopyOnWriteArrayList<>();
    Operation<String> call =
        Operation.throughOutages(
            client,
            "a test",
            () -> {
              made.add(new CompletableFuture<>());
              return made.getLast();
            });
    var outage = new ClientException.Unavailable("no member");
    made.get(0).completeExceptionally(outage);
    await().until(() -> made.size() == 2);
    Driver.of(client).run(() -> call.failAfter(Duration.ZERO, IllegalStateException::new));
    assertThat(Stages.failure(call)).hasCause(outage);
    await().until(made.get(1)::isCancelled);
  }

  @Test
  void aResourceThatComesTooLateIsReleased() {
    Operation<String> call = Operation.start(client, "a test", _ -> {});
    Driver.of(client)
        .run(() -> {
          call.scope().tell(() -> call.complete("the caller's"));
          call.handOver("a lock");
        });
    assertThat(call.scope().isOpen()).isFalse();
  }

  @Test
  void aChainOfCallsThatEndAtOnceNeedsNoStack() {
    assertThat(Stages.get(Operation.<Integer>start(client, "a test", call -> count(call, 0))))
        .isEqualTo(100_000);
  }

  private static void count(Operation<Integer> call, int done) {
    if (done == 100_000) {
      call.succeed(done);
    } else {
      call.scope().call(_ -> CompletableFuture.completedFuture(done + 1), n -> count(call, n));
    }
  }
}
