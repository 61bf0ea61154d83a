package io.quorate.net.tls;

import io.quorate.base.LogSanitizer;
import io.quorate.net.x509.HandshakeSignatures;
import io.quorate.net.x509.Identity;
import io.quorate.net.x509.ReloadingFiles;
import io.quorate.net.x509.RevocationFile;
import io.quorate.net.x509.ServerContext;
import io.quorate.net.x509.TrustedCas;
import io.quorate.net.x509.Verifier;
import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A factory of TLS 1.2 and 1.3 engines with the certificates and CAs of this member. Each
 * connection gets an engine made from the current files, see {@link ReloadingFiles}. Clients can
 * resume their sessions, see {@link ServerContext}. Thread-safe.
 *
 * <p>As in etcd, a server with a CA file requires client certificates, and a client checks that the
 * server's certificate is valid for the host. Allowed common names and hostnames apply to the
 * certificates of both sides. {@link Verifier} has the rules.
 */
public final class TlsContext {
  private static final Logger LOG = FieldLogger.of(TlsContext.class);

  /** The JDK prefixes its messages with the name of the alert. */
  private static final Pattern ALERT = Pattern.compile("^\\([a-z_]+\\) ");

  /** The cipher suites that Go enables by default, in its order. All have forward secrecy. */
  private static final List<String> DEFAULT_SUITES =
      List.of(
          "TLS_AES_128_GCM_SHA256",
          "TLS_AES_256_GCM_SHA384",
          "TLS_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
          "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
          "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
          "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA");

  /**
   * The files of a certificate chain and of its private key.
   *
   * @param certificate a PEM file
   * @param key a PEM file
   */
  public record KeyFiles(Path certificate, Path key) {}

  /**
   * The settings of a context.
   *
   * @param keyFiles the certificate and key; required to accept connections
   * @param clientKeyFiles a different certificate and key for outgoing connections, if any
   * @param trust the certificates that it trusts
   * @param protocol protocol versions, cipher suites and ALPN
   */
  public record Settings(
      Optional<KeyFiles> keyFiles,
      Optional<KeyFiles> clientKeyFiles,
      TrustPolicy trust,
      Protocol protocol) {
    /** No certificate: the context can only dial, and trusts the CAs of the JDK. */
    public static final Settings NONE =
        new Settings(Optional.empty(), Optional.empty(), TrustPolicy.JDK_CAS, Protocol.DEFAULT);

    /** A client without a certificate that trusts the CAs in the PEM file {@code authorities}. */
    public static Settings trustingCa(Path authorities) {
      TrustPolicy trust =
          new TrustPolicy(
              Optional.of(authorities), Optional.empty(), false, List.of(), List.of(), false);
      return new Settings(Optional.empty(), Optional.empty(), trust, Protocol.DEFAULT);
    }

    /** A member with a {@link SelfSignedCertificate}, which trusts all certificates. */
    public static Settings selfSigned(KeyFiles own, Protocol protocol) {
      return new Settings(Optional.of(own), Optional.empty(), TrustPolicy.TRUST_ALL, protocol);
    }
  }

  /**
   * The certificates that a context trusts.
   *
   * @param caFile a PEM file of trusted CAs; without it, those of the JDK
   * @param crlFile a file with certificate revocation lists, in DER or PEM; only the serial numbers
   *     count, as in etcd, whichever authority has issued the list
   * @param clientCertAuth whether clients must present a certificate; always true with a CA file
   * @param allowedCommonNames the allowed common names; empty allows all
   * @param allowedHostnames the allowed hostnames, one of which the certificate must be valid for;
   *     empty allows all
   * @param insecureSkipVerify whether to trust every certificate, as peers with self-signed ones do
   * @param skipsAddressCheck whether members go without the {@link PeerAddressCheck}
   */
  public record TrustPolicy(
      Optional<Path> caFile,
      Optional<Path> crlFile,
      boolean clientCertAuth,
      List<String> allowedCommonNames,
      List<String> allowedHostnames,
      boolean insecureSkipVerify,
      boolean skipsAddressCheck) {
    /** Trusts the CAs of the JDK, and requires no client certificates. */
    public static final TrustPolicy JDK_CAS =
        new TrustPolicy(Optional.empty(), Optional.empty(), false, List.of(), List.of(), false);

    /** Trusts every certificate. */
    public static final TrustPolicy TRUST_ALL =
        new TrustPolicy(Optional.empty(), Optional.empty(), false, List.of(), List.of(), true);

    /** Copies the lists. */
    public TrustPolicy {
      allowedCommonNames = List.copyOf(allowedCommonNames);
      allowedHostnames = List.copyOf(allowedHostnames);
    }

    /** A policy that does not skip the check of addresses. */
    public TrustPolicy(
        Optional<Path> caFile,
        Optional<Path> crlFile,
        boolean clientCertAuth,
        List<String> allowedCommonNames,
        List<String> allowedHostnames,
        boolean insecureSkipVerify) {
      this(
          caFile,
          crlFile,
          clientCertAuth,
          allowedCommonNames,
          allowedHostnames,
          insecureSkipVerify,
          false);
    }

    private boolean requiresCertificate() {
      return clientCertAuth || caFile.isPresent();
    }
  }

  /**
   * Protocol settings.
   *
   * @param versions protocol versions with their JDK names, by preference
   * @param cipherSuites cipher suites with their JDK names, by preference; empty means the defaults
   *     of Go
   * @param alpnProtocols the ALPN protocols, by preference (RFC 7301); empty for no ALPN
   */
  public record Protocol(
      List<String> versions, List<String> cipherSuites, List<String> alpnProtocols) {
    /** TLS 1.3 and 1.2 with the default cipher suites of Go. */
    public static final Protocol DEFAULT =
        new Protocol(List.of("TLSv1.3", "TLSv1.2"), List.of(), List.of());

    /** Copies the lists. */
    public Protocol {
      versions = List.copyOf(versions);
      cipherSuites = List.copyOf(cipherSuites);
      alpnProtocols = List.copyOf(alpnProtocols);
    }

    private void apply(SSLEngine engine) {
      SSLParameters parameters = engine.getSSLParameters();
      parameters.setProtocols(versions.toArray(new String[0]));
      List<String> supported = List.of(engine.getSupportedCipherSuites());
      List<String> suites = cipherSuites.isEmpty() ? DEFAULT_SUITES : cipherSuites;
      parameters.setCipherSuites(
          suites.stream().filter(supported::contains).toArray(String[]::new));
      parameters.setUseCipherSuitesOrder(true);
      parameters.setAlgorithmConstraints(new HandshakeSignatures());
      parameters.setApplicationProtocols(alpnProtocols.toArray(new String[0]));
      engine.setSSLParameters(parameters);
    }
  }

  private final Settings settings;
  private final @Nullable ReloadingFiles<Identity> serverIdentity;
  private final @Nullable ReloadingFiles<Identity> clientIdentity;
  private final Supplier<TrustedCas> authorities;
  private final Verifier.Revocations revoked;
  private final Optional<PeerAddressCheck> addressCheck;
  private final ServerContext accepting = new ServerContext();

  private TlsContext(Settings settings) throws IOException {
    this.settings = settings;
    this.serverIdentity = settings.keyFiles().isPresent() ? open(settings.keyFiles().get()) : null;
    this.clientIdentity =
        settings.clientKeyFiles().isPresent()
            ? open(settings.clientKeyFiles().get())
            : serverIdentity;
    TrustPolicy trust = settings.trust();
    this.authorities = TrustedCas.open(trust.caFile(), TlsContext::logChange);
    if (trust.caFile().isPresent() && authorities.get().all().isEmpty()) {
      LOG.atWarn()
          .addKeyValue("file", trust.caFile().get())
          .log("the CA file has no certificate; rejecting all certificates");
    }
    this.revoked =
        trust.crlFile().isPresent()
            ? RevocationFile.open(trust.crlFile().get(), TlsContext::logRevocations)
            : Verifier.Revocations.NONE;
    this.addressCheck =
        trust.requiresCertificate() && !trust.skipsAddressCheck()
            ? Optional.of(new PeerAddressCheck(SystemResolver.DEFAULT, PeerAddressCheck.WAIT_MAX))
            : Optional.empty();
  }

  /**
   * Creates a context and reads all files. Blocks.
   *
   * @throws IOException if a file is missing or invalid. The message is one line, and that of etcd
   *     if it has one
   */
  public static TlsContext open(Settings settings) throws IOException {
    return new TlsContext(settings);
  }

  /** A context with {@link Settings#NONE}. */
  public static TlsContext none() {
    try {
      return open(Settings.NONE);
    } catch (IOException e) {
      throw new IllegalStateException("there is no file that could be missing", e);
    }
  }

  private static ReloadingFiles<Identity> open(KeyFiles files) throws IOException {
    return Identity.open(files.certificate(), files.key(), TlsContext::logChange);
  }

  private static void logChange(List<Path> files, String failure) {
    if (failure.isEmpty()) {
      LOG.info("reloaded {}", files);
    } else {
      LOG.atWarn()
          .addKeyValue("files", files)
          .addKeyValue("error", failure)
          .log("cannot use TLS files; keeping their previous contents");
    }
  }

  private static void logRevocations(List<Path> files, String failure) {
    if (failure.isEmpty()) {
      logChange(files, failure);
    } else {
      LOG.atWarn()
          .addKeyValue("files", files)
          .addKeyValue("error", failure)
          .log("cannot use a revocation list; rejecting all certificates");
    }
  }

  /** Whether the JDK offers the post-quantum key exchange that Go prefers. */
  public static boolean hasHybridKeyExchange() {
    String[] groups = none().context("").getDefaultSSLParameters().getNamedGroups();
    return groups != null && List.of(groups).contains("X25519MLKEM768");
  }

  /** Whether there is a certificate for accepting connections. */
  public boolean canListen() {
    return serverIdentity != null;
  }

  /** The current chain of {@link Settings#keyFiles}; empty without them. */
  public List<X509Certificate> chain() {
    return serverIdentity == null ? List.of() : serverIdentity.get().chain();
  }

  /** The current chain of {@link Settings#clientKeyFiles}; empty without them. */
  public List<X509Certificate> clientChain() {
    return clientIdentity == null || settings.clientKeyFiles().isEmpty()
        ? List.of()
        : clientIdentity.get().chain();
  }

  /** The current certificates of {@link TrustPolicy#caFile}; empty without one. */
  public List<X509Certificate> trustedCas() {
    return settings.trust().caFile().isEmpty() ? List.of() : authorities.get().all();
  }

  /** An engine for an accepted connection; requires {@link #canListen}. */
  public SSLEngine serverEngine() {
    Identity own = Objects.requireNonNull(serverIdentity, "no certificate").get();
    SSLEngine engine = accepting.of(verifier(), own, Instant.now()).createSSLEngine();
    engine.setUseClientMode(false);
    settings.protocol().apply(engine);
    engine.setNeedClientAuth(settings.trust().requiresCertificate());
    return engine;
  }

  /** What a member checks after the handshake with another that has dialled it, if anything. */
  public Optional<PeerAddressCheck> addressCheck() {
    return addressCheck;
  }

  /** An engine for an outgoing connection to {@code host}. */
  public SSLEngine clientEngine(String host, int port) {
    SSLEngine engine = context(host).createSSLEngine(host, port);
    engine.setUseClientMode(true);
    settings.protocol().apply(engine);
    return engine;
  }

  /**
   * A JDK context for libraries that create their own engines; the server must have a certificate
   * for {@code host}.
   */
  public SSLContext context(String host) {
    return verifier().context(Optional.ofNullable(clientIdentity).map(ReloadingFiles::get), host);
  }

  private Verifier verifier() {
    TrustPolicy trust = settings.trust();
    return new Verifier(
        trust.insecureSkipVerify() ? Optional.empty() : Optional.of(authorities.get()),
        revoked,
        trust.allowedCommonNames(),
        trust.allowedHostnames());
  }

  /** The reason of a failed handshake, in one line that is safe to log. */
  public static String describeFailure(Throwable failure) {
    String text =
        ALERT.matcher(LogSanitizer.sanitize(String.valueOf(failure.getMessage()))).replaceFirst("");
    String alert = "Received fatal alert: ";
    if (text.startsWith(alert)) {
      return "the peer aborted the TLS handshake: " + text.substring(alert.length());
    }
    if (text.startsWith("Unsupported or unrecognized SSL message")
        || text.startsWith("Unrecognized SSL message")) {
      return "the peer does not use TLS";
    }
    if (text.startsWith("Empty client certificate chain")
        || text.startsWith("Empty server certificate chain")) {
      return "no certificate was presented";
    }
    // A client that has no keys yet sends its alert in clear, which the JDK tries to decrypt.
    if (text.startsWith("Unexpected plaintext alert")
        || text.startsWith("Insufficient buffer remaining for AEAD")) {
      return "the peer gave up the TLS handshake; its log says why";
    }
    if (text.equals("Unexpected exception") && failure.getCause() != null) {
      return describeFailure(failure.getCause());
    }
    return text;
  }
}
