package io.quorate.client.recipe;

import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A resource that is acquired asynchronously, with a handle that exists before the request does. So
 * a framework that cancels at any moment cannot lose the resource:
 *
 * <pre>{@code
 * Mono.usingWhen(
 *     Mono.fromSupplier(() -> mutex.acquisition(within)),
 *     lock -> Mono.fromCompletionStage(lock::start).flatMap(held -> work(held)),
 *     lock -> Mono.fromCompletionStage(lock::release));
 * }</pre>
 *
 * @param <T> the type of the resource
 */
public final class Acquisition<T> {
  private final Supplier<? extends CompletionStage<T>> acquire;
  private final Function<? super T, ? extends CompletionStage<Void>> release;
  private final CompletableFuture<CompletableFuture<T>> request = new CompletableFuture<>();
  private final AtomicBoolean isStarted = new AtomicBoolean();

  private Acquisition(
      Supplier<? extends CompletionStage<T>> acquire,
      Function<? super T, ? extends CompletionStage<Void>> release) {
    this.acquire = acquire;
    this.release = release;
  }

  /**
   * Sends no request.
   *
   * @param acquire returns a stage of a recipe, such as that of {@link Election#campaign(String)}
   * @param release releases the result of that stage
   */
  public static <T> Acquisition<T> of(
      Supplier<? extends CompletionStage<T>> acquire,
      Function<? super T, ? extends CompletionStage<Void>> release) {
    return new Acquisition<>(Objects.requireNonNull(acquire), Objects.requireNonNull(release));
  }

  /**
   * Requests the resource, at the first call. Cancelling the stage has no effect on the request.
   *
   * @return fails as the request does, or as a cancelled stage after {@link #release()}
   */
  public CompletionStage<T> start() {
    if (isStarted.compareAndSet(false, true)) {
      try {
        request.complete(acquire.get().toCompletableFuture());
      } catch (RuntimeException e) {
        request.completeExceptionally(e);
      }
    }
    return RecipeFuture.of(request.thenCompose(stage -> stage), resource -> resource);
  }

  /** Withdraws the request, or releases the resource if it has arrived. */
  public CompletionStage<Void> release() {
    if (isStarted.compareAndSet(false, true)) {
      request.cancel(false);
    }
    CompletionStage<Optional<T>> arrived =
        request
            .thenCompose(stage -> {
              stage.cancel(false);
              return stage.thenApply(Optional::of);
            })
            .exceptionally(_ -> Optional.empty());
    CompletionStage<Void> released =
        arrived.thenCompose(resource ->
            resource.isPresent()
                ? release.apply(resource.get())
                : CompletableFuture.completedFuture(null));
    // A copy, so that a cancellation does not prevent the release.
    return RecipeFuture.of(released.thenApply(_ -> null), _ -> null);
  }
}
