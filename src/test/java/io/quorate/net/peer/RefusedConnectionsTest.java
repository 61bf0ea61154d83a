package io.quorate.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.core.raft.Message;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusedConnectionsTest extends PeerFixture {
  private static byte[] http() {
    String text =
        "GET /raft/stream/message/8e9e05c52164694d HTTP/1.1\r\nHost: 127.0.0.1:2380\r\n"
            + "X-Etcd-Cluster-Id: cdf818194e3a8c32\r\n\r\n";
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** Two members whose connection must stay open during the misbehaviour of a third party. */
  private static void staysConnected(String reason, Misbehaviour attack) throws IOException {
    try (LogCapture log = new LogCapture();
        TestPeer b = new TestPeer(system, 2);
        TestPeer a = new TestPeer(system, 1)) {
      a.connect(b);
      try (Socket socket = RawPeerSocket.open(b)) {
        attack.on(socket);
      }
      // The second connection must not log a second line.
      try (Socket socket = RawPeerSocket.open(b)) {
        attack.on(socket);
      }
      Message message = new Message.Heartbeat(1, 2, 3, 4, 5);
      a.links.send(message);
      await().until(() -> !b.messages.isEmpty());
      assertThat(b.messages).containsExactly(message);
      assertThat(a.events).containsExactly("up 2");
      await().until(() -> !log.withValues().isEmpty());
      assertThat(log.withValues())
          .containsExactly("refused a peer connection: 127.0.0.1: " + reason);
    }
  }

  private interface Misbehaviour {
    void on(Socket socket) throws IOException;
  }

  @Test
  void closesAnHttpRequestWithoutAResponse() throws IOException {
    staysConnected(
        "a first frame of 1195725856 bytes",
        socket -> {
          socket.getOutputStream().write(http());
          assertThat(RawPeerSocket.awaitEnd(socket)).isZero();
        });
  }

  @ParameterizedTest
  @CsvSource({
    "ffffffff, a first frame of 4294967295 bytes",
    "80000000, a first frame of 2147483648 bytes",
    "00000401, a first frame of 1025 bytes",
    "00000000, a first frame of 0 bytes",
    "485454502f312e31, 'an HTTP server or proxy has answered, but members need a TCP connection'",
    "0000000467617262, the first frame is not a preface"
  })
  void closesMalformedFramesWithoutAResponse(String hex, String reason) throws IOException {
    byte[] bytes = HexFormat.of().parseHex(hex);
    staysConnected(
        reason,
        socket -> {
          socket.getOutputStream().write(bytes);
          assertThat(RawPeerSocket.awaitEnd(socket)).isZero();
        });
  }

  /** Data after an invalid preface is not read, so the socket fails at some point. */
  @Test
  void buffersNothingWithoutAPreface() throws IOException {
    staysConnected(
        "a first frame of 4278190080 bytes",
        socket ->
            assertThatThrownBy(
                    () -> {
                      byte[] chunk = new byte[64 * 1024];
                      chunk[0] = -1;
                      for (int i = 0; i < 1_000_000; i++) {
                        socket.getOutputStream().write(chunk);
                      }
                    })
                .isInstanceOf(SocketException.class));
  }

  @Test
  void closesASilentConnection() throws IOException {
    closesWithoutPreface(new byte[0]);
  }

  @Test
  void closesAnIncompletePreface() throws IOException {
    Bytes preface = new Preface(ConnectionType.RAFT, TestPeer.CLUSTER, 1, 2).encode();
    closesWithoutPreface(Frames.of(preface).take(20).toArrayUnsafe());
  }

  private static void closesWithoutPreface(byte[] sent) throws IOException {
    LinkTiming impatient =
        TestPeer.timing(Duration.ofMillis(300), Duration.ofHours(1), Duration.ofHours(1));
    try (LogCapture log = new LogCapture();
        TestPeer a = new TestPeer(system, TestPeer.CLUSTER, 1, 0, impatient);
        Socket socket = RawPeerSocket.open(a)) {
      socket.getOutputStream().write(sent);
      assertThat(RawPeerSocket.awaitEnd(socket)).isZero();
      await().until(() -> !log.withValues().isEmpty());
      assertThat(log.withValues())
          .containsExactly("refused a peer connection: 127.0.0.1: no preface within 300 ms");
    }
  }

  @Test
  void doesNotLogPortProbes() throws IOException {
    try (LogCapture log = new LogCapture()) {
      TestPeer a = new TestPeer(system, 1);
      RawPeerSocket.open(a).close();
      RawPeerSocket.open(a, new Preface(ConnectionType.REQUEST, TestPeer.CLUSTER, 2, 1)).close();
      a.close(); // waits for the end of both connections
      assertThat(log.withValues()).isEmpty();
    }
  }

  @Test
  void reportsTheSupportedVersion() throws IOException {
    try (TestPeer a = new TestPeer(system, 1);
        Socket socket = RawPeerSocket.open(a)) {
      byte[] preface =
          new Preface(ConnectionType.REQUEST, TestPeer.CLUSTER, 2, 1).encode().toArray();
      preface[4] = 2;
      RawPeerSocket.write(socket, Bytes.wrap(preface));
      Bytes answer = RawPeerSocket.read(socket);
      assertThatThrownBy(() -> Preface.readResponse(answer))
          .isInstanceOf(RefusedException.class)
          .hasMessage("peer protocol version 2, this member supports 1");
    }
  }

  @ParameterizedTest
  @CsvSource({"RAFT", "BULK_TRANSFER"})
  void nonMembersMayOnlySendRequests(ConnectionType type) throws IOException {
    try (TestPeer a = new TestPeer(system, 1);
        Socket socket = RawPeerSocket.open(a)) {
      RawPeerSocket.write(socket, new Preface(type, 0, 0, 0).encode());
      Bytes answer = RawPeerSocket.read(socket);
      assertThatThrownBy(() -> Preface.readResponse(answer))
          .hasMessage("non-members may only send requests");
    }
  }

  @Test
  void nonMembersThatLeakConnectionsKeepNoMemberOut() throws IOException {
    List<Socket> leaked = new ArrayList<>();
    try (TestPeer a = new TestPeer(system, TestPeer.CLUSTER, 1, 0, TestPeer.PATIENT);
        TestPeer b = new TestPeer(system, 2)) {
      for (int i = 0; i <= LinkLimits.UNIDENTIFIED_MAX; i++) {
        leaked.add(RawPeerSocket.open(a, Preface.ofNonMember()));
      }
      RawPeerSocket.awaitEnd(leaked.get(0));
      b.connect(a);
    } finally {
      for (Socket socket : leaked) {
        socket.close();
      }
    }
  }

  @Test
  void limitsRequestsOfNonMembers() throws IOException {
    try (LogCapture log = new LogCapture();
        TestPeer a = new TestPeer(system, 1);
        Socket socket = RawPeerSocket.open(a, Preface.ofNonMember())) {
      socket.getOutputStream().write(new byte[] {0, 2, 0, 0, 1});
      RawPeerSocket.awaitEnd(socket);
      await().until(() -> !log.withValues().isEmpty());
      assertThat(log.withValues().get(0)).contains("65604").contains("131076");
    }
  }

  /**
   * {@code cluster} and {@code id} belong to the member that is dialled as member 2 of cluster c1.
   */
  @ParameterizedTest
  @CsvSource({
    "c2, 2, 'cluster id is c2, not c1'",
    "c1, 3, 'member id is 3, not 2'",
    "c1, 2, 'not a member of the cluster: 1'"
  })
  void logsTheReasonOnBothSides(String cluster, long id, String text) {
    try (LogCapture log = new LogCapture();
        TestPeer b = new TestPeer(system, Long.parseLong(cluster, 16), id, 0, TestPeer.PATIENT);
        TestPeer a = new TestPeer(system, 1)) {
      b.banned.add(1L);
      a.links.connect(2, List.of(b.url()));
      String here = "refused a peer connection: 127.0.0.1: " + text;
      String there = "peer connection was refused: " + b.url() + ": " + text;
      await().until(() -> log.withValues().size() >= 2);
      assertThat(log.withValues()).containsExactlyInAnyOrder(here, there);
      assertThat(a.events).isEmpty();
      assertThat(a.links.connectedFor(2)).isZero();
    }
  }
}
