package io.quorate.node.store;

import io.quorate.base.EtcdError;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Opens a checkpoint that lies between two entries, as snapshots need it. A forced checkpoint does,
 * but before it is opened another one may follow in the middle of a large entry.
 */
public final class FinishedCheckpoint {
  private static final int TRIES_MAX = 10;

  private FinishedCheckpoint() {}

  /**
   * Forces a checkpoint and opens it on {@code pool}.
   *
   * @param open opens the newest checkpoint; empty if that is unfinished
   */
  public static <T> CompletionStage<T> open(
      Supplier<? extends CompletionStage<?>> force, Supplier<Optional<T>> open, Executor pool) {
    return open(force, open, pool, TRIES_MAX);
  }

  private static <T> CompletionStage<T> open(
      Supplier<? extends CompletionStage<?>> force,
      Supplier<Optional<T>> open,
      Executor pool,
      int tries) {
    if (tries == 0) {
      return CompletableFuture.failedStage(EtcdError.REQUEST_TOO_MANY_REQUESTS.exception());
    }
    return force
        .get()
        .thenComposeAsync(
            done ->
                open.get()
                    .map(CompletableFuture::completedStage)
                    .orElseGet(() -> open(force, open, pool, tries - 1)),
            pool);
  }
}
