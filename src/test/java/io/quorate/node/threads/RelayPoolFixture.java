package io.quorate.node.threads;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import scala.concurrent.package$;

/** Pools for tests of {@link RelayPool}, which end with the test. */
abstract class RelayPoolFixture {
  private final List<RelayPool> pools = new ArrayList<>();
  final AtomicLong clock = new AtomicLong();
  final ConcurrentLinkedQueue<Throwable> failures = new ConcurrentLinkedQueue<>();

  RelayPool pool(int workers) {
    return pool(workers, 0);
  }

  RelayPool pool(int awakeMax, int spare) {
    return pool(awakeMax, spare, new ArrayList<>());
  }

  private RelayPool pool(int awakeMax, int spare, List<Thread> threads) {
    RelayPool pool =
        new RelayPool(
            awakeMax,
            spare,
            task -> {
              Thread thread = new Thread(task);
              thread.setUncaughtExceptionHandler((where, failure) -> failures.add(failure));
              threads.add(thread);
              return thread;
            },
            clock::get,
            () -> {});
    pools.add(pool);
    return pool;
  }

  @AfterEach
  void end() throws InterruptedException {
    for (RelayPool pool : pools) {
      pool.shutdown();
      assertThat(pool.awaitTermination(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    }
  }

  static <T> T get(CompletableFuture<T> future) {
    return future.orTimeout(WaitLimit.SECONDS, TimeUnit.SECONDS).join();
  }

  /** The result of {@code body}, run as a task of {@code pool}. */
  static <T> T within(RelayPool pool, Supplier<T> body) {
    CompletableFuture<T> done = new CompletableFuture<>();
    pool.execute(() -> done.complete(body.get()));
    return get(done);
  }

  /**
   * A pool whose workers are all asleep. A worker that is still falling asleep would take a task
   * without being woken.
   */
  RelayPool quietPool(int awakeMax, int spare) {
    List<Thread> threads = new ArrayList<>();
    RelayPool pool = pool(awakeMax, spare, threads);
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(WaitLimit.SECONDS);
    while (!isQuiet(pool, threads) && System.nanoTime() < end) {
      Thread.onSpinWait();
    }
    assertThat(isQuiet(pool, threads)).isTrue();
    return pool;
  }

  private static boolean isQuiet(RelayPool pool, List<Thread> threads) {
    return pool.awake() == 0
        && threads.stream().allMatch(each -> each.getState() == Thread.State.WAITING);
  }

  static <T> T blocking(Supplier<T> body) {
    try {
      return package$.MODULE$.blocking(body::get);
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
