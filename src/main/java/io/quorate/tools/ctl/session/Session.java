package io.quorate.tools.ctl.session;

import io.quorate.base.GoText;
import io.quorate.client.ClientBuilder;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.ChannelSettings.Credentials;
import io.quorate.client.wire.ChannelSettings.Timeouts;
import io.quorate.client.wire.TlsSettings;
import io.quorate.net.discovery.DiscoveryException;
import io.quorate.net.discovery.DnsSettings;
import io.quorate.net.discovery.SrvClients;
import io.quorate.tools.cli.CommandException;
import io.quorate.tools.cli.Exit;
import io.quorate.tools.ctl.flags.Environment;
import io.quorate.tools.ctl.flags.Flag;
import io.quorate.tools.ctl.flags.Flags;
import io.quorate.tools.ctl.output.Format;
import io.quorate.tools.ctl.output.KeyValueText;
import io.quorate.tools.ctl.output.Output;
import io.quorate.tools.ctl.output.Report;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One run of a command: what it reads, where it prints, and how it connects. The variables are read
 * when the first connection is opened, so that commands without one ignore them.
 */
public final class Session {
  /** The variables that {@code watch} reads: the key and the end of the range. */
  public static final String WATCH_KEY = "ETCDCTL_WATCH_KEY";

  public static final String WATCH_RANGE_END = "ETCDCTL_WATCH_RANGE_END";

  private static final long REQUEST_BYTES_MAX = 2 * 1024 * 1024;

  private final CommandLine line;
  private final Standard standard;
  private final Prompt prompt;
  private final Log log;
  private final Queue<Connection> connections = new ConcurrentLinkedQueue<>();
  private @Nullable Format format;
  private Optional<Credentials> credentials = Optional.empty();
  private boolean hasAskedForCredentials;

  /**
   * The surroundings of the process.
   *
   * @param in standard input
   * @param out standard output
   * @param err standard error
   * @param variables the environment variables
   */
  public record Standard(InputStream in, Output out, Output err, Map<String, String> variables) {}

  /** Creates a session. */
  public Session(CommandLine line, Standard standard) {
    this.line = line;
    this.standard = standard;
    this.prompt = new Prompt(standard.in(), standard.out());
    this.log = new Log(standard.err());
  }

  /** The command line, of which the flags are parsed. */
  public CommandLine commandLine() {
    return line;
  }

  /** The flags. */
  public Flags flags() {
    return line.flags();
  }

  /** Standard output. */
  public Output out() {
    return standard.out();
  }

  /** Standard error. */
  public Output err() {
    return standard.err();
  }

  /** Standard input. */
  public Prompt in() {
    return prompt;
  }

  /** The environment variables. */
  public Map<String, String> variables() {
    return standard.variables();
  }

  /** Prints a report in the requested format. */
  public void print(Report report) {
    report.print(format(), flags().isSet("hex"), out());
  }

  /** How keys are printed for people. */
  public KeyValueText keyValueText() {
    return new KeyValueText(flags().isSet("hex"), false);
  }

  /** The output format. Applies the variables at the first call. */
  public synchronized Format format() {
    Format known = format;
    if (known == null) {
      Environment.apply(
          flags(),
          GlobalFlags.ALL,
          variables(),
          Set.of(WATCH_KEY, WATCH_RANGE_END),
          (message, variable) -> log.warn(message, "environment-variable", variable));
      if (flags().isSet("debug")) {
        printSettings();
      }
      known = Format.named(flags().text("write-out"));
      format = known;
    }
    return known;
  }

  /** Waits, so that somebody can interrupt the command. */
  public void pause(Duration time) {
    try {
      boolean unused = new CountDownLatch(1).await(time.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void printSettings() {
    for (Flag flag : GlobalFlags.ALL) {
      String value = flags().text(flag.name());
      boolean isList = flag.kind() == Flag.Kind.LIST;
      err().line(Environment.variable(flag.name()) + "=" + (isList ? "[" + value + "]" : value));
    }
    err().flush();
  }

  /** The time-out of a request. */
  public Duration timeout() {
    format();
    return flags().duration("command-timeout");
  }

  /** The endpoints of the flags, or of DNS with {@code --discovery-srv}. */
  public List<String> endpoints() {
    format();
    String domain = flags().text("discovery-srv");
    return domain.isEmpty() ? flags().list("endpoints") : discovered(domain);
  }

  private List<String> discovered(String domain) {
    List<String> found;
    try {
      found = SrvClients.find(domain, flags().text("discovery-srv-name"), DnsSettings.SYSTEM);
    } catch (DiscoveryException e) {
      throw new CommandException(Exit.ERROR, String.valueOf(e.getMessage()));
    }
    if (flags().isSet("insecure-discovery")) {
      return found;
    }
    List<String> secure = new ArrayList<>();
    for (String url : found) {
      if (url.startsWith("http://")) {
        err().line("ignoring discovered insecure endpoint " + GoText.quote(url)).flush();
      } else {
        secure.add(url);
      }
    }
    return secure;
  }

  /** Connects to all endpoints. */
  public Connection connect() {
    return connect(endpoints(), timeout());
  }

  /**
   * Connects to some endpoints.
   *
   * @param timeout the time-out of each request
   */
  public Connection connect(List<String> endpoints, Duration timeout) {
    format();
    TlsSettings tls = tls();
    boolean isTls = !flags().isSet("insecure-transport") || !tls.isDefault();
    String token = flags().text("auth-jwt-token");
    return connect(endpoints, new Access(tls, isTls, credentials(token), token), timeout);
  }

  /** The TLS settings that the flags give. */
  public TlsSettings tls() {
    Optional<String> domain =
        Optional.of(flags().text("discovery-srv"))
            .filter(name -> !name.isEmpty() && !flags().isSet("insecure-discovery"));
    return Endpoints.tls(flags(), "", !flags().isSet("insecure-skip-tls-verify"), domain);
  }

  private synchronized Optional<Credentials> credentials(String token) {
    if (!hasAskedForCredentials && token.isEmpty()) {
      credentials =
          Endpoints.credentials(
              flags().text("user"), flags().text("password"), prompt, "Password: ");
      hasAskedForCredentials = true;
    }
    return credentials;
  }

  /** Connects to the cluster of {@code make-mirror}, whose flags begin with {@code dest-}. */
  public Connection connectToDestination(String endpoint) {
    TlsSettings tls = Endpoints.tls(flags(), "dest-", true, Optional.empty());
    boolean isTls = !flags().isSet("dest-insecure-transport") || !tls.isDefault();
    Optional<Credentials> user =
        Endpoints.credentials(
            flags().text("dest-user"),
            flags().text("dest-password"),
            prompt,
            "Destination Password: ");
    return connect(List.of(endpoint), new Access(tls, isTls, user, ""), timeout());
  }

  /** How to get in: TLS, also for endpoints without a scheme, and a user or a token. */
  record Access(TlsSettings tls, boolean isTls, Optional<Credentials> user, String token) {}

  private Connection connect(List<String> endpoints, Access access, Duration timeout) {
    if (timeout.isNegative() || timeout.isZero()) {
      throw new CommandException(Exit.ERROR, Connection.DEADLINE);
    }
    Duration most =
        timeout.compareTo(ClientBuilder.TIMEOUT_MAX) < 0 ? timeout : ClientBuilder.TIMEOUT_MAX;
    ChannelSettings settings =
        new ChannelSettings(
            Endpoints.parse(endpoints, access.isTls()),
            access.tls(),
            access.user(),
            new Timeouts(most, most),
            false,
            1);
    Connection.Limits limits =
        new Connection.Limits(
            most,
            limit("max-request-bytes", REQUEST_BYTES_MAX),
            limit("max-recv-bytes", Integer.MAX_VALUE));
    Connection connection = Connection.open(settings, limits, log);
    connections.add(connection);
    connection.authenticate(access.token(), flags().duration("dial-timeout"));
    return connection;
  }

  /** Closes all connections. */
  public void close() {
    connections.forEach(Connection::close);
  }

  private long limit(String flag, long initial) {
    long given = flags().number(flag);
    return given == 0 ? initial : given;
  }
}
