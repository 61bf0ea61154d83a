package io.quorate.flags;

import io.quorate.flags.Flag.Kind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A flag of etcd 3.5 or 3.6 that etcd 3.7 no longer has, and what became of it. */
public sealed interface FormerFlag {
  Ignored DISCOVERY =
      new Ignored("discovery", Kind.STRING, "the members are known without v2 discovery");
  Ignored DISCOVERY_PROXY =
      new Ignored("discovery-proxy", Kind.STRING, "Quorate has no v2 discovery");
  Ignored PROXY = ofProxy("proxy", Kind.STRING);

  /** All of them, in the order in which they take effect. */
  List<FormerFlag> ALL =
      List.of(
          graduated(Flag.BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES),
          graduated(Flag.COMPACT_HASH_CHECK_TIME),
          graduated(Flag.COMPACTION_BATCH_LIMIT),
          graduated(Flag.COMPACTION_SLEEP_INTERVAL),
          graduated(Flag.CORRUPT_CHECK_TIME),
          graduated(Flag.DISTRIBUTED_TRACING_ADDRESS),
          graduated(Flag.DISTRIBUTED_TRACING_INSTANCE_ID),
          graduated(Flag.DISTRIBUTED_TRACING_SAMPLING_RATE),
          graduated(Flag.DISTRIBUTED_TRACING_SERVICE_NAME),
          graduated(Flag.DOWNGRADE_CHECK_TIME),
          graduated(Flag.ENABLE_DISTRIBUTED_TRACING),
          graduated(Flag.PEER_SKIP_CLIENT_SAN_VERIFICATION),
          graduated(Flag.SNAPSHOT_CATCHUP_ENTRIES),
          graduated(Flag.WARNING_APPLY_DURATION),
          graduated(Flag.WARNING_UNARY_REQUEST_DURATION),
          graduated(Flag.WATCH_PROGRESS_NOTIFY_INTERVAL),
          // The spelling of the configuration file.
          new Renamed("experimental-snapshot-catch-up-entries", Flag.SNAPSHOT_CATCHUP_ENTRIES),
          new Gate("experimental-enable-lease-checkpoint", "LeaseCheckpoint"),
          new Gate("experimental-enable-lease-checkpoint-persist", "LeaseCheckpointPersist"),
          new Gate("experimental-compact-hash-check-enabled", "CompactHashCheck"),
          new Gate("experimental-initial-corrupt-check", "InitialCorruptCheck"),
          new Gate("experimental-stop-grpc-service-on-defrag", "StopGRPCServiceOnDefrag"),
          new Gate(
              "experimental-txn-mode-write-with-shared-buffer", "TxnModeWriteWithSharedBuffer"),
          // etcd locks only its store, so a limit that suffices for it would prevent the start.
          new Ignored(
              "experimental-memory-mlock",
              Kind.BOOL,
              "to lock the whole process in RAM, set --memory-mlock and LimitMEMLOCK=infinity"),
          new Ignored("enable-v2", Kind.BOOL, "Quorate does not serve the v2 API"),
          new Ignored("experimental-enable-v2v3", Kind.STRING, "Quorate does not serve the v2 API"),
          DISCOVERY,
          DISCOVERY_PROXY,
          PROXY,
          ofProxy("proxy-dial-timeout", Kind.UINT),
          ofProxy("proxy-failure-wait", Kind.UINT),
          ofProxy("proxy-read-timeout", Kind.UINT),
          ofProxy("proxy-refresh-interval", Kind.UINT),
          ofProxy("proxy-write-timeout", Kind.UINT),
          new Ignored("test.coverprofile", Kind.BOOL, "etcd ignores it too"),
          new Ignored("test.outputdir", Kind.BOOL, "etcd ignores it too"));

  /** The name on the command line without leading dashes, and in a configuration file. */
  String key();

  /** The type of its value. */
  Kind kind();

  /** A flag that has another name now. */
  record Renamed(String key, Flag successor) implements FormerFlag {
    @Override
    public Kind kind() {
      return successor.kind();
    }
  }

  /** A flag that is one of the {@link FeatureGates} now. */
  record Gate(String key, String gate) implements FormerFlag {
    @Override
    public Kind kind() {
      return Kind.BOOL;
    }
  }

  /** A flag without a successor. Its value is not checked. */
  record Ignored(String key, Kind kind, String reason) implements FormerFlag {}

  /** The flag with this {@link #key}, or null if there is none. */
  static @Nullable FormerFlag find(String key) {
    return ALL.stream().filter(flag -> flag.key().equals(key)).findFirst().orElse(null);
  }

  private static Renamed graduated(Flag successor) {
    return new Renamed("experimental-" + successor.key(), successor);
  }

  private static Ignored ofProxy(String key, Kind kind) {
    return new Ignored(key, kind, "Quorate has no v2 proxy");
  }
}
