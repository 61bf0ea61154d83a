package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.net.peer.LogCapture;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.datadir.DataDir;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.server.config.ServerConfig;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member whose client port serves clients with and without TLS. */
class ClientTlsTest {
  private static final String HERE = "127.0.0.1";

  @TempDir static Path dir;
  private static final TestAuthority AUTHORITY = new TestAuthority("ours");
  private static int port;
  private static int peerPort;
  private static EmbeddedMember member;

  @BeforeAll
  static void start() throws Exception {
    Path trusted = AUTHORITY.writeTo(dir.resolve("ca.pem"));
    TlsContext.KeyFiles own = AUTHORITY.issue(dir.resolve("own"), "member", HERE);
    List<Integer> ports = FreePorts.find(2);
    port = ports.get(0);
    peerPort = ports.get(1);
    String peers = "https://" + HERE + ":" + peerPort;
    List<String> args =
        List.of(
            "--listen-client-urls=" + url("http") + "," + url("https"),
            "--advertise-client-urls=" + url("https"),
            "--listen-peer-urls=" + peers,
            "--initial-advertise-peer-urls=" + peers,
            "--initial-cluster=default=" + peers,
            "--peer-cert-file=" + own.certificate(),
            "--peer-key-file=" + own.key(),
            "--peer-trusted-ca-file=" + trusted,
            "--host-whitelist=nobody",
            "--cert-file=" + own.certificate(),
            "--key-file=" + own.key(),
            "--trusted-ca-file=" + trusted,
            "--client-cert-allowed-cn=alice,carol");
    ServerConfig config = EmbeddedMember.config(List.of(), args, dir);
    member = EmbeddedMember.start(config, DataDir.open(config.dataDir()), false);
    Stages.get(member.ready());
  }

  @AfterAll
  static void stop() throws Exception {
    Stages.get(member.kill());
  }

  private static String url(String scheme) {
    return scheme + "://" + HERE + ":" + port;
  }

  private static HttpClient.Builder named(String commonName) throws Exception {
    TlsContext.KeyFiles own = AUTHORITY.issue(dir.resolve(commonName), commonName, HERE);
    TlsContext tls = TlsContext.open(TestAuthority.mutual(own, dir.resolve("ca.pem")));
    return HttpClient.newBuilder().sslContext(tls.context(HERE));
  }

  private static int version(HttpClient.Builder client, String scheme) throws Exception {
    return status(client, url(scheme) + "/version");
  }

  private static int status(HttpClient.Builder client, String url) throws Exception {
    HttpRequest request = HttpRequest.newBuilder(URI.create(url)).timeout(WaitLimit.MAX).build();
    return client.build().send(request, HttpResponse.BodyHandlers.ofString()).statusCode();
  }

  @Test
  void onePortServesBothAndChecksTheHostOnlyWithoutTls() throws Exception {
    for (HttpClient.Version version : HttpClient.Version.values()) {
      assertThat(version(named("alice").version(version), "https")).isEqualTo(200);
      assertThat(version(HttpClient.newBuilder().version(version), "http")).isEqualTo(421);
    }
  }

  @Test
  void refusesCertificatesWithOtherCommonNames() throws Exception {
    assertThat(version(named("carol"), "https")).isEqualTo(200);
    assertRefused(named("bob"), url("https") + "/version", "has the common name \"bob\"");
  }

  /** A client may see an alert, a reset or just the end, so only the member can tell the reason. */
  private static void assertRefused(HttpClient.Builder client, String url, String reason) {
    try (LogCapture log = LogCapture.of("io.quorate.net")) {
      assertThatThrownBy(() -> status(client, url)).isInstanceOf(IOException.class);
      await().untilAsserted(() -> assertThat(log.withValues()).anyMatch(it -> it.contains(reason)));
    }
  }

  private static WebSocket webSocket(HttpClient.Builder client, String scheme) throws Exception {
    URI watch = URI.create(scheme + "://" + HERE + ":" + port + "/v3/watch");
    return client
        .build()
        .newWebSocketBuilder()
        .buildAsync(watch, new WebSocket.Listener() {})
        .get(WaitLimit.SECONDS, TimeUnit.SECONDS);
  }

  @Test
  void hostOfAWebSocketIsCheckedOnlyWithoutTls() throws Exception {
    webSocket(named("alice"), "wss").abort();
    assertThatThrownBy(() -> webSocket(HttpClient.newBuilder(), "ws"))
        .hasCauseInstanceOf(WebSocketHandshakeException.class);
  }

  @Test
  void peersNeedACertificateToo() throws Exception {
    String url = "https://" + HERE + ":" + peerPort + "/version";
    assertThat(status(named("bob").version(HttpClient.Version.HTTP_1_1), url)).isEqualTo(200);
    TlsContext nobody = TlsContext.open(TlsContext.Settings.trustingCa(dir.resolve("ca.pem")));
    HttpClient.Builder client = HttpClient.newBuilder().sslContext(nobody.context(HERE));
    assertRefused(client.version(HttpClient.Version.HTTP_1_1), url, "no certificate was presented");
  }
}
