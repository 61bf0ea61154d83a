package io.quorate.client.wire;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.CallListener;
import io.quorate.client.ClientException;
import io.quorate.client.ConnectionState;
import io.quorate.client.wire.RpcMethod.Idempotency;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC channel to a cluster: unary calls with retries, and streams, over the connections to its
 * members. Thread-safe.
 */
public final class GrpcChannel implements AutoCloseable {
  /** How long a close waits for the connections to end. */
  private static final long CLOSE_MILLIS_MAX = 1_000;

  private final IoThreads threads;
  private final boolean ownsThreads;
  private final Deadlines deadlines;
  private final AuthTokens tokens;
  private final LoadBalancer balancer;
  private final long attemptNanos;
  private final long callNanos;
  private final Set<Listener> listeners = ConcurrentHashMap.newKeySet();
  private volatile List<CallListener> callListeners = List.of();
  private volatile boolean isClosed;

  /** Something that depends on the client and on its store. */
  public interface Listener {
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

  private GrpcChannel(
      ChannelSettings settings, ClientTls tls, IoThreads threads, boolean ownsThreads) {
    this.threads = threads;
    this.ownsThreads = ownsThreads;
    this.deadlines = new Deadlines(threads);
    this.tokens = new AuthTokens(settings.credentials(), this);
    this.attemptNanos = settings.timeouts().attempt().toNanos();
    this.callNanos = settings.timeouts().call().toNanos();
    Dialer dialer = new Dialer(threads, tls, tokens::token, settings);
    this.balancer = new LoadBalancer(threads, dialer, settings, tokens, listeners);
  }

  /**
   * Starts to connect, and returns at once.
   *
   * @throws IllegalArgumentException if the TLS files cannot be used
   */
  public static GrpcChannel open(ChannelSettings settings) {
    return open(settings, ClientClock.SYSTEM);
  }

  /** As {@link #open(ChannelSettings)}, with the time and the timers of {@code clock}. */
  public static GrpcChannel open(ChannelSettings settings, ClientClock clock) {
    // First, so that a refusal leaves nothing to close.
    ClientTls tls = new ClientTls(settings.tls());
    return open(settings, tls, new IoThreads(settings.ioThreads(), clock), true);
  }

  /**
   * Opens another channel on the I/O threads of this one, for programs that need many connections.
   * Close this one last.
   */
  public GrpcChannel openSibling(ChannelSettings settings) {
    return open(settings, new ClientTls(settings.tls()), threads, false);
  }

  private static GrpcChannel open(
      ChannelSettings settings, ClientTls tls, IoThreads threads, boolean ownsThreads) {
    GrpcChannel channel = new GrpcChannel(settings, tls, threads, ownsThreads);
    channel.whileBlocked(channel.deadlines::onBlocked);
    channel.balancer.open();
    settings.discovery().ifPresent(channel.balancer::discover);
    return channel;
  }

  /**
   * Calls a method on a ready member, and retries on other members where that is safe.
   *
   * @param decode maps the response, on an I/O thread of the client
   * @return fails with a {@link ClientException}
   */
  public <Q extends MessageLite, A extends MessageLite, R> ClientFuture<R> call(
      RpcMethod<Q, A> method, Q request, Function<A, R> decode) {
    return call(method, request, decode, sentNanos -> {});
  }

  /** As {@link #call}, and tells {@code beforeDecode} when the successful attempt was sent. */
  public <Q extends MessageLite, A extends MessageLite, R> ClientFuture<R> call(
      RpcMethod<Q, A> method, Q request, Function<A, R> decode, LongConsumer beforeDecode) {
    return begin(method, request, decode, RetryingCall.Limit.DURATION, beforeDecode);
  }

  /**
   * As {@link #call}, for one page of a read without a deadline. The call timeout starts over
   * whenever part of the response arrives.
   */
  public <Q extends MessageLite, A extends MessageLite, R> ClientFuture<R> callForPage(
      RpcMethod<Q, A> method, Q request, Function<A, R> decode) {
    return begin(method, request, decode, RetryingCall.Limit.SILENCE, sentNanos -> {});
  }

  private <Q extends MessageLite, A extends MessageLite, R> ClientFuture<R> begin(
      RpcMethod<Q, A> method,
      Q request,
      Function<A, R> decode,
      RetryingCall.Limit limit,
      LongConsumer beforeDecode) {
    if (isClosed) {
      ClientFuture<R> refused = new ClientFuture<>();
      refused.completeExceptionally(new ClientException.Closed());
      return refused;
    }
    return new RetryingCall<>(this, method, request, decode, limit, beforeDecode).begin();
  }

  /** Creates a stream; {@link #open} opens it. */
  public <Q extends MessageLite, A extends MessageLite> GrpcStream<Q, A> stream(
      RpcMethod<Q, A> method, GrpcStream.Receiver<Q, A> receiver) {
    return new GrpcStream<>(receiver, method, balancer);
  }

  /**
   * Opens {@code stream} on a ready member, as soon as there is one. It ends at once if the login
   * that it needs fails.
   */
  public void open(GrpcStream<?, ?> stream) {
    if (!tokens.isMissing()) {
      balancer.enqueue(stream);
      return;
    }
    tokens
        .renew(null)
        .whenComplete((token, failure) -> {
          if (failure == null) {
            balancer.enqueue(stream);
          } else {
            Code code =
                failure instanceof ClientException.Refused refused
                    ? refused.code()
                    : Code.UNAVAILABLE;
            balancer.execute(() -> stream.reject(code, "" + failure.getMessage()));
          }
        });
  }

  /**
   * Renews the auth token that a member has rejected, unless another call has replaced it already.
   *
   * @return false if the client has no user to log in
   */
  public boolean renewToken(GrpcStream<?, ?> stream) {
    if (!tokens.hasCredentials()) {
      return false;
    }
    tokens.renew(stream.token());
    return true;
  }

  /**
   * What follows a stream that has ended with an error: {@code RETRY}, {@code AUTHENTICATE} if
   * another stream may try a new auth token, or {@code REFUSED}.
   */
  public RetryDecision.Action actionAfter(GrpcStream<?, ?> ended, Code code, String text) {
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
  public Optional<Future<?>> schedule(long millis, Runnable work) {
    return threads.schedule(millis, work);
  }

  /** The time by the {@link ClientClock} of this channel. */
  public long nanoTime() {
    return threads.clock().nanoTime();
  }

  /** Runs {@code work} on the first I/O thread; never after a close. */
  public void execute(Runnable work) {
    balancer.execute(work);
  }

  /**
   * Runs {@code work} repeatedly while an I/O thread is blocked, on other threads and possibly
   * concurrently. It has no effect on a {@linkplain #openSibling sibling}.
   */
  public void whileBlocked(Consumer<Watchdog.Stall> work) {
    if (ownsThreads) {
      threads.watchdog().whileBlocked(work);
    }
  }

  /** Adds a listener; tells it at once if the client is closed. */
  public void addListener(Listener listener) {
    listeners.add(listener);
    if (isClosed) {
      listener.onChannelClosed();
    }
  }

  /** Removes a listener that has ended before the client. */
  public void removeListener(Listener listener) {
    listeners.remove(listener);
  }

  /** The time-out of a call, with all its attempts. */
  public long callMillis() {
    return TimeUnit.NANOSECONDS.toMillis(callNanos);
  }

  /** Why each endpoint is not ready, for error messages. */
  public String describeFailures() {
    return balancer.describeFailures();
  }

  /**
   * Logs in at once, instead of with the first call. Completes without a request if the client has
   * no user.
   */
  public CompletionStage<String> login() {
    return tokens.hasCredentials()
        ? tokens.renew(null)
        : CompletableFuture.completedFuture(AuthTokens.NONE);
  }

  /** Authenticates with a token that somebody else has issued. It is never renewed. */
  public void useToken(String issued) {
    tokens.use(issued);
  }

  /** Makes all later calls fail if the store is replaced, instead of joining the new one. */
  public void neverRejoin() {
    balancer.neverRejoin();
  }

  /** Reports all later calls to {@code all}. */
  public void useListeners(List<CallListener> all) {
    callListeners = all;
  }

  /** Reports the start of a call; null if nobody listens. */
  @Nullable ObservedCall observe(RpcMethod<?, ?> method) {
    List<CallListener> all = callListeners;
    return all.isEmpty() ? null : new ObservedCall(all, method.name());
  }

  /** Whether the channel can reach its cluster. */
  public ConnectionStates states() {
    return balancer.states();
  }

  AuthTokens tokens() {
    return tokens;
  }

  LoadBalancer balancer() {
    return balancer;
  }

  Deadlines deadlines() {
    return deadlines;
  }

  long callNanos() {
    return callNanos;
  }

  long attemptNanos() {
    return attemptNanos;
  }

  /** Whether the channel was closed. */
  public boolean isClosed() {
    return isClosed;
  }

  /**
   * Ends everything in flight with {@link ClientException.Closed}. Blocks until all connections and
   * threads have ended, unless the caller is one of those threads.
   */
  @Override
  public void close() {
    synchronized (listeners) {
      if (isClosed) {
        return;
      }
      isClosed = true;
    }
    listeners.forEach(Listener::onChannelClosed);
    states().update(ConnectionState.Status.CLOSED, "the client is closed");
    deadlines.close();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    balancer.execute(() -> {
      balancer.close();
      ended.complete(null);
    });
    try {
      if (!IoThreads.isIoThread(Thread.currentThread())) {
        ended.get(CLOSE_MILLIS_MAX, TimeUnit.MILLISECONDS);
      }
    } catch (TimeoutException e) {
      // A dependent stage blocks the I/O thread; the rest of the close runs when it returns.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    } finally {
      if (ownsThreads) {
        threads.close();
      }
    }
  }
}
