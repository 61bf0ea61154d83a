package io.quorate.client.wire;

import io.quorate.net.x509.Identity;
import io.quorate.net.x509.TrustedCas;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/**
 * The settings for endpoints with TLS.
 *
 * @param trusted the trusted certificate authorities; by default those of the JVM
 * @param identity the client certificate, for members that request one
 * @param key how to get at the private key of {@code identity}
 * @param serverName the name that certificates of members must have; by default the host of the
 *     endpoint
 * @param verifies whether the certificates of members are verified at all
 * @param context supplies the context of each connection, which replaces everything but {@code
 *     serverName}
 */
public record TlsSettings(
    Optional<TlsSource<TrustedCas>> trusted,
    Optional<TlsSource<Identity>> identity,
    TlsSource.KeyAccess key,
    Optional<String> serverName,
    boolean verifies,
    Optional<Supplier<SSLContext>> context) {
  /** Trusts the authorities of the JVM, and has no client certificate. */
  public static final TlsSettings DEFAULT =
      new TlsSettings(
          Optional.empty(),
          Optional.empty(),
          TlsSource.KeyAccess.NONE,
          Optional.empty(),
          true,
          Optional.empty());

  /** Returns a copy that trusts other authorities. */
  public TlsSettings withTrusted(TlsSource<TrustedCas> other) {
    return new TlsSettings(Optional.of(other), identity, key, serverName, verifies, context);
  }

  /** Returns a copy with another client certificate. */
  public TlsSettings withIdentity(TlsSource<Identity> other) {
    return new TlsSettings(trusted, Optional.of(other), key, serverName, verifies, context);
  }

  /** Returns a copy with other access to the private key. */
  public TlsSettings withKey(TlsSource.KeyAccess other) {
    return new TlsSettings(trusted, identity, other, serverName, verifies, context);
  }

  /** Returns a copy that verifies another name. */
  public TlsSettings withServerName(String other) {
    return new TlsSettings(trusted, identity, key, Optional.of(other), verifies, context);
  }

  /** Returns a copy that accepts every certificate. */
  public TlsSettings withoutVerification() {
    return new TlsSettings(trusted, identity, key, serverName, false, context);
  }

  /** Returns a copy that takes its contexts from {@code other}. */
  public TlsSettings withContext(Supplier<SSLContext> other) {
    return new TlsSettings(trusted, identity, key, serverName, verifies, Optional.of(other));
  }
}
