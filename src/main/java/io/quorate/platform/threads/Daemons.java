package io.quorate.platform.threads;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Threads that do not keep the process alive. */
public final class Daemons {
  private Daemons() {}

  /** Creates threads called {@code name}. */
  public static ThreadFactory named(String name) {
    return Thread.ofPlatform().name(name).daemon().factory();
  }

  /** Runs {@code task} on a thread of its own. */
  public static void start(String name, Runnable task) {
    named(name).newThread(task).start();
  }

  /** Calls {@code task} on a thread of its own. */
  public static <T> CompletableFuture<T> call(String name, Callable<T> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    start(
        name,
        () -> {
          try {
            result.complete(task.call());
          } catch (Exception | Error e) {
            LinkageErrors.notice(e);
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  /** A pool of up to {@code size} threads, each of which ends after {@code idle} without work. */
  public static ThreadPoolExecutor pool(
      String name, int size, Duration idle, BlockingQueue<Runnable> queue) {
    var pool = new ThreadPoolExecutor(size, size, idle.toMillis(), TimeUnit.MILLISECONDS, queue);
    pool.setThreadFactory(named(name));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
