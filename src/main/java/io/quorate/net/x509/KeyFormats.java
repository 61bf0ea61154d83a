package io.quorate.net.x509;

import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;

/**
 * Reads keys in DER, and tells their format by their content. The JDK reads only PKCS#8 (RFC 5208)
 * and X.509 (RFC 5280), so PKCS#1 (RFC 8017, appendix A.1) and SEC 1 (RFC 5915) get wrapped.
 */
final class KeyFormats {
  /** The JDK names of the key algorithms. */
  private static final List<String> ALGORITHMS = List.of("EC", "RSA", "EdDSA", "RSASSA-PSS");

  private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
  private static final byte[] RSA = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
  private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");
  private static final int BIT_STRING = 0x03;

  private interface Decoder<K> {
    K decode(KeyFactory factory) throws InvalidKeySpecException;
  }

  private KeyFormats() {}

  /** Reads a private key in PKCS#8, PKCS#1 or SEC 1. */
  static PrivateKey privateKey(byte[] der) throws GeneralSecurityException {
    String refusal = "tls: failed to parse private key";
    try {
      PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(toPkcs8(der));
      return decode(factory -> factory.generatePrivate(spec), refusal);
    } catch (CertificateParsingException e) {
      throw new InvalidKeyException(refusal, e);
    }
  }

  /** Reads a public key in X.509 or PKCS#1, or that of a certificate. */
  static PublicKey publicKey(byte[] der) throws GeneralSecurityException {
    List<Der> fields = Der.parse(der).sequence(2);
    if (fields.size() > 2) {
      return Pem.certificate(der).getPublicKey();
    }
    X509EncodedKeySpec spec =
        new X509EncodedKeySpec(
            fields.get(0).tag() == Der.INTEGER
                ? Der.encode(Der.SEQUENCE, RSA, Der.encode(BIT_STRING, new byte[1], der))
                : der);
    return decode(factory -> factory.generatePublic(spec), "failed to parse public key");
  }

  /** After the version comes the modulus in PKCS#1, the key in SEC 1, else the algorithm. */
  private static byte[] toPkcs8(byte[] der) throws CertificateParsingException {
    Der key = Der.parse(der);
    return switch (key.sequence(2).get(1).tag()) {
      case Der.INTEGER -> wrap(RSA, der);
      case Der.OCTET_STRING ->
          wrap(Der.encode(Der.SEQUENCE, EC, key.sequence(3).get(2).content()), der);
      default -> der;
    };
  }

  private static byte[] wrap(byte[] algorithm, byte[] key) {
    return Der.encode(Der.SEQUENCE, VERSION_0, algorithm, Der.encode(Der.OCTET_STRING, key));
  }

  private static <K> K decode(Decoder<K> decoder, String refusal) throws GeneralSecurityException {
    InvalidKeyException failure = new InvalidKeyException(refusal);
    for (String algorithm : ALGORITHMS) {
      try {
        return decoder.decode(KeyFactory.getInstance(algorithm));
      } catch (InvalidKeySpecException e) {
        failure.addSuppressed(e); // the next algorithm may fit
      }
    }
    throw failure;
  }
}
