package io.quorate.net.tls;

import io.quorate.net.x509.CertificateNames;
import io.quorate.net.x509.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates self-signed certificates, with an EC key on P-256. They protect against eavesdropping but
 * do not authenticate, since no CA has signed them.
 */
public final class SelfSignedCertificate {
  private static final Logger LOG = LoggerFactory.getLogger(SelfSignedCertificate.class);

  private static final Duration YEAR = Duration.ofDays(365);
  private static final int SERIAL_BITS = 127;

  private SelfSignedCertificate() {}

  /**
   * Returns the certificate and key in {@code dir}, after creating them unless both exist. Blocks.
   *
   * @param hosts the names and addresses that the certificate is valid for
   * @param years the validity of a new certificate; at least 1
   */
  public static TlsContext.KeyFiles loadOrCreate(Path dir, List<String> hosts, long years)
      throws IOException {
    Path certificate = dir.resolve("cert.pem");
    Path key = dir.resolve("key.pem");
    if (!Files.exists(certificate) || !Files.exists(key)) {
      Files.createDirectories(
          dir, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      try {
        KeyPair pair = newKeyPair();
        Instant now = Instant.now();
        Instant end = now.plus(YEAR.multipliedBy(years));
        write(key, Pem.encode("PRIVATE KEY", pair.getPrivate().getEncoded()));
        write(certificate, Pem.encode("CERTIFICATE", encode(pair, hosts, now, end)));
        LOG.warn("created a self-signed certificate for {} in {}, valid until {}", hosts, dir, end);
      } catch (GeneralSecurityException e) {
        throw new IOException("cannot create a certificate: " + e.getMessage(), e);
      }
    }
    return new TlsContext.KeyFiles(certificate, key);
  }

  private static void write(Path file, String text) throws IOException {
    Path part = file.resolveSibling(file.getFileName() + ".part");
    try {
      Files.createFile(
          part, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    } catch (FileAlreadyExistsException e) {
      LOG.debug("{} is left over from an interrupted start", part);
    }
    Files.writeString(part, text, StandardCharsets.US_ASCII);
    Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
  }

  static KeyPair newKeyPair() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"));
    return generator.generateKeyPair();
  }

  /** Encodes a certificate for {@code pair} and {@code hosts} in DER. */
  static byte[] encode(KeyPair pair, List<String> hosts, Instant begin, Instant end)
      throws GeneralSecurityException {
    X500Name name = new X500Name("O=quorate");
    BigInteger serial = new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE);
    X509v3CertificateBuilder certificate =
        new JcaX509v3CertificateBuilder(
            name, serial, Date.from(begin), Date.from(end), name, pair.getPublic());
    KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
    try {
      certificate
          .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
          // for handshakes, and for its own signature
          .addExtension(
              Extension.keyUsage,
              true,
              new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyCertSign))
          .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
      if (!hosts.isEmpty()) {
        certificate.addExtension(Extension.subjectAlternativeName, false, names(hosts));
      }
      return certificate.build(signer(pair)).getEncoded();
    } catch (IOException | OperatorCreationException e) {
      throw new GeneralSecurityException(e);
    }
  }

  /** Signs with the EC key of {@code pair}. */
  static ContentSigner signer(KeyPair pair) throws OperatorCreationException {
    return new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate());
  }

  /** The subject alternative names for {@code hosts}, names and addresses. */
  static GeneralNames names(List<String> hosts) {
    return new GeneralNames(
        hosts.stream().map(SelfSignedCertificate::name).toArray(GeneralName[]::new));
  }

  private static GeneralName name(String host) {
    Optional<InetAddress> address = CertificateNames.address(host);
    return address.isPresent()
        ? new GeneralName(GeneralName.iPAddress, new DEROctetString(address.get().getAddress()))
        : new GeneralName(GeneralName.dNSName, host);
  }
}
