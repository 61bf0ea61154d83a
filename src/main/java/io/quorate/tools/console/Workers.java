package io.quorate.tools.console;

import io.quorate.platform.threads.Daemons;
import io.quorate.tools.console.Failure.Code;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Function;

/** A bounded pool of threads with a bounded queue. */
final class Workers implements Executor, AutoCloseable {
  private static final int QUEUE_TASKS_MAX = 512;
  private static final Duration IDLE_MAX = Duration.ofMinutes(1);

  private final ThreadPoolExecutor pool;

  /** The answer to a question about a subject, which may still be on its way. */
  record Result<S, A>(S subject, Future<A> answer) {
    /** Waits for the answer, or throws a {@link Failure}. */
    A get() {
      try {
        return answer.get();
      } catch (ExecutionException | CancellationException e) {
        throw Failure.of(e);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new Failure(Code.UNAVAILABLE, "the call was interrupted");
      }
    }

    A orElse(Function<Failure, A> replacement) {
      try {
        return get();
      } catch (Failure e) {
        return replacement.apply(e);
      }
    }
  }

  Workers(String name, int threadsMax) {
    pool = Daemons.pool(name, threadsMax, IDLE_MAX, new ArrayBlockingQueue<>(QUEUE_TASKS_MAX));
  }

  /** Starts to ask about all subjects, in their order. Each question must have a time-out. */
  <S, A> List<Result<S, A>> ask(List<S> subjects, Function<S, A> question) {
    return subjects.stream()
        .map(subject -> new Result<>(subject, pool.submit(() -> question.apply(subject))))
        .toList();
  }

  @Override
  public void execute(Runnable work) {
    pool.execute(work);
  }

  @Override
  public void close() {
    pool.shutdownNow();
  }
}
