package io.quorate.client.wire.transport;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.ClientException;
import io.quorate.client.wire.ClientClock;
import io.quorate.client.wire.ClientFuture;
import io.quorate.client.wire.ConnectionStates;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RetryDecision;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethod.Idempotency;
import io.quorate.client.wire.Watchdog;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * The way of a client to its cluster. A program uses a {@link io.quorate.client.wire.GrpcChannel};
 * the simulator runs the same client on a virtual network. Thread-safe.
 */
public interface Transport extends AutoCloseable {
  /** Something that depends on the client and on its store. */
  interface Listener {
    /** No more calls are possible. Called once or twice, on any thread. */
    void onChannelClosed();

    /**
     * The store is another one, in which revisions and leases of the old one mean nothing. Called
     * on the first I/O thread, before the new store gets any call.
     */
    default void onStoreReplaced(String why) {}

    /** An endpoint gets no calls, because it has another store with the same cluster ID. */
    default void onOtherStore(Endpoint endpoint) {}
  }

  /**
   * Calls a method on a ready member, and retries on other members where that is safe.
   *
   * @param decode maps the response, on an I/O thread of the client
   * @return fails with a {@link ClientException}
   */
  default <Q extends MessageLite, A extends MessageLite, R> ClientFuture<R> call(
      RpcMethod<Q, A> method, Q request, Function<A, R> decode) {
    return call(method, request, decode, sentNanos -> {});
  }

  /** As {@link #call}, and tells {@code beforeDecode} when the successful attempt was sent. */
  <Q extends MessageLite, A extends MessageLite, R> ClientFuture<R> call(
      RpcMethod<Q, A> method, Q request, Function<A, R> decode, LongConsumer beforeDecode);

  /**
   * As {@link #call}, for one page of a read without a deadline. The call timeout starts over
   * whenever part of the response arrives.
   */
  <Q extends MessageLite, A extends MessageLite, R> ClientFuture<R> callForPage(
      RpcMethod<Q, A> method, Q request, Function<A, R> decode);

  /** Creates a stream; {@link #open} opens it. */
  <Q extends MessageLite, A extends MessageLite> GrpcStream<Q, A> stream(
      RpcMethod<Q, A> method, GrpcStream.Receiver<Q, A> receiver);

  /**
   * Opens {@code stream} on a ready member, as soon as there is one. It ends at once if the login
   * that it needs fails.
   */
  void open(GrpcStream<?, ?> stream);

  /**
   * Renews the auth token that a member has rejected, unless another call has replaced it already.
   *
   * @return false if the client has no user to log in
   */
  boolean renewToken(GrpcStream<?, ?> stream);

  /**
   * What follows a stream that has ended with an error: {@code RETRY}, {@code AUTHENTICATE} if
   * another stream may try a new auth token, or {@code REFUSED}.
   */
  default RetryDecision.Action actionAfter(GrpcStream<?, ?> ended, Code code, String text) {
    if (text.equals(EtcdError.NO_LEADER.text())) {
      ended.suspect(text);
    }
    return switch (RetryDecision.of(code, text, true, Idempotency.IDEMPOTENT).action()) {
      case RETRY -> RetryDecision.Action.RETRY;
      case AUTHENTICATE ->
          renewToken(ended) ? RetryDecision.Action.AUTHENTICATE : RetryDecision.Action.REFUSED;
      case REFUSED, AMBIGUOUS -> RetryDecision.Action.REFUSED;
    };
  }

  /** Runs {@code work} on an I/O thread after {@code millis}; never after a close. */
  Optional<Future<?>> schedule(long millis, Runnable work);

  /** The time by the {@link ClientClock} of this channel. */
  long nanoTime();

  /** Runs {@code work} on the first I/O thread; never after a close. */
  void execute(Runnable work);

  /**
   * Runs {@code work} repeatedly while an I/O thread is blocked, on other threads and possibly
   * concurrently. It has no effect on a channel that uses the threads of another.
   */
  void whileBlocked(Consumer<Watchdog.Stall> work);

  /** Adds a listener; tells it at once if the client is closed. */
  void addListener(Listener listener);

  /** Removes a listener that has ended before the client. */
  void removeListener(Listener listener);

  /** The time-out of a call, with all its attempts. */
  long callMillis();

  /** Why each endpoint is not ready, for error messages. */
  String describeFailures();

  /** Whether the channel can reach its cluster. */
  ConnectionStates states();

  /** Whether the channel was closed. */
  boolean isClosed();

  /**
   * Ends everything in flight with {@link ClientException.Closed}. Blocks until all connections and
   * threads have ended, unless the caller is one of those threads.
   */
  @Override
  void close();

  /** The timers, threads and random numbers that do not depend on an I/O thread. */
  Scheduler scheduler();
}
