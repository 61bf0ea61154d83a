package io.quorate.net.http;

import java.time.Duration;

/**
 * Counts the pings of one client that come too early, by the rules of grpc-go, so that clients see
 * the same behaviour as with etcd. A response or a part of one forgives all of them: clients ping
 * to measure the connection while data arrives.
 */
final class PingStrikes {
  /** The strikes that a client may have. */
  private static final int STRIKES_MAX = 2;

  /** The shortest interval for a client without streams, which has nothing to keep alive. */
  private static final Duration IDLE_INTERVAL = Duration.ofHours(2);

  private final long intervalNanos;
  private boolean hasPinged;
  private long lastNanos;
  private int strikes;
  private boolean isForgiven;

  /**
   * @param interval the shortest interval for a client with streams; 0 allows every ping
   */
  PingStrikes(Duration interval) {
    this.intervalNanos = interval.toNanos();
  }

  /** The server has sent something on a stream. */
  void forgive() {
    isForgiven = true;
  }

  /** Counts a ping at {@code nowNanos}; returns whether the client has pinged too often. */
  boolean isTooMany(long nowNanos, boolean hasStreams) {
    if (intervalNanos == 0) {
      return false;
    }
    long since = nowNanos - lastNanos;
    boolean isEarly = hasPinged && since < (hasStreams ? intervalNanos : IDLE_INTERVAL.toNanos());
    hasPinged = true;
    lastNanos = nowNanos;
    if (isForgiven) {
      isForgiven = false;
      strikes = 0;
    } else if (isEarly) {
      strikes++;
    }
    return strikes > STRIKES_MAX;
  }
}
