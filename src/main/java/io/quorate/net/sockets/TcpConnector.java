package io.quorate.net.sockets;

import io.quorate.base.DialPolicy;
import io.quorate.base.Url;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import jdk.net.ExtendedSocketOptions;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens one connection over TCP, to the first address of a host that accepts it; see {@link
 * DialPolicy}.
 *
 * <p>The time-out measures the other side, not this process. It begins when an address is dialled,
 * after the lookup, and at its end the system is asked whether it has connected. The threads that
 * would have noticed may have been busy: in a new process the first TLS engine takes seconds if the
 * machine is loaded.
 */
final class TcpConnector {
  private static final Logger LOG = LoggerFactory.getLogger(TcpConnector.class);

  /** The resolver of the system blocks. */
  private static final String RESOLVER = "pekko.actor.default-blocking-io-dispatcher";

  private static final String REFUSED = "connection refused";

  /** Finds the addresses of a host. May block. */
  interface Resolver {
    List<InetSocketAddress> resolve(InetSocketAddress remote) throws UnknownHostException;
  }

  private final ActorSystem system;
  private final ReadySelector ready;
  private final InetSocketAddress remote;
  private final Duration timeout;
  private final Queue<InetSocketAddress> untried = new ArrayDeque<>();
  private final Set<SocketChannel> pending = new LinkedHashSet<>();
  private final Set<String> reasons = new LinkedHashSet<>();
  private final CompletableFuture<SocketChannel> connected = new CompletableFuture<>();

  /**
   * @param timeout how long each address may stay silent
   */
  TcpConnector(
      ActorSystem system, ReadySelector ready, InetSocketAddress remote, Duration timeout) {
    this.system = system;
    this.ready = ready;
    this.remote = remote;
    this.timeout = timeout;
  }

  /**
   * Connects; to be called once. Fails with {@link ConnectionRefusedException} if nobody listens,
   * and with another {@link ConnectException} for other reasons.
   */
  CompletableFuture<SocketChannel> connect(Resolver resolver) {
    system.dispatchers().lookup(RESOLVER).execute(() -> start(resolver));
    return connected;
  }

  /** Asks the resolver of the system. */
  static List<InetSocketAddress> resolve(InetSocketAddress remote) throws UnknownHostException {
    List<InetAddress> all = List.of(InetAddress.getAllByName(remote.getHostString()));
    return DialPolicy.order(all, Inet6Address.class::isInstance).stream()
        .map(address -> new InetSocketAddress(address, remote.getPort()))
        .toList();
  }

  /** Sets the options of a connection, dialled or accepted. */
  static void configure(SocketChannel channel) throws IOException {
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    if (channel.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
      channel.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, DialPolicy.KEEP_ALIVE_IDLE_SECONDS);
      channel.setOption(
          ExtendedSocketOptions.TCP_KEEPINTERVAL, DialPolicy.KEEP_ALIVE_INTERVAL_SECONDS);
    }
  }

  private void start(Resolver resolver) {
    try {
      dialAll(resolver.resolve(remote));
    } catch (UnknownHostException e) {
      tryNext("no such host");
    }
  }

  private synchronized void dialAll(List<InetSocketAddress> addresses) {
    untried.addAll(addresses);
    tryNext();
  }

  /**
   * @param reason why an address did not connect
   */
  private synchronized void tryNext(String reason) {
    reasons.add(reason);
    tryNext();
  }

  private void tryNext() {
    InetSocketAddress next = untried.poll();
    if (next != null) {
      try {
        dial(next);
      } catch (IOException | IllegalArgumentException | IllegalStateException e) {
        tryNext(reason(e));
      }
    } else if (pending.isEmpty()) {
      connected.completeExceptionally(failure());
    }
  }

  /** Throws {@link IllegalStateException} if the actor system has ended. */
  private void dial(InetSocketAddress address) throws IOException {
    SocketChannel channel = SocketChannel.open();
    try {
      channel.configureBlocking(false);
      configure(channel);
      Sockets.bindLocal(channel.socket(), system.settings().config());
      if (channel.connect(address)) {
        complete(channel);
        return;
      }
      ready.register(channel, operations -> check(channel, () -> await(channel)));
      after(timeout, () -> check(channel, () -> giveUp(channel, "i/o timeout")));
      if (!untried.isEmpty()) {
        after(DialPolicy.NEXT_ADDRESS_AFTER, () -> check(channel, this::tryNext));
      }
      pending.add(channel);
      await(channel);
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      close(channel);
      throw e;
    }
  }

  private void await(SocketChannel channel) {
    ready.await(channel, SelectionKey.OP_CONNECT);
  }

  private void after(Duration delay, Runnable task) {
    Cancellable timer = system.scheduler().scheduleOnce(delay, task, system.dispatcher());
    var _ = connected.whenComplete((channel, failure) -> timer.cancel());
  }

  /** Asks the operating system for the state of the attempt. */
  private synchronized void check(SocketChannel channel, Runnable ifSilent) {
    if (!pending.contains(channel)) {
      return;
    }
    try {
      if (channel.finishConnect()) {
        complete(channel);
      } else {
        ifSilent.run();
      }
    } catch (IOException e) {
      giveUp(channel, reason(e));
    }
  }

  private void complete(SocketChannel channel) {
    untried.clear();
    pending.remove(channel);
    pending.forEach(this::close);
    pending.clear();
    connected.complete(channel);
  }

  private void giveUp(SocketChannel channel, String reason) {
    pending.remove(channel);
    close(channel);
    tryNext(reason);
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
  private static String reason(Exception cause) {
    return cause instanceof ConnectException ? REFUSED : Sockets.reason(cause);
  }

  /** One refusal counts, since the other addresses may be of a family that has no route. */
  private ConnectException failure() {
    String where = Url.bracketed(remote.getHostString()) + ":" + remote.getPort();
    String text = "dial tcp " + where + ": " + String.join(", ", reasons);
    return reasons.contains(REFUSED)
        ? new ConnectionRefusedException(text)
        : new ConnectException(text);
  }
}
