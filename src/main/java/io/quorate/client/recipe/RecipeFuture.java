package io.quorate.client.recipe;

import io.quorate.client.ClientException;
import io.quorate.client.flow.Timers;
import io.quorate.client.wire.ClientFuture;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The future of a recipe. Cancelling it also ends the work in flight. Like any future of the
 * client, it must not be waited for on an I/O thread of the client.
 */
final class RecipeFuture<T> extends ClientFuture<T> {
  private final Runnable onCancelled;

  /** {@code onCancelled} runs once if the future is cancelled or times out. */
  RecipeFuture(Runnable onCancelled) {
    this.onCancelled = onCancelled;
  }

  /**
   * Maps a response; {@code mapper} may throw. The future fails with the exception of the call
   * itself, which a dependent stage would wrap.
   */
  static <A, T> RecipeFuture<T> of(CompletionStage<A> call, Function<A, T> mapper) {
    RecipeFuture<T> future = new RecipeFuture<>(() -> call.toCompletableFuture().cancel(false));
    call.whenComplete((response, failure) -> {
      if (failure != null) {
        future.completeExceptionally(ClientException.unwrap(failure));
        return;
      }
      try {
        future.complete(mapper.apply(response));
      } catch (RuntimeException e) {
        future.completeExceptionally(e);
      }
    });
    return future;
  }

  /** Ends as another stage has, but without the exception in which that wraps its failure. */
  void settle(T value, @Nullable Throwable failure) {
    if (failure == null) {
      complete(value);
    } else {
      completeExceptionally(ClientException.unwrap(failure));
    }
  }

  /** {@link #orTimeout} ends the work, too. */
  @Override
  public boolean completeExceptionally(Throwable why) {
    boolean isFirst = super.completeExceptionally(why);
    if (isFirst && why instanceof TimeoutException) {
      onCancelled.run();
    }
    return isFirst;
  }

  @Override
  public boolean cancel(boolean mayInterruptIfRunning) {
    boolean isCancelled = super.cancel(mayInterruptIfRunning);
    if (isCancelled) {
      onCancelled.run();
    }
    return isCancelled;
  }

  /**
   * Fails with {@code why} if the future is not complete {@code within} that time. Returns this
   * future.
   */
  RecipeFuture<T> failAfter(Duration within, Supplier<RuntimeException> why) {
    Timers.limit(
        this,
        within,
        () -> {
          if (completeExceptionally(why.get())) {
            onCancelled.run();
          }
        });
    return this;
  }
}
