package io.quorate.client.wire;

import io.quorate.net.dns.DnsSettings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The settings of a {@link GrpcChannel}.
 *
 * @param endpoints the configured endpoints; at least one, unless they are discovered
 * @param discovery the DNS records that name the endpoints
 * @param tls the settings for endpoints with TLS
 * @param credentials the user to authenticate as, if auth is used
 * @param timeouts the time-outs of calls
 * @param routing which members get the calls
 * @param ioThreads the number of I/O threads
 * @param userAgent the name of the program in each call
 */
public record ChannelSettings(
    List<Endpoint> endpoints,
    Optional<SrvQuery> discovery,
    TlsSettings tls,
    Optional<Credentials> credentials,
    Timeouts timeouts,
    Routing routing,
    int ioThreads,
    String userAgent) {
  /** The settings for these endpoints and no others, with one I/O thread. */
  public ChannelSettings(
      List<Endpoint> endpoints,
      TlsSettings tls,
      Optional<Credentials> credentials,
      Timeouts timeouts) {
    this(
        endpoints,
        Optional.empty(),
        tls,
        credentials,
        timeouts,
        Routing.ENDPOINTS,
        1,
        "quorate-client");
  }

  /** Returns a copy with other endpoints. */
  public ChannelSettings withEndpoints(List<Endpoint> other) {
    return new ChannelSettings(
        other, Optional.empty(), tls, credentials, timeouts, routing, ioThreads, userAgent);
  }

  /** Returns a copy for calls about the member at {@code endpoint}. */
  public ChannelSettings directTo(Endpoint endpoint) {
    return withEndpoints(List.of(endpoint)).with(Routing.DIRECT);
  }

  /** Returns a copy that finds its endpoints in DNS. */
  public ChannelSettings with(SrvQuery query) {
    return new ChannelSettings(
        List.of(), Optional.of(query), tls, credentials, timeouts, routing, ioThreads, userAgent);
  }

  /** Returns a copy with other TLS settings. */
  public ChannelSettings with(TlsSettings other) {
    return new ChannelSettings(
        endpoints, discovery, other, credentials, timeouts, routing, ioThreads, userAgent);
  }

  /** Returns a copy that authenticates as a user. */
  public ChannelSettings with(Credentials who) {
    return new ChannelSettings(
        endpoints, discovery, tls, Optional.of(who), timeouts, routing, ioThreads, userAgent);
  }

  /** The same without a user. */
  public ChannelSettings withoutCredentials() {
    return new ChannelSettings(
        endpoints, discovery, tls, Optional.empty(), timeouts, routing, ioThreads, userAgent);
  }

  /** Returns a copy with other time-outs. */
  public ChannelSettings with(Timeouts other) {
    return new ChannelSettings(
        endpoints, discovery, tls, credentials, other, routing, ioThreads, userAgent);
  }

  /** Returns a copy whose calls go to other members. */
  public ChannelSettings with(Routing other) {
    return new ChannelSettings(
        endpoints, discovery, tls, credentials, timeouts, other, ioThreads, userAgent);
  }

  /** Returns a copy with {@code count} I/O threads. */
  public ChannelSettings withThreads(int count) {
    return new ChannelSettings(
        endpoints, discovery, tls, credentials, timeouts, routing, count, userAgent);
  }

  /** Returns a copy for another program. */
  public ChannelSettings withUserAgent(String name) {
    return new ChannelSettings(
        endpoints, discovery, tls, credentials, timeouts, routing, ioThreads, name);
  }

  /** Which members get the calls. */
  public enum Routing {
    MEMBER_LIST,
    ENDPOINTS,
    /** The same, and each connection sends its requests in the order of the calls. */
    ORDERED,
    /** That of the only endpoint, even if it has withdrawn from its clients. */
    DIRECT
  }

  /**
   * The DNS SRV records of a cluster.
   *
   * @param domain their domain
   * @param service the suffix of their service name; may be empty
   * @param dns whom to ask
   * @param requiresTls whether the records of members without TLS are ignored
   */
  public record SrvQuery(String domain, String service, DnsSettings dns, boolean requiresTls) {}

  /**
   * The name and password of a user.
   *
   * @param source replaces the password at each login. Without a user, it supplies the auth token
   */
  public record Credentials(String user, String password, Optional<Supplier<String>> source) {
    /** A fixed password. */
    public Credentials(String user, String password) {
      this(user, password, Optional.empty());
    }

    /** Leaves out the password. */
    @Override
    public String toString() {
      return "user " + user;
    }
  }

  /**
   * Time-outs of calls.
   *
   * @param call the time-out of a call with all its attempts
   * @param attempt the longest silence of one attempt: then a read is retried on another member,
   *     and for a write the member is probed
   */
  public record Timeouts(Duration call, Duration attempt) {
    /** The call time-out exceeds the 7 seconds after which a member gives up a request. */
    public static final Timeouts DEFAULT =
        new Timeouts(Duration.ofSeconds(10), Duration.ofSeconds(2));
  }
}
