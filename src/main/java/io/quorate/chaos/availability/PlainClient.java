package io.quorate.chaos.availability;

import com.google.protobuf.MessageLite;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.quorate.base.EtcdError.Code;
import io.quorate.base.EtcdException;
import io.quorate.base.Redirects;
import io.quorate.client.wire.RpcMethod;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A model of etcd's Go client. It takes the connected endpoints in turn, waits while there is none,
 * and retries only what that client retries. Callbacks run on its one thread. Thread-safe.
 */
final class PlainClient implements AutoCloseable {
  private static final int ATTEMPTS_MAX = 100;

  /** The pause after a quorum of the endpoints has been tried, and while none is connected. */
  private static final Duration BACKOFF = Duration.ofMillis(25);

  private final EventLoop loop =
      new MultiThreadIoEventLoopGroup(
              1, new DefaultThreadFactory("chaos-client", true), NioIoHandler.newFactory())
          .next();
  private final List<PlainConnection> connections;
  private int turn;

  PlainClient(List<String> endpoints, SslContext tls) {
    connections = endpoints.stream().map(each -> new PlainConnection(loop, each, tls)).toList();
    loop.execute(() -> connections.forEach(PlainConnection::connect));
  }

  /** The number of connected endpoints. Blocks. */
  long connected() {
    return CompletableFuture.supplyAsync(
            () -> connections.stream().filter(PlainConnection::isReady).count(), loop)
        .join();
  }

  /** Runs {@code task} on the client's thread, unless the client is closed before. */
  void schedule(Duration delay, Runnable task) {
    if (!loop.isShuttingDown()) {
      var _ = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  /** Starts {@code stream} at the next endpoint. For the client's thread. */
  void start(PlainStream<?, ?> stream) {
    List<PlainConnection> ready = connections.stream().filter(PlainConnection::isReady).toList();
    if (stream.isOver()) {
      return;
    }
    if (ready.isEmpty()) {
      schedule(BACKOFF, () -> start(stream));
    } else {
      ready.get(Math.floorMod(turn++, ready.size())).start(stream);
    }
  }

  /** Makes a unary call, which fails with an {@link EtcdException} or a time-out. */
  <Q extends MessageLite, A extends MessageLite> CompletableFuture<A> call(
      RpcMethod<Q, A> method, Q request, Duration timeout) {
    CompletableFuture<A> result = new CompletableFuture<>();
    schedule(Duration.ZERO, () -> attempt(method, request, 1, result));
    return result.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  private <Q extends MessageLite, A extends MessageLite> void attempt(
      RpcMethod<Q, A> method, Q request, int attempt, CompletableFuture<A> result) {
    if (result.isDone()) {
      return;
    }
    PlainStream<Q, A> stream = new PlainStream<>(method, request, result::complete);
    var _ =
        result.whenComplete((response, failure) -> {
          if (failure != null) {
            schedule(Duration.ZERO, () -> stream.end(Code.CANCELLED, ""));
          }
        });
    stream
        .status()
        .thenAccept(status -> {
          if (attempt < ATTEMPTS_MAX && isRetried(method, status)) {
            boolean pauses = attempt % (connections.size() / 2 + 1) == 0;
            schedule(
                pauses ? BACKOFF : Duration.ZERO,
                () -> attempt(method, request, attempt + 1, result));
          } else {
            result.completeExceptionally(status);
          }
        });
    start(stream);
  }

  static boolean isRetried(RpcMethod<?, ?> method, EtcdException status) {
    return status.code() == Code.UNAVAILABLE
        && (method.idempotency() != RpcMethod.Idempotency.NOT_IDEMPOTENT
            || status.text().equals(Redirects.FOR_GO_CLIENT));
  }

  @Override
  public void close() {
    loop.parent().shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }
}
