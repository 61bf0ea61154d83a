package io.quorate.client.recipe.core;

import io.quorate.client.driver.Scope;
import io.quorate.client.driver.Trouble;
import io.quorate.client.driver.UserCode;
import io.quorate.client.recipe.RecipeException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Runs a handler for a number of jobs at a time, until it is stopped. */
public final class WorkerCore<T> {
  /** How long an interrupted handler is waited for. */
  private static final Duration RETURN_WITHIN = Duration.ofSeconds(1);

  /** The most handlers that may have ignored their interrupt, and be replaced by others. */
  private static final int ABANDONED_MAX = 64;

  private final Scope scope;
  private final QueueSettings settings;
  private final Taking<T> taking;
  private final BiFunction<JobCore, T, UserCode.Action> handler;

  /** The takes that have no job yet. */
  private final Set<Scope> idle = new LinkedHashSet<>();

  private int running;
  private int abandoned;
  private boolean isStopping;

  /** Sends no request. */
  public WorkerCore(
      Scope scope,
      QueueSettings settings,
      Taking<T> taking,
      BiFunction<JobCore, T, UserCode.Action> handler) {
    this.scope = scope;
    this.settings = settings;
    this.taking = taking;
    this.handler = handler;
  }

  /** Takes one job after another, beside those of earlier calls. */
  public void addConsumer() {
    Scope take =
        scope.child(why -> {
          // The end of a claim concerns only its job.
          if (Trouble.of(why) == Trouble.FINAL && !(why instanceof RecipeException.TimedOut)) {
            scope.fail(why);
          }
        });
    idle.add(take);
    take.onEnd(_ -> idle.remove(take));
    take.step(() ->
        taking.start(
            take,
            (job, value) -> {
              idle.remove(take);
              new Run(job).start(value);
            }));
  }

  /** Takes no more jobs, and ends when the running ones have, or after {@code within}. */
  public void stop(Duration within) {
    isStopping = true;
    List.copyOf(idle).forEach(Scope::end);
    scope.after(
        within,
        () -> {
          String jobs = running + (running == 1 ? " job" : " jobs");
          scope.log(Level.WARNING, "stops, and releases " + jobs + " after " + within, null);
          close();
        });
    if (running == 0) {
      close();
    }
  }

  /** Whether {@link #stop} was called. */
  public boolean isStopping() {
    return isStopping;
  }

  private void close() {
    scope.fail(new RecipeException.Closed(scope.name()));
  }

  /** The handler of one job. Its consumer goes on when the handler and the claim have ended. */
  private final class Run {
    private final JobCore job;

    /** Its end interrupts the handler. */
    private final Scope thread = scope.child();

    /** Ends when the handler has returned, or is no longer waited for. */
    private final Scope awaited = scope.detached();

    private boolean isAbandoned;

    Run(JobCore job) {
      this.job = job;
    }

    void start(T value) {
      running++;
      thread.cleanUpWith(done -> {
        awaited.after(RETURN_WITHIN, this::abandon);
        awaited.onEnd(_ -> done.accept(null));
      });
      // When the worker ends, the next consumer must not begin while this handler winds up.
      job.scope.cleanUpWith(done -> {
        if (scope.isOpen()) {
          done.accept(null);
        } else {
          awaited.onEnd(_ -> done.accept(null));
        }
      });
      job.scope.onEnd(_ -> {
        if (job.isLostUnasked()) {
          thread.end();
        }
      });
      Duration timeout = settings.claimTimeout();
      if (timeout != null) {
        thread.after(
            timeout,
            () -> {
              job.expire();
              thread.end();
            });
      }
      String item = "the handler of job " + job.describeId() + ", in attempt " + job.attempt + ",";
      thread.spawn(item, handler.apply(job, value), this::onReturn);
      awaited.onEnd(_ -> job.whenSettled(() -> scope.step(this::next)));
    }

    private void onReturn(@Nullable String failure) {
      abandoned -= isAbandoned ? 1 : 0;
      if (thread.isOpen() && failure == null) {
        job.ackByDefault();
      } else if (thread.isOpen() && failure != null) {
        job.fail(failure);
      }
      awaited.end();
      thread.end();
    }

    private void abandon() {
      String what = "the handler of job " + job.describeId() + " ignores its interrupt";
      // It may be the handler that ends the program.
      job.countAttempt();
      if (scope.isOpen() && abandoned >= ABANDONED_MAX) {
        awaited.waitFor(new IllegalStateException(what + ", as " + abandoned + " others do"));
        Scope worker = scope.child();
        worker.onEnd(_ -> awaited.end());
        awaited.onEnd(_ -> worker.end());
        return;
      }
      scope.log(Level.WARNING, "no longer waits for a thread: " + what, null);
      isAbandoned = true;
      abandoned++;
      awaited.end();
    }

    private void next() {
      running--;
      if (!isStopping) {
        addConsumer();
      } else if (running == 0) {
        close();
      }
    }
  }
}
