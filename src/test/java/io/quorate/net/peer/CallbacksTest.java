package io.quorate.net.peer;

import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import io.quorate.core.raft.Message;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import io.quorate.platform.metrics.MetricsText;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Member 1 cannot dial member 2, which can dial it. */
@Tag("slow")
class CallbacksTest extends PeerFixture {
  private static final Bytes SIGNAL = Bytes.wrap(new byte[1]);
  private static final Bytes HELLO = Bytes.utf8("hello");

  @TempDir Path dir;
  @AutoClose private Socket closedPort;
  private final TestAuthority authority = new TestAuthority("ours");

  CallbacksTest() throws Exception {}

  @BeforeEach
  void reservePort() throws IOException {
    closedPort = RawPeerSocket.closedPort();
  }

  private List<String> nowhere(String scheme) {
    return List.of(scheme + "://127.0.0.1:" + closedPort.getLocalPort());
  }

  private TlsContext tls(String name) throws Exception {
    Path trusted = authority.writeTo(dir.resolve(name + "-ca.pem"));
    return TlsContext.open(
        TestAuthority.mutual(authority.issue(dir.resolve(name), name, "127.0.0.1"), trusted));
  }

  private static Preface preface(ConnectionType type, long from, long to) {
    return new Preface(type, TestPeer.CLUSTER, from, to);
  }

  private static void connect(TestPeer a, List<String> wrongUrls, TestPeer b) {
    a.links.connect(b.id, wrongUrls);
    b.connect(a);
    a.awaitUp(b.id);
  }

  private static boolean reportsUnreachableUrl(TestPeer a) {
    MetricsText page = new MetricsText();
    a.links.metrics().writeTo(page);
    return page.toString().contains("quorate_peer_url_unreachable{Local=\"1\",Remote=\"2\"} 1");
  }

  private static void assertCarriesEverything(TestPeer from, TestPeer to) {
    List<Message> sent =
        List.of(append(from.id, to.id, 1, 16 * 1024 * 1024), heartbeat(from.id, to.id, 1));
    from.links.send(sent);
    await().until(() -> to.messages.size() == sent.size());
    assertThat(to.messages).containsExactlyElementsOf(sent);
    assertThat(get(from.links.request(to.id, 7, HELLO, WaitLimit.MAX))).isEqualTo(HELLO);
    to.receive =
        transfer ->
            transfer
                .chunks()
                .runWith(Sink.fold(transfer.from(), (sum, chunk) -> sum + chunk.size()), system)
                .thenApply(Bytes::ofLong);
    assertTransfers(from, to);
  }

  private static void assertTransfers(TestPeer from, TestPeer to) {
    Source<Bytes, ?> chunks = Source.repeat(Bytes.wrap(new byte[100_000])).take(3);
    assertThat(get(from.links.transfer(to.id, HELLO, chunks)))
        .isEqualTo(Bytes.ofLong(from.id + 300_000));
  }

  @Test
  void messagesRequestsAndTransfersPassInBothDirections() {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2)) {
      connect(a, nowhere("http"), b);
      assertCarriesEverything(a, b);
      assertCarriesEverything(b, a);
      for (int i = 0; i < Callbacks.CONNECTIONS_MAX; i++) {
        assertTransfers(a, b); // Each releases its callback.
      }
      assertThat(a.events).containsExactly("up 2");
      assertThat(reportsUnreachableUrl(a)).isTrue();
    }
  }

  @Test
  void standInForAUrlThatNeverAnswersTheHandshake() throws Exception {
    LinkTiming timing =
        TestPeer.timing(Duration.ofSeconds(2), Duration.ofHours(1), Duration.ofHours(1));
    try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        TestPeer a = TestPeer.ofTls(system, 1, timing, tls("a"));
        TestPeer b = TestPeer.ofTls(system, 2, TestPeer.PATIENT, tls("b"))) {
      connect(a, List.of("https://127.0.0.1:" + silent.getLocalPort()), b);
      assertCarriesEverything(a, b);
    }
  }

  @Test
  void standInForAUrlAtWhichAnotherMemberListens() {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2);
        TestPeer other = new TestPeer(system, 3)) {
      connect(a, List.of(other.url(), nowhere("http").get(0)), b);
      assertCarriesEverything(a, b);
      assertThat(other.messages).isEmpty();
    }
  }

  @Test
  void linkReturnsToAUrlThatWorksAgain() throws IOException {
    try (TestPeer a = new TestPeer(system, 1);
        TestPeer b = new TestPeer(system, 2)) {
      connect(a, nowhere("http"), b);
      int port = closedPort.getLocalPort();
      closedPort.close();
      try (TestPeer listening = new TestPeer(system, TestPeer.CLUSTER, 2, port, TestPeer.PATIENT)) {
        await().until(() -> a.events.size() == 3);
        assertThat(a.events).containsExactly("up 2", "down 2", "up 2");
        assertThat(reportsUnreachableUrl(a)).isFalse();
        a.links.send(heartbeat(1, 2, 1));
        await().until(() -> !listening.messages.isEmpty());
      }
    }
  }

  @Test
  void peerThatRestartsIsReachedAgainAndItsUrlProvesNoExit() {
    try (TestPeer a = new TestPeer(system, 1)) {
      try (TestPeer b = new TestPeer(system, 2)) {
        connect(a, nowhere("http"), b);
      }
      await().until(() -> a.events.size() == 2);
      assertThat(a.events).containsExactly("up 2", "down 2");
      try (TestPeer again = new TestPeer(system, 2)) {
        connect(a, nowhere("http"), again);
        assertCarriesEverything(a, again);
      }
    }
  }

  @Test
  void transferThatWaitsForItsCallbackFailsWithThePeer() throws IOException {
    try (TestPeer a = new TestPeer(system, 1)) {
      a.links.connect(2, nowhere("http"));
      CompletionStage<Bytes> transfer;
      try (Socket raft = RawPeerSocket.open(a, preface(ConnectionType.RAFT, 2, 1))) {
        RawPeerSocket.write(raft, SIGNAL);
        assertThat(RawPeerSocket.read(raft)).isEqualTo(SIGNAL);
        try (Socket callback = RawPeerSocket.open(a, preface(ConnectionType.CALLBACK, 2, 1))) {
          assertThat(Preface.decode(RawPeerSocket.read(callback)))
              .isEqualTo(preface(ConnectionType.RAFT, 1, 2));
          RawPeerSocket.write(callback, Preface.accepted(0));
          a.awaitUp(2);
          transfer = a.links.transfer(2, HELLO, Source.empty());
          assertThat(RawPeerSocket.read(raft)).isEqualTo(SIGNAL);
        }
      }
      assertThatThrownBy(() -> get(transfer)).hasMessageContaining("has closed its connection");
    }
  }

  @Test
  void peerWithTlsUrlsGetsNothingWithoutTls() throws Exception {
    List<PeerTransport.Endpoint> both = List.of(TestPeer.at(0, false), TestPeer.at(0, true));
    try (TestPeer a =
        new TestPeer(
            system,
            new PeerTransport.Settings(TestPeer.CLUSTER, 1, both, TestPeer.PATIENT, tls("a")))) {
      a.links.connect(2, nowhere("https"));
      try (Socket raft = RawPeerSocket.open(a, preface(ConnectionType.RAFT, 2, 1))) {
        RawPeerSocket.write(raft, SIGNAL);
        raft.setSoTimeout(1_000);
        assertThatThrownBy(() -> RawPeerSocket.read(raft)).hasMessageContaining("timed out");
      }
    }
    Callbacks callbacks = new Callbacks();
    callbacks.standInFor(PeerUrl.of(nowhere("https")));
    callbacks.onOffer(new Callbacks.Offer(1, new SendQueue(), true));
    callbacks.request(new Callbacks.Call(Frames.split(0), why -> {}));
    assertThat(callbacks.take(false)).isEmpty();
    assertThat(callbacks.take(true)).isPresent();
  }

  @Test
  void memberThatIsCalledBackCannotPassForAnother() throws IOException {
    try (ServerSocket ofA = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        TestPeer b = new TestPeer(system, 2)) {
      b.links.connect(1, List.of("http://127.0.0.1:" + ofA.getLocalPort()));
      try (Socket raft = accept(ofA, Preface.accepted(0))) {
        assertThat(RawPeerSocket.read(raft)).isEqualTo(SIGNAL);
        RawPeerSocket.write(raft, SIGNAL);
        try (Socket callback = accept(ofA, Preface.accepted(0))) {
          RawPeerSocket.write(callback, preface(ConnectionType.RAFT, 3, 2).encode());
          assertThatThrownBy(() -> Preface.readResponse(RawPeerSocket.read(callback)))
              .hasMessageContaining("unexpected preface on a callback to member 1");
        }
      }
    }
  }

  private static Socket accept(ServerSocket server, Bytes response) throws IOException {
    server.setSoTimeout((int) WaitLimit.MAX.toMillis());
    Socket socket = server.accept();
    socket.setSoTimeout((int) WaitLimit.MAX.toMillis());
    RawPeerSocket.read(socket);
    RawPeerSocket.write(socket, response);
    return socket;
  }
}
