package io.quorate.client.recipe;

import io.quorate.client.driver.Scope;
import io.quorate.client.recipe.core.WorkerCore;
import io.quorate.client.wire.ClientFuture;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a handler for the jobs of a {@link WorkQueue}; see {@link WorkQueue#start}. Closing it, or
 * its session, interrupts the running handlers and releases their jobs. {@link #stop} lets them
 * finish.
 */
public final class Worker extends Recipe {
  /** The most jobs that a worker can run at a time. */
  public static final int CONCURRENCY_MAX = 10_000;

  private @Nullable WorkerCore<?> core;

  private Worker(Owner owner, String name) {
    super(owner.client(), owner.open(name));
  }

  static Worker start(
      Owner owner, String name, int concurrency, Function<Scope, WorkerCore<?>> create) {
    if (concurrency < 1 || concurrency > CONCURRENCY_MAX) {
      throw new IllegalArgumentException(
          "a worker runs from 1 to " + CONCURRENCY_MAX + " jobs at a time, not " + concurrency);
    }
    Worker worker = new Worker(owner, name);
    worker.step(scope -> {
      WorkerCore<?> core = create.apply(scope);
      worker.core = core;
      for (int i = 0; i < concurrency; i++) {
        core.addConsumer();
      }
    });
    return worker;
  }

  /**
   * Takes no more jobs, and lets the running ones finish. After {@code within}, it interrupts the
   * remaining handlers, waits a second for them, and releases their jobs. A handler that has not
   * returned by then uses up its attempt.
   *
   * @return completes when all its jobs are acknowledged, failed or released, but at most five
   *     seconds after {@code within}. Never fails: a claim that no member could be told of expires
   *     with its lease
   */
  public CompletionStage<Void> stop(Duration within) {
    Objects.requireNonNull(within, "within");
    step(_ -> Objects.requireNonNull(core).stop(within));
    ClientFuture<Void> stopped = new ClientFuture<>();
    driver.run(() -> {
      Scope waiting = scope().detached();
      waiting.onEnd(_ -> waiting.tell(() -> stopped.complete(null)));
      scope().onEnd(_ -> waiting.after(Endings.CLOSE_WITHIN, waiting::end));
      scope().onFinished(_ -> waiting.end());
    });
    return stopped;
  }

  @Override
  boolean isStopping() {
    return core != null && core.isStopping();
  }
}
