package io.quorate.net.x509;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.List;
import java.util.Optional;

/**
 * What one side shows in a handshake.
 *
 * @param key the private key of the first certificate
 * @param chain that certificate, followed by its intermediate CAs
 */
public record Identity(PrivateKey key, List<X509Certificate> chain) {
  /** Opens two PEM files, and checks that they belong together. Blocks. */
  public static ReloadingFiles<Identity> open(
      Path certificate, Path key, ReloadingFiles.Listener listener) throws IOException {
    return ReloadingFiles.open(
        List.of(certificate, key),
        pem -> parse(pem.get(0), pem.get(1), Optional.empty()),
        listener);
  }

  /**
   * Parses a chain and its key in PEM, and checks that they belong together.
   *
   * @param password is needed if the key is encrypted
   */
  public static Identity parse(String certificates, String key, Optional<char[]> password)
      throws GeneralSecurityException {
    List<X509Certificate> chain = Pem.chain(certificates);
    return of(Pem.key(key, password), chain);
  }

  static Identity of(PrivateKey key, List<X509Certificate> chain) throws GeneralSecurityException {
    if (!isPair(key, chain.get(0))) {
      throw new GeneralSecurityException("tls: private key does not match public key");
    }
    return new Identity(key, chain);
  }

  private static boolean isPair(PrivateKey key, X509Certificate certificate)
      throws GeneralSecurityException {
    String algorithm = key.getAlgorithm();
    if (!algorithm.equals(certificate.getPublicKey().getAlgorithm())) {
      return false;
    }
    if (key instanceof RSAKey rsa && certificate.getPublicKey() instanceof RSAKey other) {
      return rsa.getModulus().equals(other.getModulus());
    }
    Signature signature =
        Signature.getInstance(algorithm.equals("EC") ? "SHA256withECDSA" : algorithm);
    byte[] any = {1, 2, 3};
    signature.initSign(key);
    signature.update(any);
    byte[] signed = signature.sign();
    signature.initVerify(certificate.getPublicKey());
    signature.update(any);
    try {
      return signature.verify(signed);
    } catch (SignatureException e) {
      return false; // of another curve
    }
  }
}
