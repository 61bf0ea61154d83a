package io.quorate.net.http;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The exchanges of a connection that are not read until the account has room for their message.
 * They are admitted in order. Between connections there is no order, since the account prefers
 * those that hold least. For the connection's thread.
 */
final class WaitingExchanges {
  /** How often {@link #retry} is to be called while any waits. */
  static final Duration RETRY = Duration.ofMillis(20);

  /** After how long a request is refused instead. */
  static final Duration WAIT_MAX = Duration.ofSeconds(10);

  /** What a waiting exchange has received at most, besides a large window. */
  private static final int RECEIVED_BYTES = 96 << 10;

  /** An exchange that can wait. */
  interface Waiter {
    /** Reads on if there is room now; false if there is none. */
    boolean readIfAdmitted();

    /** Fails the request with "too many requests". */
    void refuse();
  }

  /** The bytes are those that the client has sent, so that they do not count as its stall. */
  private record Wait(long sinceNanos, int bytes) {}

  private final ConnectionMemory memory;
  private final Map<Waiter, Wait> waits = new LinkedHashMap<>(0);

  WaitingExchanges(ConnectionMemory memory) {
    this.memory = memory;
  }

  boolean isEmpty() {
    return waits.isEmpty();
  }

  /** Adds {@code waiter}, unless it waits already. */
  void add(Waiter waiter, long nowNanos) {
    int window = memory.hasLargeWindows() ? Http2ServerHandler.LARGE_MESSAGE_WINDOW_BYTES : 0;
    if (waits.putIfAbsent(waiter, new Wait(nowNanos, RECEIVED_BYTES + window)) == null) {
      memory.addWaitingBytes(RECEIVED_BYTES + window);
    }
  }

  void remove(Waiter waiter) {
    Wait ended = waits.remove(waiter);
    if (ended != null) {
      memory.addWaitingBytes(-ended.bytes());
    }
  }

  /** Admits or refuses the first ones. A waiter removes itself in both cases. */
  void retry(long nowNanos) {
    for (int left = waits.size(); left > 0 && !isEmpty(); left--) {
      Map.Entry<Waiter, Wait> first = waits.entrySet().iterator().next();
      if (!first.getKey().readIfAdmitted()) {
        if (nowNanos - first.getValue().sinceNanos() < WAIT_MAX.toNanos()) {
          return;
        }
        first.getKey().refuse();
      }
    }
  }
}
