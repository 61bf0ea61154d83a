package io.quorate.net.x509;

import static io.quorate.net.x509.TestCertificate.ca;
import static io.quorate.net.x509.TestCertificate.leaf;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.client.wire.ClientTls;
import io.quorate.client.wire.TlsFiles;
import io.quorate.net.tls.TestAuthority;
import io.quorate.net.tls.TestHandshake;
import io.quorate.net.tls.TlsContext;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.DERBMPString;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@link ChainTable} does not show: reasons, limits, and the handshake around a chain. */
@Tag("slow")
class VerifierTest {
  private static final String HERE = "127.0.0.1";

  @TempDir Path dir;
  private final TestCertificate root = ca();
  private final AtomicInteger lookups = new AtomicInteger();

  private static Verifier trusting(List<TestCertificate> cas) throws Exception {
    TrustedCas trusted = TrustedCas.parse(TestChain.pem(cas));
    return new Verifier(Optional.of(trusted), Verifier.Revocations.NONE, List.of(), List.of());
  }

  private static List<X509Certificate> shown(List<TestCertificate> chain) throws Exception {
    return Pem.certificates(TestChain.pem(chain));
  }

  private TlsContext.KeyFiles write(String folder, TestCertificate leaf) throws Exception {
    return TestChain.of(folder, List.of(), List.of(leaf)).write(dir.resolve(folder));
  }

  private Path trust(String file, List<TestCertificate> cas) throws Exception {
    return Files.writeString(dir.resolve(file), TestChain.pem(cas));
  }

  private TlsContext member(List<TestCertificate> cas) throws Exception {
    return TlsContext.open(
        TestAuthority.mutual(write("member", leaf().by(root)), trust("ca.pem", cas)));
  }

  /** The subject that {@code member} admits in a handshake with {@code client}. */
  private static String admitted(SSLContext client, String protocol, TlsContext member)
      throws SSLException {
    SSLEngine engine = client.createSSLEngine(HERE, 1);
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(new String[] {protocol});
    return TestHandshake.serverSession(engine, member.serverEngine()).getPeerPrincipal().getName();
  }

  /** A client of the JDK, which chooses among its certificates and resumes sessions. */
  private SSLContext jdkClient(TestCertificate... leaves) throws Exception {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    for (TestCertificate leaf : leaves) {
      Certificate[] chain = {leaf.x509()};
      store.setKeyEntry("key" + store.size(), leaf.keys().getPrivate(), new char[0], chain);
    }
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    TrustManager[] trust = {new VerifyingTrustManager(trusting(List.of(root)), HERE)};
    context.init(keys.getKeyManagers(), trust, null);
    return context;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "expired root | CA expired at .*Z",
        "root for servers | CA lacks the extended key usage clientAuth",
        "root with CA:false | CA is not a CA according to its basic constraints",
        "root without keyCertSign | CA lacks the key usage keyCertSign",
        "path length 0 of the root, exceeded | CA allows at most 0 intermediate CAs",
        "unknown critical extension of the root | CA has the unhandled critical extension 2.999.1",
        "DNS name excluded | CA has name constraints that do not allow the DNS name \"m.a.test\"",
        "root with RSA 768 | CA has a key that is not RSA of at least 1024 bits, ECDSA or Ed25519",
        "SHA1 with RSA | LEAF is signed with the insecure algorithm SHA1withRSA",
        "required policy, missing | its policy constraints are not met: .*"
      })
  void aRefusalNamesTheCertificateThatIsAtFault(String row, String reason) {
    TestChain chain =
        ChainTable.ROWS.stream().filter(each -> each.name().equals(row)).findAny().orElseThrow();
    String leaf = "certificate of \"CN=leaf \\\\d+\"";
    assertThatThrownBy(() -> trusting(chain.trusted()).verifyClient(shown(chain.shown())))
        .hasMessageMatching(
            ("LEAF has no valid chain: " + reason.replaceFirst("^CA", leaf.replace("leaf", "ca")))
                .replaceAll("LEAF", leaf));
  }

  /** Nine CAs of one name and key, which differ in their other names, make 9! paths. */
  @Test
  void theSearchForAChainIsBounded() throws Exception {
    TestCertificate other = ca();
    List<TestCertificate> chain = new ArrayList<>(List.of(leaf().by(other)));
    for (int i = 0; i < 9; i++) {
      chain.add(ca().sameAs(other).names("DNS:" + i + ".test"));
    }
    assertThatThrownBy(() -> trusting(List.of(root)).verifyClient(shown(chain)))
        .hasMessageEndingWith("has no valid chain within 100 signatures");
  }

  @Test
  void namesAreComparedWithConstraintsOnlyInATrustedChain() {
    TestCertificate stranger = ca().excluding("DNS:localhost");
    List<TestCertificate> chain = List.of(leaf().by(stranger), stranger);
    assertThatThrownBy(() -> trusting(List.of(root)).verifyClient(shown(chain)))
        .hasMessageEndingWith("is signed by an unknown authority");
  }

  @Test
  void theCommonNameIsTheLastOneInAnyEncoding() throws Exception {
    AttributeTypeAndValue[] last = {
      new AttributeTypeAndValue(BCStyle.O, new DERUTF8String("o")),
      new AttributeTypeAndValue(BCStyle.CN, new DERBMPString("zo\u00eb"))
    };
    X500Name subject =
        new X500NameBuilder().addRDN(BCStyle.CN, "root").addMultiValuedRDN(last).build();
    assertThat(CertificateNames.commonName(leaf().subject(subject).x509())).isEqualTo("zo\u00eb");
  }

  /** DER would sort the set, so the signed bytes are changed afterwards. */
  @Test
  void theCommonNamesOfOneSetCountInTheirSignedOrder() throws Exception {
    AttributeTypeAndValue[] both = {
      new AttributeTypeAndValue(BCStyle.CN, new DERUTF8String("name-1")),
      new AttributeTypeAndValue(BCStyle.CN, new DERUTF8String("name-2"))
    };
    X500Name subject = new X500NameBuilder().addMultiValuedRDN(both).build();
    byte[] sorted = leaf().by(root).subject(subject).encoded();
    byte[] unsorted =
        new String(sorted, ISO_8859_1).replace("name-1", "name-3").getBytes(ISO_8859_1);
    assertThat(CertificateNames.commonName(Pem.certificate(unsorted))).isEqualTo("name-2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1a04726f6f74", "0404726f6f74", "0c02c328", "1301e9", "1e02d800"})
  void aCommonNameThatIsNoStringOfGoIsRefused(String hex) throws Exception {
    ASN1Primitive name = ASN1Primitive.fromByteArray(HexFormat.of().parseHex(hex));
    TestCertificate odd =
        leaf().by(root).subject(new X500NameBuilder().addRDN(BCStyle.CN, name).build());
    assertThatThrownBy(() -> trusting(List.of(root)).verifyClient(List.of(odd.x509())))
        .hasMessageContaining("is malformed: the common name");
  }

  @Test
  void aCommonNameIsReadFromACertificateWithoutAVersion() throws Exception {
    TestCertificate old = leaf().by(root).subject(new X500Name("CN=old")).version1();
    assertThat(CertificateNames.commonName(old.x509())).isEqualTo("old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void aClientWithSeveralCertificatesLearnsWhichToShow(String protocol) throws Exception {
    List<TestCertificate> cas = List.of(ca(), ca());
    TestCertificate[] leaves = {leaf().by(cas.get(0)), leaf().by(cas.get(1))};
    for (int i = 0; i < leaves.length; i++) {
      assertThat(admitted(jdkClient(leaves), protocol, member(List.of(cas.get(i)))))
          .isEqualTo(leaves[i].subject().toString());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void casWhoseNamesDoNotFitIntoTheHandshakeAreNotNamed(String protocol) throws Exception {
    TestCertificate client = leaf().by(root);
    for (int bytes : new int[] {TrustedCas.NAMES_BYTES_MAX - 100, 2 * TrustedCas.NAMES_BYTES_MAX}) {
      TestCertificate verbose = ca().subject(new X500Name("O=" + "o".repeat(bytes)));
      assertThat(admitted(jdkClient(client), protocol, member(List.of(verbose, root))))
          .isEqualTo(client.subject().toString());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void aClientCannotResumeItsSessionAfterItsCaHasExpired(String protocol) throws Exception {
    TlsContext member = member(List.of(root));
    SSLContext client = jdkClient(leaf().by(root));
    admitted(client, protocol, member);
    trust("ca.pem", List.of(ca().sameAs(root).expired()));
    assertThatThrownBy(() -> admitted(client, protocol, member)).hasMessageContaining("expired");
  }

  /** Whether the next handshake of {@code client} needs no certificate from it. */
  private boolean resumes(SSLContext client, String protocol, SSLContext server)
      throws SSLException {
    SSLEngine dialling = client.createSSLEngine(HERE, 1);
    dialling.setUseClientMode(true);
    dialling.setEnabledProtocols(new String[] {protocol});
    SSLEngine accepting = server.createSSLEngine();
    accepting.setUseClientMode(false);
    accepting.setNeedClientAuth(true);
    int before = lookups.get();
    assertThat(TestHandshake.serverSession(dialling, accepting).getPeerCertificates()).isNotEmpty();
    return lookups.get() == before;
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void aSessionIsResumedUntilAFileChangesOrACertificateExpires(String protocol) throws Exception {
    TlsContext.KeyFiles files = write("member", leaf().by(root));
    Identity own = Identity.open(files.certificate(), files.key(), (_, _) -> {}).get();
    AtomicInteger listVersion = new AtomicInteger();
    Verifier.Revocations list =
        new Verifier.Revocations() {
          @Override
          public boolean contains(BigInteger serial) {
            lookups.incrementAndGet();
            return false;
          }

          @Override
          public Object content() {
            return listVersion.get();
          }
        };
    Verifier verifier = new Verifier(trusting(List.of(root)).cas(), list, List.of(), List.of());
    TestCertificate shown = leaf().by(root);
    SSLContext client = jdkClient(shown);
    ServerContext server = new ServerContext();
    Instant now = Instant.now();

    assertThat(resumes(client, protocol, server.of(verifier, own, now))).isFalse();
    assertThat(resumes(client, protocol, server.of(verifier, own, now))).isTrue();
    listVersion.incrementAndGet();
    assertThat(resumes(client, protocol, server.of(verifier, own, now))).isFalse();
    assertThat(resumes(client, protocol, server.of(verifier, own, now))).isTrue();
    Instant expired = shown.x509().getNotAfter().toInstant().plusSeconds(1);
    assertThat(resumes(client, protocol, server.of(verifier, own, expired))).isFalse();
  }

  @Test
  void ourClientReadsItsFilesForEachConnection() throws Exception {
    TlsContext member = member(List.of(root));
    TlsContext.KeyFiles files = write("client", leaf().by(root));
    ClientTls client =
        new ClientTls(
            new TlsFiles(
                    Optional.of(trust("client-ca.pem", List.of(root))),
                    Optional.of(new TlsFiles.Identity(files.certificate(), files.key())),
                    Optional.empty(),
                    true)
                .settings());
    admitted(client.context(HERE), "TLSv1.3", member);
    TestCertificate renewed = leaf().by(root);
    write("client", renewed);
    String subject = renewed.subject().toString();
    assertThat(admitted(client.context(HERE), "TLSv1.3", member)).isEqualTo(subject);
    Files.delete(files.key());
    assertThat(admitted(client.context(HERE), "TLSv1.3", member)).isEqualTo(subject);
    trust("client-ca.pem", List.of(ca()));
    assertThatThrownBy(() -> admitted(client.context(HERE), "TLSv1.3", member))
        .hasMessageContaining("unknown authority");
  }
}
