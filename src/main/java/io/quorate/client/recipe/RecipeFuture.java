package io.quorate.client.recipe;

import io.quorate.client.ClientException;
import io.quorate.client.wire.ClientFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Maps stages so that a cancellation reaches their source, and no failure is wrapped. */
final class RecipeFuture {
  private RecipeFuture() {}

  /** {@code mapper} may throw. If the caller ends the result, {@code call} is cancelled. */
  static <A extends @Nullable Object, T extends @Nullable Object> ClientFuture<T> of(
      CompletionStage<A> call, Function<A, T> mapper) {
    ClientFuture<T> future = new ClientFuture<>();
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
    var _ = future.whenComplete((_, _) -> call.toCompletableFuture().cancel(false));
    return future;
  }
}
