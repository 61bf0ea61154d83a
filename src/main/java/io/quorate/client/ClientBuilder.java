package io.quorate.client;

import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.ChannelSettings.Credentials;
import io.quorate.client.wire.ChannelSettings.Timeouts;
import io.quorate.client.wire.ConnectionLog;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.TlsSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The configuration of a client. Immutable: each method returns a copy, so several clients can
 * share a base configuration.
 */
public final class ClientBuilder {
  /** The maximum number of I/O threads. */
  public static final int IO_THREADS_MAX = 64;

  /** The maximum timeout. */
  public static final Duration TIMEOUT_MAX = Duration.ofDays(1);

  private final ChannelSettings settings;
  private final String token;
  private final Reporting reporting;

  /** Who learns what a client does. */
  private record Reporting(List<CallListener> listeners, boolean logs) {}

  private ClientBuilder(ChannelSettings settings, String token, Reporting reporting) {
    this.settings = settings;
    this.token = token;
    this.reporting = reporting;
  }

  static ClientBuilder at(List<String> endpoints) {
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException("a client needs at least one endpoint");
    }
    List<Endpoint> parsed = endpoints.stream().map(Endpoint::parse).distinct().toList();
    return new ClientBuilder(
        new ChannelSettings(
            parsed, TlsSettings.DEFAULT, Optional.empty(), Timeouts.DEFAULT, true, 1),
        "",
        new Reporting(List.of(), true));
  }

  /** Trusts the CA certificates in {@code pem} for {@code https} endpoints. */
  public ClientBuilder caCertificate(Path pem) {
    TlsSettings tls = settings.tls();
    return withTls(
        new TlsSettings(Optional.of(pem), tls.identity(), tls.serverName(), tls.verifies()));
  }

  /**
   * Presents a client certificate to members that request one.
   *
   * @param certificate the certificate chain, PEM
   * @param key the private key, PEM in PKCS #8, PKCS #1 or SEC 1, not encrypted
   */
  public ClientBuilder clientCertificate(Path certificate, Path key) {
    TlsSettings tls = settings.tls();
    return withTls(
        new TlsSettings(
            tls.trusted(),
            Optional.of(new TlsSettings.Identity(certificate, key)),
            tls.serverName(),
            tls.verifies()));
  }

  /**
   * Verifies the certificates of members against the server name {@code name} instead of the host
   * of the endpoint.
   */
  public ClientBuilder serverName(String name) {
    TlsSettings tls = settings.tls();
    return withTls(
        new TlsSettings(tls.trusted(), tls.identity(), Optional.of(name), tls.verifies()));
  }

  /**
   * Disables the verification of server certificates. Anyone on the network can then read and
   * modify all data, so use it for testing only.
   */
  public ClientBuilder insecureSkipTlsVerify() {
    TlsSettings tls = settings.tls();
    return withTls(new TlsSettings(tls.trusted(), tls.identity(), tls.serverName(), false));
  }

  /** The same as {@link #caCertificate}. */
  public ClientBuilder trusting(Path pem) {
    return caCertificate(pem);
  }

  /** The same as {@link #clientCertificate}. */
  public ClientBuilder showing(Path certificate, Path key) {
    return clientCertificate(certificate, key);
  }

  /** The same as {@link #serverName}. */
  public ClientBuilder expecting(String name) {
    return serverName(name);
  }

  /** The same as {@link #insecureSkipTlsVerify}. */
  public ClientBuilder trustingEveryone() {
    return insecureSkipTlsVerify();
  }

  private ClientBuilder withTls(TlsSettings tls) {
    return new ClientBuilder(settings.with(tls), token, reporting);
  }

  /** Authenticates as a user. The auth token is renewed whenever a member rejects it. */
  public ClientBuilder user(String name, String password) {
    return new ClientBuilder(settings.with(new Credentials(name, password)), token, reporting);
  }

  /**
   * Authenticates with an externally issued token, such as a JSON Web Token. It is never renewed.
   */
  public ClientBuilder token(String issued) {
    return new ClientBuilder(settings, issued, reporting);
  }

  /**
   * Sets the timeout of a call, including all retries; 10 s by default. Members time out a request
   * after 7 s. With a shorter timeout more writes fail with {@link ClientException.Ambiguous}.
   */
  public ClientBuilder callTimeout(Duration timeout) {
    return withTimeouts(new Timeouts(positive(timeout), settings.timeouts().attempt()));
  }

  /**
   * Sets the time without a response after which a read is retried on another member; 2 s by
   * default.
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
    return new ClientBuilder(settings.with(timing), token, reporting);
  }

  /** Uses only the configured endpoints, and ignores those in the cluster's member list. */
  public ClientBuilder withoutMemberSync() {
    return new ClientBuilder(settings.withoutMemberSync(), token, reporting);
  }

  /** Sets the number of I/O threads, at most {@link #IO_THREADS_MAX}; 1 by default. */
  public ClientBuilder ioThreads(int count) {
    if (count < 1 || count > IO_THREADS_MAX) {
      throw new IllegalArgumentException("1 to " + IO_THREADS_MAX + " threads, not " + count);
    }
    return new ClientBuilder(settings.withThreads(count), token, reporting);
  }

  /** Adds a listener for the calls of the client. */
  public ClientBuilder listener(CallListener listener) {
    List<CallListener> all = new ArrayList<>(reporting.listeners());
    all.add(listener);
    return new ClientBuilder(settings, token, new Reporting(List.copyOf(all), reporting.logs()));
  }

  /** Omits the log lines about the connection, for programs that report its state themselves. */
  public ClientBuilder withoutConnectionLog() {
    return new ClientBuilder(settings, token, new Reporting(reporting.listeners(), false));
  }

  /**
   * Opens a client. Returns immediately; the client connects in the background, and calls wait for
   * the connection.
   *
   * @throws IllegalArgumentException if the TLS files cannot be used
   */
  public Client open() {
    GrpcChannel channel = GrpcChannel.open(settings);
    if (!token.isEmpty()) {
      channel.useToken(token);
    }
    channel.useListeners(reporting.listeners());
    if (reporting.logs()) {
      ConnectionLog.follow(channel);
    }
    return new Client(channel);
  }

  static ClientBuilder at(String... endpoints) {
    return at(Arrays.asList(endpoints));
  }
}
