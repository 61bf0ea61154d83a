package io.quorate.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.net.x509.CertificateNames;
import io.quorate.net.x509.Pem;
import io.quorate.testkit.Folders;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.cert.CertPath;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SelfSignedCertificateTest {
  @TempDir Path dir;

  private static X509Certificate certificate(Instant begin, Instant end, String... hosts)
      throws Exception {
    KeyPair pair = SelfSignedCertificate.newKeyPair();
    byte[] der = SelfSignedCertificate.encode(pair, List.of(hosts), begin, end);
    X509Certificate certificate = Pem.certificates(Pem.encode("CERTIFICATE", der)).get(0);
    certificate.verify(pair.getPublic());
    return certificate;
  }

  @Test
  void bouncyCastleIsLoadedFromTheDirectoryThatTheLauncherNames() throws Exception {
    Instant now = Instant.now();
    System.setProperty("quorate.signed.jars", dir.toString());
    try {
      assertThatThrownBy(() -> certificate(now, now, "a")).hasMessageContaining("bouncycastle");
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
        if (entry.contains("bouncycastle")) {
          Files.copy(Path.of(entry), dir.resolve(Path.of(entry).getFileName()));
        }
      }
      assertThat(CertificateNames.of(certificate(now, now, "::1")).isFor("::1")).isTrue();
    } finally {
      System.clearProperty("quorate.signed.jars");
    }
  }

  /** The longer validity ends after 2050, which needs GeneralizedTime. */
  @ParameterizedTest
  @ValueSource(longs = {1, 100})
  void jdkValidatesTheCertificate(long years) throws Exception {
    Instant begin = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    Instant end = begin.plus(Duration.ofDays(365 * years));
    X509Certificate made = certificate(begin, end, "127.0.0.1", "::1", "some.host");
    assertThat(made.getNotBefore()).isEqualTo(Date.from(begin));
    assertThat(made.getNotAfter()).isEqualTo(Date.from(end));
    assertThat(made.getSubjectX500Principal().getName()).isEqualTo("O=quorate");
    assertThat(made.getBasicConstraints()).isGreaterThan(0);
    assertThat(made.getExtendedKeyUsage()).hasSize(2);
    assertThat(made.getKeyUsage()).startsWith(true, false, false, false, false, true);
    for (String host : List.of("127.0.0.1", "::1", "some.host")) {
      assertThat(CertificateNames.of(made).isFor(host)).as(host).isTrue();
    }
    PKIXParameters parameters = new PKIXParameters(Set.of(new TrustAnchor(made, null)));
    parameters.setRevocationEnabled(false);
    CertPath path = CertificateFactory.getInstance("X.509").generateCertPath(List.of(made));
    CertPathValidator.getInstance("PKIX").validate(path, parameters);
  }

  /** Go 1.27 refuses a certificate that has an IPv4 address in the form of IPv6. */
  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.1", "::ffff:10.0.0.1", "::ffff:a00:1", "[::ffff:10.0.0.1]"})
  void writesAnIpv4AddressInFourBytes(String host) throws Exception {
    byte[] names = certificate(Instant.EPOCH, Instant.now(), host).getExtensionValue("2.5.29.17");
    assertThat(HexFormat.of().formatHex(names)).isEqualTo("0408" + "3006" + "8704" + "0a000001");
  }

  @Test
  void createsItOnceWithAPrivateKeyFile() throws Exception {
    Path fixtures = dir.resolve("fixtures/peer");
    TlsContext.KeyFiles files =
        SelfSignedCertificate.loadOrCreate(fixtures, List.of("127.0.0.1"), 1);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(files.key())))
        .isEqualTo("rw-------");
    String certificate = Files.readString(files.certificate());
    assertThat(SelfSignedCertificate.loadOrCreate(fixtures, List.of("other"), 1)).isEqualTo(files);
    assertThat(Files.readString(files.certificate())).isEqualTo(certificate);
    // A crash between writing the two files leaves only the key.
    Files.delete(files.certificate());
    SelfSignedCertificate.loadOrCreate(fixtures, List.of("other"), 1);
    assertThat(
            TlsContext.open(TlsContext.Settings.selfSigned(files, TlsContext.Protocol.DEFAULT))
                .canListen())
        .isTrue();
    assertThat(Folders.list(fixtures)).hasSize(2);
  }

  @Test
  void matchesHostsAsGoDoes() throws Exception {
    Instant now = Instant.now();
    X509Certificate made =
        certificate(now, now.plusSeconds(60), "*.x.org", "b.*.com", "Y.org", "10.0.0.1", "fe80::1");
    for (String host : List.of("a.x.org", "A.X.ORG.", "y.org", "10.0.0.1", "fe80:0:0::1")) {
      assertThat(CertificateNames.of(made).isFor(host)).as(host).isTrue();
    }
    for (String host :
        List.of(
            "x.org",
            "a.b.x.org",
            ".x.org",
            "z.y.org",
            "b.c.com",
            "10.0.0.2",
            "::2",
            "quorate",
            "")) {
      assertThat(CertificateNames.of(made).isFor(host)).as(host).isFalse();
    }
  }

  @Test
  void readsEscapedCommonNames() throws Exception {
    Instant now = Instant.now();
    assertThat(CertificateNames.commonName(certificate(now, now.plusSeconds(60)))).isEmpty();
    TestAuthority authority = new TestAuthority("ours");
    byte[] der =
        authority.certificate(
            TestAuthority.Subject.of("a, b=\"c\"+d"), SelfSignedCertificate.newKeyPair());
    assertThat(CertificateNames.commonName(Pem.certificates(Pem.encode("CERTIFICATE", der)).get(0)))
        .isEqualTo("a, b=\"c\"+d");
  }

  @Test
  void membersStillConnectAfterItHasExpired() throws Exception {
    KeyPair pair = SelfSignedCertificate.newKeyPair();
    byte[] der =
        SelfSignedCertificate.encode(
            pair, List.of("127.0.0.1"), Instant.EPOCH, Instant.now().minusSeconds(2));
    Files.writeString(dir.resolve("cert.pem"), Pem.encode("CERTIFICATE", der));
    Files.writeString(
        dir.resolve("key.pem"), Pem.encode("PRIVATE KEY", pair.getPrivate().getEncoded()));
    TlsContext.KeyFiles files = SelfSignedCertificate.loadOrCreate(dir, List.of(), 1);
    TlsContext tls =
        TlsContext.open(TlsContext.Settings.selfSigned(files, TlsContext.Protocol.DEFAULT));
    SSLEngine server = tls.serverEngine();
    server.setNeedClientAuth(true); // as the fleet does
    SSLSession session = TestHandshake.serverSession(tls.clientEngine("127.0.0.1", 1), server);
    assertThat(session.getPeerCertificates()[0].getEncoded()).isEqualTo(der);
  }

  @Test
  void onlyItsOwnerCanReadAnIssuedKey(@TempDir Path keys) throws Exception {
    MutualTls files =
        new CertificateAuthority("ca", Duration.ofDays(1))
            .issueRsa("m", List.of())
            .writeTo(keys, "m");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(files.key())))
        .isEqualTo("rw-------");
  }
}
