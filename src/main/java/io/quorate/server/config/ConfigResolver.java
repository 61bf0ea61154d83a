package io.quorate.server.config;

import io.quorate.base.GoDuration;
import io.quorate.base.GoText;
import io.quorate.core.statemachine.AutoCompaction;
import io.quorate.flags.FeatureGates;
import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.datadir.DefaultDataDir;
import io.quorate.platform.log.FieldLogger;
import io.quorate.server.config.ConfigException.Kind;
import io.quorate.server.config.ServerConfig.LogFormat;
import io.quorate.server.config.ServerConfig.LogLevel;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Turns the values of flags into a {@link ServerConfig}: computes defaults that depend on other
 * values, and checks everything in the order and with the messages of etcd.
 */
public final class ConfigResolver {
  private static final Logger LOG = FieldLogger.of(ConfigResolver.class);
  private static final String ANY_IPV4 = "0.0.0.0";

  /** The minimum election time-out, in heartbeats. */
  private static final int ELECTION_HEARTBEATS_MIN = 5;

  private static final long ELECTION_MILLIS_MAX = 50_000;

  private static final long PORT_MAX = 65_535;

  private final FlagValues values;
  private final boolean fromFile;
  private final Path workingDir;

  /**
   * A resolver of {@code values}.
   *
   * @param fromFile whether they come from a configuration file, for which etcd checks less
   * @param workingDir the directory that relative paths start from
   */
  public ConfigResolver(FlagValues values, boolean fromFile, Path workingDir) {
    this.values = values;
    this.fromFile = fromFile;
    this.workingDir = workingDir;
  }

  /** Level, format and outputs of the log. They are needed before the rest can be checked. */
  public ServerConfig.Logging logging() throws ConfigException {
    checkLogger(values.text(Flag.LOGGER));
    List<String> outputs = logOutputs();
    Optional<LogRotation> rotation =
        values.isTrue(Flag.ENABLE_LOG_ROTATION)
            ? Optional.of(LogRotation.parse(outputs, values.text(Flag.LOG_ROTATION_CONFIG_JSON)))
            : Optional.empty();
    return new ServerConfig.Logging(
        level(values.text(Flag.LOG_LEVEL)),
        format(values.text(Flag.LOG_FORMAT)),
        outputs,
        rotation);
  }

  /** The complete configuration except for the log, checked for errors and contradictions. */
  public ServerConfig resolve() throws ConfigException {
    List<EtcdUrl> httpUrls = optionalUrls(Flag.LISTEN_CLIENT_HTTP_URLS);
    ServerConfig.Urls urls = urls(httpUrls);
    InitialCluster cluster = new InitialCluster(values);
    cluster.refuseConflictingFlags();
    Optional<RegistrySettings> registry = RegistrySettings.of(values, workingDir);
    checkTiming();
    checkAdvertised();
    AutoCompaction.Mode mode = mode(values.text(Flag.AUTO_COMPACTION_MODE));
    checkWithoutEffect();
    String name = values.text(Flag.NAME);
    ServerConfig.Urls detected = withDefaultHost(urls);
    Path dataDir = dataDir(name);
    ServerConfig.Requests requests = ServerConfig.Requests.of(values);
    List<EtcdUrl> metricsUrls = optionalUrls(Flag.LISTEN_METRICS_URLS);
    Optional<TracingSettings> tracing = TracingSettings.of(values);
    LoginSettings logins = LoginSettings.of(values, workingDir);
    Optional<AuditSettings> audit = AuditSettings.of(values, workingDir);
    TlsFlags.checkMetrics(metricsUrls, urls.clientSecurity());
    var members = cluster.resolve(name, detected.advertisePeer(), dataDir);
    if (values.number(Flag.MAX_LEARNERS) < 0) {
      throw ConfigException.start("membership: too many learner members in cluster");
    }
    Optional<StatefulSetPods> pods = cluster.pods(name, detected.advertisePeer());
    return new ServerConfig(
        name,
        dataDir,
        detected,
        new ServerConfig.Bootstrap(
            members,
            registry.map(RegistrySettings::token).orElse(values.text(Flag.INITIAL_CLUSTER_TOKEN)),
            values.text(Flag.INITIAL_CLUSTER_STATE).equals("existing"),
            values.isTrue(Flag.FORCE_NEW_CLUSTER),
            cluster.discovers(),
            pods,
            registry),
        NodeSettings.Timing.of(values),
        NodeSettings.Elections.of(values),
        NodeSettings.Membership.of(
            values,
            pods.isEmpty()
                ? NodeSettings.Membership.NOBODY
                : peer -> pods.get().ordinalOf(peer).isPresent()),
        ServerConfig.Storage.of(values, walDir()),
        NodeSettings.Space.of(values, new AutoCompaction.Policy(mode, retention(mode))),
        ServerConfig.Connections.of(values),
        HttpSettings.of(values, httpUrls),
        requests,
        AdmissionSettings.of(values),
        logins,
        ServerConfig.Metrics.of(values, metricsUrls),
        tracing,
        audit);
  }

  private List<String> logOutputs() throws ConfigException {
    List<String> outputs =
        Arrays.stream(values.text(Flag.LOG_OUTPUTS).split(",", -1)).distinct().toList();
    if (outputs.size() > 1 && outputs.contains("default")) {
      throw ConfigException.verify("multi logoutput for \"default\" is not supported yet");
    }
    if (outputs.size() > 1 && outputs.contains(ServerConfig.Logging.JOURNAL)) {
      throw ConfigException.verify(
          "running with systemd/journal but other '--log-outputs' values ("
              + outputs.stream().sorted().map(GoText::quote).toList().toString().replace(",", "")
              + ") are configured with 'default'; override 'default' value with something else");
    }
    return outputs;
  }

  private static void checkLogger(String logger) throws ConfigException {
    if (logger.equals("capnslog")) {
      throw ConfigException.verify("--logger=capnslog is removed in v3.5");
    }
    if (!logger.equals("zap")) {
      throw ConfigException.verify("unknown logger option " + GoText.quote(logger));
    }
  }

  /** Checks the flags without effect as etcd does, and names those that were set. */
  private void checkWithoutEffect() throws ConfigException {
    if (FeatureGates.lacksCheckpoints(values.gates())) {
      throw ConfigException.verify(
          "enabling feature gate LeaseCheckpointPersist requires enabling feature gate"
              + " LeaseCheckpoint");
    }
    Duration hashCheck = values.duration(Flag.COMPACT_HASH_CHECK_TIME);
    if (hashCheck.isNegative() || hashCheck.isZero()) {
      throw ConfigException.verify(
          "--compact-hash-check-time must be >0 (set to "
              + (hashCheck.isZero() ? "0s" : values.text(Flag.COMPACT_HASH_CHECK_TIME))
              + ")");
    }
    List<String> withoutEffect = values.withoutEffect();
    if (!withoutEffect.isEmpty()) {
      LOG.atInfo().addKeyValue("flags", withoutEffect).log("flags have no effect");
    }
  }

  /** URLs to listen on, which may be none. */
  private List<EtcdUrl> optionalUrls(Flag flag) throws ConfigException {
    List<EtcdUrl> listen = values.urls(flag);
    checkBind(listen);
    return listen;
  }

  private Optional<Path> walDir() throws ConfigException {
    String given = values.text(Flag.WAL_DIR);
    return given.isEmpty() ? Optional.empty() : Optional.of(path(Flag.WAL_DIR, given));
  }

  private Path dataDir(String name) throws ConfigException {
    String given = values.text(Flag.DATA_DIR);
    // Also refuses a name that cannot be part of a path.
    Path named = path(Flag.DATA_DIR, given.isEmpty() ? name : given);
    if (!given.isEmpty()) {
      return named;
    }
    DefaultDataDir dir = DefaultDataDir.of(workingDir, name);
    if (dir.hasStaleLink()) {
      throw ConfigException.start(
          "%s links to a data directory of etcd: remove the link, or pass --data-dir to use it"
              .formatted(dir.ofQuorate()));
    }
    if (dir.isLeftOver()) {
      throw ConfigException.start(
          dir.path()
              + " is left over from a restore whose other directory was moved, removed or used:"
              + " delete it, or pass --data-dir to use it");
    }
    if (dir.ignoresData()) {
      throw ConfigException.start(
          "%s has data, which the default directory %s would hide: choose one with --data-dir"
              .formatted(dir.ofEtcd(), dir.path()));
    }
    return dir.path().normalize();
  }

  private Path path(Flag flag, String text) throws ConfigException {
    try {
      return workingDir.resolve(text).normalize();
    } catch (InvalidPathException e) {
      throw ConfigException.verify("--" + flag.key() + " is not a valid path: " + e.getMessage());
    }
  }

  private ServerConfig.Urls urls(List<EtcdUrl> httpUrls) throws ConfigException {
    List<EtcdUrl> listenPeer = values.urls(Flag.LISTEN_PEER_URLS);
    List<EtcdUrl> listenClient = values.urls(Flag.LISTEN_CLIENT_URLS);
    List<EtcdUrl> advertisePeer = values.urls(Flag.INITIAL_ADVERTISE_PEER_URLS);
    List<EtcdUrl> advertiseClient = values.urls(Flag.ADVERTISE_CLIENT_URLS);
    checkBind(listenPeer);
    checkBind(listenClient);
    checkHosts(advertisePeer, "--initial-advertise-peer-urls %s must be \"host:port\" (%s)");
    checkHosts(
        advertiseClient,
        "--advertise-client-urls %s must be in the format \"host:port\","
            + " \"unix:/path/to/socket\" or \"unixs:/path/to/socket\" (%s)");
    HttpSettings.checkDistinct(listenClient, httpUrls);
    TlsFlags tls = new TlsFlags(values, workingDir);
    List<EtcdUrl> allClient = new ArrayList<>(listenClient);
    allClient.addAll(httpUrls);
    return new ServerConfig.Urls(
        listenClient,
        advertiseClient,
        listenPeer,
        advertisePeer,
        tls.clients(allClient),
        tls.peers(listenPeer),
        fleetPort());
  }

  private int fleetPort() throws ConfigException {
    long port = values.number(Flag.FLEET_PORT);
    if (port < -1 || port > PORT_MAX) {
      throw ConfigException.verify(
          "--fleet-port is " + port + ", but a port must be between 0 and " + PORT_MAX);
    }
    return (int) port;
  }

  private void checkTiming() throws ConfigException {
    long heartbeat = values.number(Flag.HEARTBEAT_INTERVAL);
    long election = values.number(Flag.ELECTION_TIMEOUT);
    if (heartbeat == 0) {
      throw ConfigException.verify("--heartbeat-interval must be >0 (set to 0ms)");
    }
    if (election == 0) {
      throw ConfigException.verify("--election-timeout must be >0 (set to 0ms)");
    }
    if (heartbeat > election / ELECTION_HEARTBEATS_MIN) {
      throw ConfigException.verify(
          "--election-timeout["
              + election
              + "ms] should be at least as 5 times as --heartbeat-interval["
              + heartbeat
              + "ms]");
    }
    if (election > ELECTION_MILLIS_MAX) {
      throw ConfigException.verify(
          "--election-timeout["
              + election
              + "ms] is too long, and should be set less than "
              + ELECTION_MILLIS_MAX
              + "ms");
    }
  }

  private void checkAdvertised() throws ConfigException {
    // etcd 3.5 does not ask this of a process that might become a proxy.
    if (!fromFile
        && !FormerSettings.asksForProxy(values)
        && !FormerSettings.asksForDiscovery(values)
        && values.isSet(Flag.LISTEN_CLIENT_URLS)
        && !values.isSet(Flag.ADVERTISE_CLIENT_URLS)) {
      throw ConfigException.verify(
          "--advertise-client-urls is required when --listen-client-urls is set explicitly");
    }
  }

  private static void checkBind(List<EtcdUrl> urls) throws ConfigException {
    for (EtcdUrl url : urls) {
      if (!url.isUnix() && !url.host().equals("localhost") && !url.hasIpAddress()) {
        throw ConfigException.verify("expected IP in URL for binding (" + url + ")");
      }
    }
  }

  private static void checkHosts(List<EtcdUrl> urls, String format) throws ConfigException {
    for (EtcdUrl url : urls) {
      if (!url.isUnix() && url.host().isEmpty()) {
        String why = "unexpected empty host (" + url + ")";
        throw ConfigException.verify(String.format(format, GoText.quote(EtcdUrl.join(urls)), why));
      }
    }
  }

  /**
   * A member that listens on 0.0.0.0 with the default advertised URL advertises the address of this
   * machine.
   */
  private ServerConfig.Urls withDefaultHost(ServerConfig.Urls urls) {
    boolean peer =
        isDetected(Flag.INITIAL_ADVERTISE_PEER_URLS, urls.advertisePeer(), urls.listenPeer());
    boolean client =
        isDetected(Flag.ADVERTISE_CLIENT_URLS, urls.advertiseClient(), urls.listenClient());
    Optional<String> host = peer || client ? Addresses.defaultHost() : Optional.empty();
    if (host.isEmpty()) {
      return urls;
    }
    return new ServerConfig.Urls(
        urls.listenClient(),
        client
            ? at(urls.advertiseClient(), host.get(), urls.listenClient())
            : urls.advertiseClient(),
        urls.listenPeer(),
        peer ? at(urls.advertisePeer(), host.get(), urls.listenPeer()) : urls.advertisePeer(),
        urls.clientSecurity(),
        urls.peerSecurity(),
        urls.fleetPort());
  }

  private static boolean isDetected(Flag flag, List<EtcdUrl> advertised, List<EtcdUrl> listened) {
    return EtcdUrl.join(advertised).equals(flag.defaultValue())
        && listened.get(0).host().equals(ANY_IPV4);
  }

  private static List<EtcdUrl> at(List<EtcdUrl> advertised, String host, List<EtcdUrl> listened) {
    return List.of(advertised.get(0).withHostAndPort(host, listened.get(0).port()));
  }

  private static AutoCompaction.Mode mode(String text) throws ConfigException {
    return switch (text) {
      case "periodic", "" -> AutoCompaction.Mode.PERIODIC;
      case "revision" -> AutoCompaction.Mode.REVISION;
      default -> throw ConfigException.verify("unknown auto-compaction-mode " + GoText.quote(text));
    };
  }

  /**
   * A plain number means hours or revisions, depending on the mode. Everything else is a duration,
   * in both modes.
   */
  private long retention(AutoCompaction.Mode mode) throws ConfigException {
    if (values.text(Flag.AUTO_COMPACTION_MODE).isEmpty()) {
      // As in etcd 3.5; later versions refuse it.
      LOG.warn("--auto-compaction-mode is empty; auto-compaction is off");
      return 0;
    }
    String text = values.text(Flag.AUTO_COMPACTION_RETENTION);
    String given = text.isEmpty() ? "0" : text;
    try {
      if (given.matches("\\+?[0-9]{1,18}")) {
        long number = Long.parseLong(given);
        return mode == AutoCompaction.Mode.REVISION ? number : TimeUnit.HOURS.toNanos(number);
      }
      long nanos = GoDuration.parse(given).toNanos();
      if (nanos < 0) {
        LOG.warn("--auto-compaction-retention is negative; auto-compaction is off");
      }
      return Math.max(0, nanos);
    } catch (NumberFormatException e) {
      throw ConfigException.start("error parsing CompactionRetention: " + e.getMessage());
    }
  }

  private static LogLevel level(String text) throws ConfigException {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "debug" -> LogLevel.DEBUG;
      case "info", "" -> LogLevel.INFO;
      case "warn", "warning" -> LogLevel.WARN;
      case "error" -> LogLevel.ERROR;
      case "dpanic", "panic" -> LogLevel.PANIC;
      case "fatal" -> LogLevel.FATAL;
      default -> throw new ConfigException(Kind.PLAIN, "unrecognized level: " + GoText.quote(text));
    };
  }

  private static LogFormat format(String text) throws ConfigException {
    return switch (text) {
      case "json", "" -> LogFormat.JSON;
      case "console" -> LogFormat.CONSOLE;
      default ->
          throw ConfigException.verify(
              "unknown log format: " + text + ", supported values json, console");
    };
  }
}
