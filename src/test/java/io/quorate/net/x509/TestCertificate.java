package io.quorate.net.x509;

import io.quorate.net.tls.TestAuthority;
import java.io.IOException;
import java.math.BigInteger;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERIA5String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v1CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * A builder of one certificate, which may break any rule. Names are written as in OpenSSL: {@code
 * DNS:localhost}, {@code IP:127.0.0.1}, {@code URI:...}, {@code email:...}, {@code dirName:...}.
 */
public final class TestCertificate {
  private static final AtomicLong SERIALS = new AtomicLong();
  private static final Duration WEEK = Duration.ofDays(7);
  private static final Map<String, Integer> NAME_TYPES =
      Map.of(
          "DNS", GeneralName.dNSName,
          "IP", GeneralName.iPAddress,
          "URI", GeneralName.uniformResourceIdentifier,
          "email", GeneralName.rfc822Name,
          "dirName", GeneralName.directoryName);

  private final Map<ASN1ObjectIdentifier, Extension> extensions = new LinkedHashMap<>();
  private BigInteger serial = BigInteger.valueOf(SERIALS.incrementAndGet());
  private X500Name subject;
  private KeyPair keys = TestAuthority.keyPair("EC");
  private TestCertificate issuer = this;
  private Instant begin = Instant.now().minus(WEEK);
  private Instant end = Instant.now().plus(WEEK);
  private String signature = "";
  private boolean isVersion1;
  private byte[] encoded;

  private TestCertificate(String role) {
    subject = new X500Name("CN=" + role + " " + serial);
  }

  /** A self-signed CA with a name and a key of its own. */
  public static TestCertificate ca() {
    return new TestCertificate("ca")
        .critical(Extension.basicConstraints, new BasicConstraints(true))
        .keyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign);
  }

  /** A self-signed certificate of a client and server at 127.0.0.1 and localhost. */
  public static TestCertificate leaf() {
    return new TestCertificate("leaf")
        .keyUsage(KeyUsage.digitalSignature)
        .usages(KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth)
        .names("IP:127.0.0.1", "DNS:localhost");
  }

  /** Sets the issuer. */
  public TestCertificate by(TestCertificate ca) {
    issuer = ca;
    return this;
  }

  /** Sets the subject alternative names; without any, removes the extension. */
  public TestCertificate names(String... names) {
    return names.length == 0
        ? without(Extension.subjectAlternativeName)
        : with(Extension.subjectAlternativeName, generalNames(names));
  }

  /** Ends the validity a day ago. */
  public TestCertificate expired() {
    end = Instant.now().minus(Duration.ofDays(1));
    return this;
  }

  TestCertificate notYetValid() {
    begin = Instant.now().plus(Duration.ofDays(1));
    return this;
  }

  TestCertificate subject(X500Name name) {
    subject = name;
    return this;
  }

  TestCertificate keys(KeyPair pair) {
    keys = pair;
    return this;
  }

  /** Takes the name and the key of {@code other}, as a renewed or cross-signed CA does. */
  TestCertificate sameAs(TestCertificate other) {
    return subject(other.subject).keys(other.keys);
  }

  TestCertificate signedWith(String algorithm) {
    signature = algorithm;
    return this;
  }

  TestCertificate version1() {
    isVersion1 = true;
    return this;
  }

  TestCertificate negativeSerial() {
    serial = serial.negate();
    return this;
  }

  TestCertificate keyUsage(int bits) {
    return critical(Extension.keyUsage, new KeyUsage(bits));
  }

  TestCertificate usages(KeyPurposeId... purposes) {
    return with(Extension.extendedKeyUsage, new ExtendedKeyUsage(purposes));
  }

  TestCertificate pathLength(int intermediates) {
    return critical(Extension.basicConstraints, new BasicConstraints(intermediates));
  }

  TestCertificate permitting(String... names) {
    return critical(Extension.nameConstraints, new NameConstraints(subtrees(names), null));
  }

  TestCertificate excluding(String... names) {
    return critical(Extension.nameConstraints, new NameConstraints(null, subtrees(names)));
  }

  TestCertificate with(ASN1ObjectIdentifier type, ASN1Encodable value) {
    return put(type, false, value);
  }

  TestCertificate critical(ASN1ObjectIdentifier type, ASN1Encodable value) {
    return put(type, true, value);
  }

  TestCertificate without(ASN1ObjectIdentifier type) {
    extensions.remove(type);
    return this;
  }

  X500Name subject() {
    return subject;
  }

  BigInteger serial() {
    return serial;
  }

  KeyPair keys() {
    return keys;
  }

  /** The certificate as the JDK reads it. */
  public X509Certificate x509() throws CertificateException {
    return Pem.certificate(encoded());
  }

  /** The certificate in DER. Later changes have no effect. */
  public byte[] encoded() {
    try {
      if (encoded == null) {
        encoded = build();
      }
      return encoded.clone();
    } catch (IOException | OperatorCreationException e) {
      throw new AssertionError(e);
    }
  }

  private byte[] build() throws IOException, OperatorCreationException {
    Date from = Date.from(begin);
    Date to = Date.from(end);
    ContentSigner signer = issuer.signer(signature);
    if (isVersion1) {
      return new JcaX509v1CertificateBuilder(
              issuer.subject, serial, from, to, subject, keys.getPublic())
          .build(signer)
          .getEncoded();
    }
    X509v3CertificateBuilder builder =
        new JcaX509v3CertificateBuilder(
            issuer.subject, serial, from, to, subject, keys.getPublic());
    for (Extension extension : extensions.values()) {
      builder.addExtension(extension);
    }
    return builder.build(signer).getEncoded();
  }

  /** Signs with its key; an empty {@code algorithm} is the usual one for that key. */
  ContentSigner signer(String algorithm) throws OperatorCreationException {
    String usual =
        switch (keys.getPrivate().getAlgorithm()) {
          case "EC" -> "SHA256withECDSA";
          case "RSA" -> "SHA256withRSA";
          default -> "Ed25519";
        };
    JcaContentSignerBuilder builder =
        new JcaContentSignerBuilder(algorithm.isEmpty() ? usual : algorithm);
    if (algorithm.endsWith("andMGF1")) {
      builder.setProvider(new BouncyCastleProvider()); // the JDK has no such name for RSA-PSS
    }
    return builder.build(keys.getPrivate());
  }

  private TestCertificate put(ASN1ObjectIdentifier type, boolean isCritical, ASN1Encodable value) {
    try {
      extensions.put(type, Extension.create(type, isCritical, value));
      return this;
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  static GeneralNames generalNames(String... names) {
    return new GeneralNames(
        Arrays.stream(names).map(TestCertificate::name).toArray(GeneralName[]::new));
  }

  static GeneralSubtree[] subtrees(String... names) {
    return Arrays.stream(names)
        .map(name -> new GeneralSubtree(name(name)))
        .toArray(GeneralSubtree[]::new);
  }

  private static GeneralName name(String text) {
    String[] parts = text.split(":", 2);
    int type = NAME_TYPES.get(parts[0]);
    return type == GeneralName.iPAddress || type == GeneralName.directoryName
        ? new GeneralName(type, parts[1])
        : new GeneralName(type, new DERIA5String(parts[1]));
  }
}
