package io.quorate.client.wire.transport;

import io.quorate.client.flow.Timers;
import io.quorate.client.wire.ClientClock;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;

/**
 * Time, threads and chance outside the I/O threads of a client, which the application may block.
 * Only the simulator extends it. Thread-safe.
 */
public class Scheduler {
  /** That of the machine. */
  public static final Scheduler SYSTEM = new Scheduler();

  protected Scheduler() {}

  /** Like {@link System#nanoTime}. */
  public long nanoTime() {
    return ClientClock.SYSTEM.nanoTime();
  }

  /** The wall clock, in microseconds since 1970. */
  public long unixMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  /** Random numbers for jitter, for the current thread only. */
  public RandomGenerator random() {
    return ThreadLocalRandom.current();
  }

  /** A number that no other program draws. */
  public long uniqueId() {
    return new SecureRandom().nextLong();
  }

  /**
   * Runs {@code work}, which must not block, after {@code delay}, even if the client is closed.
   *
   * @return cancels the timer
   */
  public Runnable after(Duration delay, Runnable work) {
    return Timers.schedule(delay, work);
  }

  /**
   * Runs {@code work}, which may block, on a new thread.
   *
   * @return interrupts the thread
   */
  public Runnable spawn(Runnable work) {
    return Thread.startVirtualThread(work)::interrupt;
  }
}
