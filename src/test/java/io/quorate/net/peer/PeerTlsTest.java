package io.quorate.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import io.quorate.core.raft.Message;
import io.quorate.net.tls.SelfSignedCertificate;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import io.quorate.testkit.Stages;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.SystemMaterializer;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connections between members with TLS, which behave as those without. */
@Tag("slow")
class PeerTlsTest extends PeerFixture {
  private static final String HERE = "127.0.0.1";

  @TempDir Path dir;
  private TestAuthority authority;
  private Path trusted;

  @BeforeEach
  void found() throws Exception {
    authority = new TestAuthority("ours");
    trusted = authority.writeTo(dir.resolve("ca.pem"));
  }

  private TlsContext.KeyFiles issue(String name) throws Exception {
    return authority.issue(dir.resolve(name), name, HERE);
  }

  private TestPeer member(long id) throws Exception {
    return member(id, TlsContext.open(TestAuthority.mutual(issue("m" + id), trusted)));
  }

  private static TestPeer member(long id, TlsContext tls) {
    return TestPeer.ofTls(system, id, TestPeer.PATIENT, tls);
  }

  private static void passes(TestPeer a, TestPeer b) {
    Message message = heartbeat(a.id, b.id, b.messages.size());
    a.links.send(message);
    await().until(() -> b.messages.contains(message));
  }

  @Test
  void messagesArriveInOrderAndComplete() throws Exception {
    try (TestPeer a = member(1);
        TestPeer b = member(2);
        TestPeer c = member(3)) {
      a.connect(b);
      a.connect(c);
      b.connect(a);
      List<Message> sent = new ArrayList<>();
      for (int i = 0; i < 2_000; i++) {
        sent.add(i % 7 == 0 ? append(1, 2, i, 10 * i) : heartbeat(1, 2, i));
      }
      sent.add(append(1, 2, 9_999, 16 * 1024 * 1024));
      sent.forEach(a.links::send);
      passes(b, a);
      passes(a, c);
      await().until(() -> b.messages.size() >= sent.size());
      assertThat(b.messages).containsExactlyElementsOf(sent);
    }
  }

  @Test
  void answersRequestsOfMembersAndNonMembers() throws Exception {
    TlsContext tls = TlsContext.open(TestAuthority.mutual(issue("s"), trusted));
    try (TestPeer a = member(1);
        TestPeer b = member(2)) {
      a.connect(b);
      Duration patience = WaitLimit.MAX;
      Bytes large = Bytes.wrap(new byte[LinkLimits.REQUEST_BYTES_MAX / 2]);
      assertThat(a.links.request(2, 7, large, patience).toCompletableFuture().get())
          .isEqualTo(large);
      Bytes asked = Bytes.utf8("who");
      assertThat(
              PeerTransport.requestUrl(system, tls, b.url(), 1, asked, patience)
                  .toCompletableFuture()
                  .get())
          .isEqualTo(asked);
    }
  }

  @Test
  void completesTransfers() throws Exception {
    try (TestPeer a = member(1);
        TestPeer b = member(2)) {
      b.receive =
          transfer ->
              transfer
                  .chunks()
                  .runFold(0L, (sum, chunk) -> sum + chunk.size(), materializer())
                  .thenApply(sum -> Bytes.utf8(transfer.header().utf8() + sum));
      a.connect(b);
      Bytes chunk = Bytes.wrap(new byte[LinkLimits.CHUNK_BYTES_MAX]);
      assertThat(
              Stages.get(a.links.transfer(2, Bytes.utf8("h"), Source.repeat(chunk).take(5))).utf8())
          .isEqualTo("h" + 5L * LinkLimits.CHUNK_BYTES_MAX);
    }
  }

  private static Materializer materializer() {
    return SystemMaterializer.get(system).materializer();
  }

  @Test
  void reportsAnEndedProcessAsRefused() throws Exception {
    try (TestPeer a = member(1)) {
      TestPeer b = member(2);
      a.connect(b);
      b.close();
      await().until(() -> a.events.size() == 2);
      assertThat(a.events).containsExactly("up 2", "down 2 refused");
    }
  }

  @Test
  void connectsMembersWithDifferentKeyAlgorithms() throws Exception {
    List<TestPeer> members = new ArrayList<>();
    try {
      for (String algorithm : List.of("EC", "RSA", "Ed25519")) {
        TlsContext.KeyFiles files =
            authority.issue(
                dir.resolve(algorithm),
                TestAuthority.Subject.of(algorithm, HERE),
                TestAuthority.keyPair(algorithm));
        members.add(
            member(members.size() + 1, TlsContext.open(TestAuthority.mutual(files, trusted))));
      }
      for (TestPeer from : members) {
        for (TestPeer to : members) {
          if (from != to) {
            from.connect(to);
            passes(from, to);
          }
        }
      }
    } finally {
      members.forEach(TestPeer::close);
    }
  }

  @Test
  void renewedCertificatesApplyToNewConnectionsOnly() throws Exception {
    TlsContext.KeyFiles files = issue("m2");
    TlsContext tls = TlsContext.open(TestAuthority.mutual(files, trusted));
    Path both = dir.resolve("both.pem");
    TestAuthority next = new TestAuthority("next");
    Files.writeString(
        both, Files.readString(trusted) + Files.readString(next.writeTo(dir.resolve("next.pem"))));
    TlsContext.KeyFiles other = issue("m1");
    try (LogCapture log = new LogCapture();
        TestPeer b = member(2, tls);
        TestPeer a = member(1, TlsContext.open(TestAuthority.mutual(other, trusted)));
        TestPeer late = member(3, TlsContext.open(TestAuthority.mutual(issue("m3"), trusted)))) {
      a.connect(b);
      Files.copy(both, trusted, StandardCopyOption.REPLACE_EXISTING);
      next.issue(files.certificate().getParent(), "m2", "127.0.0.2");
      // The old connection stays open; a new one sees the new names.
      passes(a, b);
      late.links.connect(2, List.of(b.url()));
      // Both sides log on their own threads, in any order.
      String named = "certificate is valid for 127.0.0.2, not 127.0.0.1";
      await().until(() -> log.withValues().stream().anyMatch(line -> line.contains(named)));
      next.issue(files.certificate().getParent(), "m2", HERE);
      late.awaitUp(2);
      passes(late, b);
      assertThat(a.events).containsExactly("up 2");
    }
  }

  @Test
  void keepsTheLastValidFilesInUse() throws Exception {
    TlsContext.KeyFiles files = issue("m2");
    try (LogCapture log = LogCapture.of("io.quorate.net.tls");
        TestPeer b = member(2, TlsContext.open(TestAuthority.mutual(files, trusted)));
        TestPeer a = member(1)) {
      Files.writeString(files.key(), "garbage");
      a.connect(b);
      passes(a, b);
      b.connect(a);
      assertThat(log.withValues())
          .containsExactly(
              "cannot use TLS files; keeping their previous contents: ["
                  + files.certificate()
                  + ", "
                  + files.key()
                  + "]: tls: failed to find any PEM data in"
                  + " key input");
      Files.delete(files.certificate());
      a.links.disconnect(2);
      await().until(() -> a.events.size() == 2);
      a.connect(b);
      passes(a, b);
      assertThat(log.withValues())
          .hasSize(2)
          .last()
          .asString()
          .endsWith("no such file or directory");
    }
  }

  @Test
  void reportsAnExpiredCertificate() throws Exception {
    Instant now = Instant.now();
    TestAuthority.Subject old =
        new TestAuthority.Subject(
            "m1", List.of(HERE), now.minus(Duration.ofDays(9)), now.minus(Duration.ofDays(8)));
    TlsContext.KeyFiles files =
        authority.issue(dir.resolve("old"), old, TestAuthority.keyPair("EC"));
    try (LogCapture log = new LogCapture();
        TestPeer a = member(1, TlsContext.open(TestAuthority.mutual(files, trusted)));
        TestPeer b = member(2)) {
      a.links.connect(2, List.of(b.url()));
      await().until(() -> log.withValues().size() >= 2);
      assertThat(String.join("\n", log.withValues()))
          .contains("certificate of \"CN=m1\" expired at ")
          .contains("peer connection was refused: " + b.url() + ": ");
    }
  }

  @Test
  void selfSignedCertificatesEncryptWithoutAuthentication() throws Exception {
    TlsContext.KeyFiles first =
        SelfSignedCertificate.loadOrCreate(dir.resolve("a"), List.of(HERE, "localhost"), 1);
    TlsContext.KeyFiles second = SelfSignedCertificate.loadOrCreate(dir.resolve("b"), List.of(), 1);
    try (TestPeer a =
            member(
                1,
                TlsContext.open(
                    TlsContext.Settings.selfSigned(first, TlsContext.Protocol.DEFAULT)));
        TestPeer b =
            member(
                2,
                TlsContext.open(
                    TlsContext.Settings.selfSigned(second, TlsContext.Protocol.DEFAULT)))) {
      a.connect(b);
      b.connect(a);
      passes(a, b);
      passes(b, a);
    }
    String kept = Files.readString(first.certificate());
    SelfSignedCertificate.loadOrCreate(dir.resolve("a"), List.of(), 1);
    assertThat(Files.readString(first.certificate())).isEqualTo(kept);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Received fatal alert: bad_certificate | %s bad_certificate
          (bad_certificate) Received fatal alert: bad_certificate | %s bad_certificate
          Empty client certificate chain | no certificate was presented
          (certificate_required) Empty client certificate chain | no certificate was presented
          Unsupported or unrecognized SSL message | the peer does not use TLS
          (record_overflow) the record is too big | the record is too big
          certificate of "(m_1) x" has expired | certificate of "(m_1) x" has expired
          """)
  void describesTlsFailuresAlikeForEveryJdk(String message, String expected) {
    assertThat(TlsContext.describeFailure(new SSLHandshakeException(message)))
        .isEqualTo(expected.replace("%s", "the peer aborted the TLS handshake:"));
  }

  @Test
  void describesAHandshakeThatTheClientGaveUp() throws Exception {
    TlsContext tls =
        TlsContext.open(
            TlsContext.Settings.selfSigned(
                SelfSignedCertificate.loadOrCreate(dir.resolve("own"), List.of(), 1),
                TlsContext.Protocol.DEFAULT));
    SSLEngine client = tls.clientEngine("localhost", 1);
    SSLEngine server = tls.serverEngine();
    server.unwrap(output(client), ByteBuffer.allocate(1 << 16));
    server.getDelegatedTask().run();
    while (server.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NEED_WRAP) {
      output(server);
    }
    client.closeOutbound();
    assertThatThrownBy(() -> server.unwrap(output(client), ByteBuffer.allocate(1 << 16)))
        .extracting(TlsContext::describeFailure)
        .isEqualTo("the peer gave up the TLS handshake; its log says why");
  }

  private static ByteBuffer output(SSLEngine engine) throws SSLException {
    ByteBuffer record = ByteBuffer.allocate(1 << 16);
    engine.wrap(ByteBuffer.allocate(0), record);
    return record.flip();
  }
}
