package io.quorate.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.testkit.Stages;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RecipeFutureTest {
  private final CompletableFuture<String> work = new CompletableFuture<>();
  private final RecipeFuture<String> future = new RecipeFuture<>(() -> work.complete("ended"));

  @Test
  void aTimeoutOfTheCallerEndsTheWork() {
    var unused = future.orTimeout(1, TimeUnit.MILLISECONDS);
    assertThat(Stages.get(work)).isEqualTo("ended");
  }

  @Test
  void aLimitBeyondTheRangeOfNanosecondsIsNoLimit() {
    assertThat(future.failAfter(ChronoUnit.FOREVER.getDuration(), IllegalStateException::new))
        .isNotDone();
    future.cancel(false);
  }

  @Test
  void timesOutWhileTheCommonPoolAndAnotherCallbackAreBlocked() {
    Semaphore busy = new Semaphore(0);
    int threads = ForkJoinPool.getCommonPoolParallelism();
    try {
      for (int i = 0; i < threads; i++) {
        ForkJoinPool.commonPool().execute(busy::acquireUninterruptibly);
      }
      await().until(() -> busy.getQueueLength() == threads);
      var blocked =
          new RecipeFuture<>(busy::acquireUninterruptibly)
              .failAfter(Duration.ZERO, IllegalStateException::new);
      await().until(blocked::isDone);
      assertThat(Stages.failure(future.failAfter(Duration.ZERO, IllegalStateException::new)))
          .isInstanceOf(IllegalStateException.class);
      assertThat(Stages.get(work)).isEqualTo("ended");
    } finally {
      busy.release(threads + 1);
    }
  }
}
