package io.quorate.storage.journal;

import java.util.concurrent.Semaphore;

/**
 * Throttles a replay, since the mailbox of the recovering actor has no limit: at most {@code
 * kibMax} KiB of events are in flight. Thread-safe.
 */
public final class ReplayThrottle {
  private static final int DISABLED_PERMITS = Integer.MAX_VALUE / 2;

  private final int kibMax;
  private final Semaphore kib;
  private volatile boolean disabled;

  /** A throttle for {@code kibMax} KiB, at least 1. */
  public ReplayThrottle(int kibMax) {
    this.kibMax = kibMax;
    this.kib = new Semaphore(kibMax);
  }

  /** Waits until an event of {@code bytes} may be sent; called by the replaying thread. */
  void acquire(int bytes) throws InterruptedException {
    if (!disabled) {
      kib.acquire(kibOf(bytes));
    }
  }

  /** The recovering actor has processed an event of {@code bytes}. */
  public void release(int bytes) {
    if (!disabled) {
      kib.release(kibOf(bytes));
    }
  }

  /** Lets all later events pass, since the actor has recovered or stopped. */
  public synchronized void disable() {
    if (!disabled) {
      disabled = true;
      kib.release(DISABLED_PERMITS);
    }
  }

  private int kibOf(int bytes) {
    return Math.min(kibMax, bytes / 1024 + 1);
  }
}
