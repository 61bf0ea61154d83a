package io.quorate.server.login;

import io.quorate.base.EtcdError;
import io.quorate.platform.threads.Daemons;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The threads that hash passwords. The tasks that wait for one are bounded, in all and for each
 * host, so that no host can lock out the others. Thread-safe.
 */
final class HashThreads implements AutoCloseable {
  /** The most tasks that wait for a thread or for the end of their pause; more are refused. */
  static final int WAITING_MAX = 1_000;

  /** The most waiting tasks of one host. */
  static final int WAITING_PER_HOST_MAX = 250;

  /** How long an idle thread stays. */
  private static final Duration IDLE_MAX = Duration.ofSeconds(10);

  private final ScheduledThreadPoolExecutor threads;
  private final Map<String, Integer> waitingByHost = new HashMap<>();
  private int waiting;

  HashThreads(int threadsMax) {
    // What comes after the end belongs to connections that have ended, too.
    this.threads =
        new ScheduledThreadPoolExecutor(
            threadsMax, Daemons.named("quorate-passwords"), new ThreadPoolExecutor.DiscardPolicy());
    threads.setKeepAliveTime(IDLE_MAX.toMillis(), TimeUnit.MILLISECONDS);
    threads.allowCoreThreadTimeOut(true);
  }

  /** Runs {@code task} for {@code host} after a pause, or fails with "too many requests". */
  <T> CompletableFuture<T> run(String host, long pauseNanos, Supplier<T> task) {
    if (!enter(host)) {
      return refused();
    }
    CompletableFuture<T> result = new CompletableFuture<>();
    var _ =
        threads.schedule(
            () -> {
              leave(host);
              try {
                result.complete(task.get());
              } catch (RuntimeException | Error e) {
                result.completeExceptionally(e);
              }
            },
            pauseNanos,
            TimeUnit.NANOSECONDS);
    return result;
  }

  /** Runs {@code task}, which takes no time, after {@code delay}. */
  void runLater(Duration delay, Runnable task) {
    var _ = threads.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** The failure of a task that would have to wait too long. */
  static <T> CompletableFuture<T> refused() {
    return CompletableFuture.failedFuture(EtcdError.REQUEST_TOO_MANY_REQUESTS.exception());
  }

  private synchronized boolean enter(String host) {
    int own = waitingByHost.getOrDefault(host, 0);
    if (waiting >= WAITING_MAX || own >= WAITING_PER_HOST_MAX) {
      return false;
    }
    waiting++;
    waitingByHost.put(host, own + 1);
    return true;
  }

  private synchronized void leave(String host) {
    waiting--;
    waitingByHost.computeIfPresent(host, (name, own) -> own == 1 ? null : own - 1);
  }

  /** Ends the threads; waiting tasks do not run. */
  @Override
  public void close() {
    threads.shutdownNow();
  }
}
