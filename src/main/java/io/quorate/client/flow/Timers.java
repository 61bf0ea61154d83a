package io.quorate.client.flow;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The timers of recipes. They need neither an I/O thread nor the common pool, which the application
 * may block, and they outlast a closed client, so that a pending retry learns of the close. Their
 * daemon threads serve all clients, and end when they are idle. An operation in progress has at
 * most a time limit and a back-off, which bounds the queues. Thread-safe.
 */
public final class Timers {
  /** The most threads that run tasks, and so the number of blocked tasks that stop them. */
  private static final int THREADS_MAX = 16;

  private static final long IDLE_SECONDS_MAX = 2;

  /** Only hands tasks over, so it never runs the code of the application. */
  private static final ScheduledThreadPoolExecutor TIMER = timer();

  private static final Executor CALLBACKS = pool("quorate-recipe");

  private Timers() {}

  private static ScheduledThreadPoolExecutor timer() {
    var timer = new ScheduledThreadPoolExecutor(1, threads("quorate-recipe-timer"));
    timer.setRemoveOnCancelPolicy(true);
    timer.setKeepAliveTime(IDLE_SECONDS_MAX, TimeUnit.SECONDS);
    timer.allowCoreThreadTimeOut(true);
    return timer;
  }

  private static Executor pool(String name) {
    var pool =
        new ThreadPoolExecutor(
            THREADS_MAX,
            THREADS_MAX,
            IDLE_SECONDS_MAX,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            threads(name));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** A thread inherits nothing from the caller that happens to start it. */
  private static ThreadFactory threads(String name) {
    AtomicInteger count = new AtomicInteger();
    return work -> {
      Thread thread = new Thread(null, work, name + "-" + count.incrementAndGet(), 0, false);
      thread.setContextClassLoader(Timers.class.getClassLoader());
      thread.setDaemon(true);
      return thread;
    };
  }

  /** Runs {@code work}, which must not block, after {@code delay}. The result cancels the timer. */
  public static Runnable schedule(Duration delay, Runnable work) {
    Future<?> timer = start(delay, work);
    return () -> timer.cancel(false);
  }

  /** Runs {@code onTimeout} unless {@code future} is done {@code within} that time. */
  public static void limit(CompletableFuture<?> future, Duration within, Runnable onTimeout) {
    Future<?> timer = start(within, onTimeout);
    var _ = future.whenComplete((done, failure) -> timer.cancel(false));
  }

  private static Future<?> start(Duration delay, Runnable work) {
    return TIMER.schedule(
        () -> CALLBACKS.execute(work), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
  }
}
