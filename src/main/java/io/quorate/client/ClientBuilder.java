package io.quorate.client;

import io.quorate.base.Url;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.ChannelSettings.Credentials;
import io.quorate.client.wire.ChannelSettings.SrvQuery;
import io.quorate.client.wire.ChannelSettings.Timeouts;
import io.quorate.client.wire.ClientClock;
import io.quorate.client.wire.ConnectionLog;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.TlsSettings;
import io.quorate.client.wire.TlsSource;
import io.quorate.client.wire.TlsSource.KeyAccess;
import io.quorate.net.dns.DnsSettings;
import io.quorate.net.x509.TrustedCas;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a client. Immutable: each method returns a copy, so several clients can
 * share a base configuration.
 */
public final class ClientBuilder {
  /** The maximum number of I/O threads. */
  public static final int IO_THREADS_MAX = 64;

  /** The maximum timeout. */
  public static final Duration TIMEOUT_MAX = Duration.ofDays(1);

  private static final int DOMAIN_CHARS_MAX = 254;

  /** Pairs of methods of which a client could obey only one. */
  private static final List<List<String>> CONTRADICTIONS =
      List.of(
          List.of("user", "token"),
          List.of("caCertificate", "trustStore"),
          List.of("caCertificate", "insecureSkipTlsVerify"),
          List.of("trustStore", "insecureSkipTlsVerify"),
          List.of("clientCertificate", "keyStore"),
          List.of("sslContext", "caCertificate"),
          List.of("sslContext", "trustStore"),
          List.of("sslContext", "clientCertificate"),
          List.of("sslContext", "keyStore"),
          List.of("sslContext", "insecureSkipTlsVerify"));

  /** The methods that make a client use TLS. */
  private static final List<String> TLS_METHODS =
      List.of(
          "caCertificate",
          "trustStore",
          "clientCertificate",
          "keyStore",
          "sslContext",
          "serverName",
          "insecureSkipTlsVerify");

  private final ChannelSettings settings;
  private final Target target;
  private final String token;
  private final Reporting reporting;

  /** The methods that were called, of those that {@link #open} checks. */
  private final List<String> called;

  /** Where the cluster is. What that means depends on the TLS settings, which come later. */
  private sealed interface Target {}

  private record Listed(List<String> endpoints) implements Target {}

  private record InDns(String domain, String service, DnsSettings dns) implements Target {}

  /** Who learns what a client does. */
  private record Reporting(List<CallListener> listeners, boolean logs) {}

  private ClientBuilder(Target target) {
    this(
        new ChannelSettings(List.of(), TlsSettings.DEFAULT, Optional.empty(), Timeouts.DEFAULT)
            .with(ChannelSettings.Routing.MEMBER_LIST),
        target,
        "",
        new Reporting(List.of(), true),
        List.of());
  }

  private ClientBuilder(
      ChannelSettings settings,
      Target target,
      String token,
      Reporting reporting,
      List<String> called) {
    this.settings = settings;
    this.target = target;
    this.token = token;
    this.reporting = reporting;
    this.called = called;
  }

  static ClientBuilder at(Collection<?> endpoints) {
    List<String> texts = new ArrayList<>();
    for (Object each : endpoints) {
      if (each instanceof String list) {
        texts.addAll(Endpoint.split(list));
      } else if (each instanceof URI uri) {
        boolean isSocket = uri.getScheme() != null && uri.getScheme().startsWith("unix");
        texts.add(isSocket ? uri.getScheme() + ":" + uri.getSchemeSpecificPart() : uri.toString());
      } else {
        throw new IllegalArgumentException(
            "cannot use endpoint " + each + ": it is neither a string nor a URI");
      }
    }
    if (texts.isEmpty()) {
      throw new IllegalArgumentException("a client needs at least one endpoint");
    }
    for (String text : texts) {
      var _ = Endpoint.parse(text);
    }
    return new ClientBuilder(new Listed(List.copyOf(texts)));
  }

  static ClientBuilder discover(String domain, String service) {
    if (domain.length() > DOMAIN_CHARS_MAX || !domain.matches("([\\w-]{1,63}(\\.|$))+")) {
      throw new IllegalArgumentException("cannot use domain " + domain + ": it is not a DNS name");
    }
    if (!service.matches("[\\w-]*")) {
      throw new IllegalArgumentException(
          "cannot use service name " + service + ": it is not part of a DNS label");
    }
    return new ClientBuilder(new InDns(domain, service, DnsSettings.SYSTEM));
  }

  /**
   * Asks {@code server} for the SRV records of {@link Client#discover}, instead of the DNS servers
   * of the system. The JVM still resolves the host names in the records.
   */
  public ClientBuilder dnsServer(InetSocketAddress server) {
    String authority = Url.authority(server.getHostString(), server.getPort());
    DnsSettings dns = new DnsSettings(authority, DnsSettings.SYSTEM.resolvConf());
    Target other = target instanceof InDns in ? new InDns(in.domain(), in.service(), dns) : target;
    return new ClientBuilder(settings, other, token, reporting, called).noting("dnsServer");
  }

  /**
   * Trusts the CA certificates in a PEM file, instead of those of the JVM. Like all files of a
   * client it is read again for each connection; if it has become invalid, the client logs a
   * warning and keeps the last valid content.
   */
  public ClientBuilder caCertificate(Path pem) {
    return trusting("caCertificate", TlsSource.cas(pem));
  }

  /** As {@link #caCertificate(Path)}, with the content of the file. */
  public ClientBuilder caCertificate(byte[] pem) {
    return trusting("caCertificate", TlsSource.cas(pem));
  }

  /** As {@link #caCertificate(Path)}, with the text of the file. */
  public ClientBuilder caCertificatePem(String pem) {
    return caCertificate(pem.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Trusts the certificates in a PKCS #12 or JKS file, instead of those of the JVM.
   *
   * @param password null if the certificates can be read without one
   */
  public ClientBuilder trustStore(Path file, char @Nullable [] password) {
    return trusting("trustStore", TlsSource.trustStore(file, password));
  }

  /** Trusts the certificates that {@code store} has when the client is opened. */
  public ClientBuilder trustStore(KeyStore store) {
    return trusting("trustStore", TlsSource.trustStore(store));
  }

  /**
   * Presents a client certificate to members that request one. Both may be in the same file.
   *
   * @param certificate the certificate chain, PEM
   * @param key the private key, PEM in PKCS #8, PKCS #1 or SEC 1; see {@link #keyPassword}
   */
  public ClientBuilder clientCertificate(Path certificate, Path key) {
    return withTls(
        "clientCertificate", settings.tls().withIdentity(TlsSource.identity(certificate, key)));
  }

  /** As {@link #clientCertificate(Path, Path)}, with the content of the files. */
  public ClientBuilder clientCertificate(byte[] certificate, byte[] key) {
    return withTls(
        "clientCertificate", settings.tls().withIdentity(TlsSource.identity(certificate, key)));
  }

  /** As {@link #clientCertificate(Path, Path)}, with the text of the files. */
  public ClientBuilder clientCertificatePem(String certificate, String key) {
    return clientCertificate(
        certificate.getBytes(StandardCharsets.UTF_8), key.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Presents the client certificate in a PKCS #12 or JKS file.
   *
   * @param password that of the file, and of its key unless {@link #keyPassword} is set
   */
  public ClientBuilder keyStore(Path file, char[] password) {
    return withTls("keyStore", settings.tls().withIdentity(TlsSource.keyStore(file, password)));
  }

  /**
   * Presents the client certificate that {@code store} has when the client is opened.
   *
   * @param password that of its key
   */
  public ClientBuilder keyStore(KeyStore store, char[] password) {
    return withTls("keyStore", settings.tls().withIdentity(TlsSource.keyStore(store, password)));
  }

  /** Sets the password of an encrypted PEM key, or of a key that has its own in a key store. */
  public ClientBuilder keyPassword(char[] password) {
    KeyAccess key = new KeyAccess(Optional.of(password.clone()), settings.tls().key().alias());
    return withTls("keyPassword", settings.tls().withKey(key));
  }

  /** Chooses among the keys of a key store that has several. */
  public ClientBuilder keyAlias(String alias) {
    KeyAccess key = new KeyAccess(settings.tls().key().password(), Optional.of(alias));
    return withTls("keyAlias", settings.tls().withKey(key));
  }

  /**
   * Takes the trusted CAs and the client certificate from {@code context}. Its trust manager is
   * asked to verify the name of each member, too.
   */
  public ClientBuilder sslContext(SSLContext context) {
    Objects.requireNonNull(context, "context");
    return sslContext(() -> context);
  }

  /**
   * As {@link #sslContext(SSLContext)}, for a context that gets replaced. {@code contexts} is asked
   * for each connection, on threads that may block. If it throws, the client dials again later.
   */
  public ClientBuilder sslContext(Supplier<SSLContext> contexts) {
    return withTls("sslContext", settings.tls().withContext(contexts));
  }

  /**
   * Verifies the certificates of members against the server name {@code name} instead of the host
   * of the endpoint.
   */
  public ClientBuilder serverName(String name) {
    if (name.isBlank()) {
      throw new IllegalArgumentException("a server name must not be empty");
    }
    return withTls("serverName", settings.tls().withServerName(name));
  }

  /**
   * Disables the verification of server certificates. Anyone on the network can then read and
   * modify all data, so use it for testing only.
   */
  public ClientBuilder insecureSkipTlsVerify() {
    return withTls("insecureSkipTlsVerify", settings.tls().withoutVerification());
  }

  private ClientBuilder trusting(String method, TlsSource<TrustedCas> cas) {
    if (isSet(method)) {
      throw new IllegalArgumentException("cannot use " + method + " twice; pass all CAs at once");
    }
    return withTls(method, settings.tls().withTrusted(cas));
  }

  private ClientBuilder withTls(String method, TlsSettings tls) {
    return with(settings.with(tls)).noting(method);
  }

  private ClientBuilder with(ChannelSettings other) {
    return new ClientBuilder(other, target, token, reporting, called);
  }

  private ClientBuilder with(Reporting other) {
    return new ClientBuilder(settings, target, token, other, called);
  }

  private ClientBuilder noting(String method) {
    List<String> all = Stream.concat(called.stream(), Stream.of(method)).distinct().toList();
    return new ClientBuilder(settings, target, token, reporting, all);
  }

  /** Authenticates as a user. The auth token is renewed whenever a member rejects it. */
  public ClientBuilder user(String name, String password) {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(password, "password");
    return with(settings.with(new Credentials(name, password))).noting("user");
  }

  /**
   * As {@link #user(String, String)}, with a password that may change.
   *
   * @param password is asked for each login, on a thread that it may block for the call time-out.
   *     If it fails, or its password is refused, calls fail with {@link
   *     ClientException.Unavailable}, and recipes wait as during an outage
   */
  public ClientBuilder user(String name, Supplier<String> password) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name of the user must not be empty");
    }
    return with(settings.with(new Credentials(name, "", Optional.of(password)))).noting("user");
  }

  /**
   * As {@link #token(String)}, with a token that may change.
   *
   * @param issued is asked at first, and whenever a member rejects the token, on a thread that it
   *     may block for the call time-out. If it fails, or its token is refused, calls fail with
   *     {@link ClientException.Unavailable}, and watches and recipes wait as during an outage
   */
  public ClientBuilder token(Supplier<String> issued) {
    return with(settings.with(new Credentials("", "", Optional.of(issued))))
        .token("")
        .noting("token");
  }

  /**
   * Authenticates with an externally issued token, such as a JSON Web Token. It is never renewed.
   * Surrounding whitespace is ignored, and an empty one means none.
   */
  public ClientBuilder token(String issued) {
    return new ClientBuilder(settings, target, issued.strip(), reporting, called);
  }

  /**
   * Sets the timeout of a call, including all retries; 10 s by default. Members time out a request
   * after 7 s. With a shorter timeout more writes fail with {@link ClientException.Ambiguous}.
   */
  public ClientBuilder callTimeout(Duration timeout) {
    return withTimeouts(new Timeouts(positive(timeout), settings.timeouts().attempt()));
  }

  /**
   * Sets how long a read may receive nothing before it is also sent to another member; 2 s by
   * default. A member with watches is probed after half of that silence, within 1 to 5 s.
   */
  public ClientBuilder attemptTimeout(Duration timeout) {
    return withTimeouts(new Timeouts(settings.timeouts().call(), positive(timeout)));
  }

  private static Duration positive(Duration duration) {
    if (duration.isNegative() || duration.isZero() || duration.compareTo(TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException(
          "a timeout must be positive and at most " + TIMEOUT_MAX + ", not " + duration);
    }
    return duration;
  }

  private ClientBuilder withTimeouts(Timeouts timing) {
    return with(settings.with(timing));
  }

  /** Uses only the configured endpoints, and ignores those in the cluster's member list. */
  public ClientBuilder withoutMemberSync() {
    return settings.routing() == ChannelSettings.Routing.ORDERED
        ? this
        : with(settings.with(ChannelSettings.Routing.ENDPOINTS));
  }

  /**
   * As {@link #withoutMemberSync}, and each connection sends its requests in the order of the
   * calls, so a large one delays all later ones. A member may still execute them in another order.
   */
  public ClientBuilder sendingInOrder() {
    return with(settings.with(ChannelSettings.Routing.ORDERED));
  }

  /** Sets the name of the program that each call sends in its header {@code user-agent}. */
  public ClientBuilder userAgent(String name) {
    if (!name.matches("[!-~]+( [!-~]+)*")) {
      throw new IllegalArgumentException("a user agent must be printable ASCII");
    }
    return with(settings.withUserAgent(name));
  }

  /** Sets the number of I/O threads, at most {@link #IO_THREADS_MAX}; 1 by default. */
  public ClientBuilder ioThreads(int count) {
    if (count < 1 || count > IO_THREADS_MAX) {
      throw new IllegalArgumentException("1 to " + IO_THREADS_MAX + " threads, not " + count);
    }
    return with(settings.withThreads(count));
  }

  /**
   * Stays with the first store, for programs that must not mix two histories. After a restore or a
   * wipe, every call fails with {@link ClientException.Unavailable}.
   */
  public ClientBuilder withoutRejoin() {
    return noting("withoutRejoin");
  }

  /** Adds a listener for the calls of the client. */
  public ClientBuilder listener(CallListener listener) {
    List<CallListener> all = new ArrayList<>(reporting.listeners());
    all.add(listener);
    return with(new Reporting(List.copyOf(all), reporting.logs()));
  }

  /**
   * Omits the log lines about the connection and its threads, for programs that report its state
   * themselves.
   */
  public ClientBuilder withoutConnectionLog() {
    return with(new Reporting(reporting.listeners(), false));
  }

  /**
   * Opens a client. Returns immediately; the client connects in the background, and calls wait for
   * the connection.
   *
   * <p>A client with a TLS setting, or with an {@code https} or {@code unixs} endpoint, uses TLS
   * for every connection.
   *
   * @throws IllegalArgumentException if settings contradict each other, or if certificates or keys
   *     cannot be used
   */
  public Client open() {
    return open(ClientClock.SYSTEM);
  }

  Client open(ClientClock clock) {
    checkCombination();
    GrpcChannel channel = GrpcChannel.open(located(), clock);
    if (!token.isEmpty()) {
      channel.useToken(token);
    }
    if (isSet("withoutRejoin")) {
      channel.neverRejoin();
    }
    channel.useListeners(reporting.listeners());
    if (reporting.logs()) {
      ConnectionLog.follow(channel);
    }
    return new Client(channel);
  }

  private void checkCombination() {
    for (List<String> pair : CONTRADICTIONS) {
      if (isSet(pair.get(0)) && isSet(pair.get(1))) {
        throw new IllegalArgumentException(
            "cannot use both " + pair.get(0) + " and " + pair.get(1) + "; remove one of them");
      }
    }
    if (isSet("keyPassword") && settings.tls().identity().isEmpty()) {
      throw new IllegalArgumentException("keyPassword needs clientCertificate or keyStore");
    }
    if (isSet("keyAlias") && !isSet("keyStore")) {
      throw new IllegalArgumentException("keyAlias needs keyStore");
    }
    if (isSet("dnsServer") && target instanceof Listed) {
      throw new IllegalArgumentException("dnsServer needs Client.discover");
    }
  }

  private boolean isSet(String method) {
    return called.contains(method) || (method.equals("token") && !token.isEmpty());
  }

  /** The settings with their endpoints, of which all or none use TLS. */
  private ChannelSettings located() {
    Optional<String> tlsMethod = TLS_METHODS.stream().filter(this::isSet).findFirst();
    if (target instanceof InDns in) {
      // Whoever forges a record chooses its host, so only the domain is worth verifying.
      String name = settings.tls().serverName().orElse(in.domain().replaceFirst("\\.$", ""));
      return settings
          .with(settings.tls().withServerName(name))
          .with(new SrvQuery(in.domain(), in.service(), in.dns(), tlsMethod.isPresent()));
    }
    List<String> texts = ((Listed) target).endpoints();
    Optional<String> wantsTls =
        tlsMethod.or(() ->
            texts.stream()
                .map(Endpoint::parse)
                .filter(Endpoint::isTls)
                .map(Endpoint::toString)
                .findFirst());
    List<Endpoint> endpoints =
        texts.stream().map(text -> Endpoint.parse(text, wantsTls.isPresent())).distinct().toList();
    for (Endpoint endpoint : endpoints) {
      if (wantsTls.isPresent() && !endpoint.isTls()) {
        throw new IllegalArgumentException(
            "cannot use endpoint "
                + endpoint
                + ": it is in clear text, but "
                + wantsTls.get()
                + " asks for TLS");
      }
    }
    return settings.withEndpoints(endpoints);
  }
}
