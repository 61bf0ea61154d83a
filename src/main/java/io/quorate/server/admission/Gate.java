package io.quorate.server.admission;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * The budget of one class of calls, and the queue in front of it. A call that finds room costs two
 * atomic operations, one at its begin and one at its end. Thread-safe.
 */
final class Gate implements Budget {
  /** A call that waits; one of the methods is called, once, on a shared thread. */
  interface Waiter {
    /** It may begin, and occupies its cost until {@link Gate#leave}. */
    void admitted();

    /**
     * Too many calls wait, or this one has waited for too long. It occupies nothing.
     *
     * @param comeBackNanos after how long the client may try again
     */
    void shed(long comeBackNanos);
  }

  private final long budget;
  private final AtomicLong left;
  private final Executor threads;
  private final LongAdder queued = new LongAdder();
  private final LongAdder refused = new LongAdder();
  // Guarded by this.
  private final FairQueue<Waiter> queue;
  // The length of the queue.
  private volatile int waiting;

  /**
   * @param budget what calls may occupy together, in units of their cost
   * @param threads run the calls that have waited
   */
  Gate(long budget, FairQueue.Bounds bounds, Executor threads) {
    this.budget = budget;
    this.left = new AtomicLong(budget);
    this.queue = new FairQueue<>(bounds);
    this.threads = threads;
  }

  /** Admits a call at once if there is room and nobody waits. */
  boolean pass(long cost) {
    if (waiting != 0) {
      return false;
    }
    long room = left.get();
    while (room > 0) {
      if (left.compareAndSet(room, room - cost)) {
        return true;
      }
      room = left.get();
    }
    return false;
  }

  /** Puts a call that did not {@link #pass} into the queue. */
  void enqueue(List<String> flow, long cost, Waiter waiter, long nowNanos) {
    queued.increment();
    synchronized (this) {
      queue.add(flow, cost, waiter, nowNanos);
      waiting = queue.size();
    }
    // Calls may have left before they could see that this one waits.
    admit();
    shed(nowNanos);
  }

  /** Ends a call, whose room others may use. */
  void leave(long cost) {
    left.addAndGet(cost);
    if (waiting != 0) {
      admit();
    }
  }

  private void admit() {
    List<Waiter> admitted;
    synchronized (this) {
      admitted = queue.admit(this);
      waiting = queue.size();
    }
    admitted.forEach(waiter -> threads.execute(waiter::admitted));
  }

  /** Refuses the calls that have waited for too long, and those beyond the bounds. */
  void shed(long nowNanos) {
    if (waiting == 0) {
      return;
    }
    List<Waiter> shed;
    long comeBackNanos;
    synchronized (this) {
      shed = queue.shed(nowNanos);
      comeBackNanos = queue.comeBackNanos(nowNanos);
      waiting = queue.size();
    }
    // Not on this thread, which may hold the lock of another call.
    shed.forEach(waiter -> threads.execute(() -> waiter.shed(comeBackNanos)));
  }

  @Override
  public boolean hasRoom() {
    return left.get() > 0;
  }

  @Override
  public void take(long cost) {
    left.addAndGet(-cost);
  }

  long budget() {
    return budget;
  }

  /** What the admitted calls occupy. */
  long used() {
    return budget - left.get();
  }

  int waiting() {
    return waiting;
  }

  /** Counts the calls that had to wait. */
  LongAdder queued() {
    return queued;
  }

  /** Counts the calls that were refused; whoever refuses one counts it. */
  LongAdder refused() {
    return refused;
  }
}
