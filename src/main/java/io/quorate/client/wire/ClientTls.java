package io.quorate.client.wire;

import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.SslProvider;
import io.quorate.net.x509.HandshakeSignatures;
import io.quorate.net.x509.Identity;
import io.quorate.net.x509.TrustedCas;
import io.quorate.net.x509.Verifier;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * The TLS of a client. Unless the application supplies the contexts, each connection gets one of
 * its own from the current files, so that it shows a renewed certificate, and resumes no session.
 * Thread-safe; all methods block.
 */
public final class ClientTls {
  /** The ALPN protocol of HTTP/2. */
  static final String HTTP2 = "h2";

  private final TlsSettings settings;
  private final Supplier<TrustedCas> cas;
  private final Optional<Supplier<Identity>> identity;

  /**
   * The TLS of one connection.
   *
   * @param engine its engine
   * @param offered the client certificate; empty if there is none, or a supplied context chooses it
   */
  record Handshake(SSLEngine engine, Optional<X509Certificate> offered) {}

  /**
   * Reads the files.
   *
   * @throws IllegalArgumentException if they cannot be used
   */
  public ClientTls(TlsSettings settings) {
    this.settings = settings;
    this.cas =
        settings.trusted().isEmpty()
            ? TrustedCas::ofJdk
            : settings.trusted().get().open(settings.key());
    this.identity = settings.identity().map(source -> source.open(settings.key()));
  }

  /** A JDK context for one connection to {@code host}. */
  public SSLContext context(String host) {
    return context(identity.map(Supplier::get), settings.serverName().orElse(host));
  }

  private SSLContext context(Optional<Identity> own, String serverName) {
    if (settings.context().isPresent()) {
      return Objects.requireNonNull(settings.context().get().get(), "the SSLContext is null");
    }
    Optional<TrustedCas> trusted = settings.verifies() ? Optional.of(cas.get()) : Optional.empty();
    return new Verifier(trusted, Verifier.Revocations.NONE, List.of(), List.of())
        .context(own, serverName);
  }

  /** Prepares a connection with HTTP/2 to {@code endpoint}. */
  Handshake handshake(Endpoint endpoint) {
    String name = settings.serverName().orElse(endpoint.serverName());
    Optional<Identity> own = identity.map(Supplier::get);
    SSLEngine engine = context(own, name).createSSLEngine(name, endpoint.port());
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    List<String> enabled = List.of(engine.getEnabledCipherSuites());
    parameters.setCipherSuites(
        Http2SecurityUtil.CIPHERS.stream().filter(enabled::contains).toArray(String[]::new));
    parameters.setAlgorithmConstraints(new HandshakeSignatures());
    parameters.setApplicationProtocols(new String[] {HTTP2});
    if (settings.context().isPresent()) {
      // Otherwise the trust managers of the JDK accept a certificate for any name.
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    engine.setSSLParameters(parameters);
    // Netty probes the JDK's TLS once, which reads files. Otherwise an I/O thread would do that.
    var _ = SslProvider.isTlsv13Supported(SslProvider.JDK);
    return new Handshake(engine, own.map(shown -> shown.chain().get(0)));
  }
}
