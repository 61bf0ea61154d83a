package io.quorate.net.sockets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.quorate.base.WaitLimit;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import jdk.net.ExtendedSocketOptions;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class TcpConnectorTest {
  @AutoClose("terminate")
  private static final ActorSystem SYSTEM = ActorSystem.create("connector");

  private static final InetSocketAddress HOST = InetSocketAddress.createUnresolved("host", 1);
  private static final Duration SHORT = Duration.ofMillis(20);

  @AutoClose
  private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());

  private final InetSocketAddress listening = (InetSocketAddress) server.getLocalSocketAddress();

  TcpConnectorTest() throws IOException {}

  private static SocketChannel connect(
      ReadySelector ready, Duration timeout, TcpConnector.Resolver resolver) throws Exception {
    return new TcpConnector(SYSTEM, ready, HOST, timeout)
        .connect(resolver)
        .get(WaitLimit.SECONDS, TimeUnit.SECONDS);
  }

  private static SocketChannel connect(Duration timeout, InetSocketAddress... addresses)
      throws Exception {
    return connect(ReadySelector.of(SYSTEM), timeout, host -> List.of(addresses));
  }

  @Test
  void connectsAlthoughNoThreadHasTimeToNotice() throws Exception {
    ReadySelector starved = ReadySelector.start(select -> {});
    try (SocketChannel channel = connect(starved, SHORT, host -> List.of(listening))) {
      assertThat(channel.isConnected()).isTrue();
    } finally {
      starved.close();
    }
  }

  @Test
  void theLookupDoesNotCountAgainstTheTimeOut() throws Exception {
    TcpConnector.Resolver slow =
        host ->
            new CompletableFuture<List<InetSocketAddress>>()
                .completeOnTimeout(List.of(listening), SHORT.toMillis() * 10, TimeUnit.MILLISECONDS)
                .join();
    try (SocketChannel channel = connect(ReadySelector.of(SYSTEM), SHORT, slow)) {
      assertThat(channel.isConnected()).isTrue();
    }
  }

  @Test
  void silentAddressesDoNotHideTheNext() throws Exception {
    try (SilentPort silent = new SilentPort();
        SocketChannel channel =
            connect(Duration.ofHours(1), silent.address(), silent.address(), listening)) {
      assertThat(channel.getRemoteAddress()).isEqualTo(listening);
    }
  }

  @Test
  void namesTheReasonsOfAllAddresses() throws Exception {
    try (SilentPort silent = new SilentPort();
        Socket closed = new Socket()) {
      closed.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      InetSocketAddress refusing = (InetSocketAddress) closed.getLocalSocketAddress();
      assertThatThrownBy(() -> connect(SHORT, refusing, silent.address()))
          .cause()
          .isInstanceOf(ConnectionRefusedException.class)
          .hasMessage("dial tcp host:1: connection refused, i/o timeout");
    }
    TcpConnector.Resolver none =
        host -> {
          throw new UnknownHostException();
        };
    assertThatThrownBy(() -> connect(ReadySelector.of(SYSTEM), SHORT, none))
        .hasRootCauseMessage("dial tcp host:1: no such host");
  }

  @Test
  void keepAliveBeginsAfterThirtySeconds() throws Exception {
    try (SocketChannel channel = connect(WaitLimit.MAX, listening)) {
      assumeThat(channel.supportedOptions()).contains(ExtendedSocketOptions.TCP_KEEPIDLE);
      assertThat(channel.getOption(StandardSocketOptions.SO_KEEPALIVE)).isTrue();
      assertThat(channel.getOption(ExtendedSocketOptions.TCP_KEEPIDLE)).isEqualTo(30);
      assertThat(channel.getOption(ExtendedSocketOptions.TCP_KEEPINTERVAL)).isEqualTo(15);
    }
  }
}
