package io.quorate.tools.utl.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Repeats backups at a fixed rate. A failure is reported, and the next backup makes up for it. */
final class BackupSchedule implements AutoCloseable {
  /** Something that may fail. */
  interface Task {
    void run() throws IOException;
  }

  private final ScheduledExecutorService threads = Executors.newSingleThreadScheduledExecutor();
  private final ScheduledFuture<?> backups;

  // Confined to the thread of the backups.
  private boolean hasBegun;
  private long dueNanos;

  /** Begins at once; {@code failures} gets a line for each failed backup. */
  BackupSchedule(Duration every, Task backup, Consumer<String> failures) {
    backups =
        threads.scheduleAtFixedRate(
            () -> takeTurn(every, backup, failures), 0, every.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Of the turns that a long backup has delayed, only the last is taken. */
  private void takeTurn(Duration every, Task backup, Consumer<String> failures) {
    boolean isFirst = !hasBegun;
    dueNanos = (isFirst ? System.nanoTime() : dueNanos) + every.toNanos();
    hasBegun = true;
    if (isFirst || System.nanoTime() - dueNanos < 0) {
      attempt(backup, failures);
    }
  }

  private void attempt(Task task, Consumer<String> failures) {
    try {
      task.run();
    } catch (IOException | RuntimeException e) {
      // Whoever stops a backup expects it to fail.
      if (!threads.isShutdown()) {
        failures.accept(e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString());
      }
    }
  }

  /** Waits until {@link #close}, or until this thread is interrupted. */
  void await() throws ExecutionException {
    try {
      backups.get();
    } catch (CancellationException e) {
      // The process ends.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Interrupts a running backup, which removes what it has written. */
  @Override
  public void close() {
    threads.shutdownNow();
    backups.cancel(true);
    // The interrupt that led here must not end the wait.
    boolean isInterrupted = Thread.interrupted();
    try {
      threads.awaitTermination(StopSignal.STOP_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      isInterrupted = true;
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
