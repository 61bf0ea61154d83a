package io.quorate.client.wire;

import java.util.ArrayList;
import java.util.List;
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

  private final IoThreads threads;
  private final AtomicBoolean isIdle = new AtomicBoolean(true);
  private final ConcurrentLinkedQueue<Timed> added = new ConcurrentLinkedQueue<>();
  private List<Timed> running = new ArrayList<>();
  private List<Timed> spare = new ArrayList<>();

  /** Something with a deadline. */
  interface Timed {
    /** Whether it has ended and can be dropped. */
    boolean isOver();

    /** The deadline by the {@link ClientClock}. Read on the thread that sweeps. */
    long dueNanos();

    /** The deadline has passed. */
    void onDue(long nowNanos);

    /** The client was closed. */
    void onClientClosed();
  }

  Deadlines(IoThreads threads) {
    this.threads = threads;
  }

  void add(Timed call) {
    added.add(call);
    if (isIdle.get() && isIdle.compareAndSet(true, false)) {
      threads.schedule(SWEEP_MILLIS, this::sweepAndReschedule);
    }
  }

  /** Sweeps again only while calls are in flight, so an idle client wakes no thread. */
  private void sweepAndReschedule() {
    sweep();
    if (running.isEmpty()) {
      isIdle.set(true);
      if (added.isEmpty() || !isIdle.compareAndSet(true, false)) {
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

  private void sweep() {
    long now = threads.clock().nanoTime();
    for (Timed call = added.poll(); call != null; call = added.poll()) {
      if (!call.isOver()) {
        running.add(call);
      }
    }
    List<Timed> looked = running;
    running = spare;
    spare = looked;
    for (Timed call : looked) {
      if (!call.isOver()) {
        if (now - call.dueNanos() >= 0) {
          call.onDue(now);
        }
        running.add(call);
      }
    }
    looked.clear();
  }
}
