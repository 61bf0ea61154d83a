package io.quorate.net.x509;

import java.security.AlgorithmConstraints;
import java.security.AlgorithmParameters;
import java.security.CryptoPrimitive;
import java.security.Key;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Constraints for one engine, which keep weak hashes out of the signatures of a TLS 1.2 handshake
 * (RFC 9155), as Go does. The JDK accepts SHA-224 by default, and its security properties would
 * change the whole JVM.
 */
public final class HandshakeSignatures implements AlgorithmConstraints {
  /** Creates the constraints; they have no state. */
  public HandshakeSignatures() {}

  @Override
  public boolean permits(
      Set<CryptoPrimitive> primitives, String algorithm, @Nullable AlgorithmParameters parameters) {
    return !algorithm.startsWith("MD5with")
        && !algorithm.startsWith("SHA1with")
        && !algorithm.startsWith("SHA224with");
  }

  @Override
  public boolean permits(Set<CryptoPrimitive> primitives, Key key) {
    return true;
  }

  @Override
  public boolean permits(
      Set<CryptoPrimitive> primitives,
      String algorithm,
      Key key,
      @Nullable AlgorithmParameters parameters) {
    return permits(primitives, algorithm, parameters);
  }
}
