package io.quorate.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.core.raft.Message;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Connections that members with TLS refuse, while the connection of two other members stays open.
 */
class PeerTlsRefusalsTest extends PeerFixture {
  private static final String HERE = "127.0.0.1";
  private static final String CLOSED =
      "closed without a response: the peer does not use TLS, or rejects our certificate";

  @TempDir Path dir;
  private TestAuthority authority;
  private Path trusted;
  private TestPeer member;
  private TestPeer other;

  @BeforeEach
  void link() throws Exception {
    authority = new TestAuthority("ours");
    trusted = authority.writeTo(dir.resolve("ca.pem"));
    member = tls(1, TestAuthority.mutual(issue("m1"), trusted));
    other = tls(2, TestAuthority.mutual(issue("m2"), trusted));
    other.connect(member);
  }

  @AfterEach
  void close() {
    Message message = new Message.Heartbeat(2, 1, 3, 4, 5);
    other.links.send(message);
    await().until(() -> member.messages.contains(message));
    assertThat(other.events).containsExactly("up 1");
    member.close();
    other.close();
  }

  private TlsContext.KeyFiles issue(String name) throws Exception {
    return authority.issue(dir.resolve(name), name, HERE);
  }

  private static TestPeer tls(long id, TlsContext.Settings settings) throws Exception {
    return TestPeer.ofTls(system, id, TestPeer.PATIENT, TlsContext.open(settings));
  }

  /**
   * {@code thirdPeer} dials {@code dialled}. The side that refuses logs the reason. The other one
   * logs at least the refusal: depending on the timing, it receives the TLS alert or only the end
   * of the connection.
   *
   * @param here the log text of {@code dialled}; empty if {@code thirdPeer} refuses
   * @param there the log text of {@code thirdPeer}
   */
  private static void refused(TestPeer thirdPeer, TestPeer dialled, String here, String there) {
    try (LogCapture log = new LogCapture()) {
      String url = dialled.url();
      thirdPeer.links.connect(dialled.id, List.of(url));
      String alert = "the peer aborted the TLS handshake: ";
      String inHere = "refused a peer connection: 127.0.0.1: " + (here.isEmpty() ? alert : here);
      String inThere = "peer connection was refused: " + url + ": ";
      List<String> allowed = List.of(inHere, inThere + there, inThere + alert);
      await()
          .until(() ->
              log.withValues().stream().anyMatch(line -> line.startsWith(inThere))
                  && (here.isEmpty() || log.withValues().contains(inHere)));
      assertThat(log.withValues())
          .hasSizeLessThanOrEqualTo(2)
          .allMatch(line -> allowed.stream().anyMatch(line::startsWith));
      assertThat(log.withValues()).contains(here.isEmpty() ? inThere + there : inHere);
      assertThat(thirdPeer.events).doesNotContain("up " + dialled.id);
    } finally {
      thirdPeer.links.disconnect(dialled.id);
    }
  }

  private static TlsContext.Settings with(
      TlsContext.Settings settings, List<String> names, List<String> hosts) {
    return new TlsContext.Settings(
        settings.keyFiles(),
        settings.clientKeyFiles(),
        new TlsContext.TrustPolicy(
            settings.trust().caFile(), Optional.empty(), true, names, hosts, false),
        settings.protocol());
  }

  @Test
  void aPeerWithoutCertificate() throws Exception {
    TlsContext.Settings settings =
        new TlsContext.Settings(
            Optional.empty(),
            Optional.empty(),
            new TlsContext.TrustPolicy(
                Optional.of(trusted), Optional.empty(), false, List.of(), List.of(), false),
            TlsContext.Protocol.DEFAULT);
    PeerTransport.Settings plain =
        new PeerTransport.Settings(
            TestPeer.CLUSTER,
            3,
            List.of(TestPeer.at(0, false)),
            TestPeer.PATIENT,
            TlsContext.open(settings));
    try (TestPeer thirdPeer = new TestPeer(system, plain)) {
      refused(thirdPeer, member, "no certificate was presented", CLOSED);
    }
  }

  @Test
  void aCertificateOfAnUnknownAuthority() throws Exception {
    TestAuthority foreign = new TestAuthority("foreign");
    TlsContext.KeyFiles files = foreign.issue(dir.resolve("f"), "m3", HERE);
    try (TestPeer thirdPeer = tls(3, TestAuthority.mutual(files, trusted))) {
      refused(
          thirdPeer, member, "certificate of \"CN=m3\" is signed by an unknown authority", CLOSED);
    }
  }

  @Test
  void aDialledPeerWithAnUntrustedCertificate() throws Exception {
    TestAuthority foreign = new TestAuthority("foreign");
    Path theirs = foreign.writeTo(dir.resolve("foreign.pem"));
    try (TestPeer thirdPeer = tls(3, TestAuthority.mutual(issue("m3"), theirs))) {
      refused(thirdPeer, member, "", "certificate of \"CN=m1\" is signed by an unknown authority");
    }
  }

  @Test
  void aCertificateWithAnotherCommonName() throws Exception {
    TlsContext.Settings settings = TestAuthority.mutual(issue("m3"), trusted);
    try (TestPeer strict = tls(3, with(settings, List.of("m1", "m3"), List.of()));
        TestPeer thirdPeer = tls(4, TestAuthority.mutual(issue("m4"), trusted));
        TestPeer known = tls(1, TestAuthority.mutual(issue("m1"), trusted))) {
      refused(
          thirdPeer,
          strict,
          "certificate has the common name \"m4\", but the allowed names are [m1, m3]",
          CLOSED);
      known.connect(strict);
      // The rule applies to dialled peers, too.
      refused(
          strict,
          thirdPeer,
          "",
          "certificate has the common name \"m4\", but the allowed names are [m1, m3]");
    }
  }

  @Test
  void aCertificateForNoneOfTheAllowedHosts() throws Exception {
    TlsContext.KeyFiles files = authority.issue(dir.resolve("h"), "h", HERE, "a.b.example");
    TlsContext.Settings settings = TestAuthority.mutual(issue("m3"), trusted);
    try (TestPeer strict = tls(3, with(settings, List.of(), List.of("c.d", "a.b.example")));
        TestPeer thirdPeer = tls(4, TestAuthority.mutual(issue("m4"), trusted));
        TestPeer known = tls(5, TestAuthority.mutual(files, trusted))) {
      refused(
          thirdPeer,
          strict,
          "certificate is not valid for any of the allowed hosts [c.d, a.b.example]",
          CLOSED);
      known.connect(strict);
    }
  }

  @Test
  void aCertificateForAnotherHostThanTheDialledOne() throws Exception {
    // The common name is the dialled host, but only alternative names count.
    TlsContext.KeyFiles files = authority.issue(dir.resolve("w"), HERE, "10.0.0.1", "some.host");
    TlsContext.Settings settings = TestAuthority.mutual(files, trusted);
    try (TestPeer wrong = tls(3, settings)) {
      refused(other, wrong, "", "certificate is valid for 10.0.0.1, some.host, not 127.0.0.1");
    }
  }

  @Test
  void aCertificateForAnotherAddressThanThatOfTheConnection() throws Exception {
    TlsContext.KeyFiles files = authority.issue(dir.resolve("w"), "m3", "10.0.0.1");
    try (TestPeer elsewhere = tls(3, TestAuthority.mutual(files, trusted))) {
      refused(
          elsewhere,
          member,
          "its address does not match its certificate (--peer-skip-client-san-verification turns"
              + " this check off): it is valid for 10.0.0.1",
          CLOSED);
    }
  }

  @Test
  void aPlaintextConnectionToATlsPort() throws Exception {
    try (TestPeer plain = new TestPeer(system, TestPeer.CLUSTER, 3, 0, TestPeer.PATIENT)) {
      try (LogCapture log = new LogCapture()) {
        plain.links.connect(1, List.of("http://127.0.0.1:" + member.port()));
        String refused = "refused a peer connection: 127.0.0.1: the peer does not use TLS";
        await().until(() -> log.withValues().contains(refused));
        await().during(Duration.ofMillis(500)).until(() -> log.withValues().size() <= 2);
        assertThat(log.withValues())
            .isSubsetOf(
                refused,
                "peer connection was refused: http://127.0.0.1:"
                    + member.port()
                    + ": the peer uses TLS");
      }
    }
  }

  @Test
  void aTlsConnectionToAPlaintextPort() throws Exception {
    try (TestPeer plain = new TestPeer(system, TestPeer.CLUSTER, 3, 0, TestPeer.PATIENT);
        LogCapture log = new LogCapture()) {
      String url = "https://127.0.0.1:" + plain.port();
      other.links.connect(3, List.of(url));
      await().until(() -> log.withValues().size() == 2);
      assertThat(log.withValues())
          .containsExactlyInAnyOrder(
              "refused a peer connection: 127.0.0.1: the peer uses TLS",
              "peer connection was refused: " + url + ": " + CLOSED);
    }
  }

  @Test
  void aConnectionWithoutPreface() throws Exception {
    LinkTiming impatient =
        TestPeer.timing(Duration.ofMillis(20), Duration.ofHours(1), Duration.ofHours(1));
    TlsContext tls = TlsContext.open(TestAuthority.mutual(issue("m3"), trusted));
    try (LogCapture log = new LogCapture();
        TestPeer dialled = TestPeer.ofTls(system, 3, impatient, tls);
        Socket socket = RawPeerSocket.open(dialled)) {
      assertThat(RawPeerSocket.awaitEnd(socket)).isZero();
      await().until(() -> !log.withValues().isEmpty());
      assertThat(log.withValues())
          .containsExactly("refused a peer connection: 127.0.0.1: no preface within 240 ms");
    }
  }

  @Test
  void theOldestOfManyConnectionsWithoutPreface() throws Exception {
    List<Socket> sockets = new ArrayList<>();
    try (LogCapture log = new LogCapture();
        TestPeer dialled = tls(4, TestAuthority.mutual(issue("m4"), trusted))) {
      for (int i = 0; i <= LinkLimits.UNIDENTIFIED_MAX; i++) {
        sockets.add(RawPeerSocket.open(dialled));
      }
      RawPeerSocket.awaitEnd(sockets.get(0));
      // The log line follows a moment later.
      await().until(() -> !log.withValues().isEmpty());
      assertThat(log.withValues())
          .containsExactly(
              "refused a peer connection: 127.0.0.1: more than 128 connections of non-members");
      try (TestPeer known = tls(5, TestAuthority.mutual(issue("m5"), trusted))) {
        known.connect(dialled);
      }
    } finally {
      for (Socket socket : sockets) {
        socket.close();
      }
    }
  }
}
