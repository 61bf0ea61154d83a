package io.quorate.net.grpc;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The calls that wait for something. While there are any, a sweep every {@link #SWEEP_MILLIS} tells
 * each of them the time, so that none waits for ever. A call that is answered before its handler
 * returns is never added. The linked lists have striped locks: adding and removing cost tens of
 * nanoseconds, and a sweep is linear in the number of calls.
 */
final class PendingCalls {
  static final long SWEEP_MILLIS = 50;

  private static final int STRIPES = 16;

  /** A call in one of the lists. */
  abstract static class Entry {
    private final int stripe = (int) Thread.currentThread().threadId() & (STRIPES - 1);
    private @Nullable Entry previous;
    private @Nullable Entry next;
    private boolean linked;

    /** Whether the call no longer waits. Then it is not, or will not stay, in a list. */
    abstract boolean isSettled();

    /** The guard of its connection. */
    abstract Executor guard();

    /** Whether only its handler has yet to finish. */
    boolean isAbandoned() {
      return false;
    }

    /**
     * Tells the call the time of {@link System#nanoTime}, upon which it may settle. Called without
     * locks.
     */
    abstract void onTick(long nowNanos);

    /** Settles the call with a status, because the server stops. */
    abstract void stop();
  }

  private static final class Stripe {
    private @Nullable Entry head;
  }

  private final Stripe[] stripes = new Stripe[STRIPES];

  private final AtomicBoolean sweepScheduled = new AtomicBoolean();
  private final Executor timer;

  /**
   * @param timer runs a task after {@link #SWEEP_MILLIS}
   */
  PendingCalls(Executor timer) {
    this.timer = timer;
    for (int i = 0; i < STRIPES; i++) {
      stripes[i] = new Stripe();
    }
  }

  /** Adds a call unless it has settled. */
  void add(Entry entry) {
    Stripe stripe = stripes[entry.stripe];
    synchronized (stripe) {
      if (entry.linked || entry.isSettled()) {
        return;
      }
      entry.linked = true;
      entry.next = stripe.head;
      if (stripe.head != null) {
        stripe.head.previous = entry;
      }
      stripe.head = entry;
    }
    scheduleSweep();
  }

  private void scheduleSweep() {
    if (!sweepScheduled.get() && sweepScheduled.compareAndSet(false, true)) {
      timer.execute(this::sweepAndReschedule);
    }
  }

  private void sweepAndReschedule() {
    sweep(System.nanoTime());
    // First, so that a call that is added meanwhile is either counted or schedules a sweep itself.
    sweepScheduled.set(false);
    if (!all().isEmpty()) {
      scheduleSweep();
    }
  }

  /** Removes a call. It must settle first, so that a concurrent {@link #add} sees it. */
  void remove(Entry entry) {
    Stripe stripe = stripes[entry.stripe];
    synchronized (stripe) {
      if (!entry.linked) {
        return;
      }
      entry.linked = false;
      if (entry.previous != null) {
        entry.previous.next = entry.next;
      } else {
        stripe.head = entry.next;
      }
      if (entry.next != null) {
        entry.next.previous = entry.previous;
      }
      entry.previous = null;
      entry.next = null;
    }
  }

  /** Tells every call the time. One that throws does not affect the others. */
  void sweep(long nowNanos) {
    for (Entry entry : all()) {
      entry.guard().execute(() -> entry.onTick(nowNanos));
    }
  }

  /** Settles every call, because the server stops. */
  void stop() {
    for (Entry entry : all()) {
      entry.stop();
    }
  }

  /** The number of calls whose clients wait. */
  int size() {
    return (int) all().stream().filter(entry -> !entry.isAbandoned()).count();
  }

  private List<Entry> all() {
    List<Entry> entries = new ArrayList<>();
    for (Stripe stripe : stripes) {
      synchronized (stripe) {
        for (Entry e = stripe.head; e != null; e = e.next) {
          entries.add(e);
        }
      }
    }
    return entries;
  }
}
