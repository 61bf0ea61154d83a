package io.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Waits for queues and latches, at most {@link WaitLimit#MAX}. */
public final class Waits {
  private Waits() {}

  /** Removes and returns the next element. */
  public static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(WaitLimit.SECONDS, TimeUnit.SECONDS);
    assertThat(next).isNotNull();
    return next;
  }

  /** Throws no checked exception, so that tasks and callbacks can call it. */
  public static void awaitLatch(CountDownLatch latch) {
    try {
      assertThat(latch.await(WaitLimit.SECONDS, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
