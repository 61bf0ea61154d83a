package io.quorate.compat.bench;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * A measured client. It is created by its class name, with a constructor that takes the URL of a
 * member, so that no client is on the class path of another.
 */
interface BenchmarkClient extends AutoCloseable {
  /** The length of keys. */
  int KEY_BYTES = 32;

  /** The number in the first key; all keys have the same number of digits. */
  long KEY_LEAST = 1_000_000_000_000_000_000L;

  /** The length of values of unary calls. */
  int VALUE_BYTES = 256;

  /** The number of keys that unary calls write in turn. */
  int KEYS = 1_000;

  /** The prefix of the watched keys. */
  String EVENTS = "bench/event/";

  /**
   * One of the {@link #KEYS}, {@link #KEY_BYTES} long. It uses neither formats nor the {@code +}
   * operator, since their initialization would distort the start time of both clients.
   */
  static String key(int number) {
    return "compat/jetcd/bench/".concat(Long.toString(KEY_LEAST + number));
  }

  /** Reads key 0, linearizable; completes with the response of the client. */
  CompletableFuture<?> get();

  /** Writes one of the {@link #KEYS}. */
  CompletableFuture<?> put(int key);

  /** Whether the response of {@link #get} contains the value that {@link #put} writes. */
  boolean holdsValue(Object answer);

  /**
   * Watches {@link #EVENTS}.
   *
   * @param from the first revision to deliver
   * @param events receives the number of events of each response, one response at a time
   * @param ended receives the reason if the watch ends by itself
   * @return cancels the watch
   */
  Runnable watch(long from, IntConsumer events, Consumer<Throwable> ended);

  /**
   * Grants a lease, and keeps it alive.
   *
   * @param lost runs when the client reports that the lease is lost
   * @return completes when the lease is granted
   */
  CompletableFuture<?> lease(int ttlSeconds, Runnable lost);

  @Override
  void close();
}
