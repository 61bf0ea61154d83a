package io.quorate.server.config;

import io.quorate.flags.FeatureGates;
import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.net.http.ConnectionPolicy;
import io.quorate.net.peer.LinkLimits;
import io.quorate.net.tls.TlsContext;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.datadir.DataDirException;
import io.quorate.node.datadir.InitialClusterCheck;
import io.quorate.node.datadir.MemberIdentity;
import io.quorate.platform.log.FieldLogger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.slf4j.Logger;

/**
 * The complete and validated configuration of a member, grouped by subject. An optional group is
 * empty if its feature is off.
 */
public record ServerConfig(
    String name,
    Path dataDir,
    Urls urls,
    Bootstrap bootstrap,
    NodeSettings.Timing timing,
    NodeSettings.Elections elections,
    NodeSettings.Membership membership,
    Storage storage,
    NodeSettings.Space space,
    Connections connections,
    HttpSettings http,
    Requests requests,
    Optional<AdmissionSettings> admission,
    LoginSettings logins,
    Metrics metrics,
    Optional<TracingSettings> tracing,
    Optional<AuditSettings> audit) {

  /**
   * Settings of the data.
   *
   * @param walDir the directory that holds the log, if not the data directory
   * @param syncsLog whether writes of the log are synced before they are confirmed
   * @param locksMemory whether the process stays in RAM
   */
  public record Storage(Optional<Path> walDir, boolean syncsLog, boolean locksMemory) {
    static Storage of(FlagValues values, Optional<Path> walDir) {
      return new Storage(
          walDir, !values.isTrue(Flag.UNSAFE_NO_FSYNC), values.isTrue(Flag.MEMORY_MLOCK));
    }
  }

  /**
   * The URLs of a member. Each list is sorted by text and has no duplicates.
   *
   * @param listenClient where it listens for clients; at least one
   * @param advertiseClient the client URLs that it publishes
   * @param listenPeer where it listens for peers; at least one
   * @param advertisePeer the peer URLs that it publishes; the member's id is derived from them
   * @param clientSecurity TLS for clients
   * @param peerSecurity TLS for peers
   * @param fleetPort the port of the fleet; 0 disables it, -1 is any free port. Not in etcd
   */
  public record Urls(
      List<EtcdUrl> listenClient,
      List<EtcdUrl> advertiseClient,
      List<EtcdUrl> listenPeer,
      List<EtcdUrl> advertisePeer,
      Security clientSecurity,
      Security peerSecurity,
      int fleetPort) {}

  /**
   * TLS settings, for peers or for clients.
   *
   * @param settings the files and protocols; without files if {@code selfSigned}
   * @param selfSigned whether the member creates its own certificate, unless one exists
   * @param selfSignedYears the validity of a self-signed certificate, in years
   */
  public record Security(TlsContext.Settings settings, boolean selfSigned, long selfSignedYears) {
    /** Whether the member will have a certificate to listen with. */
    public boolean isSecure() {
      return selfSigned || settings.keyFiles().isPresent();
    }
  }

  /**
   * The initial cluster.
   *
   * @param initialCluster the peer URLs by member name
   * @param token the token that distinguishes clusters with equal URLs
   * @param existing whether the member joins a running cluster instead
   * @param forceNew whether a member with data continues its cluster alone
   * @param discovers whether the members are found in any way, also by DNS, instead of being listed
   * @param pods the StatefulSet whose replicas are the members, if any; the initial cluster
   *     contains only this member then
   * @param registry where the founders find each other, if they do; the same holds
   */
  public record Bootstrap(
      SortedMap<String, List<EtcdUrl>> initialCluster,
      String token,
      boolean existing,
      boolean forceNew,
      boolean discovers,
      Optional<StatefulSetPods> pods,
      Optional<RegistrySettings> registry) {
    /** Whether the flags name or discover other members. */
    public boolean expectsOthers() {
      return initialCluster.size() > 1 || discovers;
    }
  }

  /**
   * Settings of connections.
   *
   * @param streamsMax how many streams one connection of a client may have open
   * @param pings when clients may ping, and are pinged
   * @param reusePort whether all listeners, also those for peers, set {@code SO_REUSEPORT}
   */
  public record Connections(int streamsMax, ConnectionPolicy.Pings pings, boolean reusePort) {
    static Connections of(FlagValues values) {
      long streams = values.number(Flag.MAX_CONCURRENT_STREAMS);
      Duration timeout = values.durationOrZero(Flag.GRPC_KEEPALIVE_TIMEOUT);
      return new Connections(
          // As in grpc-go, 0 means no limit.
          streams == 0 ? Integer.MAX_VALUE : (int) Math.min(Integer.MAX_VALUE, streams),
          new ConnectionPolicy.Pings(
              values.durationOrZero(Flag.GRPC_KEEPALIVE_MIN_TIME),
              timeout.isZero() ? timeout : values.durationOrZero(Flag.GRPC_KEEPALIVE_INTERVAL),
              timeout),
          values.isTrue(Flag.SOCKET_REUSE_PORT));
    }
  }

  /**
   * Limits of a request.
   *
   * @param txnOpsMax the maximum number of operations in a transaction
   * @param bytesMax its maximum size
   * @param slow the time after which a unary request is logged
   */
  public record Requests(long txnOpsMax, int bytesMax, Duration slow) {
    private static final Logger LOG = FieldLogger.of(Requests.class);

    static Requests of(FlagValues values) {
      long bytes = values.number(Flag.MAX_REQUEST_BYTES);
      if (Long.compareUnsigned(bytes, LinkLimits.WRITE_BYTES_MAX) > 0) {
        LOG.atWarn()
            .addKeyValue("max-request-bytes", Long.toUnsignedString(bytes))
            .addKeyValue("limit", LinkLimits.WRITE_BYTES_MAX)
            .log("--max-request-bytes exceeds what members can replicate; using the limit");
        bytes = LinkLimits.WRITE_BYTES_MAX;
      }
      Duration slow = values.duration(Flag.WARNING_UNARY_REQUEST_DURATION);
      return new Requests(
          values.number(Flag.MAX_TXN_OPS),
          (int) bytes,
          slow.isZero() ? Duration.ofMillis(300) : slow);
    }
  }

  /**
   * Settings of the metrics.
   *
   * @param extensive whether to measure the duration of calls
   * @param listen additional URLs that serve only metrics and health; may be empty
   * @param features the feature gates, which are only shown
   */
  public record Metrics(
      boolean extensive, List<EtcdUrl> listen, List<FeatureGates.Feature> features) {
    static Metrics of(FlagValues values, List<EtcdUrl> listen) {
      // As in etcd, every value except "extensive" means the basic level.
      return new Metrics(
          values.text(Flag.METRICS).equals("extensive"), listen, FeatureGates.all(values.gates()));
    }
  }

  /** The format of log lines. */
  public enum LogFormat {
    /** One JSON object per line. */
    JSON,
    /** Columns separated by tabs. */
    CONSOLE
  }

  /** The lowest level that is written. */
  public enum LogLevel {
    DEBUG,
    INFO,
    WARN,
    ERROR,
    PANIC,
    FATAL
  }

  /**
   * The log.
   *
   * @param level the lowest level that is written
   * @param format the format of the lines
   * @param outputs where the lines go: {@link #JOURNAL} alone, or any of {@code stdout}, {@code
   *     stderr}, {@code default}, which is the same, and paths of files
   * @param rotation when the file is replaced, if it is
   */
  public record Logging(
      LogLevel level, LogFormat format, List<String> outputs, Optional<LogRotation> rotation) {
    /** The output that is the journal of systemd. */
    public static final String JOURNAL = "systemd/journal";

    /** A log on standard error. */
    public Logging(LogLevel level, LogFormat format) {
      this(level, format, List.of("default"), Optional.empty());
    }
  }

  /** The identity of this member as part of its initial cluster. */
  public MemberIdentity identity() {
    return MemberIdentity.of(name, bootstrap.initialCluster(), bootstrap.token());
  }

  /** The initial cluster, sorted by unsigned id as in etcd. */
  public List<MemberIdentity.InitialMember> initialMembers() {
    return MemberIdentity.initialMembers(bootstrap.initialCluster(), bootstrap.token());
  }

  /** Checks the initial cluster against the other flags. A member that restarts skips this. */
  public void checkInitialCluster() throws DataDirException {
    if (bootstrap.existing()) {
      InitialClusterCheck.checkExisting(name, bootstrap.initialCluster());
    } else {
      InitialClusterCheck.checkNew(name, bootstrap.initialCluster(), urls.advertisePeer());
    }
  }
}
