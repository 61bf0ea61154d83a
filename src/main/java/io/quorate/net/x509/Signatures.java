package io.quorate.net.x509;

import java.io.IOException;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Map;
import java.util.Set;

/** The keys and signatures that Go accepts in a chain. The JDK accepts more, such as SHA-1. */
final class Signatures {
  private static final int RSA_BITS_MIN = 1024;

  /** Larger keys make a handshake expensive. */
  private static final int RSA_BITS_MAX = 8192;

  private static final String RSA_PSS = "1.2.840.113549.1.1.10";

  /** RSA and ECDSA, each with SHA-256, SHA-384 and SHA-512, and Ed25519. */
  private static final Set<String> ALGORITHMS =
      Set.of(
          "1.2.840.113549.1.1.11",
          "1.2.840.113549.1.1.12",
          "1.2.840.113549.1.1.13",
          "1.2.840.10045.4.3.2",
          "1.2.840.10045.4.3.3",
          "1.2.840.10045.4.3.4",
          "1.3.101.112");

  /** The digests of RSA-PSS, and the bytes of the salt that each must have. */
  private static final Map<String, Integer> SALT_BYTES =
      Map.of("SHA-256", 32, "SHA-384", 48, "SHA-512", 64);

  private Signatures() {}

  /** Whether {@code key} may sign a certificate or a handshake. The JDK has only NIST curves. */
  static boolean isAccepted(PublicKey key) {
    if (key instanceof RSAPublicKey rsa) {
      return key.getAlgorithm().equals("RSA")
          && rsa.getModulus().bitLength() >= RSA_BITS_MIN
          && rsa.getPublicExponent().bitLength() < Integer.SIZE;
    }
    return key instanceof ECPublicKey
        || (key instanceof EdECPublicKey ed && ed.getParams().getName().equals("Ed25519"));
  }

  /** Whether the other side must not show {@code key}. */
  static boolean isTooLarge(PublicKey key) {
    return key instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() > RSA_BITS_MAX;
  }

  /** Whether the algorithm with which {@code certificate} is signed is accepted. */
  static boolean hasAcceptedAlgorithm(X509Certificate certificate) {
    String oid = certificate.getSigAlgOID();
    byte[] parameters = certificate.getSigAlgParams();
    return ALGORITHMS.contains(oid)
        || (oid.equals(RSA_PSS) && parameters != null && isAcceptedPss(parameters));
  }

  /** Whether {@code key} has signed {@code certificate}. */
  static boolean isSigned(X509Certificate certificate, PublicKey key) {
    try {
      certificate.verify(key);
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static boolean isAcceptedPss(byte[] encoded) {
    try {
      AlgorithmParameters parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
      parameters.init(encoded);
      PSSParameterSpec pss = parameters.getParameterSpec(PSSParameterSpec.class);
      return pss.getSaltLength() == SALT_BYTES.getOrDefault(pss.getDigestAlgorithm(), -1)
          && pss.getMGFParameters() instanceof MGF1ParameterSpec mask
          && mask.getDigestAlgorithm().equals(pss.getDigestAlgorithm());
    } catch (GeneralSecurityException | IOException e) {
      return false;
    }
  }
}
