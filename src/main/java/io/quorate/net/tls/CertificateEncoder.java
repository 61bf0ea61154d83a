package io.quorate.net.tls;

import io.quorate.net.x509.CertificateNames;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.SecureRandom;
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
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * The part of {@link SelfSignedCertificate} and {@link CertificateAuthority} that needs Bouncy
 * Castle. It may run in a class loader that has no other library.
 */
final class CertificateEncoder {
  private static final int SERIAL_BITS = 127;

  private CertificateEncoder() {}

  /** Encodes a certificate for {@code key} in DER: that of a CA if it is the issuer's own key. */
  static byte[] encode(
      String issuer,
      KeyPair pair,
      String subject,
      PublicKey key,
      List<String> hosts,
      Instant begin,
      Instant end)
      throws GeneralSecurityException {
    boolean isCa = key.equals(pair.getPublic());
    JcaX509ExtensionUtils ids = new JcaX509ExtensionUtils();
    BigInteger serial = new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE);
    X509v3CertificateBuilder certificate =
        new JcaX509v3CertificateBuilder(
            new X500Name(issuer),
            serial,
            Date.from(begin),
            Date.from(end),
            new X500Name(subject),
            key);
    KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
    try {
      certificate
          .addExtension(Extension.basicConstraints, true, new BasicConstraints(isCa))
          .addExtension(Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(key))
          .addExtension(
              Extension.authorityKeyIdentifier,
              false,
              ids.createAuthorityKeyIdentifier(pair.getPublic()))
          .addExtension(
              Extension.keyUsage,
              true,
              new KeyUsage(KeyUsage.digitalSignature | (isCa ? KeyUsage.keyCertSign : 0)))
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
        hosts.stream().map(CertificateEncoder::name).toArray(GeneralName[]::new));
  }

  private static GeneralName name(String host) {
    Optional<InetAddress> address = CertificateNames.address(host);
    return address.isPresent()
        ? new GeneralName(GeneralName.iPAddress, new DEROctetString(address.get().getAddress()))
        : new GeneralName(GeneralName.dNSName, host);
  }
}
