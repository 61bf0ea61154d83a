package io.quorate.server.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.core.auth.AuthInfo;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TestHandshake;
import io.quorate.net.tls.TlsContext;
import java.nio.file.Path;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Common names of real handshakes. */
class CertificateLoginTest {
  private static final String HOST = "127.0.0.1";

  @TempDir Path dir;

  private final TestAuthority authority = new TestAuthority("authority");

  @Test
  void certificateNamesTheUser() throws Exception {
    TlsContext.KeyFiles server = authority.issue(dir.resolve("server"), "server", HOST);
    TlsContext.KeyFiles alice = authority.issue(dir.resolve("alice"), "alice");
    Path trusted = authority.writeTo(dir.resolve("ca.crt"));
    SSLSession session =
        TestHandshake.serverSession(
            TlsContext.open(TestAuthority.mutual(alice, trusted)),
            TlsContext.open(TestAuthority.mutual(server, trusted)));
    assertThat(CertificateLogin.of(session, 7)).isEqualTo(new AuthInfo("alice", 7));
    assertThat(CertificateLogin.of(session, 8)).isEqualTo(new AuthInfo("alice", 8));
  }

  @Test
  void clientWithoutCertificateIsNobody() throws Exception {
    TlsContext.KeyFiles server = authority.issue(dir.resolve("server"), "server", HOST);
    Path trusted = authority.writeTo(dir.resolve("ca.crt"));
    SSLSession session =
        TestHandshake.serverSession(
            TlsContext.open(TlsContext.Settings.trustingCa(trusted)),
            TlsContext.open(TlsContext.Settings.selfSigned(server, TlsContext.Protocol.DEFAULT)));
    assertThat(CertificateLogin.of(session, 7)).isNull();
  }
}
