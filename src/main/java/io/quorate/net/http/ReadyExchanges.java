package io.quorate.net.http;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The exchanges of a connection that have something to send. Any thread adds one. The connection's
 * thread takes them in turns, so that many share one wake-up and one write to the socket.
 */
final class ReadyExchanges {
  /** How many exchanges send in one turn, before their connection reads and writes again. */
  private static final int TURN_MAX = 1024;

  private final ConcurrentLinkedQueue<HttpExchange> queue = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean awake = new AtomicBoolean();
  private final Runnable wake;

  /**
   * @param wake makes the connection's thread call {@link #send}
   */
  ReadyExchanges(Runnable wake) {
    this.wake = wake;
  }

  void add(HttpExchange exchange) {
    queue.add(exchange);
    if (!awake.getAndSet(true)) {
      wake.run();
    }
  }

  /** The connection's thread will call {@link #send} without being woken. */
  void suppressWakeups() {
    awake.set(true);
  }

  /** Lets the ready exchanges send. */
  void send() {
    for (int i = 0; i < TURN_MAX; i++) {
      HttpExchange next = queue.poll();
      if (next == null) {
        break;
      }
      next.onReady();
    }
  }

  /** Ends a turn; false if another one must follow at once. */
  boolean endTurn() {
    awake.set(false);
    return queue.isEmpty() || awake.getAndSet(true);
  }
}
