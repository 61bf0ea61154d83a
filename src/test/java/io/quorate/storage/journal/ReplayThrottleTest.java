package io.quorate.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReplayThrottleTest {
  private static final int EVENT_BYTES = 1500;
  private static final int EVENTS = 10;

  @Test
  void admitsAsManyBytesAsWereProcessed() {
    ReplayThrottle throttle = new ReplayThrottle(6);
    AtomicInteger entered = new AtomicInteger();
    Thread replay = replay(throttle, EVENT_BYTES, entered);
    for (int taken = 0; taken <= EVENTS - 3; taken++) {
      int expected = taken + 3;
      await().until(() -> entered.get() == expected);
      if (expected < EVENTS) {
        await().until(() -> replay.getState() == Thread.State.WAITING);
        assertThat(entered).hasValue(expected);
      }
      throttle.release(EVENT_BYTES);
    }
    await().until(() -> !replay.isAlive());
  }

  @Test
  void admitsASingleEventAboveTheLimit() {
    ReplayThrottle throttle = new ReplayThrottle(1);
    AtomicInteger entered = new AtomicInteger();
    Thread replay = replay(throttle, 1 << 20, entered);
    await().until(() -> entered.get() == 1);
    await().until(() -> replay.getState() == Thread.State.WAITING);
    throttle.disable();
    await().until(() -> entered.get() == EVENTS);
  }

  private static Thread replay(ReplayThrottle throttle, int bytes, AtomicInteger entered) {
    Thread thread =
        new Thread(() -> {
          try {
            for (int i = 0; i < EVENTS; i++) {
              throttle.acquire(bytes);
              entered.incrementAndGet();
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    thread.setDaemon(true);
    thread.start();
    return thread;
  }
}
