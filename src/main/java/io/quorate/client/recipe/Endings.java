package io.quorate.client.recipe;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Waits for the release of keys. */
final class Endings {
  /** The longest time that a {@code close()} blocks. */
  static final Duration CLOSE_WITHIN = Duration.ofSeconds(5);

  private Endings() {}

  /** Ends when all {@code stages} have ended. */
  static CompletableFuture<Void> all(List<? extends CompletionStage<?>> stages) {
    return CompletableFuture.allOf(
        stages.stream()
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture[]::new));
  }

  /** Waits for {@code released} where it may, since closing the client next would abort it. */
  static void await(CompletionStage<Void> released) {
    try {
      RecipeFuture.of(released, _ -> null).get(CLOSE_WITHIN.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException | IllegalStateException e) {
      // No member has responded, or this is an I/O thread. The lease expires at the latest.
    }
  }
}
