package io.quorate.client.recipe;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.driver.Driver;
import io.quorate.client.recipe.core.CounterCore;
import io.quorate.client.wire.ClientFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A number that is shared by all programs that use the same name. It starts at 0. Each increment
 * counts exactly once, even if a response is lost.
 *
 * <p>The increments that arrive during a write are combined into the next, so share one instance
 * within a program. The number is stored in decimal in key {@code name}; the keys below {@code
 * name/} belong to the counter, too. Thread-safe.
 */
public final class Counter {
  /** The maximum number of increments that wait for a write. */
  public static final int PENDING_MAX = 100_000;

  private final Client client;
  private final Bytes number;
  private final CounterCore core;

  private record Increment(long delta, ClientFuture<Long> result) implements CounterCore.Increment {
    @Override
    public boolean isCancelled() {
      return result.isDone();
    }

    @Override
    public void settle(long number, @Nullable Throwable failure) {
      if (failure == null) {
        result.complete(number);
      } else {
        result.completeExceptionally(failure);
      }
    }
  }

  private Counter(Client client, String name) {
    this.client = client;
    this.number = Bytes.utf8(name);
    this.core = new CounterCore(name);
  }

  /** The counter with this name. Sends no request. */
  public static Counter of(Client client, String name) {
    return new Counter(client, name);
  }

  /** Reads the number. */
  public CompletionStage<Long> get() {
    return RecipeFuture.of(client.get(number), CounterCore::valueOf);
  }

  /** As {@link #add}, with 1. */
  public CompletionStage<Long> increment() {
    return add(1);
  }

  /**
   * Adds {@code delta}, which may be negative. If the response is lost, it waits for a member that
   * can tell whether the write took effect. A cancelled increment may still count.
   *
   * @return the number right after this increment. After a failure it has not counted, except with
   *     {@link ClientException.Ambiguous}: the client was closed or refused meanwhile, or 64 other
   *     instances have written since a second before the write
   */
  public CompletionStage<Long> add(long delta) {
    Driver driver = Driver.of(client);
    Increment increment = new Increment(delta, new ClientFuture<>());
    driver.run(() -> {
      if (core.pending() < PENDING_MAX) {
        core.add(increment, () -> driver.open(client, "counter " + number));
      } else {
        // Nothing depends on the future yet.
        increment.settle(0, new RecipeException.Crowded(PENDING_MAX));
      }
    });
    return increment.result();
  }
}
