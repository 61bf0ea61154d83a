package io.quorate.server.api.watch;

import io.quorate.base.Heap;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * Divides the memory for queued responses among the watch streams, so that slow clients cannot
 * exhaust it, however many there are. All streams share one budget for their queues, and another
 * one for the response that may exceed a queue. Each stream gets an equal share, within limits. A
 * stream with large events may also borrow what the others leave unused, since most streams are
 * idle. Thread-safe.
 */
final class QueueBudget {
  private static final long BUDGET_BYTES = 64L << 20;

  // A short queue is better for a client that cannot keep up. Its watches become unsynced and then
  // get many revisions in one response, which costs the client a fifth of single ones. Measured
  // with etcd's benchmark, 100 streams of 100 watches: 1 MiB 0.2, 64 KiB 1.2, 32 KiB 1.4 million
  // events/s.
  private static final long SHARE_BYTES_MAX = 32L << 10;
  private static final long SHARE_BYTES_MIN = 16L << 10;

  // That cost depends on the number of events, so large ones get a longer queue. Otherwise a few
  // objects of Kubernetes in one batch would unsync the watches of a client that does keep up.
  private static final long QUEUED_EVENTS = 256;
  static final long LONG_QUEUES_BUDGET_BYTES = Heap.scaled(16L << 20);
  static final long LONG_QUEUE_BYTES_MAX = 1L << 20;

  // A response that catches up is large. With 32 KiB, the 10,000 watches of that load all
  // lag by some hundred events at once; with 128 KiB, some of them at a time catch up.
  private static final long RESPONSES_BUDGET_BYTES = 32L << 20;
  private static final long RESPONSE_SHARE_BYTES_MAX = 128L << 10;

  // etcd sends 1,000 revisions in one response, and some clients resume after the revision of its
  // header. So a response also takes a part of the heap that calls can spare, but stays below the
  // 4 MiB that clients of gRPC accept by default.
  private static final int SPARE_DIVISOR = 4;
  static final long RESPONSE_BYTES_MAX = 3L << 20;

  /** How many other long queues are measured again when one has grown. */
  private static final int REMEASURED_MAX = 2;

  private final AtomicInteger open = new AtomicInteger();
  // The long queues, in the order in which they were measured, and the sum of their sizes.
  private final Set<Share> longQueues = new LinkedHashSet<>();
  private volatile long longQueuesBytes;

  /** The share of a new stream, whose queue holds {@code queuedBytes}. */
  Share open(LongSupplier queuedBytes) {
    open.incrementAndGet();
    return new Share(queuedBytes);
  }

  private long equalShare(long budgetBytes, long bytesMax) {
    return Math.max(SHARE_BYTES_MIN, Math.min(bytesMax, budgetBytes / Math.max(1, open.get())));
  }

  /** Nothing reports that a queue has drained, so each growth also measures some other queues. */
  private synchronized void onGrown(Share share) {
    for (int i = Math.min(REMEASURED_MAX, longQueues.size()); i > 0 && !longQueues.isEmpty(); i--) {
      Share eldest = longQueues.iterator().next();
      record(eldest, eldest.queuedBytes.getAsLong());
    }
    record(share, share.queuedBytes.getAsLong());
  }

  private synchronized void record(Share share, long queuedBytes) {
    long bytes = queuedBytes > SHARE_BYTES_MAX ? queuedBytes : 0;
    longQueuesBytes += bytes - share.recordedBytes;
    share.recordedBytes = bytes;
    longQueues.remove(share);
    if (bytes > 0) {
      longQueues.add(share);
    }
  }

  /** The part of one stream. */
  final class Share {
    private final LongSupplier queuedBytes;
    private volatile long recordedBytes;

    private Share(LongSupplier queuedBytes) {
      this.queuedBytes = queuedBytes;
    }

    /** How much the stream may queue at the moment, if its events have {@code eventBytes}. */
    long queueBytes(long eventBytes) {
      long wanted = Math.min(LONG_QUEUE_BYTES_MAX, QUEUED_EVENTS * eventBytes);
      long unused = LONG_QUEUES_BUDGET_BYTES - longQueuesBytes + recordedBytes;
      long granted = Math.max(equalShare(LONG_QUEUES_BUDGET_BYTES, wanted), unused);
      return Math.max(equalShare(BUDGET_BYTES, SHARE_BYTES_MAX), Math.min(wanted, granted));
    }

    /** How many bytes of events one response may hold while the heap has {@code spareBytes}. */
    long responseBytes(long spareBytes) {
      return Math.clamp(
          spareBytes / SPARE_DIVISOR,
          equalShare(RESPONSES_BUDGET_BYTES, RESPONSE_SHARE_BYTES_MAX),
          RESPONSE_BYTES_MAX);
    }

    /** The stream has queued events of about {@code eventBytes} each. */
    void onQueued(long eventBytes) {
      if (QUEUED_EVENTS * eventBytes > SHARE_BYTES_MAX) {
        onGrown(this);
      }
    }

    /** The stream has ended, and queues nothing more. */
    void close() {
      open.decrementAndGet();
      record(this, 0);
    }
  }
}
