package io.quorate.node.threads;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jetbrains.lincheck.Lincheck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the pool under Lincheck's model checker, which switches threads at every access to shared
 * memory. A lost wake-up leaves all threads waiting, which it reports with the interleaving.
 */
@Tag("simulation")
class RelayPoolInterleavingTest {
  /** With one worker. A missing second look at the queues before sleeping needs more than 100. */
  private static final int INTERLEAVINGS = 2_000;

  /** With two workers, where each interleaving takes much longer. */
  private static final int INTERLEAVINGS_OF_TWO = 100;

  /**
   * Runs {@code scenario} on a new pool for each interleaving; the workers must exit afterwards.
   */
  private static void check(int awakeMax, int spare, Consumer<RelayPool> scenario) {
    Lincheck.runConcurrentTest(
        awakeMax + spare == 1 ? INTERLEAVINGS : INTERLEAVINGS_OF_TWO,
        () -> {
          List<Thread> workers = new ArrayList<>();
          RelayPool pool = start(awakeMax, spare, workers);
          scenario.accept(pool);
          pool.shutdown();
          workers.forEach(RelayPoolInterleavingTest::join);
        });
  }

  private static RelayPool start(int awakeMax, int spare, List<Thread> workers) {
    return new RelayPool(
        awakeMax,
        spare,
        work -> {
          Thread thread = new Thread(work);
          workers.add(thread);
          return thread;
        },
        () -> 0,
        () -> {});
  }

  private static void join(Thread thread) {
    try {
      thread.join();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void aTaskRunsWhileTheOnlyWorkerFallsAsleep() {
    check(
        1,
        0,
        pool -> {
          Semaphore done = new Semaphore(0);
          pool.execute(done::release);
          done.acquireUninterruptibly();
        });
  }

  @Test
  void aSpareWorkerRunsWhatABlockedTaskHasSubmitted() {
    check(
        1,
        1,
        pool -> {
          Semaphore submitted = new Semaphore(0);
          Semaphore done = new Semaphore(0);
          pool.execute(() -> {
            pool.execute(submitted::release);
            RelayPool.runLongTask(submitted::acquireUninterruptibly);
            done.release();
          });
          done.acquireUninterruptibly();
        });
  }

  @Test
  void anUrgentTaskDoesNotWaitForABusyWorker() {
    check(
        1,
        1,
        pool -> {
          Semaphore urgent = new Semaphore(0);
          Semaphore done = new Semaphore(0);
          pool.execute(() -> {
            urgent.acquireUninterruptibly();
            done.release();
          });
          pool.urgent().execute(urgent::release);
          done.acquireUninterruptibly();
        });
  }

  @Test
  void aTaskRunsWhileThePollerWaits() {
    check(
        2,
        0,
        pool -> {
          Semaphore socket = new Semaphore(0);
          Semaphore done = new Semaphore(0);
          pool.poller().execute(socket::acquireUninterruptibly);
          pool.execute(done::release);
          done.acquireUninterruptibly();
          socket.release();
        });
  }

  @Test
  void aTaskSubmittedDuringTheShutdownIsRunOrRejected() {
    Lincheck.runConcurrentTest(
        INTERLEAVINGS,
        () -> {
          List<Thread> workers = new ArrayList<>();
          RelayPool pool = start(1, 0, workers);
          Thread stopper = new Thread(pool::shutdown);
          stopper.start();
          AtomicInteger outcomes = new AtomicInteger();
          try {
            pool.execute(outcomes::incrementAndGet);
          } catch (RejectedExecutionException rejected) {
            outcomes.incrementAndGet();
          }
          join(stopper);
          workers.forEach(RelayPoolInterleavingTest::join);
          if (outcomes.get() != 1) {
            throw new AssertionError("run or rejected " + outcomes.get() + " times");
          }
        });
  }
}
