package io.quorate.client.recipe;

import io.quorate.client.ClientException;
import io.quorate.client.LeaseState;
import io.quorate.client.blocking.BlockingClient;
import io.quorate.client.driver.UserCode;
import io.quorate.client.recipe.Mutex.Held;
import io.quorate.client.recipe.core.Lock;
import io.quorate.client.wire.ClientFuture;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A lock that is shared by all programs that use the same name, and granted in the order of their
 * requests: a {@link Mutex}, a {@link DistributedSemaphore}, or one side of a {@link
 * DistributedReadWriteLock}.
 *
 * <p>Each acquisition has its own key, and a lease: its own, or that of a {@link Session}. A client
 * watches the keys that concern it. Failed requests are retried as long as that lease is held. No
 * lock is reentrant: two acquisitions by one program count as those of two programs.
 */
public class DistributedLock {
  private final Owner owner;
  private final Lock lock;

  DistributedLock(Owner owner, Lock lock) {
    this.owner = owner;
    this.lock = lock;
  }

  /**
   * Acquires the lock, and waits for it without a time limit. Cancel the stage to leave the queue.
   * After a cancellation or failure the key is deleted; if no member can be reached, it expires
   * after the time to live.
   *
   * <p>This stage may complete just before its cancellation, and then the lock must be released.
   * Where results can be discarded, as in Reactor, use {@link #acquisition} or {@link
   * #withLock(Function)}.
   *
   * @return fails with {@link RecipeException.Lost} if the lease is lost or the key is deleted
   *     meanwhile, and with {@link io.quorate.client.ClientException} if a member refuses, or none
   *     grants the lease within the call timeout
   */
  public final CompletionStage<Held> acquire() {
    return owner.acquire(lock, lock.value(), Held::new);
  }

  /**
   * As {@link #acquire()}, but fails with {@link RecipeException.TimedOut} after {@code within}. An
   * outage does not end the wait earlier: a request whose lease could not be granted or renewed
   * joins the end of the queue again, and the last such failure is the cause of the timeout.
   */
  public final CompletionStage<Held> acquire(Duration within) {
    return owner.acquire(lock, lock.value(), within, Held::new);
  }

  /** As {@link #acquire()}, but waits as {@link BlockingClient#await} does. */
  public final Held acquireBlocking() {
    return BlockingClient.await(acquire());
  }

  /** As {@link #acquire(Duration)}, but waits as {@link BlockingClient#await} does. */
  public final Held acquireBlocking(Duration within) {
    return BlockingClient.await(acquire(within));
  }

  /** As {@link #acquire(Duration)}, in a form that can be released at any moment. */
  public final Acquisition<Held> acquisition(Duration within) {
    Objects.requireNonNull(within, "within");
    return Acquisition.of(() -> acquire(within), Held::release);
  }

  /**
   * Acquires the lock if that needs no waiting for its holders or for earlier requests. Fails as
   * {@link #acquire()}.
   */
  public final CompletionStage<Optional<Held>> tryAcquire() {
    return owner.tryAcquire(lock, Held::new);
  }

  /**
   * Acquires the lock, calls {@code work}, and releases the lock when the stage of {@code work} has
   * ended, however it ends.
   *
   * <p>Cancelling the returned stage leaves the queue. If {@code work} has begun, it is not
   * cancelled and keeps the lock until its stage ends, because a cancelled future does not stop
   * what it stands for. Long work should stop by itself at {@link Held#lost()}.
   *
   * @param work called at most once, on an I/O thread of the client, which it must not block
   * @return completes after the release, with the result or the failure of {@code work}. If the
   *     lock was lost before {@code work} succeeded, it fails with {@link RecipeException.Lost}.
   *     Otherwise it fails as {@link #acquire()}. A failed release is no failure, since the lock is
   *     free after the time to live
   */
  public final <T> CompletionStage<T> withLock(
      Function<? super Held, ? extends CompletionStage<T>> work) {
    Objects.requireNonNull(work, "work");
    return whileHeld(acquire(), work);
  }

  /**
   * As {@link #withLock(Function)}, but fails with {@link RecipeException.TimedOut} unless the lock
   * is acquired {@code within} that time. It waits as {@link #acquire(Duration)} does. The limit
   * does not apply to {@code work}.
   */
  public final <T> CompletionStage<T> withLock(
      Duration within, Function<? super Held, ? extends CompletionStage<T>> work) {
    Objects.requireNonNull(work, "work");
    return whileHeld(acquire(within), work);
  }

  private static <T> CompletionStage<T> whileHeld(
      CompletionStage<Held> acquisition,
      Function<? super Held, ? extends CompletionStage<T>> work) {
    ClientFuture<T> result = new ClientFuture<>();
    var _ = result.whenComplete((done, failure) -> acquisition.toCompletableFuture().cancel(false));
    acquisition.whenComplete((held, failure) -> {
      if (failure != null) {
        result.completeExceptionally(failure);
      } else if (result.isDone()) {
        held.release();
      } else {
        UserCode.<T>begin(() -> work.apply(held))
            .whenComplete((value, why) -> finish(held, value, why, result));
      }
    });
    return result;
  }

  private static <T> void finish(
      Held held, T value, @Nullable Throwable failure, ClientFuture<T> result) {
    Optional<LeaseState.Lost> loss =
        held.loss().filter(how -> how.reason() != LeaseState.Reason.RELEASED);
    held.release()
        .whenComplete((released, ignored) -> {
          if (failure != null) {
            result.completeExceptionally(ClientException.unwrap(failure));
          } else if (loss.isPresent()) {
            result.completeExceptionally(new RecipeException.Lost(loss.get()));
          } else {
            result.complete(value);
          }
        });
  }
}
