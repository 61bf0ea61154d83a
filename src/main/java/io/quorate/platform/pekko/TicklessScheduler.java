package io.quorate.platform.pekko;

import com.typesafe.config.Config;
import java.io.Closeable;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.AbstractScheduler;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Scheduler;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.event.LoggingAdapter;
import org.jspecify.annotations.Nullable;
import scala.concurrent.ExecutionContext;
import scala.concurrent.duration.FiniteDuration;

/**
 * A scheduler that sleeps until its next timer is due. Pekko's own wakes at every tick, and makes
 * each timer up to a tick late. Thread-safe.
 *
 * <p>Repeated tasks run at the points of a {@link Grid}, so that they share their wake-ups. Runs
 * that were missed during a pause are not made up for, even at a fixed rate.
 */
public final class TicklessScheduler extends AbstractScheduler implements Closeable {
  /**
   * The times at which a repeated task may run: the multiples of a step that divides both its
   * interval and 100 ms. All values are in nanoseconds.
   */
  record Grid(long interval, long step) {
    private static final long STEP_MAX = Duration.ofMillis(100).toNanos();

    static Grid of(long interval) {
      long step = STEP_MAX;
      for (long rest = interval % step; rest != 0; ) {
        long divisor = rest;
        rest = step % divisor;
        step = divisor;
      }
      return new Grid(interval, step);
    }

    /** The time from {@code now} to the first point that is at least {@code delay} away. */
    long untilFirst(long now, long delay) {
      long bounded = Math.min(delay, Long.MAX_VALUE / 2);
      return bounded + Math.floorMod(-(now + bounded), step);
    }

    /** The time from {@code now} to the point that is nearest to one interval later. */
    long untilNext(long now) {
      return untilFirst(now, interval - step / 2);
    }
  }

  private enum State {
    WAITING,
    FIRED,
    CANCELLED
  }

  /** Members on one host have grids of their own, or their elections would tie more often. */
  private final long originNanos = System.nanoTime();

  private final ScheduledThreadPoolExecutor thread;

  /** The timers that stop idle dispatchers, whose threads would otherwise outlive the system. */
  private final Set<Timer> dueAtClose = ConcurrentHashMap.newKeySet();

  /** Called by Pekko. */
  public TicklessScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    thread = new ScheduledThreadPoolExecutor(1, threads);
    thread.setRemoveOnCancelPolicy(true);
  }

  @Override
  public Cancellable scheduleOnce(FiniteDuration delay, Runnable task, ExecutionContext executor) {
    return new Timer(task, executor).start(delay.toNanos());
  }

  @Override
  public Cancellable scheduleWithFixedDelay(
      FiniteDuration first, FiniteDuration interval, Runnable task, ExecutionContext executor) {
    if (interval.toNanos() <= 0) {
      throw new IllegalArgumentException("the interval of a timer is " + interval);
    }
    Grid grid = Grid.of(interval.toNanos());
    Repetition repetition = new Repetition(grid, task, executor);
    repetition.runAfter(grid.untilFirst(now(), first.toNanos()));
    return repetition;
  }

  @Override
  @SuppressWarnings("deprecation") // Pekko implements the fixed rate with it
  public Cancellable schedule(
      FiniteDuration first, FiniteDuration interval, Runnable task, ExecutionContext executor) {
    return scheduleWithFixedDelay(first, interval, task, executor);
  }

  @Override
  public double maxFrequency() {
    return TimeUnit.SECONDS.toMillis(1);
  }

  /** Drops the timers. New ones are refused with an {@link IllegalStateException}. */
  @Override
  public void close() {
    thread.shutdownNow();
    dueAtClose.forEach(Timer::fire);
  }

  private long now() {
    return System.nanoTime() - originNanos;
  }

  private final class Timer implements Cancellable {
    private final Runnable task;
    private final ExecutionContext executor;
    private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
    private volatile @Nullable Future<?> queued;

    Timer(Runnable task, ExecutionContext executor) {
      this.task = task;
      this.executor = executor;
    }

    Timer start(long delayNanos) {
      if (task instanceof Scheduler.TaskRunOnClose) {
        dueAtClose.add(this);
      }
      try {
        queued = thread.schedule(this::fire, delayNanos, TimeUnit.NANOSECONDS);
      } catch (RejectedExecutionException e) {
        if (cancel()) {
          throw new IllegalStateException("cannot enqueue after timer shutdown", e);
        }
      }
      return this;
    }

    void fire() {
      if (end(State.FIRED)) {
        try {
          executor.execute(task);
        } catch (RuntimeException e) {
          executor.reportFailure(e);
        } catch (Error e) {
          // The pool would hide it in a future. Pekko's handler ends the system that lost a timer.
          Thread current = Thread.currentThread();
          current.getUncaughtExceptionHandler().uncaughtException(current, e);
        }
      }
    }

    private boolean end(State last) {
      if (task instanceof Scheduler.TaskRunOnClose) {
        dueAtClose.remove(this);
      }
      return state.compareAndSet(State.WAITING, last);
    }

    @Override
    public boolean cancel() {
      boolean wasWaiting = end(State.CANCELLED);
      Future<?> entry = queued;
      if (wasWaiting && entry != null) {
        entry.cancel(false);
      }
      return wasWaiting;
    }

    @Override
    public boolean isCancelled() {
      return state.get() == State.CANCELLED;
    }
  }

  /** A task that starts its next timer when it has run, unless it has thrown. */
  private final class Repetition implements Cancellable {
    private final Grid grid;
    private final Runnable task;
    private final ExecutionContext executor;

    // Guarded by this.
    private @Nullable Timer next;
    private boolean isCancelled;

    Repetition(Grid grid, Runnable task, ExecutionContext executor) {
      this.grid = grid;
      this.task = task;
      this.executor = executor;
    }

    synchronized void runAfter(long delayNanos) {
      if (!isCancelled) {
        next = new Timer(this::run, executor).start(delayNanos);
      }
    }

    private void run() {
      try {
        task.run();
        runAfter(grid.untilNext(now()));
      } catch (SchedulerException receiverHasStopped) {
        cancel();
      } catch (IllegalStateException e) {
        if (!thread.isShutdown()) {
          throw e;
        }
      }
    }

    @Override
    public synchronized boolean cancel() {
      boolean wasActive = !isCancelled;
      isCancelled = true;
      if (next != null) {
        next.cancel();
      }
      return wasActive;
    }

    @Override
    public synchronized boolean isCancelled() {
      return isCancelled;
    }
  }
}
