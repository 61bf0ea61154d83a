package io.quorate.sockets;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens one connection over TCP, to the first address of a host that accepts it. */
final class TcpConnector {
  private static final Logger LOG = LoggerFactory.getLogger(TcpConnector.class);

  /** The resolver of the system blocks. */
  private static final String RESOLVER = "pekko.actor.default-blocking-io-dispatcher";

  private final ReadySelector ready;
  private final InetSocketAddress remote;
  private final Queue<InetAddress> untried = new ArrayDeque<>();
  private final CompletableFuture<SocketChannel> connected = new CompletableFuture<>();

  private TcpConnector(ReadySelector ready, InetSocketAddress remote) {
    this.ready = ready;
    this.remote = remote;
  }

  /**
   * Connects to {@code remote}, whose host is resolved for each connection. Fails with {@link
   * ConnectionRefusedException} if nobody listens, and with another {@link ConnectException} for
   * other reasons, such as {@code timeout}.
   */
  static CompletableFuture<SocketChannel> connect(
      ActorSystem system, InetSocketAddress remote, Duration timeout) {
    TcpConnector connector = new TcpConnector(ReadySelector.of(system), remote);
    Cancellable limit =
        system
            .scheduler()
            .scheduleOnce(
                timeout,
                () -> connector.connected.completeExceptionally(connector.failure("i/o timeout")),
                system.dispatcher());
    system.dispatchers().lookup(RESOLVER).execute(connector::resolve);
    return connector.connected.whenComplete((channel, failure) -> limit.cancel());
  }

  /** Sets what every connection over TCP has with Go, too. */
  static void configure(SocketChannel channel) throws IOException {
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
  }

  private void resolve() {
    try {
      untried.addAll(List.of(InetAddress.getAllByName(remote.getHostString())));
      tryNext(failure("no such host"));
    } catch (UnknownHostException e) {
      connected.completeExceptionally(failure("no such host"));
    }
  }

  /**
   * Tries the next address.
   *
   * @param failure why the one before did not connect
   */
  private void tryNext(ConnectException failure) {
    InetAddress next = untried.poll();
    if (next == null || connected.isDone()) {
      connected.completeExceptionally(failure);
      return;
    }
    try {
      SocketChannel channel = SocketChannel.open();
      try {
        channel.configureBlocking(false);
        configure(channel);
        if (channel.connect(new InetSocketAddress(next, remote.getPort()))) {
          complete(channel);
        } else {
          ready.register(channel, operations -> finish(channel));
          ready.await(channel, SelectionKey.OP_CONNECT);
          var unused = connected.whenComplete((open, timeout) -> closeUnless(channel, open));
        }
      } catch (IOException | IllegalArgumentException e) {
        channel.close();
        throw e;
      }
    } catch (IOException | IllegalArgumentException e) {
      tryNext(failure(e));
    }
  }

  private void finish(SocketChannel channel) {
    try {
      channel.finishConnect();
      complete(channel);
    } catch (IOException e) {
      close(channel);
      tryNext(failure(e));
    }
  }

  private void complete(SocketChannel channel) {
    if (!connected.complete(channel)) {
      close(channel);
    }
  }

  /** Otherwise the system would go on connecting after the time-out. */
  private void closeUnless(SocketChannel channel, @Nullable SocketChannel open) {
    if (channel != open) {
      close(channel);
    }
  }

  private void close(SocketChannel channel) {
    try {
      ready.close(channel);
    } catch (IOException e) {
      LOG.debug("cannot close a socket: {}", e.getMessage());
    }
  }

  /**
   * The JDK throws {@link ConnectException} for a refusal, and for the time-out of the kernel,
   * which is much longer than that of any caller.
   */
  private ConnectException failure(Exception cause) {
    return cause instanceof ConnectException
        ? new ConnectionRefusedException(describe("connection refused"))
        : failure(Sockets.reason(cause));
  }

  private ConnectException failure(String reason) {
    return new ConnectException(describe(reason));
  }

  private String describe(String reason) {
    return "dial tcp " + remote.getHostString() + ":" + remote.getPort() + ": " + reason;
  }
}
