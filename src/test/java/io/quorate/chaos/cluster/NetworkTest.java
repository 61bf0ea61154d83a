package io.quorate.chaos.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.base.WaitLimit;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The members a and b are sockets of this process. */
@Tag("slow")
class NetworkTest {
  private static final int SILENCE_MILLIS = 300;
  private static final int ANSWER_MILLIS = (int) WaitLimit.MAX.toMillis();

  private final Map<Integer, String> owners = new ConcurrentHashMap<>();
  private final List<AutoCloseable> open = new ArrayList<>();
  private volatile Runnable duringLookup = () -> {};
  private Network network;
  private ServerSocket a;
  private ServerSocket b;
  private Network.ProxyPorts portsOfA;
  private Network.ProxyPorts portsOfB;

  @BeforeEach
  void begin() throws IOException {
    network = new Network(this::readOwners, 1);
    a = listening();
    b = listening();
    portsOfA = network.addMember("a", a.getLocalPort(), a.getLocalPort());
    portsOfB = network.addMember("b", b.getLocalPort(), b.getLocalPort());
  }

  private SocketOwners readOwners() {
    Map<Integer, String> present = Map.copyOf(owners);
    duringLookup.run();
    return (from, to) -> Optional.ofNullable(present.get(from.getPort()));
  }

  private ServerSocket listening() throws IOException {
    ServerSocket socket = new ServerSocket();
    open.add(socket);
    socket.bind(new InetSocketAddress(NetworkLoop.loopback(), 0));
    socket.setSoTimeout(ANSWER_MILLIS);
    return socket;
  }

  @AfterEach
  void end() throws Exception {
    network.close();
    for (AutoCloseable each : open) {
      each.close();
    }
  }

  private Socket dial(String name, int port) throws IOException {
    Socket socket = new Socket();
    open.add(socket);
    socket.bind(new InetSocketAddress(NetworkLoop.loopback(), 0));
    owners.put(socket.getLocalPort(), name);
    socket.connect(new InetSocketAddress(NetworkLoop.loopback(), port));
    socket.setSoTimeout(ANSWER_MILLIS);
    return socket;
  }

  private Socket accept(ServerSocket member) throws IOException {
    Socket socket = member.accept();
    open.add(socket);
    socket.setSoTimeout(ANSWER_MILLIS);
    return socket;
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String receive(Socket socket, int length) throws IOException {
    return new String(socket.getInputStream().readNBytes(length), StandardCharsets.UTF_8);
  }

  private static void assertSilent(Socket socket) throws IOException {
    socket.setSoTimeout(SILENCE_MILLIS);
    assertThatThrownBy(() -> socket.getInputStream().read())
        .isInstanceOf(SocketTimeoutException.class);
    socket.setSoTimeout(ANSWER_MILLIS);
  }

  private static void assertEnded(Socket socket) {
    try {
      assertThat(socket.getInputStream().read()).isEqualTo(-1);
    } catch (SocketTimeoutException e) {
      throw new AssertionError("it goes on", e);
    } catch (IOException reset) {
      assertThat(reset).hasMessageContaining("reset");
    }
  }

  private static void assertReset(Socket socket) {
    assertThatThrownBy(() -> socket.getInputStream().read()).hasMessageContaining("reset");
  }

  @Test
  void connectionsThatArriveDuringALookupShareTheNextOne() throws IOException {
    AtomicInteger lookups = new AtomicInteger();
    CompletableFuture<Void> released = new CompletableFuture<>();
    duringLookup =
        () -> {
          lookups.incrementAndGet();
          released.join();
        };
    int connections = 10;
    for (int i = 0; i < connections; i++) {
      send(dial("a", portsOfB.peers()), "x");
      // A client needs no lookup, and shows that the loop has accepted the earlier connection.
      Socket client = dial(DirectedLink.CLIENT, portsOfA.clients());
      send(accept(a), "y");
      assertThat(receive(client, 1)).isEqualTo("y");
    }
    released.complete(null);
    for (int i = 0; i < connections; i++) {
      assertThat(receive(accept(b), 1)).isEqualTo("x");
    }
    assertThat(lookups).hasValueBetween(1, 2);
  }

  @Test
  void forwardsBothDirectionsAndTheirEnds() throws IOException {
    Socket from = dial("a", portsOfB.peers());
    Socket to = accept(b);
    send(from, "question");
    from.shutdownOutput();
    assertThat(receive(to, 100)).isEqualTo("question");
    send(to, "answer");
    to.close();
    assertThat(receive(from, 100)).isEqualTo("answer");
    assertThat(network.traffic("a", "b").bytesPassed()).isEqualTo(8);
    assertThat(network.traffic("b", "a").bytesPassed()).isEqualTo(6);
  }

  @Test
  void connectionsToTheClientPortCountAsClients() throws IOException {
    network.block(DirectedLink.CLIENT, "b");
    Socket client = dial("a", portsOfB.clients());
    send(client, "x");
    Awaitility.await().until(() -> network.traffic(DirectedLink.CLIENT, "b").dialsHeld() == 1);
    assertThat(network.traffic("a", "b")).isEqualTo(Traffic.NONE);
  }

  @Test
  void blockHoldsOneDirectionUntilItIsHealed() throws IOException {
    Socket from = dial("a", portsOfB.peers());
    Socket to = accept(b);
    Socket other = dial("b", portsOfA.peers());
    Socket otherTo = accept(a);
    network.block("a", "b");
    send(from, "x");
    send(otherTo, "z");
    assertSilent(to);
    assertSilent(other);
    send(to, "y");
    assertThat(receive(from, 1)).isEqualTo("y");
    Awaitility.await().until(() -> network.traffic("a", "b").bytesHeld() == 2);
    network.heal();
    assertThat(receive(to, 1)).isEqualTo("x");
    assertThat(receive(other, 1)).isEqualTo("z");
  }

  @Test
  void connectsOnceBothDirectionsAreHealed() throws IOException {
    for (DirectedLink link : List.of(new DirectedLink("a", "b"), new DirectedLink("b", "a"))) {
      network.block(link.from(), link.to());
      Socket from = dial("a", portsOfB.peers());
      send(from, "x");
      Awaitility.await().until(() -> network.traffic(link.from(), link.to()).dialsHeld() == 1);
      b.setSoTimeout(SILENCE_MILLIS);
      assertThatThrownBy(b::accept).isInstanceOf(SocketTimeoutException.class);
      b.setSoTimeout(ANSWER_MILLIS);
      network.heal();
      assertThat(receive(accept(b), 1)).isEqualTo("x");
    }
  }

  @Test
  void connectionClosedDuringABlockNeverArrives() throws IOException {
    network.block("a", "b");
    Socket from = dial("a", portsOfB.peers());
    send(from, "x");
    Awaitility.await().until(() -> network.traffic("a", "b").dialsHeld() == 1);
    from.close();
    Socket later = dial("a", portsOfB.peers());
    Awaitility.await().until(() -> network.traffic("a", "b").dialsHeld() == 2);
    network.heal();
    send(later, "y");
    assertThat(receive(accept(b), 1)).isEqualTo("y");
  }

  @Test
  void blockHidesAClosedConnection() throws IOException {
    Socket from = dial("a", portsOfB.peers());
    Socket to = accept(b);
    network.block("b", "a");
    to.setSoLinger(true, 0);
    to.close();
    b.close();
    send(from, "x");
    assertSilent(from);
    network.heal();
    assertEnded(from);
  }

  @Test
  void delayedChunksArriveLateAndInTheirOrder() throws IOException {
    Socket from = dial("a", portsOfB.peers());
    Socket to = accept(b);
    Duration delay = Duration.ofMillis(200);
    network.delay("a", "b", delay, Duration.ofMillis(50));
    long begin = System.nanoTime();
    for (int i = 0; i < 50; i++) {
      send(from, Integer.toString(i % 10));
    }
    assertThat(receive(to, 50)).isEqualTo("0123456789".repeat(5));
    assertThat(System.nanoTime() - begin).isGreaterThanOrEqualTo(delay.toNanos());
    assertThat(network.traffic("a", "b").chunksDelayed()).isPositive();
    assertThat(network.traffic("b", "a").chunksDelayed()).isZero();
  }

  @Test
  void healDeliversWhatWasDelayed() throws IOException {
    Socket from = dial("a", portsOfB.peers());
    Socket to = accept(b);
    network.delay("a", "b", Network.DELAY_MAX, Duration.ZERO);
    send(from, "x");
    Awaitility.await().until(() -> network.traffic("a", "b").chunksDelayed() == 1);
    network.heal();
    assertThat(receive(to, 1)).isEqualTo("x");
  }

  @Test
  void resetsConnectionsRandomly() throws IOException {
    network.resetRandomly("a", "b", 0);
    Socket from = dial("a", portsOfB.peers());
    Socket to = accept(b);
    send(from, "x");
    assertThat(receive(to, 1)).isEqualTo("x");
    network.resetRandomly("a", "b", 1);
    send(to, "y");
    assertThat(receive(from, 1)).isEqualTo("y");
    send(from, "z");
    assertReset(from);
    assertReset(to);
    assertThat(network.traffic("a", "b").connectionsReset()).isEqualTo(1);
  }

  @Test
  void senderBlocksWhenBuffersAreFull() throws IOException {
    int enough = 64 * 1024 * 1024;
    SocketChannel from = SocketChannel.open();
    open.add(from);
    from.bind(new InetSocketAddress(NetworkLoop.loopback(), 0));
    owners.put(from.socket().getLocalPort(), "a");
    from.connect(new InetSocketAddress(NetworkLoop.loopback(), portsOfB.peers()));
    Socket to = accept(b);
    from.configureBlocking(false);
    ByteBuffer data = ByteBuffer.allocate(enough);
    Awaitility.await()
        .during(SILENCE_MILLIS, TimeUnit.MILLISECONDS)
        .until(() -> from.write(data) == 0);
    int sent = data.position();
    assertThat(sent).isBetween(Pipe.BYTES_MAX, enough - 1);
    assertThat(to.getInputStream().readNBytes(sent)).hasSize(sent);
  }

  @Test
  void refusesConnectionsToAStoppedMember() throws IOException {
    Socket from = dial("a", portsOfB.peers());
    Socket to = accept(b);
    int port = b.getLocalPort();
    b.close();
    to.close();
    assertEnded(from);
    Awaitility.await()
        .untilAsserted(() ->
            assertThatThrownBy(() -> dial("a", portsOfB.peers()))
                .isInstanceOf(ConnectException.class));
    b = new ServerSocket(port, 1, NetworkLoop.loopback());
    open.add(b);
    Awaitility.await().ignoreExceptions().until(() -> dial("a", portsOfB.peers()).isConnected());
    accept(b);
  }

  @Test
  void blockHidesThatAMemberIsDown() throws IOException {
    b.close();
    // This polls the listening ports, so the proxy is closed afterwards.
    network.heal();
    assertThatThrownBy(() -> dial("a", portsOfB.peers())).isInstanceOf(ConnectException.class);
    network.block("a", "b");
    Socket from = dial("a", portsOfB.peers());
    assertSilent(from);
    network.heal();
    assertEnded(from);
  }

  @Test
  void forwardsAResetAfterTheEnd() throws IOException {
    Socket from = dial("a", portsOfB.peers());
    Socket to = accept(b);
    from.close();
    assertEnded(to);
    // The dialer no longer reads, so the member gets a reset when it continues to write.
    Awaitility.await()
        .untilAsserted(
            () -> assertThatThrownBy(() -> send(to, "x")).isInstanceOf(IOException.class));
  }

  @Test
  void refusesConnectionsOfUnknownOwners() throws IOException {
    Socket stranger = new Socket(NetworkLoop.loopback(), portsOfB.peers());
    open.add(stranger);
    stranger.setSoTimeout(ANSWER_MILLIS);
    assertEnded(stranger);
  }

  @Test
  void refusesUnknownNames() {
    assertThatThrownBy(() -> network.block("a", "c"))
        .hasMessage("c is not in the network, [client, a, b] are");
    network.removeMember("b");
    assertThatThrownBy(() -> network.block("a", "b"))
        .hasMessageContaining("b is not in the network");
  }
}
