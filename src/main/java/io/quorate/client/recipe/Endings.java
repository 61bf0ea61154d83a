package io.quorate.client.recipe;

import io.quorate.client.LeaseState;
import io.quorate.client.driver.Scope;
import io.quorate.client.driver.UserCode;
import io.quorate.client.recipe.core.Share;
import io.quorate.client.wire.ClientFuture;
import io.quorate.client.wire.transport.Scheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Shows the end of a scope to the application. */
final class Endings {
  /** The longest time that a {@code close()} blocks. */
  static final Duration CLOSE_WITHIN = Duration.ofSeconds(5);

  private Endings() {}

  /** Ends as the clean-up of {@code scope} does. Only for steps. */
  static CompletionStage<Void> finished(Scope scope) {
    ClientFuture<Void> finished = new ClientFuture<>();
    scope.onFinished(failure -> scope.tell(() -> settle(finished, failure)));
    return finished;
  }

  static void settle(CompletableFuture<Void> future, @Nullable Throwable failure) {
    if (failure == null) {
      future.complete(null);
    } else {
      future.completeExceptionally(failure);
    }
  }

  /** Completes when the holder of {@code share} ends. Never fails. */
  static CompletionStage<LeaseState.Lost> lost(Share share) {
    ClientFuture<LeaseState.Lost> lost = new ClientFuture<>();
    Scope holder = share.holder();
    holder.driver().run(() -> holder.onEnd(_ -> holder.tell(() -> lost.complete(share.loss()))));
    return lost;
  }

  /** Ends the holder of {@code share}, and completes when its keys are deleted. */
  static CompletionStage<Void> release(Share share) {
    Scope holder = share.holder();
    return holder
        .driver()
        .get(() -> {
          holder.end();
          return holder.cause() == null ? finished(holder) : ignoringFailure(finished(holder));
        });
  }

  private static CompletionStage<Void> ignoringFailure(CompletionStage<Void> stage) {
    return stage.exceptionally(_ -> null);
  }

  /**
   * Waits for {@code released} where it may, since closing the client next would abort it. An
   * interrupt does not end the wait, and is kept.
   */
  static void await(CompletionStage<Void> released) {
    if (UserCode.isInCallback()) {
      return;
    }
    long endNanos = Scheduler.SYSTEM.nanoTime() + CLOSE_WITHIN.toNanos();
    boolean isInterrupted = false;
    for (boolean waits = true; waits; ) {
      try {
        waits = false;
        long nanos = endNanos - Scheduler.SYSTEM.nanoTime();
        released.toCompletableFuture().get(nanos, TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        isInterrupted = true;
        waits = true;
      } catch (ExecutionException | TimeoutException | IllegalStateException e) {
        // No member has responded, or this is an I/O thread. The lease expires at the latest.
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
