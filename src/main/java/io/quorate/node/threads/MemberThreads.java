package io.quorate.node.threads;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The threads and timers of a member's actor system. Other parts of the member are created before
 * the system is: until {@link #start} is called, every other method blocks. Any thread.
 */
public final class MemberThreads implements Executor {
  private record Started(ActorSystem<?> system, Executor readerPool) {}

  private final CompletableFuture<Started> started = new CompletableFuture<>();

  /** Uses the threads of {@code system}; called once. */
  public void start(ActorSystem<?> system) {
    started.complete(new Started(system, system.dispatchers().lookup(Dispatchers.readers())));
  }

  /** The actor system, for streams. */
  public ActorSystem<?> system() {
    return started.join().system();
  }

  /** A bounded pool for long reads, which may block. */
  public Executor readerPool() {
    return started.join().readerPool();
  }

  /** Runs {@code task}, which must not block, on the shared threads. */
  @Override
  public void execute(Runnable task) {
    system().executionContext().execute(task);
  }

  /** Runs {@code task} once, after {@code delay}. */
  public void schedule(Duration delay, Runnable task) {
    system().scheduler().scheduleOnce(delay, task, system().executionContext());
  }

  /**
   * Fails {@code future} with a {@link TimeoutException} after {@code timeout}. {@link
   * CompletableFuture#orTimeout} would wake a thread to start the timer, and again to cancel it.
   */
  public <T> CompletionStage<T> withTimeout(CompletableFuture<T> future, Duration timeout) {
    if (!future.isDone()) {
      Runnable fail = () -> future.completeExceptionally(new TimeoutException());
      Cancellable timer =
          system().scheduler().scheduleOnce(timeout, fail, system().executionContext());
      var unused = future.whenComplete((result, failure) -> timer.cancel());
    }
    return future;
  }

  /** Runs {@code task} again and again, with a pause of {@code interval} before each run. */
  public Cancellable scheduleRepeatedly(Duration interval, Runnable task) {
    return system()
        .scheduler()
        .scheduleWithFixedDelay(interval, interval, task, system().executionContext());
  }
}
