package io.quorate.node.threads;

import io.quorate.platform.log.Progress;
import io.quorate.platform.time.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * The threads, timers and clock of a member. Any thread.
 *
 * @param system the actor system, for streams
 * @param readerPool a bounded pool for long reads, which may block
 * @param progress that of the start of the member
 */
public record MemberThreads(
    ActorSystem<?> system, Executor readerPool, Clock clock, Progress progress)
    implements Executor {
  /** The threads of {@code system}. */
  public MemberThreads(ActorSystem<?> system, Clock clock) {
    this(system, system.dispatchers().lookup(Dispatchers.readers()), clock, Progress.current());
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
      var _ = future.whenComplete((result, failure) -> timer.cancel());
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
