package io.quorate.net.x509;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TestHandshake;
import io.quorate.net.tls.TlsContext;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class HandshakeSignaturesTest {
  private static final String HOST = "127.0.0.1";
  private static final String WEAK = "(MD5|SHA1|SHA224)with.*";

  private TlsContext tls;

  @BeforeEach
  void open(@TempDir Path folder) throws Exception {
    TestAuthority authority = new TestAuthority("authority");
    TlsContext.KeyFiles own = authority.issue(folder, "member", HOST);
    tls = TlsContext.open(TestAuthority.mutual(own, authority.writeTo(folder.resolve("ca.pem"))));
  }

  /** The signatures that {@code engine} accepts in TLS 1.2. */
  private List<String> acceptedBy(SSLEngine engine) throws Exception {
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(new String[] {"TLSv1.2"});
    TestHandshake.serverSession(engine, tls.serverEngine());
    return List.of(
        ((ExtendedSSLSession) engine.getSession()).getLocalSupportedSignatureAlgorithms());
  }

  @Test
  void memberAcceptsNoWeakHash() throws Exception {
    assertThat(acceptedBy(tls.clientEngine(HOST, 1)))
        .contains("SHA256withECDSA")
        .noneMatch(name -> name.matches(WEAK));
  }

  /** Once this fails, the constraints are needless. */
  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "the JDK has no SHA-224 in TLS there")
  void jdkAloneAcceptsSha224() throws Exception {
    assertThat(acceptedBy(tls.context(HOST).createSSLEngine(HOST, 1))).contains("SHA224withECDSA");
  }
}
