package io.quorate.client.wire;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The source of time and timers of a client. Only tests extend it, with virtual time, so the JIT
 * compiler inlines its methods. Thread-safe.
 */
public class ClientClock {
  /** The clock of the machine. */
  public static final ClientClock SYSTEM = new ClientClock();

  protected ClientClock() {}

  /** Like {@link System#nanoTime}. */
  public long nanoTime() {
    return System.nanoTime();
  }

  /** Runs {@code work} on the event loop {@code loop} after {@code millis}. */
  protected Future<?> schedule(ScheduledExecutorService loop, long millis, Runnable work) {
    return loop.schedule(work, millis, TimeUnit.MILLISECONDS);
  }
}
