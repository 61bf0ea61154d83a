package io.quorate.flags;

import static io.quorate.base.GoNumbers.BASE_BY_PREFIX;
import static io.quorate.flags.Flag.Kind.BOOL;
import static io.quorate.flags.Flag.Kind.DURATION;
import static io.quorate.flags.Flag.Kind.INT;
import static io.quorate.flags.Flag.Kind.STRING;
import static io.quorate.flags.Flag.Kind.UINT;
import static io.quorate.flags.Flag.Kind.UINT32;
import static io.quorate.flags.Flag.Kind.URLS;
import static io.quorate.flags.Flag.Support.IGNORED;
import static io.quorate.flags.Flag.Support.QUORATE_ONLY;
import static io.quorate.flags.Flag.Support.WITHOUT_EFFECT;

import io.quorate.base.BadValueException;
import io.quorate.base.GoDuration;
import io.quorate.base.GoNumbers;
import io.quorate.base.GoText;
import io.quorate.net.urls.EtcdUrl;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * All flags of etcd 3.7.5 and the additional ones of Quorate, each with its type, default and help,
 * in the order of {@code --help}. {@code DATA_DIR} declares {@code --data-dir}.
 */
public enum Flag {
  NAME(STRING, "default", "name of this member"),
  DATA_DIR(STRING, "data directory; created if missing"),
  WAL_DIR(
      STRING,
      "directory for the write-ahead log, for example on a dedicated disk; empty means the data\n"
          + "directory"),
  UNSAFE_NO_FSYNC(BOOL, "false", "do not fsync the log; a power failure loses acknowledged writes"),
  MEMORY_MLOCK(
      BOOL, "false", "lock the memory of the process in RAM; requires LimitMEMLOCK=infinity"),
  QUOTA_BACKEND_BYTES(
      INT,
      "0",
      "store size above which writes are rejected; 0 means 2 GiB, and a negative value disables\n"
          + "the quota"),
  FLOOD_PROTECTION(
      QUORATE_ONLY,
      BOOL,
      "true",
      "at the quota, refuse only new objects of the Kubernetes resource that has filled it"),
  UNDO_RETENTION(
      QUORATE_ONLY, DURATION, "24h", "how long to keep compacted revisions for undo; 0 keeps none"),
  UNDO_MAX_BYTES(
      QUORATE_ONLY,
      UINT,
      "268435456",
      "maximum bytes of the undo history; unless set, large deletions may exceed it"),
  UNDO_EXCLUDE_KEYS(
      QUORATE_ONLY, STRING, "", "comma-separated key prefixes that the undo history leaves out"),
  MAX_TXN_OPS(UINT, "128", "maximum number of operations in a transaction"),
  MAX_REQUEST_BYTES(UINT, "1572864", "maximum size of a client request in bytes"),

  LISTEN_CLIENT_URLS(
      URLS,
      "http://localhost:2379",
      "URLs to listen on for client traffic; port 0 means any free port. http and https can\n"
          + "share a port, and unix:///path is a Unix domain socket"),
  LISTEN_CLIENT_HTTP_URLS(
      URLS,
      "URLs for HTTP requests such as health checks and metrics; if set, the client URLs serve\n"
          + "only gRPC"),
  ADVERTISE_CLIENT_URLS(
      URLS,
      "http://localhost:2379",
      "client URLs to advertise to the cluster; required with --listen-client-urls"),
  LISTEN_PEER_URLS(
      URLS,
      "http://localhost:2380",
      "URLs to listen on for peer traffic; unix:///path is a Unix domain socket"),
  INITIAL_ADVERTISE_PEER_URLS(
      URLS, "http://localhost:2380", "peer URLs to advertise to the cluster"),
  FLEET_PORT(
      QUORATE_ONLY,
      INT,
      "-1",
      "port on which members exchange their status (the fleet), on the host of the\n"
          + "first peer URL; -1 means any free port, 0 disables the fleet"),

  CORS(Kind.ORIGINS, "*", "comma-separated origins allowed by CORS; * means all"),
  HOST_WHITELIST(
      STRING, "*", "comma-separated host names accepted in HTTP requests without TLS; * means all"),
  ENABLE_GRPC_GATEWAY(BOOL, "true", "serve the API as JSON over HTTP under /v3/, and gRPC-Web"),
  MAX_CONCURRENT_STREAMS(
      UINT32, "4294967295", "maximum number of concurrent streams per connection"),
  ADMISSION_CONTROL(
      QUORATE_ONLY,
      BOOL,
      "false",
      "under overload, queue calls fairly across clients, and reject calls that\n"
          + "have waited too long with a retry delay"),
  ADMISSION_WRITE_BYTES(
      QUORATE_ONLY,
      UINT,
      "8388608",
      "maximum bytes of writes in progress; further writes are queued fairly\n"
          + "across clients; 0 means no limit"),
  ADMISSION_LONG_RANGES(
      QUORATE_ONLY,
      UINT32,
      "0",
      "maximum number of concurrent long range reads; further reads are queued\n"
          + "fairly across clients; 0 means one per core, up to 32"),
  ADMISSION_EXEMPT_KEYS(
      QUORATE_ONLY,
      STRING,
      "/registry/leases/,/registry/masterleases/,compact_rev_key",
      "comma-separated key prefixes whose writes are exempt from admission control"),
  GRPC_KEEPALIVE_MIN_TIME(
      DURATION,
      "5s",
      "minimum interval between client pings; a client that pings more often is disconnected; 0\n"
          + "means no limit"),
  GRPC_KEEPALIVE_INTERVAL(
      DURATION, "2h0m0s", "idle time after which the server pings a client; 0 disables pings"),
  GRPC_KEEPALIVE_TIMEOUT(
      DURATION,
      "20s",
      "time to wait for the reply to a ping, or for a response that blocks an HTTP/1 pipeline,"
          + " before closing the connection; 0 disables pings and this limit"),
  SOCKET_REUSE_PORT(
      BOOL,
      "false",
      "set SO_REUSEPORT, so that other processes can listen on the client and peer ports"),

  INITIAL_CLUSTER(
      STRING,
      "default=http://localhost:2380",
      "all initial members as name=peer-url; the default is derived from --name"),
  INITIAL_CLUSTER_STATE(Kind.STATE, "new", "new to bootstrap a cluster, existing to join one"),
  INITIAL_CLUSTER_TOKEN(STRING, "etcd-cluster", "distinguishes clusters that have the same URLs"),
  FORCE_NEW_CLUSTER(
      BOOL,
      "false",
      "unsafe: restart this member as a single-member cluster after a permanent loss of quorum;\n"
          + "delete the data of all other members first, and remove the flag afterwards"),
  DISCOVERY_TOKEN(
      STRING,
      "replaces --initial-cluster: members discover each other through the keys under\n"
          + "/_etcd/registry/TOKEN in a running cluster; the key _config/size there holds the"
          + " cluster\nsize"),
  DISCOVERY_ENDPOINTS(STRING, "comma-separated client URLs of the discovery cluster"),
  DISCOVERY_DIAL_TIMEOUT(DURATION, "2s", "timeout for connecting to the discovery cluster"),
  DISCOVERY_REQUEST_TIMEOUT(
      DURATION, "5s", "timeout of a request to the discovery cluster, excluding the dial timeout"),
  DISCOVERY_INSECURE_TRANSPORT(BOOL, "true", "if false, endpoints without a scheme use TLS"),
  DISCOVERY_INSECURE_SKIP_TLS_VERIFY(
      BOOL, "false", "do not verify the certificate of the discovery cluster; for testing only"),
  DISCOVERY_CERT(STRING, "PEM file with the client certificate"),
  DISCOVERY_KEY(STRING, "PEM file with its private key"),
  DISCOVERY_CACERT(STRING, "PEM file with trusted CAs"),
  DISCOVERY_USER(STRING, "user name, or name:password"),
  DISCOVERY_PASSWORD(STRING, "password of that user"),
  DISCOVERY_SRV(
      STRING,
      "replaces --initial-cluster: domain whose SRV records _etcd-server-ssl._tcp and\n"
          + "_etcd-server._tcp list the members"),
  DISCOVERY_SRV_NAME(STRING, "suffix appended to these service names, after a dash"),
  DISCOVERY_METHOD(
      QUORATE_ONLY,
      STRING,
      "",
      "replaces --initial-cluster: how the members are found:\n" + "config, dns or kubernetes-api"),
  DISCOVERY_SERVICE(
      QUORATE_ONLY,
      STRING,
      "",
      "service name for --discovery-method; _port._tcp.service looks up SRV\n"
          + "records or a named port"),
  DISCOVERY_SIZE(
      QUORATE_ONLY, UINT, "0", "expected number of members for --discovery-method, 1 to 99"),
  STATEFUL_SET(
      QUORATE_ONLY,
      STRING,
      "",
      "replaces --initial-cluster: name of the Kubernetes StatefulSet of this\n"
          + "pod, whose replicas are the members; see docs/operate/kubernetes.md"),

  CERT_FILE(
      STRING,
      "PEM file with the certificate chain of this member; all TLS files are reloaded for each\n"
          + "new connection"),
  KEY_FILE(STRING, "PEM file with the private key"),
  TRUSTED_CA_FILE(STRING, "PEM file with trusted CAs; makes client certificates mandatory"),
  CLIENT_CERT_AUTH(BOOL, "false", "require client certificates"),
  CLIENT_CERT_ALLOWED_CN(
      QUORATE_ONLY,
      STRING,
      "",
      "comma-separated common names allowed in client certificates; allowed-cn in\n"
          + "the configuration file"),
  CLIENT_CERT_ALLOWED_HOSTNAME(
      STRING, "comma-separated host names; a client certificate must be valid for one of them"),
  CLIENT_CRL_FILE(STRING, "certificate revocation lists for client certificates, in DER or PEM"),
  CLIENT_CERT_FILE(STRING, "accepted for compatibility; the file is read at startup but not used"),
  CLIENT_KEY_FILE(STRING, "accepted for compatibility; the file is read at startup but not used"),
  AUTO_TLS(BOOL, "false", "create a self-signed certificate in the data directory"),

  PEER_CERT_FILE(
      STRING,
      "PEM file with the certificate chain of this member; all TLS files are reloaded for each\n"
          + "new connection"),
  PEER_KEY_FILE(STRING, "PEM file with the private key"),
  PEER_CLIENT_CERT_FILE(STRING, "certificate for outgoing connections, if different"),
  PEER_CLIENT_KEY_FILE(STRING, "private key of that certificate"),
  PEER_TRUSTED_CA_FILE(
      STRING, "PEM file with trusted CAs; makes certificates mandatory for incoming connections"),
  PEER_CLIENT_CERT_AUTH(BOOL, "false", "require certificates for incoming connections"),
  PEER_CERT_ALLOWED_CN(STRING, "comma-separated common names allowed in peer certificates"),
  PEER_CERT_ALLOWED_HOSTNAME(
      STRING, "comma-separated host names; a peer certificate must be valid for one of them"),
  PEER_AUTO_TLS(
      BOOL,
      "false",
      "create a self-signed certificate in the data directory, and trust all certificates"),
  PEER_CRL_FILE(STRING, "certificate revocation lists for peer certificates, in DER or PEM"),
  PEER_SKIP_CLIENT_SAN_VERIFICATION(
      BOOL,
      "false",
      "do not verify the address of a connecting peer against the SANs of its certificate; true\n"
          + "by default with --stateful-set"),

  SELF_SIGNED_CERT_VALIDITY(UINT, "1", "validity of self-signed certificates in years"),
  TLS_MIN_VERSION(STRING, "TLS1.2", "minimum version: TLS1.2 or TLS1.3"),
  TLS_MAX_VERSION(STRING, "maximum version; empty means TLS1.3"),
  CIPHER_SUITES(
      STRING,
      "comma-separated TLS 1.2 cipher suites in order of preference; empty means the JDK\n"
          + "defaults"),

  HEARTBEAT_INTERVAL(UINT, "100", "heartbeat interval in milliseconds"),
  ELECTION_TIMEOUT(
      UINT,
      "1000",
      "time in milliseconds without a heartbeat after which a member starts an election; at\n"
          + "least 5 heartbeat intervals, at most 50000"),
  PRE_VOTE(
      BOOL,
      "true",
      "run a pre-vote before an election, so that a member that reconnects does not disrupt\n"
          + "the leader"),
  INITIAL_ELECTION_TICK_ADVANCE(BOOL, "true", "shorten the first election timeout after startup"),
  STRICT_RECONFIG_CHECK(
      BOOL, "true", "reject membership changes that would cause a loss of quorum"),
  DOWNGRADE_CHECK_TIME(
      DURATION,
      "5s",
      "interval at which the leader checks whether a downgrade is complete; 0 disables the\ncheck"),
  MAX_LEARNERS(INT, "1", "maximum number of learners, checked when a learner is added"),
  AUTO_PROMOTE(QUORATE_ONLY, BOOL, "false", "promote learners to voters once they have caught up"),
  REPLACE_LOST_MEMBER(
      QUORATE_ONLY,
      BOOL,
      "false",
      "let a member that has lost its data rejoin as its own replacement"),
  LEADER_PRIORITY(
      QUORATE_ONLY, UINT32, "0", "a leader hands over to a healthy voter with a higher priority"),
  READ_REPLICA(
      QUORATE_ONLY,
      BOOL,
      "false",
      "as a learner, serve reads and watches, and decline automatic promotion"),

  COMPRESS_VALUES(QUORATE_ONLY, BOOL, "true", "compress large values once all members agree"),
  AUTO_COMPACTION_MODE(
      STRING, "periodic", "unit of the retention: periodic for time, revision for revisions"),
  AUTO_COMPACTION_RETENTION(
      STRING,
      "0",
      "history to keep: a duration such as 30m, or a number of hours or revisions; 0\n"
          + "disables compaction"),
  COMPACTION_BATCH_LIMIT(
      INT, "0", "number of revisions examined per compaction batch; 0 means 1000"),
  COMPACTION_SLEEP_INTERVAL(DURATION, "0s", "pause between compaction batches; 0s means 10ms"),
  WATCH_PROGRESS_NOTIFY_INTERVAL(
      DURATION,
      "0s",
      "interval between progress notifications for watchers that request them; 0s means 10m"),

  AUTH_TOKEN(
      STRING,
      "simple",
      "token type: simple, or jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=5m for JSON\n"
          + "Web Tokens; without priv-key, the member only verifies tokens"),
  AUTH_TOKEN_TTL(UINT, "300", "seconds after which an unused simple token expires"),
  BCRYPT_COST(
      UINT,
      "10",
      "bcrypt cost of password hashes, 4 to 31; each increment doubles the time of a login"),

  METRICS(STRING, "basic", "basic or extensive; extensive adds histograms of gRPC call duration"),
  LISTEN_METRICS_URLS(
      URLS,
      "additional URLs that serve only metrics and health checks; https uses the client TLS\n"
          + "settings"),
  ENABLE_PPROF(
      BOOL, "false", "serve stack traces, heap histograms and flight recordings at /debug/pprof/"),

  ENABLE_DISTRIBUTED_TRACING(
      BOOL, "false", "export request spans to an OpenTelemetry collector, using OTLP over gRPC"),
  DISTRIBUTED_TRACING_ADDRESS(STRING, "localhost:4317", "host and port of the collector"),
  DISTRIBUTED_TRACING_SERVICE_NAME(
      STRING, "etcd", "service name in traces; must be the same on all members"),
  DISTRIBUTED_TRACING_INSTANCE_ID(STRING, "instance ID in traces; must be unique to each member"),
  DISTRIBUTED_TRACING_SAMPLING_RATE(
      INT,
      "0",
      "number of requests sampled per million, unless the caller has made a sampling decision"),

  LOG_LEVEL(STRING, "info", "debug, info, warn, error, panic or fatal"),
  LOG_FORMAT(STRING, "json", "json or console"),
  LOG_OUTPUTS(
      STRING,
      "default",
      "comma-separated outputs: stdout, stderr or file paths; default means stderr;\n"
          + "systemd/journal cannot be combined with other outputs"),
  ENABLE_LOG_ROTATION(BOOL, "false", "rotate the log file given in --log-outputs"),
  LOG_ROTATION_CONFIG_JSON(
      STRING,
      "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\":"
          + " false}",
      "maximum file size in MiB, and maximum age in days and number of rotated files; 0 keeps\n"
          + "all files"),
  WARNING_APPLY_DURATION(
      DURATION, "100ms", "time after which applying a batch of writes is logged as slow"),
  WARNING_UNARY_REQUEST_DURATION(DURATION, "300ms", "time after which a request is logged as slow"),

  AUDIT_LOG_PATH(
      QUORATE_ONLY,
      STRING,
      "",
      "file that gets a JSON line for each change, administrative call and refusal"),
  AUDIT_LOG_READS(QUORATE_ONLY, BOOL, "false", "log reads and new watches too"),
  AUDIT_LOG_EXCLUDE_KEYS(
      QUORATE_ONLY,
      STRING,
      "",
      "comma-separated key prefixes whose calls are logged only if they are refused"),
  AUDIT_LOG_ROTATION_CONFIG_JSON(
      QUORATE_ONLY,
      STRING,
      "{\"maxsize\": 100, \"maxbackups\": 10}",
      "rotation of the audit log, with the fields of --log-rotation-config-json"),

  SNAPSHOT_COUNT(
      WITHOUT_EFFECT, UINT, "10000", "the log is compacted after each checkpoint of the store"),
  SNAPSHOT_CATCHUP_ENTRIES(
      WITHOUT_EFFECT,
      UINT,
      "5000",
      "the log retains the entries that lagging members need, up to 256 MiB"),
  MAX_SNAPSHOTS(WITHOUT_EFFECT, UINT, "5", "Quorate writes no snapshot files"),
  MAX_WALS(
      WITHOUT_EFFECT,
      UINT,
      "5",
      "log segments are deleted as soon as the store contains their entries"),
  BACKEND_BBOLT_FREELIST_TYPE(WITHOUT_EFFECT, STRING, "map", "the store is not a bbolt file"),
  BACKEND_BATCH_INTERVAL(
      WITHOUT_EFFECT, DURATION, "0s", "checkpoints of the store are scheduled automatically"),
  BACKEND_BATCH_LIMIT(
      WITHOUT_EFFECT, INT, "0", "checkpoints of the store are scheduled automatically"),
  BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES(
      WITHOUT_EFFECT, UINT, "0", "the space of deleted data is reused without defragmentation"),
  RAFT_READ_TIMEOUT(WITHOUT_EFFECT, DURATION, "5s", "heartbeats detect broken peer connections"),
  RAFT_WRITE_TIMEOUT(WITHOUT_EFFECT, DURATION, "5s", "heartbeats detect broken peer connections"),
  SOCKET_REUSE_ADDRESS(WITHOUT_EFFECT, BOOL, "false", "listeners always set SO_REUSEADDR"),
  DISCOVERY_FALLBACK(WITHOUT_EFFECT, Kind.FALLBACK, "exit", "a member exits if discovery fails"),
  DISCOVERY_KEEPALIVE_TIME(
      WITHOUT_EFFECT, DURATION, "2s", "members poll the discovery cluster, which detects failures"),
  DISCOVERY_KEEPALIVE_TIMEOUT(
      WITHOUT_EFFECT, DURATION, "6s", "members poll the discovery cluster, which detects failures"),
  CORRUPT_CHECK_TIME(WITHOUT_EFFECT, DURATION, "0s", "members compare their state every second"),
  COMPACT_HASH_CHECK_TIME(
      WITHOUT_EFFECT, DURATION, "1m", "members compare their state every second"),
  LOGGER(WITHOUT_EFFECT, STRING, "zap", "there is only one logger"),
  FEATURE_GATES(Kind.GATES, "", "etcd's feature gates; only SetMemberLocalAddr has an effect"),
  V2_DEPRECATION(WITHOUT_EFFECT, Kind.STAGES, "write-only", "Quorate has no v2 store"),

  CONFIG_FILE(
      STRING,
      "YAML file with flag names as keys; if set, all other flags and environment variables are\n"
          + "ignored"),
  DRY_RUN(
      QUORATE_ONLY,
      BOOL,
      "false",
      "check whether this member can take over the data directory of etcd, print a\n"
          + "report and exit; also works beside --config-file"),
  VERSION(BOOL, "false", "print the version and exit"),

  CLUSTER_ACTIVE_SIZE(IGNORED, BOOL, "", ""),
  CLUSTER_REMOVE_DELAY(IGNORED, BOOL, "", ""),
  CLUSTER_SYNC_INTERVAL(IGNORED, BOOL, "", ""),
  CONFIG(IGNORED, BOOL, "", ""),
  FORCE(IGNORED, BOOL, "", ""),
  MAX_RESULT_BUFFER(IGNORED, BOOL, "", ""),
  MAX_RETRY_ATTEMPTS(IGNORED, BOOL, "", ""),
  PEER_HEARTBEAT_INTERVAL(IGNORED, BOOL, "", ""),
  PEER_ELECTION_TIMEOUT(IGNORED, BOOL, "", ""),
  RETRY_INTERVAL(IGNORED, BOOL, "", ""),
  SNAPSHOT(IGNORED, BOOL, "", ""),
  V(IGNORED, BOOL, "", ""),
  VV(IGNORED, BOOL, "", "");

  private static final String USAGE =
      """
      Usage: quorate serve [flags]

      Starts a member of a Quorate cluster. Each flag can also be set by an environment variable
      (ETCD_DATA_DIR for --data-dir) or in a YAML file (--config-file). If a flag is repeated, the
      last value wins. The former flags of etcd 3.5 and 3.6 are accepted too, with a warning.
      """;

  private final String key = name().toLowerCase(Locale.ROOT).replace('_', '-');
  private final Support support;
  private final Kind kind;
  private final String defaultValue;
  private final String help;

  Flag(Kind kind, String help) {
    this(kind, "", help);
  }

  Flag(Kind kind, String defaultValue, String help) {
    this(Support.SUPPORTED, kind, defaultValue, help);
  }

  Flag(Support support, Kind kind, String defaultValue, String help) {
    this.support = support;
    this.kind = kind;
    this.defaultValue = defaultValue;
    this.help = help;
  }

  /** The type of a value. */
  public enum Kind {
    STRING,
    BOOL,
    UINT,
    UINT32,
    INT,
    DURATION,
    URLS,
    /** URLs, or an asterisk for any. */
    ORIGINS,
    STATE,
    /** Names and booleans of {@link FeatureGates}. */
    GATES,
    /** Stages of the removal of etcd's old store. */
    STAGES,
    /** What to do if discovery fails. */
    FALLBACK;

    private static final Set<String> STAGE_NAMES =
        Set.of("not-yet", "write-only", "write-only-skip-check", "write-only-drop-data", "gone");

    /** Refuses the values that etcd refuses, with the same message. */
    public void check(String value) throws BadValueException {
      try {
        parse(value);
      } catch (NumberFormatException e) {
        String why = String.valueOf(e.getMessage());
        boolean isTooLarge = this != DURATION && why.endsWith(GoNumbers.OUT_OF_RANGE);
        throw new BadValueException(
            this == UINT32 ? why : isTooLarge ? GoNumbers.OUT_OF_RANGE : "parse error");
      }
    }

    private void parse(String value) throws BadValueException {
      switch (this) {
        case BOOL -> GoNumbers.parseBool(value);
        case UINT -> GoNumbers.parseUnsigned(value, BASE_BY_PREFIX);
        case UINT32 -> GoNumbers.parseUnsigned(value, BASE_BY_PREFIX, Integer.SIZE);
        case INT -> GoNumbers.parse(value, BASE_BY_PREFIX);
        case DURATION -> GoDuration.parse(value);
        case URLS -> {
          if (!value.isEmpty()) {
            EtcdUrl.parseList(value);
          }
        }
        case ORIGINS -> {
          if (!value.equals("*")) {
            EtcdUrl.parseList(value);
          }
        }
        case STATE -> {
          if (!value.equals("new") && !value.equals("existing")) {
            throw new BadValueException("invalid value");
          }
        }
        case GATES -> FeatureGates.parse(value);
        case STAGES -> checkStages(value);
        case FALLBACK -> {
          if (!value.equals("exit") && !value.equals("proxy")) {
            throw new BadValueException("invalid value");
          }
        }
        case STRING -> {}
      }
    }

    private static void checkStages(String value) throws BadValueException {
      for (String stage : value.split(",", -1)) {
        if (!STAGE_NAMES.contains(stage)) {
          throw new BadValueException("invalid value " + GoText.quote(stage));
        }
      }
    }
  }

  /** How Quorate supports a flag. */
  public enum Support {
    /** The flag works as in etcd. */
    SUPPORTED,
    /** The flag works, and etcd does not have it. */
    QUORATE_ONLY,
    /** Every valid value is accepted, and none changes what the member does. */
    WITHOUT_EFFECT,
    /** etcd accepts and ignores the flag, and so does Quorate. */
    IGNORED
  }

  /** The flag with this {@link #key}, or null if there is none. */
  public static @Nullable Flag find(String key) {
    for (Flag flag : values()) {
      if (flag.key.equals(key)) {
        return flag;
      }
    }
    return null;
  }

  /** The flag with this {@link #key}, which must exist. */
  public static Flag get(String key) {
    return Objects.requireNonNull(find(key), key);
  }

  /** The text of {@code --help}. */
  public static String usage() {
    StringBuilder text = new StringBuilder(USAGE);
    for (Flag flag : values()) {
      if (!flag.heading().isEmpty()) {
        text.append('\n').append(flag.heading()).append(":\n");
      }
      if (flag.support != IGNORED) {
        String shown = flag == DATA_DIR ? "${name}.quorate" : flag.defaultValue;
        text.append("  --").append(flag.key).append(" '").append(shown).append("'\n");
        text.append(((flag.support == QUORATE_ONLY ? "Not in etcd: " : "") + flag.help).indent(8));
      }
    }
    return text.append("  --help\n        print this text and exit\n").toString();
  }

  /** The heading of the section that begins with this flag; empty if none does. */
  private String heading() {
    return switch (this) {
      case NAME -> "Member";
      case LISTEN_CLIENT_URLS -> "URLs (comma-separated)";
      case CORS -> "Client connections";
      case INITIAL_CLUSTER -> "Bootstrap (ignored once the data directory is initialized)";
      case CERT_FILE -> "Client TLS (for https client URLs)";
      case PEER_CERT_FILE -> "Peer TLS (for https peer URLs)";
      case SELF_SIGNED_CERT_VALIDITY -> "Client and peer TLS";
      case HEARTBEAT_INTERVAL -> "Raft and membership";
      case AUTO_COMPACTION_MODE -> "Compaction and watches";
      case AUTH_TOKEN -> "Authentication";
      case METRICS -> "Metrics";
      case ENABLE_DISTRIBUTED_TRACING -> "Tracing";
      case LOG_LEVEL -> "Logging";
      case AUDIT_LOG_PATH -> "Audit log";
      case SNAPSHOT_COUNT -> "etcd flags that are accepted but have no effect (logged if set)";
      case CONFIG_FILE -> "Other";
      default -> "";
    };
  }

  /** The name on the command line without leading dashes, and in a configuration file. */
  public String key() {
    return key;
  }

  public Support support() {
    return support;
  }

  public Kind kind() {
    return kind;
  }

  /** The default as text; may be empty. */
  public String defaultValue() {
    return defaultValue;
  }

  /**
   * Whether {@code value}, which must have passed {@link Kind#check}, means the same as the
   * default.
   */
  public boolean isDefault(String value) {
    if (value.equals(defaultValue)) {
      return true;
    }
    try {
      return switch (kind) {
        case BOOL -> GoNumbers.parseBool(value) == GoNumbers.parseBool(defaultValue);
        case UINT, UINT32, INT ->
            GoNumbers.parse(value, BASE_BY_PREFIX) == GoNumbers.parse(defaultValue, BASE_BY_PREFIX);
        case DURATION -> GoDuration.parse(value).equals(GoDuration.parse(defaultValue));
        case STRING, URLS, ORIGINS, STATE, GATES, STAGES, FALLBACK -> false;
      };
    } catch (NumberFormatException e) {
      return false;
    }
  }
}
