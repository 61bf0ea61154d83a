package io.quorate.chaos.workload;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** One thread for each client of a run, which executes its steps at a limited rate. */
final class ClientThreads {
  private static final Duration STOP_WITHIN = Duration.ofSeconds(30);

  private final List<Thread> threads = new ArrayList<>();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final AtomicReference<Throwable> failure = new AtomicReference<>();

  /** Starts a client whose steps begin at least {@code pauseNanos} apart. */
  void start(String name, Workload workload, long pauseNanos) {
    Thread thread = new Thread(() -> run(workload, pauseNanos), name);
    threads.add(thread);
    thread.start();
  }

  Optional<Throwable> failure() {
    return Optional.ofNullable(failure.get());
  }

  /** Lets each client end after its current step. */
  void cancel() {
    stopped.countDown();
  }

  /** Stops the clients and waits for their pending requests. */
  void stop() throws InterruptedException {
    cancel();
    long deadline = System.nanoTime() + STOP_WITHIN.toNanos();
    for (Thread thread : threads) {
      thread.join(Math.max(1, (deadline - System.nanoTime()) / 1_000_000));
      if (thread.isAlive()) {
        failure.compareAndSet(
            null, new IllegalStateException(thread.getName() + " did not end in " + STOP_WITHIN));
      }
    }
  }

  private void run(Workload workload, long pauseNanos) {
    try (workload) {
      long due = System.nanoTime();
      while (!stopped.await(due - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        workload.step();
        // A delayed client does not catch up, since that would exceed the rate.
        due = Math.max(due + pauseNanos, System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error e) {
      failure.compareAndSet(null, e);
    }
  }
}
