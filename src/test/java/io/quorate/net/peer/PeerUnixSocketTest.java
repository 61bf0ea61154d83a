package io.quorate.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.core.raft.Message;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TlsContext;
import java.net.UnixDomainSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members on one machine that reach each other by paths. */
class PeerUnixSocketTest extends PeerFixture {
  @TempDir Path dir;

  private TestPeer member(long id, TlsContext tls) {
    List<PeerTransport.Endpoint> listen =
        List.of(
            new PeerTransport.Endpoint(
                UnixDomainSocketAddress.of(dir.resolve("m" + id)), tls.canListen()));
    return new TestPeer(
        system, new PeerTransport.Settings(TestPeer.CLUSTER, id, listen, TestPeer.PATIENT, tls));
  }

  @ParameterizedTest
  @ValueSource(strings = {"unix", "unixs"})
  void exchangeMessagesAndSeeTheEndOfAProcess(String scheme) throws Exception {
    TlsContext tls = TlsContext.none();
    if (scheme.equals("unixs")) {
      TestAuthority authority = new TestAuthority("ours");
      Path trusted = authority.writeTo(dir.resolve("ca.pem"));
      tls =
          TlsContext.open(
              TestAuthority.mutual(authority.issue(dir, "member", "localhost"), trusted));
    }
    try (TestPeer a = member(1, tls)) {
      try (TestPeer b = member(2, tls)) {
        a.links.connect(2, List.of(scheme + "://" + dir.resolve("m2")));
        a.awaitUp(2);
        Message message = new Message.Heartbeat(1, 2, 1, 2, 3);
        a.links.send(message);
        await().until(() -> b.messages.contains(message));
      }
      await().until(() -> a.events.contains("down 2 refused"));
    }
  }

  @Test
  void urlsKeepTheirText() {
    for (String url : List.of("unix:///a/b", "unixs://localhost:2380", "unix:/a", "http://h:1")) {
      assertThat(PeerUrl.of(url)).hasToString(url);
    }
    assertThat(PeerUrl.validText("unix://")).isEmpty();
  }
}
