package io.quorate.net.x509;

import static io.quorate.net.x509.TestCertificate.ca;
import static io.quorate.net.x509.TestCertificate.leaf;
import static org.bouncycastle.asn1.x509.KeyPurposeId.anyExtendedKeyUsage;
import static org.bouncycastle.asn1.x509.KeyPurposeId.id_kp_clientAuth;
import static org.bouncycastle.asn1.x509.KeyPurposeId.id_kp_codeSigning;
import static org.bouncycastle.asn1.x509.KeyPurposeId.id_kp_serverAuth;

import io.quorate.net.tls.TestAuthority;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.RSAPublicKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DERPrintableString;
import org.bouncycastle.asn1.misc.MiscObjectIdentifiers;
import org.bouncycastle.asn1.misc.NetscapeCertType;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.CertificatePolicies;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PolicyConstraints;
import org.bouncycastle.asn1.x509.PolicyInformation;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.operator.OperatorCreationException;

/**
 * Generated certificate chains, each of which tries one rule. The table has no expectations: they
 * are {@link RecordedOutcomes}. Each row has CAs of its own, so one CA file serves all rows.
 *
 * <p>A leaf with other DNS names than {@code localhost} also has the address 127.0.0.1, or only
 * wildcards, so that the peer port asks no DNS server.
 */
public final class ChainTable {
  private static final String HERE = "IP:127.0.0.1";
  private static final ASN1ObjectIdentifier UNKNOWN = new ASN1ObjectIdentifier("2.999.1");

  /** The rows, in the order of the recorded outcomes. */
  public static final List<TestChain> ROWS = new ChainTable().all();

  private final List<TestChain> rows = new ArrayList<>();

  private ChainTable() {}

  /** Writes the CAs of all rows to {@code file}. */
  public static Path writeTrusted(Path file) throws IOException {
    return Files.writeString(
        file, TestChain.pem(ROWS.stream().flatMap(row -> row.trusted().stream()).toList()));
  }

  /** Writes one revocation list for all rows to {@code file}; etcd ignores its issuer. */
  public static Path writeRevoked(Path file) throws IOException, OperatorCreationException {
    TestCertificate issuer = TestCertificate.ca();
    Date now = Date.from(Instant.now());
    X509v2CRLBuilder list = new X509v2CRLBuilder(issuer.subject(), now);
    ROWS.stream()
        .flatMap(row -> row.revoked().stream())
        .forEach(revoked -> list.addCRLEntry(revoked.serial(), now, CRLReason.unspecified));
    return Files.write(file, list.build(issuer.signer("")).getEncoded());
  }

  private List<TestChain> all() {
    try {
      paths();
      severalPaths();
      dates();
      basicConstraints();
      usages();
      extensions();
      constraintsOfHosts();
      otherConstraints();
      algorithms();
      hosts();
      revocations();
      return List.copyOf(rows);
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  /** Each certificate signs the next. The first is trusted, and the others are shown. */
  private static TestChain chain(String name, TestCertificate... fromRoot) {
    List<TestCertificate> shown = new ArrayList<>();
    for (int i = 1; i < fromRoot.length; i++) {
      shown.add(0, fromRoot[i].by(fromRoot[i - 1]));
    }
    return TestChain.of(name, List.of(fromRoot[0]), shown);
  }

  private void add(String name, TestCertificate... fromRoot) {
    rows.add(chain(name, fromRoot));
  }

  private void add(String name, List<TestCertificate> trusted, TestCertificate... shown) {
    rows.add(TestChain.of(name, trusted, List.of(shown)));
  }

  private void addByName(String name, TestCertificate leaf) {
    rows.add(chain(name, ca(), leaf).dialledByName());
  }

  private void addTrustedLeaf(String name, TestCertificate leaf) {
    add(name, List.of(leaf), leaf);
  }

  private void paths() {
    add("valid", ca(), leaf());
    add("valid with two intermediates", ca(), ca(), ca(), leaf());
    add("unknown CA", List.of(ca()), leaf().by(ca()));
    TestCertificate unknown = ca();
    add("unknown CA that is shown", List.of(ca()), leaf().by(unknown), unknown);
    add("self-signed leaf", List.of(ca()), leaf());
    TestCertificate root = ca();
    add("CA of the same name, other key", List.of(root), leaf().by(ca().subject(root.subject())));
    root = ca();
    add("CA of the same key, other name", List.of(root), leaf().by(ca().keys(root.keys())));
    root = ca().subject(new X500Name("CN=spelled"));
    RDN[] printable = {new RDN(BCStyle.CN, new DERPrintableString("SPELLED"))};
    TestCertificate respelled = ca().keys(root.keys()).subject(new X500Name(printable));
    add("issuer in another spelling", List.of(root), leaf().by(respelled));
    root = ca();
    add("intermediate is missing", List.of(root), leaf().by(ca().by(root)));
    TestCertificate middle = ca().by(ca());
    add("only the intermediate is trusted", List.of(middle), leaf().by(middle));
    root = ca();
    TestCertificate upper = ca().by(root);
    middle = ca().by(upper);
    add(
        "out of order, with a stranger",
        List.of(root),
        leaf().by(middle),
        root,
        upper,
        ca(),
        middle);
    addTrustedLeaf("self-signed leaf in the CA file", leaf());
    addTrustedLeaf("leaf of an unknown CA in the CA file", leaf().by(ca()));
    TestCertificate pinned = leaf();
    add("renewed copy of a leaf in the CA file", List.of(pinned), leaf().sameAs(pinned));
    pinned = leaf();
    add("signed by a leaf in the CA file", List.of(pinned), leaf().by(pinned));
  }

  private void severalPaths() {
    TestCertificate old = ca().expired();
    add("expired root beside its renewal", List.of(old, ca().sameAs(old)), leaf().by(old));
    TestCertificate first = ca();
    TestCertificate second = ca().subject(first.subject());
    add("two roots of one name", List.of(first, second), leaf().by(second));
    TestCertificate root = ca();
    TestCertificate next = ca();
    add("cross-signed root", List.of(root), leaf().by(next), next, ca().sameAs(next).by(root));
    old = ca().expired();
    next = ca();
    add(
        "cross-signed by an expired root, and trusted",
        List.of(old, next),
        leaf().by(next),
        ca().sameAs(next).by(old));
    TestCertificate limited = ca().usages(id_kp_codeSigning);
    root = ca();
    TestCertificate middle = ca().by(limited);
    add(
        "only the second path has the usage",
        List.of(limited, root),
        leaf().by(middle),
        middle,
        ca().sameAs(middle).by(root));
    first = ca();
    second = ca().by(first);
    add("CAs that sign each other", List.of(ca()), leaf().by(first), first.by(second), second);
  }

  private void dates() {
    add("expired leaf", ca(), leaf().expired());
    add("expired intermediate", ca(), ca().expired(), leaf());
    add("expired root", ca().expired(), leaf());
    add("leaf not yet valid", ca(), leaf().notYetValid());
    add("root not yet valid", ca().notYetValid(), leaf());
    addTrustedLeaf("expired leaf in the CA file", leaf().expired());
    TestCertificate root = ca();
    add("expired stranger is shown", List.of(root), leaf().by(root), ca().expired());
  }

  private void basicConstraints() {
    BasicConstraints noCa = new BasicConstraints(false);
    add("signed by a leaf", ca(), leaf().without(Extension.keyUsage), leaf());
    add("intermediate with CA:false", ca(), ca().with(Extension.basicConstraints, noCa), leaf());
    add("root with CA:false", ca().with(Extension.basicConstraints, noCa), leaf());
    add("root without basic constraints", ca().without(Extension.basicConstraints), leaf());
    add("root of version 1", ca().version1(), leaf());
    add("intermediate of version 1", ca(), ca().version1(), leaf());
    add("leaf of version 1", ca(), leaf().version1());
    add("leaf that is a CA", ca(), leaf().pathLength(0));
    add("path length 0 of the root, kept", ca().pathLength(0), leaf());
    add("path length 0 of the root, exceeded", ca().pathLength(0), ca(), leaf());
    add("path length 1 of the root, kept", ca().pathLength(1), ca(), leaf());
    add("path length of an intermediate, exceeded", ca(), ca().pathLength(0), ca(), leaf());
    TestCertificate root = ca().pathLength(0);
    add("path length exceeded by a self-issued CA", root, ca().subject(root.subject()), leaf());
  }

  private void usages() {
    add("leaf for servers", ca(), leaf().usages(id_kp_serverAuth));
    add("leaf for clients", ca(), leaf().usages(id_kp_clientAuth));
    add("leaf for any usage", ca(), leaf().usages(anyExtendedKeyUsage));
    add("leaf for code signing", ca(), leaf().usages(id_kp_codeSigning));
    add("leaf without extended usage", ca(), leaf().without(Extension.extendedKeyUsage));
    add("intermediate for servers", ca(), ca().usages(id_kp_serverAuth), leaf());
    add("intermediate for any usage", ca(), ca().usages(anyExtendedKeyUsage), leaf());
    add("root for servers", ca().usages(id_kp_serverAuth), leaf());
    add("root for clients", ca().usages(id_kp_clientAuth), leaf());
    ExtendedKeyUsage clients = new ExtendedKeyUsage(id_kp_clientAuth);
    add("critical usage of a CA", ca(), ca().critical(Extension.extendedKeyUsage, clients), leaf());
    addTrustedLeaf("leaf for servers in the CA file", leaf().usages(id_kp_serverAuth));
    add("root without keyCertSign", ca().keyUsage(KeyUsage.digitalSignature), leaf());
    add("intermediate without keyCertSign", ca(), ca().keyUsage(KeyUsage.cRLSign), leaf());
    add("intermediate without key usage", ca(), ca().without(Extension.keyUsage), leaf());
    ASN1ObjectIdentifier type = MiscObjectIdentifiers.netscapeCertType;
    NetscapeCertType server = new NetscapeCertType(NetscapeCertType.sslServer);
    add("nsCertType=server", ca(), leaf().with(type, server));
    NetscapeCertType client = new NetscapeCertType(NetscapeCertType.sslClient);
    add("nsCertType=client", ca(), leaf().with(type, client));
    add("critical nsCertType", ca(), leaf().critical(type, client));
  }

  private void extensions() {
    add("unknown extension", ca(), leaf().with(UNKNOWN, DERNull.INSTANCE));
    add("unknown critical extension of the leaf", ca(), leaf().critical(UNKNOWN, DERNull.INSTANCE));
    add("unknown critical extension of the root", ca().critical(UNKNOWN, DERNull.INSTANCE), leaf());
    add("malformed key usage", ca(), ca().with(Extension.keyUsage, DERNull.INSTANCE), leaf());
    add("malformed usage", ca(), leaf().with(Extension.extendedKeyUsage, DERNull.INSTANCE));
    add("malformed names", ca(), leaf().with(Extension.subjectAlternativeName, DERNull.INSTANCE));
    add(
        "malformed constraints",
        ca(),
        ca().with(Extension.nameConstraints, DERNull.INSTANCE),
        leaf());
    add("negative serial number", ca(), leaf().negativeSerial());
    add(
        "key identifiers that differ",
        ca().with(Extension.subjectKeyIdentifier, new SubjectKeyIdentifier(new byte[] {1})),
        leaf().with(Extension.authorityKeyIdentifier, new AuthorityKeyIdentifier(new byte[] {2})));
    add("required policy, kept", ca(), requiringPolicy(), withPolicy(leaf(), UNKNOWN));
    add("required policy, missing", ca(), requiringPolicy(), leaf());
    add(
        "required policy, another",
        ca(),
        requiringPolicy(),
        withPolicy(leaf(), UNKNOWN.branch("1")));
    add("policy that only the root requires", requiringPolicy(), leaf());
  }

  private static TestCertificate requiringPolicy() {
    return withPolicy(ca(), UNKNOWN)
        .critical(Extension.policyConstraints, new PolicyConstraints(BigInteger.ZERO, null));
  }

  private static TestCertificate withPolicy(TestCertificate of, ASN1ObjectIdentifier policy) {
    return of.critical(
        Extension.certificatePolicies, new CertificatePolicies(new PolicyInformation(policy)));
  }

  private static TestCertificate named(String name) {
    return leaf().names(HERE, name);
  }

  private void constraintsOfHosts() {
    add("DNS name permitted", ca().permitting("DNS:a.test"), named("DNS:m.A.test"));
    add("DNS name not permitted by the root", ca().permitting("DNS:a.test"), named("DNS:b.test"));
    add("DNS name not permitted by an intermediate", ca(), ca().permitting("DNS:a.test"), leaf());
    add("DNS name not permitted, two levels up", ca().permitting("DNS:a.test"), ca(), leaf());
    add("DNS name that only ends alike", ca().permitting("DNS:a.test"), named("DNS:ba.test"));
    add("subdomain of a leading dot", ca().permitting("DNS:.a.test"), named("DNS:m.a.test"));
    add("domain of a leading dot", ca().permitting("DNS:.a.test"), named("DNS:a.test"));
    add("DNS name excluded", ca().excluding("DNS:a.test"), named("DNS:m.a.test"));
    add("DNS name not excluded", ca().excluding("DNS:a.test"), named("DNS:b.test"));
    add("excluded name with a trailing dot", ca().excluding("DNS:a.test"), named("DNS:a.test."));
    add("every DNS name excluded", ca().excluding("DNS:"), leaf());
    add("wildcard permitted", ca().permitting("DNS:a.test"), named("DNS:*.a.test"));
    add("wildcard wider than permitted", ca().permitting("DNS:m.a.test"), named("DNS:*.a.test"));
    add("wildcard over an excluded name", ca().excluding("DNS:m.a.test"), named("DNS:*.a.test"));
    add(
        "name of an intermediate not permitted",
        ca().permitting("DNS:localhost"),
        ca().names("DNS:b.test"),
        leaf());
    add(
        "own name of the root not permitted",
        ca().permitting("DNS:localhost").names("DNS:b.test"),
        leaf());
    add(
        "common name not permitted",
        ca().permitting("DNS:a.test"),
        leaf().names(HERE).subject(new X500Name("CN=b.test")));
    add("address permitted", ca().permitting("IP:127.0.0.0/8"), leaf());
    add("address not permitted", ca().permitting("IP:10.0.0.0/8"), leaf());
    add("address excluded", ca().excluding("IP:127.0.0.0/30"), leaf());
    add("only IPv6 permitted", ca().permitting("IP:0:0:0:0:0:0:0:0/1"), leaf());
    add("only IPv6 excluded", ca().excluding("IP:0:0:0:0:0:0:0:0/1"), leaf());
  }

  private void otherConstraints() {
    add("URI permitted", ca().permitting("URI:a.test"), named("URI:spiffe://m.a.test:1/x"));
    add("URI not permitted", ca().permitting("URI:a.test"), named("URI:spiffe://a.test@b.test/x"));
    add("URI without a host", ca().permitting("DNS:a.test"), named("URI:urn:x:y"));
    add("URI with an address", ca().excluding("URI:a.test"), named("URI:https://10.0.0.1/"));
    add("URI without a host or constraints", ca(), named("URI:urn:x:y"));
    add("mail domain permitted", ca().permitting("email:a.test"), named("email:me@m.a.test"));
    add("mailbox permitted", ca().permitting("email:me@a.test"), named("email:me@A.test"));
    add("mailbox not permitted", ca().permitting("email:me@a.test"), named("email:Me@a.test"));
    add("mail domain excluded", ca().excluding("email:a.test"), named("email:me@a.test"));
    add("critical directory constraint", ca().excluding("dirName:O=others"), leaf());
    NameConstraints directory =
        new NameConstraints(TestCertificate.subtrees("dirName:O=others"), null);
    add("directory constraint", ca(), ca().with(Extension.nameConstraints, directory), leaf());
  }

  private void algorithms() throws GeneralSecurityException {
    KeyPair rsa = keys("RSA", 2048);
    int encipherment = KeyUsage.keyEncipherment | KeyUsage.dataEncipherment;
    add("RSA leaf for encipherment only", ca(), leaf().keys(rsa).keyUsage(encipherment));
    add("EC leaf for key agreement only", ca(), leaf().keyUsage(KeyUsage.keyAgreement));
    for (String algorithm : List.of("MD5", "SHA1", "SHA224", "SHA256", "SHA512")) {
      add(algorithm + " with RSA", ca().keys(rsa), leaf().signedWith(algorithm + "withRSA"));
    }
    add("SHA256 with RSA-PSS", ca().keys(rsa), leaf().signedWith("SHA256withRSAandMGF1"));
    add("SHA1 with RSA-PSS", ca().keys(rsa), leaf().signedWith("SHA1withRSAandMGF1"));
    add("SHA1 with ECDSA", ca(), leaf().signedWith("SHA1withECDSA"));
    add("SHA1 of an intermediate", ca(), ca().signedWith("SHA1withECDSA"), leaf());
    add("SHA1 of the root", ca().signedWith("SHA1withECDSA"), leaf());
    KeyPair small = keys("RSA", 768);
    add("root with RSA 768", ca().keys(small), leaf());
    add("leaf with RSA 768", ca(), leaf().keys(small));
    add("root with RSA 1024", ca().keys(keys("RSA", 1024)), leaf());
    TestCertificate root = ca();
    add("stranger with RSA 8200", List.of(root), leaf().by(root), ca().keys(huge()).by(root));
    add("P-384 and P-521", ca().keys(keys("EC", 384)), leaf().keys(keys("EC", 521)));
    KeyPair edwards = TestAuthority.keyPair("Ed25519");
    add("Ed25519", ca().keys(edwards), leaf().keys(TestAuthority.keyPair("Ed25519")));
    KeyPair ed448 = TestAuthority.keyPair("Ed448");
    add("root with Ed448", ca().keys(ed448).signedWith("Ed448"), leaf().signedWith("Ed448"));
    add("leaf with Ed448", ca(), leaf().keys(ed448));
  }

  private static KeyPair keys(String algorithm, int bits) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    return generator.generateKeyPair();
  }

  /** Only a public key, since a real pair takes a minute. */
  private static KeyPair huge() throws GeneralSecurityException {
    RSAPublicKeySpec key =
        new RSAPublicKeySpec(BigInteger.ONE.setBit(8199), BigInteger.valueOf(65537));
    return new KeyPair(KeyFactory.getInstance("RSA").generatePublic(key), null);
  }

  private void hosts() {
    add("no names", ca(), leaf().names());
    add("only a URI", ca(), leaf().names("URI:spiffe://a.test/x"));
    add("another address", ca(), leaf().names("IP:10.0.0.1"));
    add("another address, and the name", ca(), leaf().names("IP:10.0.0.1", "DNS:localhost"));
    add("address mapped to IPv6", ca(), leaf().names("IP:::ffff:127.0.0.1"));
    add("address as a DNS name", ca(), leaf().names("DNS:127.0.0.1"));
    add("wildcard of another domain", ca(), leaf().names("DNS:*.a.test"));
    add("address as the common name", ca(), leaf().names().subject(new X500Name("CN=127.0.0.1")));
    addByName("host as the common name", leaf().names().subject(new X500Name("CN=localhost")));
    addByName("only the host", leaf().names("DNS:localhost"));
    addByName("only the address of the host", leaf().names(HERE));
    addByName("host in capitals", named("DNS:LOCALHOST"));
    addByName("host with a trailing dot", named("DNS:localhost."));
    addByName("bare wildcard", named("DNS:*"));
    addByName("partial wildcard", named("DNS:local*"));
    addByName("host beside an underscore", leaf().names(HERE, "DNS:a_b.test", "DNS:localhost"));
  }

  private void revocations() {
    TestCertificate leaf = leaf();
    rows.add(chain("revoked leaf", ca(), leaf).revoking(leaf));
    TestCertificate middle = ca();
    rows.add(chain("revoked intermediate", ca(), middle, leaf()).revoking(middle));
    TestCertificate root = ca();
    rows.add(chain("revoked root that is not shown", root, leaf()).revoking(root));
  }
}
