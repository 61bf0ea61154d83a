package io.quorate.client.flow;

import io.quorate.client.ClientException;
import io.quorate.client.wire.transport.Backoff;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats an operation until its result is done, so that the time limit of the result ends it, and
 * not the timeout of one of its calls. Thread-safe.
 */
public final class Attempts<T> {
  private static final Backoff BACKOFF = new Backoff(20, 1_000);

  private final CompletableFuture<T> result;
  private final Supplier<CompletionStage<T>> operation;
  private final Predicate<Throwable> isRepeated;
  private final Consumer<T> discard;
  private volatile @Nullable CompletionStage<T> current;
  private volatile @Nullable Throwable lastFailure;

  private Attempts(
      CompletableFuture<T> result,
      Supplier<CompletionStage<T>> operation,
      Predicate<Throwable> isRepeated,
      Consumer<T> discard) {
    this.result = result;
    this.operation = operation;
    this.isRepeated = isRepeated;
    this.discard = discard;
  }

  /**
   * Makes the first attempt on this thread, even if {@code result} is done.
   *
   * @param result must get a time limit. Ending it cancels the current attempt
   * @param operation may throw only at the first attempt
   * @param discard gets a value that comes too late for {@code result}
   */
  public static <T> Attempts<T> start(
      CompletableFuture<T> result,
      Supplier<CompletionStage<T>> operation,
      Predicate<Throwable> isRepeated,
      Consumer<T> discard) {
    Attempts<T> attempts = new Attempts<>(result, operation, isRepeated, discard);
    attempts.attempt(1);
    var _ = result.whenComplete((done, failure) -> attempts.cancel());
    return attempts;
  }

  /** Whether no member has responded. */
  public static boolean isUnanswered(Throwable failure) {
    return failure instanceof ClientException.Ambiguous
        || failure instanceof ClientException.Unavailable;
  }

  /**
   * Runs {@code step}, which must not block, after the back-off for that many failures in a row.
   */
  public static void backOff(int failures, Runnable step) {
    Timers.schedule(
        Duration.ofMillis(BACKOFF.delayMillis(failures, ThreadLocalRandom.current())), step);
  }

  /** Returns {@code timeout}, with the last failure of an attempt, if any, as its cause. */
  public <E extends Throwable> E explain(E timeout) {
    timeout.initCause(lastFailure);
    return timeout;
  }

  private void attempt(int number) {
    CompletionStage<T> stage = operation.get();
    current = stage;
    stage.whenComplete((value, failure) -> {
      if (failure != null) {
        onFailure(number, ClientException.unwrap(failure));
      } else if (!result.complete(value)) {
        discard.accept(value);
      }
    });
    if (result.isDone()) {
      cancel();
    }
  }

  private void onFailure(int number, Throwable failure) {
    if (!isRepeated.test(failure)) {
      result.completeExceptionally(failure);
      return;
    }
    lastFailure = failure;
    backOff(
        number,
        () -> {
          if (!result.isDone()) {
            attempt(number + 1);
          }
        });
  }

  private void cancel() {
    CompletionStage<T> stage = current;
    if (stage != null) {
      stage.toCompletableFuture().cancel(false);
    }
  }
}
