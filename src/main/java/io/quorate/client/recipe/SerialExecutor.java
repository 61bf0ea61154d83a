package io.quorate.client.recipe;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks in order and one at a time, without a thread of its own and without holding a lock. A
 * thread that finds it busy leaves its task to the one that is running them. So tasks are queued
 * only while another one runs; they must neither block nor throw.
 */
final class SerialExecutor implements Executor {
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private @Nullable Thread runner;

  @Override
  public void execute(Runnable task) {
    synchronized (this) {
      tasks.add(task);
      if (runner != null) {
        return;
      }
      runner = Thread.currentThread();
    }
    for (Runnable next = next(); next != null; next = next()) {
      next.run();
    }
  }

  /** Whether the caller is one of the tasks. */
  synchronized boolean isCurrent() {
    return Thread.currentThread().equals(runner);
  }

  private synchronized @Nullable Runnable next() {
    Runnable next = tasks.poll();
    if (next == null) {
      runner = null;
    }
    return next;
  }
}
