package io.quorate.tools.backup.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.net.tls.TestAuthority;
import io.quorate.tools.backup.BackupTarget;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * CAs and proxies. Names below {@code localhost} mean loopback, but are not exempt from proxies.
 */
class HttpTransportTest {
  /** {@code user:p@ss} in Base64. */
  private static final String LOGIN = "Basic dXNlcjpwQHNz";

  @TempDir Path home;
  private final TestAuthority authority = new TestAuthority("private");

  @AutoClose("shutdownNow")
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private BucketStandIn withTls(String host) throws Exception {
    KeyPair keys = TestAuthority.keyPair("EC");
    authority.issue(home, TestAuthority.Subject.of("s3", host), keys);
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    try (InputStream in = Files.newInputStream(home.resolve("cert.pem"))) {
      Certificate own = CertificateFactory.getInstance("X.509").generateCertificate(in);
      store.setKeyEntry("own", keys.getPrivate(), new char[0], new Certificate[] {own});
    }
    KeyManagerFactory managers = KeyManagerFactory.getInstance("SunX509");
    managers.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(managers.getKeyManagers(), null, null);
    return BucketStandIn.withTls(context);
  }

  @Test
  void trustsAPrivateCaOnlyIfToldAndDoesNotRetryWithout() throws Exception {
    try (BucketStandIn bucket = withTls("127.0.0.1")) {
      TestOptions options = new TestOptions(bucket.url(), home).withKey();
      String refusal = "cannot be listed: the certificate of the server is not trusted";
      assertThatThrownBy(options.open()::names).hasMessageContaining(refusal);
      options.with("AWS_CA_BUNDLE", authority.writeTo(home.resolve("ca.pem")));
      options.open().write("a", out -> out.write(1));
      assertThat(bucket.objects.get("p/a")).containsExactly(1);
      options.caFile = new TestAuthority("other").writeTo(home.resolve("other.pem")).toString();
      assertThatThrownBy(options.open()::names).hasMessageContaining(refusal);
      options.caFile = Files.writeString(home.resolve("empty.pem"), "").toString();
      assertThatThrownBy(options::open).hasMessageStartingWith("cannot read the CAs in ");
    }
  }

  @Test
  void followsARenewedCaAndKeepsTheLastValidOne() throws Exception {
    try (BucketStandIn bucket = withTls("127.0.0.1")) {
      TestOptions options = new TestOptions(bucket.url(), home).withKey();
      Path file = new TestAuthority("former").writeTo(home.resolve("ca.pem"));
      options.caFile = file.toString();
      try (BackupTarget target = options.open()) {
        authority.writeTo(file);
        target.write("a", out -> out.write(1));
        Files.writeString(file, "");
        assertThat(target.names()).containsExactly("a");
      }
    }
  }

  @Test
  void refusesTheCertificateOfAnotherHost() throws Exception {
    try (BucketStandIn bucket = withTls("other.localhost")) {
      TestOptions options = new TestOptions(bucket.url(), home).withKey();
      options.caFile = authority.writeTo(home.resolve("ca.pem")).toString();
      assertThatThrownBy(options.open()::names).hasMessageContaining("subject alternative name");
      assertThat(bucket.requests).isEmpty();
    }
  }

  @Test
  void sendsBothStylesOfAddressThroughAProxy() throws Exception {
    try (BucketStandIn proxy = new BucketStandIn()) {
      String server = "s3.localhost:" + proxy.port();
      TestOptions options = new TestOptions("http://" + server, home).withKey();
      options.with("HTTP_PROXY", "http://user:p%40ss@127.0.0.1:" + proxy.port());
      options.open().write("a", out -> out.write(1));
      assertThat(proxy.last().header("Host") + proxy.last().path())
          .isEqualTo(server + "/backups/p/a");
      assertThat(proxy.last().header("Proxy-Authorization")).isEqualTo(LOGIN);
      options.addressing = "virtual";
      options.open().write("a", out -> out.write(1));
      assertThat(proxy.last().header("Host") + proxy.last().path())
          .isEqualTo("backups." + server + "/p/a");
    }
  }

  @Test
  void onlyTheProxyOfATunnelGetsItsPassword() throws Exception {
    try (BucketStandIn bucket = withTls("s3.localhost");
        ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      String server = "s3.localhost:" + bucket.port();
      CompletableFuture<String> head = new CompletableFuture<>();
      threads.submit(() -> tunnel(proxy, bucket.port(), head));
      TestOptions options = new TestOptions("https://" + server, home).withKey();
      options.with("HTTPS_PROXY", "http://user:p%40ss@127.0.0.1:" + proxy.getLocalPort());
      options.caFile = authority.writeTo(home.resolve("ca.pem")).toString();
      assertThat(options.open().names()).isEmpty();
      assertThat(head.getNow("")).startsWith("CONNECT " + server + " ").contains(LOGIN);
      assertThat(bucket.last().header("Proxy-Authorization")).isNull();
    }
  }

  /** Answers one CONNECT, and connects it to a port of loopback. */
  private long tunnel(ServerSocket proxy, int port, CompletableFuture<String> head)
      throws IOException {
    try (Socket client = proxy.accept();
        Socket server = new Socket("127.0.0.1", port)) {
      String text = "";
      while (!text.endsWith("\r\n\r\n")) {
        text += (char) client.getInputStream().readNBytes(1)[0];
      }
      head.complete(text);
      client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.UTF_8));
      threads.submit(() -> client.getInputStream().transferTo(server.getOutputStream()));
      return server.getInputStream().transferTo(client.getOutputStream());
    }
  }
}
