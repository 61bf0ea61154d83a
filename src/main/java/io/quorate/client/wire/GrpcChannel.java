package io.quorate.client.wire;

import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.CallListener;
import io.quorate.client.ClientException;
import io.quorate.client.ConnectionState;
import io.quorate.client.wire.transport.Scheduler;
import io.quorate.client.wire.transport.Transport;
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
public final class GrpcChannel implements Transport {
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

  private GrpcChannel(
      ChannelSettings settings, ClientTls tls, IoThreads threads, boolean ownsThreads) {
    this.threads = threads;
    this.ownsThreads = ownsThreads;
    this.deadlines = new Deadlines(threads);
    this.tokens = new AuthTokens(settings.credentials(), this, () -> balancer().onLogin());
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

  @Override
  public <Q extends MessageLite, A extends MessageLite, R> ClientFuture<R> call(
      RpcMethod<Q, A> method, Q request, Function<A, R> decode, LongConsumer beforeDecode) {
    return begin(method, request, decode, RetryingCall.Limit.DURATION, beforeDecode);
  }

  @Override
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

  @Override
  public <Q extends MessageLite, A extends MessageLite> GrpcStream<Q, A> stream(
      RpcMethod<Q, A> method, GrpcStream.Receiver<Q, A> receiver) {
    return new MemberStream<>(receiver, method, balancer);
  }

  @Override
  public void open(GrpcStream<?, ?> created) {
    MemberStream<?, ?> stream = (MemberStream<?, ?>) created;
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

  @Override
  public boolean renewToken(GrpcStream<?, ?> stream) {
    if (!tokens.hasCredentials()) {
      return false;
    }
    tokens.renew(stream.token());
    return true;
  }

  @Override
  public RetryDecision.Action actionAfter(GrpcStream<?, ?> ended, Code code, String text) {
    RetryDecision.Action next = Transport.super.actionAfter(ended, code, text);
    boolean isOutage = next == RetryDecision.Action.AUTHENTICATE && tokens.areSupplied();
    return isOutage ? RetryDecision.Action.RETRY : next;
  }

  @Override
  public Optional<Future<?>> schedule(long millis, Runnable work) {
    return threads.schedule(millis, work);
  }

  @Override
  public Scheduler scheduler() {
    return Scheduler.SYSTEM;
  }

  @Override
  public long nanoTime() {
    return threads.clock().nanoTime();
  }

  @Override
  public void execute(Runnable work) {
    balancer.execute(work);
  }

  @Override
  public void whileBlocked(Consumer<Watchdog.Stall> work) {
    if (ownsThreads) {
      threads.watchdog().whileBlocked(work);
    }
  }

  @Override
  public void addListener(Listener listener) {
    listeners.add(listener);
    if (isClosed) {
      listener.onChannelClosed();
    }
  }

  @Override
  public void removeListener(Listener listener) {
    listeners.remove(listener);
  }

  @Override
  public long callMillis() {
    return TimeUnit.NANOSECONDS.toMillis(callNanos);
  }

  @Override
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

  @Override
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

  @Override
  public boolean isClosed() {
    return isClosed;
  }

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
