package io.quorate.client.wire;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.quorate.net.x509.HandshakeSignatures;
import io.quorate.net.x509.Identity;
import io.quorate.net.x509.ReloadingFiles;
import io.quorate.net.x509.TrustedCas;
import io.quorate.net.x509.Verifier;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * The TLS of a client. Each connection gets a context of its own from the current files, so that it
 * shows a renewed certificate, and resumes no session. Thread-safe.
 */
public final class ClientTls {
  /** The ALPN protocol of HTTP/2. */
  static final String HTTP2 = "h2";

  /** The client has no log; if a file becomes invalid, its last valid content stays in use. */
  private static final ReloadingFiles.Listener SILENT = (files, failure) -> {};

  private final TlsSettings settings;
  private final Supplier<TrustedCas> cas;
  private final Optional<ReloadingFiles<Identity>> identity;

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if they cannot be used
   */
  public ClientTls(TlsSettings settings) {
    this.settings = settings;
    try {
      this.cas = TrustedCas.open(settings.trusted(), SILENT);
      Optional<TlsSettings.Identity> own = settings.identity();
      this.identity =
          own.isEmpty()
              ? Optional.empty()
              : Optional.of(Identity.open(own.get().certificate(), own.get().key(), SILENT));
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot use the files of " + settings + ": " + e.getMessage(), e);
    }
  }

  /** A JDK context for one connection to {@code host}. */
  public SSLContext context(String host) {
    Optional<TrustedCas> trusted = settings.verifies() ? Optional.of(cas.get()) : Optional.empty();
    return new Verifier(trusted, Verifier.Revocations.NONE, List.of(), List.of())
        .context(identity.map(ReloadingFiles::get), settings.serverName().orElse(host));
  }

  /** An engine for HTTP/2 with {@code host}. */
  SSLEngine engine(String host, int port) {
    SSLEngine engine = context(host).createSSLEngine(settings.serverName().orElse(host), port);
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    List<String> supported = List.of(engine.getSupportedCipherSuites());
    parameters.setCipherSuites(
        Http2SecurityUtil.CIPHERS.stream().filter(supported::contains).toArray(String[]::new));
    parameters.setAlgorithmConstraints(new HandshakeSignatures());
    parameters.setApplicationProtocols(new String[] {HTTP2});
    engine.setSSLParameters(parameters);
    return engine;
  }
}
