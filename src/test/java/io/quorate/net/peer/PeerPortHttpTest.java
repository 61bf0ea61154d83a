package io.quorate.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.stream.DelayOverflowStrategy;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

/** A peer port tells HTTP requests from connections of members. The HTTP server here is an echo. */
class PeerPortHttpTest extends PeerFixture {
  private static TestPeer peer(long id, LinkTiming timing) {
    TestPeer peer = new TestPeer(system, TestPeer.CLUSTER, id, 0, timing);
    peer.links.serveHttp(remote -> Flow.of(ByteString.class));
    return peer;
  }

  private static Socket open(TestPeer peer) throws IOException {
    Socket socket = new Socket("127.0.0.1", peer.port());
    socket.setSoTimeout((int) WaitLimit.MAX.toMillis());
    socket.setTcpNoDelay(true);
    return socket;
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
  }

  private static void assertReceives(Socket socket, String text) throws IOException {
    byte[] received = socket.getInputStream().readNBytes(text.length());
    assertThat(new String(received, StandardCharsets.US_ASCII)).isEqualTo(text);
  }

  @Test
  void servesHttpBesideMembersForLongerThanAPrefaceMayTake() throws Exception {
    Duration brief = Duration.ofSeconds(1);
    LinkTiming impatient = TestPeer.timing(brief, brief, Duration.ofHours(1));
    try (TestPeer a = peer(1, TestPeer.PATIENT);
        TestPeer b = peer(2, impatient);
        Socket http = open(b);
        Socket silent = open(b)) {
      send(http, "G");
      send(http, "ET /version");
      assertReceives(http, "GET /version");
      a.connect(b);
      // This connection is closed when a preface or the next data would be overdue.
      assertThat(RawPeerSocket.awaitEnd(silent)).isZero();
      send(http, "?");
      assertReceives(http, "?");
      await().until(() -> !a.links.connectedFor(2).isZero());
    }
  }

  @Test
  void answersAClientThatHasClosedItsSide() throws Exception {
    try (TestPeer peer = new TestPeer(system, TestPeer.CLUSTER, 1, 0, TestPeer.PATIENT)) {
      peer.links.serveHttp(remote ->
          Flow.of(ByteString.class)
              .fold(ByteString.emptyByteString(), ByteString::concat)
              .delay(Duration.ofMillis(50), DelayOverflowStrategy.backpressure()));
      try (Socket http = open(peer)) {
        send(http, "GET /");
        http.shutdownOutput();
        assertReceives(http, "GET /");
      }
    }
  }

  @Test
  void closesTheOldestOfManyRequestsForAMember() throws Exception {
    List<Socket> requests = new ArrayList<>();
    try (TestPeer a = peer(1, TestPeer.PATIENT);
        TestPeer b = peer(2, TestPeer.PATIENT)) {
      for (int i = 0; i < LinkLimits.UNIDENTIFIED_MAX; i++) {
        requests.add(open(b));
        send(requests.get(i), "GET ");
        assertReceives(requests.get(i), "GET ");
      }
      a.connect(b);
      assertThat(RawPeerSocket.awaitEnd(requests.get(0))).isZero();
      send(requests.get(1), "/");
      assertReceives(requests.get(1), "/");
    } finally {
      for (Socket request : requests) {
        request.close();
      }
    }
  }
}
