package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a cluster with mutual TLS between members. */
@Tag("slow")
class PeerTlsClusterTest extends SocketCluster {
  private static final String HERE = "127.0.0.1";

  private TestAuthority authority = new TestAuthority("ours");
  private Path trusted = Path.of("");

  @BeforeEach
  void bootstrapThree() throws IOException {
    trusted = authority.writeTo(dir.resolve("ca.pem"));
    bootstrap(3);
  }

  @Override
  String scheme() {
    return "https";
  }

  @Override
  TlsContext tls(long id) throws IOException {
    return TlsContext.open(
        TestAuthority.mutual(authority.issue(dir.resolve("tls" + id), "m" + id, HERE), trusted));
  }

  @Test
  void electsReplicatesAndAddsMembersOverTls() {
    for (Node node : nodes.values()) {
      put(node, "k" + node.memberId(), "v");
    }
    grow(4, false);
    for (Node node : nodes.values()) {
      assertThat(keys(node)).containsExactly("k1=v", "k2=v", "k3=v");
    }
    long old = leader().memberId();
    stop(old);
    put(leader(), "k4", "v");
    assertThat(keys(leader())).hasSize(4);
  }

  @Test
  void replacesTheAuthorityWithoutARestart() throws IOException {
    put(leader(), "a", "v");
    TestAuthority next = new TestAuthority("next");
    Path nextTrusted = next.writeTo(dir.resolve("next.pem"));
    // First all members trust both authorities, then all use the new certificates, and then none
    // trusts the old authority.
    Path both = dir.resolve("both.pem");
    Files.writeString(both, Files.readString(trusted) + Files.readString(nextTrusted));
    Files.copy(both, trusted, StandardCopyOption.REPLACE_EXISTING);
    authority = next;
    for (long id = 1; id <= 3; id++) {
      next.issue(dir.resolve("tls" + id), "m" + id, HERE);
    }
    Files.copy(nextTrusted, trusted, StandardCopyOption.REPLACE_EXISTING);
    long restarted = leader().memberId();
    stop(restarted);
    put(leader(), "b", "v");
    Node back = start(restarted, List.of(), false);
    await(back::hasLeader);
    assertThat(keys(back)).containsExactly("a=v", "b=v");
  }

  @Test
  void requiresACertificateToListTheMembers() throws IOException {
    List<String> urls = members.get(1L).peerUrls();
    assertThat(peers(tls(9)).fetch(urls).orElseThrow().members()).hasSize(3);
    assertThat(peers(TlsContext.none()).fetch(urls)).isEmpty();
  }
}
