package io.quorate.tools.cli;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Waits for a call that reads a whole store. Such a call reports no progress, and no time suits all
 * stores, so it may last as long as the cluster responds to short calls.
 */
public final class LongCall {
  private static final Duration PROBE_INTERVAL = Duration.ofSeconds(10);

  /** How many intervals in a row the cluster may leave without a response. */
  private static final int SILENT_INTERVALS_MAX = 30;

  private LongCall() {}

  /**
   * The result of {@code call}, which is cancelled if this throws. Blocks.
   *
   * @param probe makes a short call
   * @throws TimeoutException if the cluster has stopped responding; the message is for the user
   */
  public static <T> T await(CompletionStage<T> call, Supplier<CompletionStage<?>> probe)
      throws ExecutionException, InterruptedException, TimeoutException {
    return await(call, probe, PROBE_INTERVAL);
  }

  static <T> T await(CompletionStage<T> call, Supplier<CompletionStage<?>> probe, Duration interval)
      throws ExecutionException, InterruptedException, TimeoutException {
    CompletableFuture<T> result = call.toCompletableFuture();
    CompletableFuture<?> asked = CompletableFuture.completedFuture(true);
    try {
      for (int silent = 0; silent < SILENT_INTERVALS_MAX; ) {
        try {
          return result.get(interval.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
          boolean isDone = asked.isDone();
          silent = isDone && !asked.isCompletedExceptionally() ? 0 : silent + 1;
          asked = isDone ? probe.get().toCompletableFuture() : asked;
        }
      }
      throw new TimeoutException(
          "the cluster has not responded for %d s"
              .formatted(interval.multipliedBy(SILENT_INTERVALS_MAX).toSeconds()));
    } finally {
      result.cancel(false);
    }
  }
}
