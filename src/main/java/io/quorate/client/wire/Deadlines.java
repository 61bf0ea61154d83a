package io.quorate.client.wire;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Notifies calls when their deadline passes, at most {@value #SWEEP_MILLIS} ms late.
 *
 * <p>Nearly every call ends long before its deadline, so calls have no timers. They are queued when
 * they start, and a sweep drops those that are done and checks the rest. That costs one queue node
 * a call.
 */
final class Deadlines {
  /** The interval between sweeps. */
  static final long SWEEP_MILLIS = 20;

  /** An I/O thread that is late by less than this is left to end its calls itself. */
  private static final long BLOCKED_MILLIS_MIN = 1_000;

  private final IoThreads threads;
  private final AtomicBoolean isIdle = new AtomicBoolean(true);
  private final ConcurrentLinkedQueue<Timed> running = new ConcurrentLinkedQueue<>();

  /** Something with a deadline. */
  interface Timed {
    /** Whether it has ended and can be dropped. */
    boolean isOver();

    /** The deadline by the {@link ClientClock}. Read on the thread that sweeps. */
    long dueNanos();

    /** The deadline has passed. */
    void onDue(long nowNanos);

    /** Ends it without an I/O thread, if its time is up. Thread-safe. */
    void onBlocked(long nowNanos, Watchdog.Stall stall);

    /** The client was closed. */
    void onClientClosed();
  }

  Deadlines(IoThreads threads) {
    this.threads = threads;
  }

  void add(Timed call) {
    running.add(call);
    if (isIdle.get() && isIdle.compareAndSet(true, false)) {
      threads.schedule(SWEEP_MILLIS, this::sweepAndReschedule);
    }
  }

  /** Sweeps again only while calls are in flight, so an idle client wakes no thread. */
  private void sweepAndReschedule() {
    sweep();
    if (running.isEmpty()) {
      isIdle.set(true);
      if (running.isEmpty() || !isIdle.compareAndSet(true, false)) {
        return;
      }
    }
    threads.schedule(SWEEP_MILLIS, this::sweepAndReschedule);
  }

  /**
   * Ends all calls in flight. A call that starts later must check itself whether the client is
   * closed.
   */
  void close() {
    IoThreads.execute(
        threads.firstLoop(),
        () -> {
          sweep();
          running.forEach(Timed::onClientClosed);
        });
  }

  /** Stands in for the sweeps while an I/O thread is blocked. Thread-safe. */
  void onBlocked(Watchdog.Stall stall) {
    if (stall.millis() >= BLOCKED_MILLIS_MIN) {
      long now = threads.clock().nanoTime();
      running.removeIf(Timed::isOver);
      running.forEach(call -> call.onBlocked(now, stall));
    }
  }

  private void sweep() {
    long now = threads.clock().nanoTime();
    running.removeIf(Timed::isOver);
    for (Timed call : running) {
      if (!call.isOver() && now - call.dueNanos() >= 0) {
        call.onDue(now);
      }
    }
  }
}
