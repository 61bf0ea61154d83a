package io.quorate.node.threads;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/** Tracks queued tasks that should start by a deadline. Thread-safe. */
final class TimelyTasks {
  private record Task(Runnable body, long deadlineNanos, AtomicBoolean started)
      implements Runnable {
    @Override
    public void run() {
      if (started.compareAndSet(false, true)) {
        body.run();
      }
    }
  }

  private final Queue<Task> byDeadline = new ConcurrentLinkedQueue<>();

  /** Returns the task to queue. It runs {@code body} once, even if it is in two queues. */
  Runnable track(Runnable body, long deadlineNanos) {
    Task task = new Task(body, deadlineNanos, new AtomicBoolean());
    byDeadline.add(task);
    return task;
  }

  /** Adds the overdue tasks to {@code urgent}, and forgets them and those that have started. */
  void promoteOverdue(long nowNanos, Queue<Runnable> urgent) {
    for (Task first = byDeadline.peek(); first != null; first = byDeadline.peek()) {
      boolean isWaiting = !first.started().get();
      if (isWaiting && nowNanos - first.deadlineNanos() < 0) {
        return;
      }
      if (byDeadline.remove(first) && isWaiting) {
        urgent.add(first);
      }
    }
  }
}
