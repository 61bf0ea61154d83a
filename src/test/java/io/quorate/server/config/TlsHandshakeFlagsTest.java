package io.quorate.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.net.peer.LogCapture;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TestHandshake;
import io.quorate.net.tls.TlsContext;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Flags decide with whom a member shakes hands, for clients and for peers. */
class TlsHandshakeFlagsTest {
  private static final String HERE = "127.0.0.1";
  private static final TestAuthority AUTHORITY = new TestAuthority("ours");

  @TempDir static Path issued;
  private static Path trusted;
  private static TlsContext.KeyFiles member;

  @TempDir Path dir;

  @BeforeAll
  static void issue() throws Exception {
    trusted = AUTHORITY.writeTo(issued.resolve("ca.pem"));
    member = AUTHORITY.issue(issued.resolve("member"), "member", HERE);
  }

  /** The TLS of a member for peers, if a flag begins with {@code --peer}, else for clients. */
  private TlsContext open(List<String> flags) throws ConfigException {
    ServerConfig config =
        new ConfigResolver(CommandLine.parse(flags).values(), false, dir).resolve();
    return flags.get(0).startsWith("--peer")
        ? TlsFlags.openPeers(config)
        : TlsFlags.openClients(config);
  }

  /** A member with a certificate, and with {@code flag}. */
  private TlsContext accepting(String flag, String... more) throws ConfigException {
    String side = flag.startsWith("--peer") ? "--peer-" : "--";
    List<String> flags = new ArrayList<>(List.of(flag));
    flags.add(side + "cert-file=" + member.certificate());
    flags.add(side + "key-file=" + member.key());
    flags.addAll(List.of(more));
    return open(flags);
  }

  private TlsContext trusting(String flag) throws ConfigException {
    String side = flag.startsWith("--peer") ? "--peer-" : "--";
    return accepting(flag, side + "trusted-ca-file=" + trusted);
  }

  private static TlsContext showing(TlsContext.KeyFiles own) throws Exception {
    return TlsContext.open(TestAuthority.mutual(own, trusted));
  }

  private static TlsContext.KeyFiles issue(String commonName, String... hosts) throws Exception {
    return AUTHORITY.issue(issued.resolve(commonName), commonName, hosts);
  }

  private static SSLSession accepted(TlsContext.KeyFiles client, TlsContext by) throws Exception {
    return TestHandshake.serverSession(showing(client), by);
  }

  private static void assertRefused(TlsContext client, TlsContext by, String why) {
    assertThatThrownBy(() -> TestHandshake.serverSession(client, by))
        .isInstanceOf(SSLException.class)
        .hasMessageContaining(why);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--trusted-ca-file=", "--peer-trusted-ca-file="})
  void certificateOfAnotherAuthorityIsRefused(String flag) throws Exception {
    TlsContext strict = accepting(flag + trusted);
    accepted(issue("ours"), strict);
    TlsContext.KeyFiles foreign = new TestAuthority("other").issue(dir, "foreign");
    assertRefused(showing(foreign), strict, "signed by an unknown authority");
    assertRefused(nobody(), strict, "Empty client certificate chain");
  }

  private static TlsContext nobody() throws Exception {
    return TlsContext.open(TlsContext.Settings.trustingCa(trusted));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--client-cert-auth", "--peer-client-cert-auth"})
  void clientWithoutACertificateIsRefused(String flag) throws Exception {
    assertRefused(nobody(), accepting(flag), "Empty client certificate chain");
    TestHandshake.serverSession(nobody(), accepting(flag + "=false"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--client-crl-file=", "--peer-crl-file="})
  void revokedCertificateIsRefused(String flag) throws Exception {
    TlsContext.KeyFiles revoked = issue("revoked");
    Path list = AUTHORITY.revoke(dir.resolve("list.crl"), revoked);
    TlsContext strict = trusting(flag + list);
    accepted(issue("good"), strict);
    assertRefused(showing(revoked), strict, "revoked");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--client-cert-allowed-cn=", "--peer-cert-allowed-cn="})
  void certificateWithAnotherCommonNameIsRefused(String flag) throws Exception {
    TlsContext strict = trusting(flag + "alice,carol");
    accepted(issue("carol"), strict);
    assertRefused(showing(issue("bob")), strict, "certificate has the common name \"bob\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--client-cert-allowed-hostname=", "--peer-cert-allowed-hostname="})
  void certificateForAnotherHostIsRefused(String flag) throws Exception {
    TlsContext strict = trusting(flag + "a.test,b.test");
    accepted(issue("b", "b.test"), strict);
    assertRefused(showing(issue("c", "c.test")), strict, "not valid for any of the allowed hosts");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--client-cert-allowed-cn=",
        "--peer-cert-allowed-cn=",
        "--client-cert-allowed-hostname=",
        "--peer-cert-allowed-hostname="
      })
  void emptyAllowedNameRefusesEveryNameWithAWarning(String flag) throws Exception {
    try (LogCapture log = LogCapture.of(TlsFlags.class.getName())) {
      assertRefused(showing(issue("b", "b.test")), trusting(flag), "allowed");
      assertThat(log.lines()).filteredOn(line -> line.contains("name is empty")).hasSize(1);
    }
  }

  @Test
  void emptyVariableOfAllowedNamesIsNotSet() throws Exception {
    FlagValues values = new FlagValues();
    Environment.apply(
        Map.of("ETCD_PEER_CERT_ALLOWED_CN", "", "ETCD_PEER_CERT_ALLOWED_HOSTNAME", "a,"),
        values,
        new Findings());
    assertThat(values.list(Flag.PEER_CERT_ALLOWED_CN)).isEmpty();
    assertThat(values.list(Flag.PEER_CERT_ALLOWED_HOSTNAME)).containsExactly("a", "");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--trusted-ca-file=", "--peer-trusted-ca-file="})
  void defaultsOfTls12AreThoseOfGo(String flag) throws Exception {
    TlsContext old = accepting(flag + trusted, "--tls-max-version=TLS1.2");
    assertThat(old.serverEngine().getEnabledCipherSuites())
        .hasSize(13)
        .noneMatch(suite -> suite.matches("TLS_(RSA|DHE)_.*|.*_CBC_SHA\\d+"));
    ExtendedSSLSession session = (ExtendedSSLSession) accepted(issue("ours"), old);
    for (String[] offered :
        List.of(
            session.getLocalSupportedSignatureAlgorithms(),
            session.getPeerSupportedSignatureAlgorithms())) {
      assertThat(offered).contains("SHA256withECDSA").noneMatch(name -> name.startsWith("SHA1"));
    }
  }

  @Test
  void memberShowsAnotherCertificateWhereItDials() throws Exception {
    TlsContext.KeyFiles dialling = issue("dialling");
    TlsContext peer =
        accepting(
            "--peer-trusted-ca-file=" + trusted,
            "--peer-client-cert-file=" + dialling.certificate(),
            "--peer-client-key-file=" + dialling.key());
    SSLSession session = TestHandshake.serverSession(peer, showing(member));
    assertThat(session.getPeerPrincipal().getName()).isEqualTo("CN=dialling");
  }

  /** Only etcd's gateway uses it, which is a client of the member there. */
  @Test
  void certificateOfTheGatewayMustExist() {
    assertThatThrownBy(() ->
            accepting(
                "--client-cert-file=c",
                "--client-key-file=k",
                "--listen-metrics-urls=https://127.0.0.1:1"))
        .hasMessage("open " + dir.resolve("c") + ": no such file or directory");
  }

  @Test
  void versionAndCipherSuiteAreLimited() throws Exception {
    // Not the suite that the member prefers by default.
    String suite = "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256";
    TlsContext old = accepting("--tls-max-version=TLS1.2", "--cipher-suites=" + suite);
    SSLSession session = TestHandshake.serverSession(nobody(), old);
    assertThat(session.getProtocol()).isEqualTo("TLSv1.2");
    assertThat(session.getCipherSuite()).isEqualTo(suite);
    TlsContext.Settings any = TlsContext.Settings.trustingCa(trusted);
    TlsContext older =
        TlsContext.open(
            new TlsContext.Settings(
                Optional.empty(),
                Optional.empty(),
                any.trust(),
                new TlsContext.Protocol(List.of("TLSv1.2"), List.of(), List.of())));
    assertRefused(older, accepting("--tls-min-version=TLS1.3"), "TLSv1.2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--auto-tls", "--peer-auto-tls"})
  void memberSignsACertificateForAsLongAsToldTo(String flag) throws Exception {
    TlsContext own = open(List.of(flag, "--self-signed-cert-validity=3"));
    assertThat(own.canListen()).isTrue();
    Path file =
        dir.resolve("default.quorate/fixtures")
            .resolve(flag.equals("--auto-tls") ? "client" : "peer")
            .resolve("cert.pem");
    try (InputStream in = Files.newInputStream(file)) {
      X509Certificate made =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      assertThat(Duration.between(made.getNotBefore().toInstant(), made.getNotAfter().toInstant()))
          .isEqualTo(Duration.ofDays(3 * 365));
    }
  }

  @Test
  void filesForClientsNeedNotExistWithoutAUrlThatUsesThem() throws Exception {
    assertThat(open(List.of("--cert-file=c", "--key-file=k")).canListen()).isFalse();
  }
}
