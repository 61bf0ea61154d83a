package io.quorate.client.recipe;

import io.quorate.client.Client;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the transactions that one client has in flight for one {@link ContenderQueue}. Each makes
 * a member sort all keys of the queue, so a thousand at once can occupy it for longer than a lease
 * lives. A contender has at most one scan that runs or waits. Thread-safe.
 */
record QueueScans(Client client, String name) {
  static final int IN_FLIGHT_MAX = 8;

  /** Only queues with a scan in flight. Programs often create a recipe for each acquisition. */
  private static final Map<QueueScans, Backlog> BUSY = new HashMap<>();

  private static final class Backlog {
    final Deque<Supplier<CompletionStage<?>>> reads = new ArrayDeque<>();
    final Deque<Supplier<CompletionStage<?>>> joins = new ArrayDeque<>();
    int inFlight;
  }

  /**
   * Runs {@code scan}, which must not throw, in its turn. Reads go first, so that a handover does
   * not wait for newcomers.
   */
  void submit(boolean isRead, Supplier<CompletionStage<?>> scan) {
    Backlog backlog;
    synchronized (BUSY) {
      backlog = BUSY.computeIfAbsent(this, key -> new Backlog());
      (isRead ? backlog.reads : backlog.joins).add(scan);
      if (backlog.inFlight == IN_FLIGHT_MAX) {
        return;
      }
      backlog.inFlight++;
    }
    drain(backlog);
  }

  /** A loop, since any number of scans may end at once, as after a close. */
  private void drain(Backlog backlog) {
    for (var scan = next(backlog); scan != null; scan = next(backlog)) {
      CompletableFuture<?> ended = scan.get().toCompletableFuture();
      if (!ended.isDone()) {
        var _ = ended.whenComplete((done, failure) -> drain(backlog));
        return;
      }
    }
  }

  private @Nullable Supplier<CompletionStage<?>> next(Backlog backlog) {
    synchronized (BUSY) {
      var scan = backlog.reads.isEmpty() ? backlog.joins.poll() : backlog.reads.poll();
      if (scan == null && --backlog.inFlight == 0) {
        BUSY.remove(this);
      }
      return scan;
    }
  }
}
