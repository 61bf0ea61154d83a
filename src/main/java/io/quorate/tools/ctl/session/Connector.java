package io.quorate.tools.ctl.session;

import io.quorate.base.GoText;
import io.quorate.client.ClientBuilder;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.ChannelSettings.Credentials;
import io.quorate.client.wire.ChannelSettings.Timeouts;
import io.quorate.client.wire.Endpoint;
import io.quorate.client.wire.TlsFiles;
import io.quorate.net.dns.DnsException;
import io.quorate.net.dns.DnsSettings;
import io.quorate.net.dns.SrvClients;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Output;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Finds the endpoints and the credentials that the flags give, and owns the connections. */
public final class Connector {
  private static final long REQUEST_BYTES_MAX = 2 * 1024 * 1024;

  /** How long a member may copy the rows of a compaction, unless the user sets a time-out. */
  private static final Duration BUSY_MAX = Duration.ofMinutes(10);

  private final Flags flags;
  private final Prompt prompt;
  private final Output err;
  private final Queue<Connection> connections = new ConcurrentLinkedQueue<>();
  private Optional<Credentials> credentials = Optional.empty();
  private boolean hasAskedForCredentials;

  Connector(Flags flags, Prompt prompt, Output err) {
    this.flags = flags;
    this.prompt = prompt;
    this.err = err;
  }

  /** The time-out of a request. */
  public Duration timeout() {
    return flags.duration("command-timeout");
  }

  /** The endpoints of the flags, or of DNS with {@code --discovery-srv}. */
  public List<String> endpoints() {
    String domain = flags.text("discovery-srv");
    return domain.isEmpty() ? flags.list("endpoints") : discovered(domain);
  }

  private List<String> discovered(String domain) {
    List<String> found;
    try {
      found = SrvClients.find(domain, flags.text("discovery-srv-name"), DnsSettings.SYSTEM);
    } catch (DnsException e) {
      throw new CommandException(Exit.ERROR, String.valueOf(e.getMessage()));
    }
    if (flags.isSet("insecure-discovery")) {
      return found;
    }
    List<String> secure = new ArrayList<>();
    for (String url : found) {
      if (url.startsWith("http://")) {
        err.line("ignoring discovered insecure endpoint " + GoText.quote(url)).flush();
      } else {
        secure.add(url);
      }
    }
    return secure;
  }

  /** Connects to all endpoints. */
  public Connection connect() {
    return connect(timeout());
  }

  /** The same with another time-out of each request. */
  public Connection connect(Duration timeout) {
    Access access = access();
    return connect(settings(endpoints(), access, timeout), access);
  }

  /** Connects to one member for calls about itself, even if it has withdrawn from its clients. */
  public Connection connectTo(String endpoint, Duration timeout) {
    Access access = access();
    ChannelSettings settings = settings(List.of(endpoint), access, timeout);
    return connect(settings.directTo(settings.endpoints().get(0)), access);
  }

  private Access access() {
    TlsFiles tls = tls();
    boolean isTls = !flags.isSet("insecure-transport") || !tls.isDefault();
    String token = flags.text("auth-jwt-token");
    return new Access(tls, isTls, credentials(token), token);
  }

  /**
   * Where and how to connect.
   *
   * @param settings the settings of a channel
   * @param tls what their TLS was made from
   * @param token the token to use instead of a user; empty for none
   */
  public record Target(ChannelSettings settings, TlsFiles tls, String token) {
    /** Whether any flag or endpoint asks for TLS. */
    public boolean wantsTls() {
      return !tls.isDefault() || settings.endpoints().stream().anyMatch(Endpoint::isTls);
    }

    /**
     * The endpoint of an advertised URL, unless it would get the credentials in clear text although
     * TLS is configured. A socket is a file on another machine, and a client of sockets alone is
     * not meant to use the network.
     */
    public Optional<Endpoint> usable(String url) {
      try {
        return Optional.of(Endpoint.parse(url))
            .filter(found -> found.isTls() || !wantsTls())
            .filter(found ->
                !found.isUnix() && !settings.endpoints().stream().allMatch(Endpoint::isUnix));
      } catch (IllegalArgumentException e) {
        return Optional.empty();
      }
    }
  }

  /** What the flags say, for a program that opens its own channels. */
  public Target target() {
    Access access = access();
    return new Target(settings(endpoints(), access, timeout()), access.tls(), access.token());
  }

  /** The TLS settings that the flags give. */
  public TlsFiles tls() {
    Optional<String> domain =
        Optional.of(flags.text("discovery-srv"))
            .filter(name -> !name.isEmpty() && !flags.isSet("insecure-discovery"));
    return Endpoints.tls(flags, "", !flags.isSet("insecure-skip-tls-verify"), domain);
  }

  private synchronized Optional<Credentials> credentials(String token) {
    if (!hasAskedForCredentials && token.isEmpty()) {
      credentials =
          Endpoints.credentials(flags.text("user"), flags.text("password"), prompt, "Password: ");
      hasAskedForCredentials = true;
    }
    return credentials;
  }

  /** Connects to the cluster of {@code make-mirror}, whose flags begin with {@code dest-}. */
  public Connection connectToDestination(String endpoint) {
    TlsFiles tls = Endpoints.tls(flags, "dest-", true, Optional.empty());
    boolean isTls = !flags.isSet("dest-insecure-transport") || !tls.isDefault();
    Optional<Credentials> user =
        Endpoints.credentials(
            flags.text("dest-user"), flags.text("dest-password"), prompt, "Destination Password: ");
    Access access = new Access(tls, isTls, user, "");
    return connect(settings(List.of(endpoint), access, timeout()), access);
  }

  /** How to get in: TLS, also for endpoints without a scheme, and a user or a token. */
  record Access(TlsFiles tls, boolean isTls, Optional<Credentials> user, String token) {}

  private static ChannelSettings settings(List<String> endpoints, Access access, Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new CommandException(Exit.ERROR, Connection.DEADLINE);
    }
    Duration most = bounded(timeout);
    return new ChannelSettings(
        TlsFiles.usable(Endpoints.parse(endpoints, access.isTls())),
        access.tls().settings(),
        access.user(),
        new Timeouts(most, most));
  }

  private static Duration bounded(Duration timeout) {
    return timeout.compareTo(ClientBuilder.TIMEOUT_MAX) < 0 ? timeout : ClientBuilder.TIMEOUT_MAX;
  }

  private Connection connect(ChannelSettings settings, Access access) {
    Connection.Limits limits =
        new Connection.Limits(
            settings.timeouts().call(),
            flags.isGiven("command-timeout") ? Duration.ZERO : BUSY_MAX,
            limit("max-request-bytes", REQUEST_BYTES_MAX),
            limit("max-recv-bytes", Integer.MAX_VALUE));
    Connection connection = Connection.open(settings, access.tls(), limits, new Log(err));
    connections.add(connection);
    connection.authenticate(access.token(), loginTimeout());
    return connection;
  }

  /** The first TLS handshake of a JVM alone can exceed etcdctl's default on a busy machine. */
  private Duration loginTimeout() {
    Duration dial = flags.duration("dial-timeout");
    return flags.isGiven("dial-timeout") ? dial : dial.plus(bounded(timeout()));
  }

  /** Closes all connections. */
  void close() {
    connections.forEach(Connection::close);
  }

  private long limit(String flag, long initial) {
    long given = flags.number(flag);
    return given == 0 ? initial : given;
  }
}
