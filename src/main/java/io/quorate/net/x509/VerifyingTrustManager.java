package io.quorate.net.x509;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Lets the JDK ask a {@link Verifier}. To an extended trust manager it adds no checks of its own.
 */
final class VerifyingTrustManager extends X509ExtendedTrustManager {
  private final Verifier verifier;
  private final String dialledHost;
  private Instant firstExpiry = Instant.MAX;

  VerifyingTrustManager(Verifier verifier, String dialledHost) {
    this.verifier = verifier;
    this.dialledHost = dialledHost;
  }

  /** A JDK context that asks this manager, and shows {@code own} if that is present. */
  SSLContext context(Optional<Identity> own) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          own.stream().map(SingleKeyManager::new).toArray(KeyManager[]::new),
          new TrustManager[] {this},
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the JDK does not support TLS", e);
    }
  }

  /** Until then, all clients that were admitted would be admitted again. */
  synchronized Instant firstExpiry() {
    return firstExpiry;
  }

  private synchronized void dependOn(Instant expiry) {
    firstExpiry = expiry.isBefore(firstExpiry) ? expiry : firstExpiry;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    Instant now = Instant.now();
    verifier.verifyClient(List.of(chain));
    Stream.concat(Stream.of(chain), verifier.cas().stream().flatMap(cas -> cas.all().stream()))
        .map(certificate -> certificate.getNotAfter().toInstant())
        .filter(expiry -> !expiry.isBefore(now))
        .forEach(this::dependOn);
  }

  @Override
  public void checkClientTrusted(
      X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    verifier.verifyServer(List.of(chain), dialledHost);
  }

  @Override
  public void checkServerTrusted(
      X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return verifier.cas().map(TrustedCas::named).orElse(List.of()).toArray(X509Certificate[]::new);
  }
}
