package io.quorate.net.peer;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue of calls to a listener, which run one after the other in their order. Events can so be
 * added under a lock, and reported in the same order outside of it. The calls run on a thread that
 * calls {@link #dispatch}.
 */
final class ListenerCallQueue {
  private static final Logger LOG = LoggerFactory.getLogger(ListenerCallQueue.class);

  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private boolean busy;

  /** Adds {@code action}; the caller must call {@link #dispatch} soon. */
  synchronized void add(Runnable action) {
    waiting.add(action);
  }

  /**
   * Runs the waiting calls, unless another thread does so already. Do not call this under a lock.
   */
  void dispatch() {
    for (Runnable action = next(true); action != null; action = next(false)) {
      try {
        action.run();
      } catch (RuntimeException e) {
        LOG.error("a listener failed", e);
      }
    }
  }

  private synchronized @Nullable Runnable next(boolean enter) {
    if (enter && busy) {
      return null;
    }
    Runnable action = waiting.poll();
    busy = action != null;
    return action;
  }
}
