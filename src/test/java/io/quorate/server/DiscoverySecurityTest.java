package io.quorate.server;

import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.datadir.DataDir;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.server.config.ServerConfig;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Founders find each other in a registry that asks for a certificate and for a password. */
class DiscoverySecurityTest {
  private static final String HERE = "127.0.0.1";
  private static final TestAuthority AUTHORITY = new TestAuthority("ours");

  /** The first byte of a connection with TLS (RFC 8446, section 5.1). */
  private static final int HANDSHAKE = 22;

  @TempDir static Path issued;
  private static Path trusted;
  private static TlsContext.KeyFiles shown;
  private static int port;
  private static EmbeddedMember registry;

  @TempDir Path dir;
  private final CompletableFuture<Void> stop = new CompletableFuture<>();

  @BeforeAll
  static void start() throws Exception {
    trusted = AUTHORITY.writeTo(issued.resolve("ca.pem"));
    shown = AUTHORITY.issue(issued.resolve("founder"), "founder");
    TlsContext.KeyFiles own = AUTHORITY.issue(issued.resolve("own"), "registry", HERE);
    port = FreePorts.find(1).get(0);
    ServerConfig config =
        EmbeddedMember.config(
            List.of(),
            List.of(
                "--listen-client-urls=https://127.0.0.1:" + port,
                "--advertise-client-urls=https://127.0.0.1:" + port,
                "--listen-peer-urls=http://127.0.0.1:0",
                "--cert-file=" + own.certificate(),
                "--key-file=" + own.key(),
                "--trusted-ca-file=" + trusted,
                "--bcrypt-cost=4"),
            issued);
    registry = EmbeddedMember.start(config, DataDir.open(config.dataDir()), false);
    get(registry.ready());
    try (Client client =
        Client.at("https://127.0.0.1:" + port)
            .withoutMemberSync()
            .caCertificate(trusted)
            .clientCertificate(shown.certificate(), shown.key())
            .open()) {
      get(client.put("/_etcd/registry/t/_config/size", "1"));
      get(client.auth().addUser("root", "secret"));
      get(client.auth().grantRole("root", "root"));
      get(client.auth().enable());
    }
  }

  @AfterAll
  static void stop() {
    get(registry.kill());
  }

  @AfterEach
  void endSearch() {
    stop.complete(null);
  }

  private CompletableFuture<DataDir.Owner> join(int at, String... flags) throws Exception {
    List<String> all = new ArrayList<>(List.of(flags));
    all.add("--discovery-token=t");
    all.add("--discovery-endpoints=127.0.0.1:" + at);
    return TestFounder.join(EmbeddedMember.config(List.of(), all, dir), stop);
  }

  @Test
  void founderShowsItsCertificateAndItsPassword() throws Exception {
    CompletableFuture<DataDir.Owner> found =
        join(
            port,
            "--discovery-cacert=" + trusted,
            "--discovery-cert=" + shown.certificate(),
            "--discovery-key=" + shown.key(),
            "--discovery-user=root",
            "--discovery-password=secret");
    assertThat(get(found).initialMembers()).hasSize(1);
  }

  @Test
  void founderTrustsEveryCertificateIfToldTo() throws Exception {
    CompletableFuture<DataDir.Owner> found =
        join(
            port,
            "--discovery-insecure-skip-tls-verify",
            "--discovery-cert=" + shown.certificate(),
            "--discovery-key=" + shown.key(),
            "--discovery-user=root:secret");
    assertThat(get(found).initialMembers()).hasSize(1);
  }

  @Test
  void endpointWithoutASchemeMeansTlsIfToldTo() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      server.setSoTimeout((int) WaitLimit.MAX.toMillis());
      join(server.getLocalPort(), "--discovery-insecure-transport=false");
      try (Socket founder = server.accept()) {
        assertThat(founder.getInputStream().read()).isEqualTo(HANDSHAKE);
      }
    }
  }
}
