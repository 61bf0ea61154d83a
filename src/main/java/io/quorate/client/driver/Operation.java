package io.quorate.client.driver;

import io.quorate.client.Client;
import io.quorate.client.recipe.RecipeException;
import io.quorate.client.wire.ClientFuture;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The future of a call of a recipe, tied to the scope of its work. It fails when the scope ends
 * without a result. If the caller completes it in any way, such as by a cancellation or {@link
 * #orTimeout}, the scope ends.
 */
public final class Operation<T extends @Nullable Object> extends ClientFuture<T> {
  private final Scope scope;
  private @Nullable Scope limit;
  private UnaryOperator<Throwable> explain = UnaryOperator.identity();
  private volatile boolean hasResult;
  private volatile @Nullable T result;

  @SuppressWarnings("ReferenceEquality") // An equal value of the caller is not the result.
  private Operation(Scope scope) {
    this.scope = scope;
    scope.onEnd(why -> {
      if (!hasResult) {
        Throwable failure =
            why == null ? new RecipeException.Closed(scope.name()) : explain.apply(why);
        scope.tell(() -> completeExceptionally(failure));
      }
    });
    var _ =
        whenComplete((value, failure) -> {
          if (scope.isOpen() && (failure != null || !hasResult || value != result)) {
            scope.driver().run(scope::end);
          }
        });
  }

  /** Runs {@code body} as the first step of the scope that {@code open} returns. */
  public static <T extends @Nullable Object> Operation<T> start(
      Driver driver, Supplier<Scope> open, Consumer<Operation<T>> body) {
    return driver.get(() -> {
      Operation<T> operation = new Operation<>(open.get());
      operation.scope.step(() -> body.accept(operation));
      return operation;
    });
  }

  /** As {@link #start(Driver, Supplier, Consumer)}, in a scope without a parent. */
  public static <T extends @Nullable Object> Operation<T> start(
      Client client, String name, Consumer<Operation<T>> body) {
    Driver driver = Driver.of(client);
    return start(driver, () -> driver.open(client, name), body);
  }

  /** Makes {@code call}, which must be safe to repeat, until a member responds. */
  public static <T> Operation<T> throughOutages(
      Client client, String name, Supplier<CompletionStage<T>> call) {
    return start(
        client,
        name,
        operation ->
            operation.scope.retry(
                Patience.OUTAGE, attempt -> attempt.call(_ -> call.get(), operation::succeed)));
  }

  /** The scope of the work. */
  public Scope scope() {
    return scope;
  }

  /** Fails with {@code why} after {@code within}, caused by the last trouble. Only for steps. */
  public void failAfter(Duration within, Supplier<RuntimeException> why) {
    limit = scope.after(within, () -> scope.fail(why.get().initCause(scope.lastTrouble())));
  }

  /** Maps the cause of the scope's end to the failure of the call. Only for steps. */
  public void explainWith(UnaryOperator<Throwable> mapper) {
    explain = mapper;
  }

  /** Completes, and ends the scope. Only for steps. */
  public void succeed(@Nullable T value) {
    handOver(value);
    scope.end();
  }

  /**
   * Completes with a resource that lasts as long as the scope, which ends if the caller has given
   * up meanwhile. Only for steps.
   */
  public void handOver(@Nullable T resource) {
    if (limit != null) {
      limit.end();
    }
    result = resource;
    hasResult = true;
    scope.tell(() -> complete(resource));
  }
}
