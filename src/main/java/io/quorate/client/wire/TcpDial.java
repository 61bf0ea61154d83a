package io.quorate.client.wire;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.quorate.base.DialPolicy;
import java.io.FileNotFoundException;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import jdk.net.ExtendedSocketOptions;

/**
 * Opens one connection over TCP, to the first address of a host that accepts it; see {@link
 * DialPolicy}. The address may also be a Unix domain socket. Confined to its event loop.
 */
final class TcpDial {
  /** How Netty's epoll begins a message, as in "connect(..) failed with error(-111): ". */
  private static final Pattern SYSTEM_CALL = Pattern.compile("^\\w+\\(\\.\\.\\) failed[^:]*: ");

  private final EventLoop loop;
  private final ClientClock clock;
  private final Class<? extends Channel> type;
  private final Consumer<Channel> onConnected;
  private final Consumer<String> onFailed;
  private final Queue<SocketAddress> untried = new ArrayDeque<>();
  private final List<Channel> pending = new ArrayList<>();
  private final List<String> reasons = new ArrayList<>();

  /**
   * Exactly one of the two consumers is called, unless the dial is aborted or the loop ends before.
   *
   * @param onConnected gets the channel before anything is read from it
   * @param onFailed gets the reasons, if no address has accepted
   */
  TcpDial(
      EventLoop loop,
      ClientClock clock,
      Class<? extends Channel> type,
      Consumer<Channel> onConnected,
      Consumer<String> onFailed) {
    this.loop = loop;
    this.clock = clock;
    this.type = type;
    this.onConnected = onConnected;
    this.onFailed = onFailed;
  }

  /** Dials {@code addresses}, at least one, in their order. */
  void start(List<? extends SocketAddress> addresses) {
    untried.addAll(addresses);
    tryNext();
  }

  /** Gives up the addresses that have not accepted yet. */
  void abort() {
    List<Channel> losers = List.copyOf(pending);
    pending.clear();
    untried.clear();
    for (Channel loser : losers) {
      var _ = loser.close();
    }
  }

  private void tryNext() {
    SocketAddress next = untried.poll();
    if (next == null) {
      return;
    }
    ChannelFuture attempt =
        next instanceof UnixDomainSocketAddress socket
            ? connect(socket)
            : bootstrap().connect(next);
    pending.add(attempt.channel());
    attempt.addListener(done -> onEnd(attempt));
    if (!untried.isEmpty() && !attempt.isDone()) {
      long millis = DialPolicy.NEXT_ADDRESS_AFTER.toMillis();
      var timer = clock.schedule(loop, millis, this::tryNext);
      attempt.addListener(done -> timer.cancel(false));
    }
  }

  private void onEnd(ChannelFuture attempt) {
    if (!pending.remove(attempt.channel())) {
      return; // another address has won, or the dial was aborted
    }
    if (attempt.isSuccess()) {
      abort();
      onConnected.accept(attempt.channel());
      return;
    }
    boolean hasOthers = !reasons.isEmpty() || !pending.isEmpty() || !untried.isEmpty();
    reasons.add(reason(attempt.cause(), hasOthers));
    if (pending.isEmpty() && untried.isEmpty()) {
      onFailed.accept(String.join(", ", reasons));
    } else {
      tryNext();
    }
  }

  private ChannelFuture connect(UnixDomainSocketAddress socket) {
    Bootstrap bootstrap = new Bootstrap().group(loop).handler(new ChannelInboundHandlerAdapter());
    return type == NioSocketChannel.class
        ? bootstrap.channel(NioDomainSocketChannel.class).connect(socket)
        : bootstrap
            .channel(EpollDomainSocketChannel.class)
            .connect(new DomainSocketAddress(socket.getPath().toString()));
  }

  private Bootstrap bootstrap() {
    return new Bootstrap()
        .group(loop)
        .channel(type)
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 0)
        .option(ChannelOption.SO_KEEPALIVE, true)
        .handler(
            new ChannelInitializer<>() {
              @Override
              protected void initChannel(Channel channel) {
                setKeepAliveTimes(channel);
              }
            });
  }

  /**
   * The system's times apply where the JDK lacks these options, as it may on Windows, or the
   * application lacks their module. A bootstrap would warn about each missing option.
   */
  private static void setKeepAliveTimes(Channel channel) {
    ChannelConfig config = channel.config();
    int idle = DialPolicy.KEEP_ALIVE_IDLE_SECONDS;
    int interval = DialPolicy.KEEP_ALIVE_INTERVAL_SECONDS;
    if (!(channel instanceof NioSocketChannel)) {
      config.setOption(EpollChannelOption.TCP_KEEPIDLE, idle);
      config.setOption(EpollChannelOption.TCP_KEEPINTVL, interval);
    } else if (ModuleLayer.boot().findModule("jdk.net").isPresent()) {
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), idle);
      config.setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPINTERVAL), interval);
    }
  }

  /** The words of the operating system. Netty wraps them in an exception that adds the address. */
  private static String reason(Throwable failure, boolean withAddress) {
    // Netty's epoll gives no message for a socket that does not exist.
    if (failure instanceof FileNotFoundException) {
      return "No such file or directory";
    }
    Throwable own =
        !withAddress && failure.getCause() instanceof SocketException cause ? cause : failure;
    return SYSTEM_CALL.matcher(String.valueOf(own.getMessage())).replaceFirst("");
  }
}
