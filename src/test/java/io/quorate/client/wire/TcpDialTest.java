package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.DefaultSocketChannelConfig;
import io.netty.channel.socket.SocketChannelConfig;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.quorate.base.WaitLimit;
import io.quorate.net.sockets.SilentPort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

class TcpDialTest {
  private EventLoopGroup group;
  private Class<? extends Channel> nioType = NioSocketChannel.class;

  /** A socket with only the options that every system has. */
  public static final class PlainChannel extends NioSocketChannel {
    private final SocketChannelConfig plain =
        new DefaultSocketChannelConfig(this, javaChannel().socket());

    @Override
    public SocketChannelConfig config() {
      return plain;
    }
  }

  @AfterEach
  void stop() {
    if (group != null) {
      group.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
  }

  private Channel dial(boolean isNio, InetSocketAddress... addresses) throws Exception {
    assumeThat(isNio || Epoll.isAvailable()).isTrue();
    group =
        isNio
            ? new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory())
            : new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    EventLoop loop = group.next();
    CompletableFuture<Channel> result = new CompletableFuture<>();
    TcpDial dial =
        new TcpDial(
            loop,
            ClientClock.SYSTEM,
            isNio ? nioType : EpollSocketChannel.class,
            result::complete,
            why -> result.completeExceptionally(new IOException(why)));
    loop.execute(() -> dial.start(List.of(addresses)));
    return result.get(WaitLimit.SECONDS, TimeUnit.SECONDS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void takesTheAddressAfterASilentOneAndKeepsItAlive(boolean isNio) throws Exception {
    try (SilentPort silent = new SilentPort();
        ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      InetSocketAddress listening = (InetSocketAddress) server.getLocalSocketAddress();
      Channel channel = dial(isNio, silent.address(), listening);
      assertThat(channel.remoteAddress()).isEqualTo(listening);
      assertThat(channel.config().getOption(ChannelOption.SO_KEEPALIVE)).isTrue();
      ChannelOption<Integer> idle =
          isNio
              ? NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE)
              : EpollChannelOption.TCP_KEEPIDLE;
      assertThat(channel.config().getOption(idle)).isEqualTo(30);
    }
  }

  @Test
  void namesEachAddressThatHasFailed() throws Exception {
    try (Socket one = new Socket();
        Socket other = new Socket()) {
      one.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      other.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      assertThatThrownBy(() ->
              dial(
                  true,
                  (InetSocketAddress) one.getLocalSocketAddress(),
                  (InetSocketAddress) other.getLocalSocketAddress()))
          .hasMessageContainingAll(":" + one.getLocalPort(), ":" + other.getLocalPort());
    }
  }

  @Test
  void doesNotWarnWhereTheKeepAliveTimesCannotBeSet() throws Exception {
    nioType = PlainChannel.class;
    Logger netty = (Logger) LoggerFactory.getLogger(Bootstrap.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    netty.addAppender(log);
    netty.setLevel(Level.WARN);
    try (ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      Channel channel = dial(true, (InetSocketAddress) server.getLocalSocketAddress());
      assertThat(channel.config().getOption(ChannelOption.SO_KEEPALIVE)).isTrue();
      assertThat(log.list).isEmpty();
    } finally {
      netty.setLevel(null);
      netty.detachAppender(log);
    }
  }
}
