package io.quorate.client.recipe;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.driver.Driver;
import io.quorate.client.driver.Operation;
import io.quorate.client.driver.Scope;
import io.quorate.client.driver.Trouble;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A recipe that runs until it is closed. It outlasts outages and a full store, and logs a wait that
 * lasts longer than a second. If it ends without having been closed, it logs the reason.
 */
// Not sealed, which would make every user of a lock depend on the library of the caches.
public abstract class Recipe implements AutoCloseable {
  /** What a recipe is doing. */
  public enum State {
    /** It does its work, or waits only for its turn. */
    ACTIVE,
    /** It waits for a member, for space in the store, or for its key. */
    WAITING,
    /** It was asked to stop, or has failed, and has not finished yet. */
    STOPPING,
    /** It has ended for good. */
    ENDED
  }

  /**
   * The standing of a recipe at one moment.
   *
   * @param state what it is doing
   * @param cause why it waits or has ended; {@link RecipeException.Closed} if it was closed
   */
  public record Status(State state, Optional<Throwable> cause) {}

  final Driver driver;
  private final Supplier<Scope> open;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private @Nullable Scope scope;

  Recipe(Client client, Supplier<Scope> open) {
    this.driver = Driver.of(client);
    this.open = open;
  }

  /**
   * Opened at its first use, so that the client does not keep an unused session. Only for steps.
   */
  final Scope scope() {
    if (scope == null) {
      Scope opened = open.get();
      scope = opened;
      opened.onEnd(why -> {
        if (!Trouble.isRequested(why)) {
          opened.log(Level.WARNING, "has ended and will not return: " + why, null);
        }
      });
      opened.onFinished(_ -> {
        Throwable why = opened.cause() instanceof RecipeException.Closed ? null : opened.cause();
        opened.tell(() -> Endings.settle(ended, why));
      });
    }
    return scope;
  }

  /** Runs {@code body} as a step of this recipe, unless it has ended. */
  final void step(Consumer<Scope> body) {
    driver.run(() -> scope().step(() -> body.accept(scope())));
  }

  /** A call that fails when this recipe ends. */
  final <T extends @Nullable Object> Operation<T> operation(Consumer<Operation<T>> body) {
    return Operation.start(driver, () -> scope().child(_ -> {}), body);
  }

  /** Whether it goes on only to finish its work. Only for steps. */
  boolean isStopping() {
    return false;
  }

  /** What the recipe is doing, and why. Never blocks. */
  public final Status status() {
    return driver.get(() -> {
      Scope own = scope();
      if (!own.isOpen()) {
        State state = own.isFinished() ? State.ENDED : State.STOPPING;
        return new Status(state, Optional.ofNullable(own.cause()));
      }
      Optional<Throwable> cause = own.waiting();
      State running = cause.isPresent() ? State.WAITING : State.ACTIVE;
      return new Status(isStopping() ? State.STOPPING : running, cause);
    });
  }

  /**
   * Completes when the recipe or its session was closed. Fails with {@link ClientException} if the
   * client was closed, or if a member refused what no retry can cure, such as a missing permission.
   */
  public final CompletionStage<Void> ended() {
    driver.run(this::scope);
    return RecipeFuture.of(ended.minimalCompletionStage(), _ -> null);
  }

  /**
   * Ends the recipe for good.
   *
   * @return completes when its keys are deleted; if it fails, they expire after the time to live
   */
  public final CompletionStage<Void> closeAsync() {
    return driver.get(() -> {
      scope().fail(new RecipeException.Closed(scope().name()));
      return Endings.finished(scope());
    });
  }

  /**
   * As {@link #closeAsync()}, but waits up to five seconds, also on an interrupted thread, so that
   * the client can be closed next. It does not wait in a listener or on an I/O thread of the
   * client.
   */
  @Override
  public final void close() {
    Endings.await(closeAsync());
  }
}
