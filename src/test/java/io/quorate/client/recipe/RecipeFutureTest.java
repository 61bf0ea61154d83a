package io.quorate.client.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testkit.Stages;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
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
}
