package io.quorate.net.tls;

import io.quorate.net.x509.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;

/** A CA for tests, which writes certificates and keys to PEM files. */
public final class TestAuthority {
  private final String name;
  private final KeyPair pair;
  private long serial;

  /**
   * The content of a certificate.
   *
   * @param commonName the common name
   * @param hosts subject alternative names
   * @param begin the begin of its validity
   * @param end the end of its validity
   */
  public record Subject(String commonName, List<String> hosts, Instant begin, Instant end) {
    /** A certificate that is valid from one week ago to one week ahead. */
    public static Subject of(String commonName, String... hosts) {
      Instant now = Instant.now();
      Duration week = Duration.ofDays(7);
      return new Subject(commonName, List.of(hosts), now.minus(week), now.plus(week));
    }
  }

  /** Creates a CA called {@code name} with a new key. */
  public TestAuthority(String name) {
    this.name = name;
    this.pair = keyPair("EC");
  }

  /** A new key. */
  public static KeyPair keyPair(String algorithm) {
    try {
      return algorithm.equals("EC")
          ? SelfSignedCertificate.newKeyPair()
          : KeyPairGenerator.getInstance(algorithm).generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  /** Writes its own certificate to {@code file}. */
  public Path writeTo(Path file) throws IOException {
    byte[] certificate = encode(Subject.of(name), pair, true);
    return Files.writeString(file, Pem.encode("CERTIFICATE", certificate));
  }

  /** Writes a certificate for {@code hosts} and its key to {@code dir}. */
  public TlsContext.KeyFiles issue(Path dir, String commonName, String... hosts)
      throws IOException {
    return issue(dir, Subject.of(commonName, hosts), keyPair("EC"));
  }

  /** Writes a certificate for {@code subject} and its key to {@code dir}. */
  public TlsContext.KeyFiles issue(Path dir, Subject subject, KeyPair keys) throws IOException {
    Files.createDirectories(dir);
    Path certificate = dir.resolve("cert.pem");
    Files.writeString(certificate, Pem.encode("CERTIFICATE", certificate(subject, keys)));
    Path key = dir.resolve("key.pem");
    Files.writeString(key, Pem.encode("PRIVATE KEY", keys.getPrivate().getEncoded()));
    return new TlsContext.KeyFiles(certificate, key);
  }

  /** Writes a certificate revocation list to {@code file}, in DER. */
  public Path revoke(Path file, TlsContext.KeyFiles... revoked) throws Exception {
    Date now = Date.from(Instant.now().minusSeconds(60));
    X509v2CRLBuilder list = new X509v2CRLBuilder(named(name), now);
    list.setNextUpdate(Date.from(Instant.now().plus(Duration.ofDays(7))));
    for (TlsContext.KeyFiles each : revoked) {
      BigInteger number =
          Pem.certificates(Files.readString(each.certificate())).get(0).getSerialNumber();
      list.addCRLEntry(number, now, CRLReason.unspecified);
    }
    return Files.write(file, list.build(CertificateEncoder.signer(pair)).getEncoded());
  }

  byte[] certificate(Subject subject, KeyPair keys) {
    return encode(subject, keys, false);
  }

  private static X500Name named(String commonName) {
    return new X500NameBuilder().addRDN(BCStyle.CN, commonName).build();
  }

  private byte[] encode(Subject subject, KeyPair keys, boolean isAuthority) {
    X509v3CertificateBuilder certificate =
        new JcaX509v3CertificateBuilder(
            named(name),
            BigInteger.valueOf(++serial),
            Date.from(subject.begin()),
            Date.from(subject.end()),
            named(subject.commonName()),
            keys.getPublic());
    try {
      if (isAuthority) {
        certificate.addExtension(Extension.basicConstraints, false, new BasicConstraints(true));
      }
      if (!subject.hosts().isEmpty()) {
        certificate.addExtension(
            Extension.subjectAlternativeName, false, CertificateEncoder.names(subject.hosts()));
      }
      return certificate.build(CertificateEncoder.signer(pair)).getEncoded();
    } catch (IOException | OperatorCreationException e) {
      throw new AssertionError(e);
    }
  }

  /** Settings for mutual TLS with the certificate in {@code own} and the CA in {@code trusted}. */
  public static TlsContext.Settings mutual(TlsContext.KeyFiles own, Path trusted) {
    return new TlsContext.Settings(
        Optional.of(own),
        Optional.empty(),
        new TlsContext.TrustPolicy(
            Optional.of(trusted), Optional.empty(), true, List.of(), List.of(), false),
        TlsContext.Protocol.DEFAULT);
  }
}
