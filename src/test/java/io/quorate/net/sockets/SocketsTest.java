package io.quorate.net.sockets;

import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.testkit.SystemError;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sockets as streams, against those of the JDK and against each other. */
class SocketsTest {
  @AutoClose("terminate")
  private static final ActorSystem SYSTEM = ActorSystem.create("sockets");

  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

  /** The state of a TCP socket that has sent its first segment. */
  private static final String SYN_SENT = "02";

  @TempDir Path dir;

  @Test
  @EnabledOnOs(OS.LINUX)
  void keepAliveOfAnAcceptedConnectionBeginsWithinThirtySeconds() throws Exception {
    try (SocketChannel client = SocketChannel.open(echo(ANY_PORT).address())) {
      int port = ((InetSocketAddress) client.getLocalAddress()).getPort();
      await().until(() -> keepAliveTicksOfPeer(port) <= 30 * 100);
    }
  }

  /** The keep-alive timer of the socket that is connected to {@code port}, in 1/100 s. */
  private static long keepAliveTicksOfPeer(int port) throws IOException {
    Pattern line =
        Pattern.compile(String.format(Locale.ROOT, ":%04X 01 \\S+ 02:(\\p{XDigit}+) ", port));
    for (Path list : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      Matcher socket = line.matcher(Files.exists(list) ? Files.readString(list) : "");
      if (socket.find()) {
        return Long.parseLong(socket.group(1), 16);
      }
    }
    return Long.MAX_VALUE;
  }

  /** A free address. */
  private SocketAddress address(boolean isUnix) {
    return isUnix ? UnixDomainSocketAddress.of(dir.resolve("s")) : ANY_PORT;
  }

  /** Listens at {@code address}, and answers each connection with what it sends. */
  private static Sockets.Listener echo(SocketAddress address) throws IOException {
    return listen(SYSTEM, address, false, Flow.of(ByteString.class));
  }

  private static Sockets.Listener echo(Path path) throws IOException {
    return echo(UnixDomainSocketAddress.of(path));
  }

  private static Sockets.Listener listen(
      ActorSystem system,
      SocketAddress address,
      boolean halfClose,
      Flow<ByteString, ByteString, ?> answer)
      throws IOException {
    return Sockets.listen(
        system,
        address,
        new Sockets.Options(8, halfClose, false, ConnectionLimit.CLIENT),
        accepted -> accepted.bytes().join(answer).run(system));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void carriesEverythingInBothDirections(boolean isUnix) throws Exception {
    byte[] content = new byte[5_000_000];
    new Random(1).nextBytes(content);
    ByteString sent = ByteString.fromArray(content);
    Sockets.Listener listener = echo(address(isUnix));
    CompletionStage<ByteString> received =
        Source.single(sent)
            .concat(Source.maybe())
            .via(Sockets.dial(SYSTEM, listener.address(), WaitLimit.MAX))
            .scan(ByteString.emptyByteString(), ByteString::concat)
            .takeWhile(all -> all.size() < sent.size(), true)
            .runFold(ByteString.emptyByteString(), (before, all) -> all, SYSTEM);
    assertThat(get(received)).isEqualTo(sent);
    listener.close();
    assertThat(dir).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void answersAClientThatHasClosedItsSide(boolean isUnix) throws Exception {
    Flow<ByteString, ByteString, ?> atTheEnd =
        Flow.of(ByteString.class).fold(ByteString.emptyByteString(), ByteString::concat);
    Sockets.Listener listener = listen(SYSTEM, address(isUnix), true, atTheEnd);
    try (SocketChannel client = SocketChannel.open(listener.address())) {
      client.write(ByteBuffer.wrap(new byte[] {1, 2, 3}));
      client.shutdownOutput();
      ByteBuffer read = ByteBuffer.allocate(8);
      while (client.read(read) >= 0) {
        // Until the other side ends, too.
      }
      assertThat(read.position()).isEqualTo(3);
    }
    listener.close();
  }

  @Test
  void acceptsManyConnectionsAtOnce() throws Exception {
    Sockets.Listener listener =
        Sockets.listen(
            SYSTEM,
            ANY_PORT,
            new Sockets.Options(100, false, false, ConnectionLimit.CLIENT),
            accepted -> accepted.bytes().join(Flow.of(ByteString.class)).run(SYSTEM));
    List<SocketChannel> clients = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      clients.add(SocketChannel.open(listener.address()));
    }
    for (SocketChannel client : clients) {
      client.write(ByteBuffer.wrap(new byte[] {1}));
      assertThat(client.read(ByteBuffer.allocate(1))).isEqualTo(1);
      client.close();
    }
    listener.close();
  }

  @Test
  void aFailureOfTheStreamResetsTheConnection() throws Exception {
    Flow<ByteString, ByteString, ?> failing =
        Flow.of(ByteString.class)
            .map(bytes -> {
              throw new IllegalStateException("no answer");
            });
    Sockets.Listener listener = listen(SYSTEM, ANY_PORT, true, failing);
    try (Socket client = new Socket()) {
      client.connect(listener.address());
      client.getOutputStream().write(1);
      assertThatThrownBy(() -> client.getInputStream().read())
          .isInstanceOf(SocketException.class)
          .hasMessage("Connection reset");
    }
    listener.close();
  }

  @Test
  void aResetByTheOtherSideHasATypeOfItsOwn() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      CompletionStage<?> ended =
          Source.single(ByteString.fromString("a"))
              .concat(Source.never())
              .via(Sockets.dial(SYSTEM, server.getLocalSocketAddress(), WaitLimit.MAX))
              .runWith(Sink.ignore(), SYSTEM);
      try (Socket accepted = server.accept()) {
        assertThat(accepted.getInputStream().read()).isEqualTo('a');
        accepted.setSoLinger(true, 0);
      }
      assertThatThrownBy(() -> get(ended)).hasCauseInstanceOf(ConnectionBrokenException.class);
    }
  }

  @Test
  void replacesTheSocketOfAKilledProcessOnly() throws Exception {
    Path path = dir.resolve("s");
    ServerSocketChannel killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    killed.bind(UnixDomainSocketAddress.of(path));
    assertThatThrownBy(() -> echo(path))
        .hasRootCauseMessage(SystemError.EADDRINUSE.text())
        .hasMessage("listen unix " + path + ": bind: " + SystemError.EADDRINUSE.lowerCase());
    killed.close();
    assertThat(path).exists();
    echo(path).close();

    Files.writeString(path, "a file of somebody");
    assertThatThrownBy(() -> echo(path)).hasMessageContaining(SystemError.EADDRINUSE.lowerCase());
    assertThat(path).hasContent("a file of somebody");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAddressIsFreeWhenItsActorSystemHasEnded(boolean isUnix) throws Exception {
    ActorSystem killed = ActorSystem.create("killed");
    SocketAddress address =
        listen(killed, address(isUnix), false, Flow.of(ByteString.class)).address();
    killed.terminate();
    get(killed.getWhenTerminated());
    echo(address).close();
  }

  @Test
  void saysWhyItCannotListen() throws IOException {
    assertThatThrownBy(() -> echo(dir.resolve("none/s")))
        .hasMessageEndingWith("/none/s: bind: " + SystemError.ENOENT.lowerCase());
    assertThatThrownBy(() -> echo(dir.resolve("s".repeat(200)))).hasMessageContaining("bind: ");
    Sockets.Listener first = echo(ANY_PORT);
    int port = ((InetSocketAddress) first.address()).getPort();
    assertThatThrownBy(() -> echo(first.address()))
        .hasCauseInstanceOf(BindException.class)
        .hasMessage(
            "listen tcp 127.0.0.1:" + port + ": bind: " + SystemError.EADDRINUSE.lowerCase());
    first.close();
  }

  @Test
  void connectionIsRefusedWhereNobodyListens() throws Exception {
    UnixDomainSocketAddress path = UnixDomainSocketAddress.of(dir.resolve("s"));
    assertThatThrownBy(() -> dial(path, WaitLimit.MAX))
        .hasCauseInstanceOf(ConnectionRefusedException.class);
    try (ServerSocketChannel killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      killed.bind(path);
    }
    assertThatThrownBy(() -> dial(path, WaitLimit.MAX))
        .hasCauseInstanceOf(ConnectionRefusedException.class);
    for (int i = 0; i < 20; i++) {
      Sockets.Listener ended = echo(ANY_PORT);
      get(ended.close());
      assertThatThrownBy(() -> dial(ended.address(), WaitLimit.MAX))
          .hasCauseInstanceOf(ConnectionRefusedException.class)
          .hasMessageEndingWith(": connection refused");
    }
  }

  @Test
  void aConnectionThatNobodyAcceptsTimesOut() throws Exception {
    try (SilentPort silent = new SilentPort()) {
      int port = silent.address().getPort();
      long before = connecting(port);
      assertThatThrownBy(() -> dial(silent.address(), Duration.ofMillis(10)))
          .hasMessageEndingWith(": i/o timeout");
      await().until(() -> connecting(port) == before);
    }
  }

  /** How many sockets of this machine wait for the answer of a port, as Linux lists them. */
  private static long connecting(int port) throws IOException {
    String remote = String.format(Locale.ROOT, ":%04X", port);
    long count = 0;
    for (Path list : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
      for (String line : Files.exists(list) ? Files.readAllLines(list) : List.<String>of()) {
        String[] fields = line.strip().split("\\s+", 5);
        count += fields[2].endsWith(remote) && fields[3].equals(SYN_SENT) ? 1 : 0;
      }
    }
    return count;
  }

  private static void dial(SocketAddress address, Duration timeout) throws Exception {
    get(
        Source.<ByteString>maybe()
            .via(Sockets.dial(SYSTEM, address, timeout))
            .runForeach(bytes -> {}, SYSTEM));
  }
}
