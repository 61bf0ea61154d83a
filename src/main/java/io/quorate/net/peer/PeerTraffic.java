package io.quorate.net.peer;

import io.quorate.platform.metrics.Histogram;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** The counters of the traffic between this member and one peer. Thread-safe. */
final class PeerTraffic {
  private static final long NO_HEARTBEAT = 0;

  final LongAdder sentBytes = new LongAdder();
  final LongAdder receivedBytes = new LongAdder();
  final LongAdder sentFailures = new LongAdder();
  final LongAdder receivedFailures = new LongAdder();
  final LongAdder disconnects = new LongAdder();
  final Histogram roundTrip = Histogram.exponential(0.0001, 16);
  final SnapshotCounters sending = new SnapshotCounters();
  final SnapshotCounters receiving = new SnapshotCounters();
  private final AtomicLong heartbeatNanos = new AtomicLong(NO_HEARTBEAT);
  private volatile boolean open;
  private volatile boolean byCallback;

  /** Snapshots in one direction. */
  static final class SnapshotCounters {
    final LongAdder arrived = new LongAdder();
    final LongAdder failed = new LongAdder();
    final AtomicInteger inFlight = new AtomicInteger();
    final Histogram duration = Histogram.exponential(0.1, 10);

    /** Counts a snapshot until its result, which is returned unchanged. */
    <T> CompletionStage<T> track(CompletionStage<T> result) {
      inFlight.incrementAndGet();
      result.whenComplete((done, failure) -> {
        inFlight.decrementAndGet();
        (failure == null ? arrived : failed).increment();
      });
      return duration.timing(result);
    }
  }

  /** The Raft connection to the peer was opened. */
  void opened(boolean isCallback) {
    byCallback = isCallback;
    heartbeatNanos.set(NO_HEARTBEAT);
    open = true;
  }

  /** The Raft connection to the peer was closed. */
  void closed() {
    open = false;
    disconnects.increment();
  }

  boolean isOpen() {
    return open;
  }

  boolean usesCallback() {
    return open && byCallback;
  }

  /** Starts a measurement at a heartbeat, unless an earlier one is still unanswered. */
  void heartbeatSent(long nowNanos) {
    heartbeatNanos.compareAndSet(NO_HEARTBEAT, nowNanos == NO_HEARTBEAT ? 1 : nowNanos);
  }

  /** Ends the measurement at the response to a heartbeat. */
  void heartbeatAnswered(long nowNanos) {
    long sent = heartbeatNanos.getAndSet(NO_HEARTBEAT);
    if (sent != NO_HEARTBEAT) {
      roundTrip.observeNanos(nowNanos - sent);
    }
  }
}
