package io.quorate.client.wire;

import java.nio.file.Path;
import java.util.Optional;

/**
 * The TLS settings for {@code https} endpoints. The files are PEM and are read when the client is
 * opened, and again for each connection.
 *
 * @param trusted the trusted certificate authorities; by default those of the JVM
 * @param identity the client certificate, for members that request one
 * @param serverName the name that certificates of members must have; by default the host of the
 *     endpoint
 * @param verifies whether the certificates of members are verified at all
 */
public record TlsSettings(
    Optional<Path> trusted,
    Optional<Identity> identity,
    Optional<String> serverName,
    boolean verifies) {
  /** Trusts the authorities of the JVM, and has no client certificate. */
  public static final TlsSettings DEFAULT =
      new TlsSettings(Optional.empty(), Optional.empty(), Optional.empty(), true);

  /** Whether nothing is set, so that only endpoints with {@code https} need TLS. */
  public boolean isDefault() {
    return trusted.isEmpty() && identity.isEmpty() && serverName.isEmpty() && verifies;
  }

  /**
   * A client certificate.
   *
   * @param certificate the certificate chain
   * @param key the private key, not encrypted
   */
  public record Identity(Path certificate, Path key) {}
}
