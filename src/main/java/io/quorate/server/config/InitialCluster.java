package io.quorate.server.config;

import io.quorate.base.BadValueException;
import io.quorate.base.GoText;
import io.quorate.flags.Flag;
import io.quorate.flags.FlagValues;
import io.quorate.net.discovery.DiscoveredPeer;
import io.quorate.net.discovery.DiscoveryException;
import io.quorate.net.discovery.DiscoverySettings;
import io.quorate.net.discovery.ServiceDiscovery;
import io.quorate.net.discovery.SrvDiscovery;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.node.datadir.DataDirLayout;
import io.quorate.node.datadir.TakeoverDir;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Determines the members of the initial cluster, from {@code --initial-cluster} or by discovery.
 * Checks and messages are those of etcd.
 */
public final class InitialCluster {
  private static final String DEFAULT_NAME = "default";

  /** The maximum size of a discovered cluster. More members make a cluster slower, not safer. */
  private static final long SIZE_MAX = 99;

  private final FlagValues values;

  InitialCluster(FlagValues values) {
    this.values = values;
  }

  /** Refuses flags that determine the members in more than one way. */
  void refuseConflictingFlags() throws ConfigException {
    boolean listed = isGiven(Flag.INITIAL_CLUSTER);
    boolean srv = isGiven(Flag.DISCOVERY_SRV);
    if (isGiven(Flag.STATEFUL_SET)) {
      checkStatefulSet();
      return;
    }
    boolean registry = isGiven(Flag.DISCOVERY_ENDPOINTS);
    String method = values.text(Flag.DISCOVERY_METHOD);
    long ways = Stream.of(listed, srv, registry, !method.isEmpty()).filter(given -> given).count();
    if (ways > 1) {
      throw ConfigException.verify(
          "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\","
              + (method.isEmpty()
                  ? " \"discovery-endpoints\" or \"discovery-srv\""
                  : " \"discovery-endpoints\", \"discovery-srv\" or \"discovery-method\""));
    }
    if (!method.isEmpty()) {
      check(method);
    }
  }

  /** {@code --stateful-set} determines the members, so no other flag may do so. */
  private void checkStatefulSet() throws ConfigException {
    for (Flag other :
        List.of(
            Flag.INITIAL_CLUSTER,
            Flag.DISCOVERY_ENDPOINTS,
            Flag.DISCOVERY_SRV,
            Flag.DISCOVERY_METHOD)) {
      if (isGiven(other)) {
        throw ConfigException.verify(
            "--stateful-set determines the members, but --" + other.key() + " is also set");
      }
    }
    if (values.text(Flag.INITIAL_CLUSTER_STATE).equals("existing")) {
      throw ConfigException.verify(
          "--stateful-set detects an existing cluster, but --initial-cluster-state is"
              + " \"existing\"");
    }
  }

  private void check(String method) throws ConfigException {
    if (!List.of("config", "dns", "kubernetes-api").contains(method)) {
      throw ConfigException.verify(
          "unknown discovery-method "
              + GoText.quote(method)
              + ", supported values config, dns, kubernetes-api");
    }
    if (values.text(Flag.DISCOVERY_SERVICE).isEmpty()) {
      throw ConfigException.verify("--discovery-method needs --discovery-service");
    }
    long size = values.number(Flag.DISCOVERY_SIZE);
    if (size < 1 || size > SIZE_MAX) {
      throw ConfigException.verify(
          "--discovery-size is "
              + Long.toUnsignedString(size)
              + ", but it must be from 1 to "
              + SIZE_MAX);
    }
  }

  private boolean isGiven(Flag flag) {
    return values.isSet(flag) && !values.text(flag).isEmpty();
  }

  /**
   * The peer URLs of all members by name. Uses discovery, which blocks, only if {@code dataDir} is
   * new: later the members are known from the log.
   *
   * @param advertised the peer URLs of this member
   */
  SortedMap<String, List<EtcdUrl>> resolve(String name, List<EtcdUrl> advertised, Path dataDir)
      throws ConfigException {
    String text = values.text(Flag.INITIAL_CLUSTER);
    boolean preset = text.equals(Flag.INITIAL_CLUSTER.defaultValue());
    if (!DataDirLayout.isInitialized(dataDir) && !TakeoverDir.isDue(dataDir)) {
      checkFormer(dataDir);
      if (isSearched()) {
        return parsed(discover(name, advertised));
      }
    }
    if (discovers() || (preset && !name.equals(DEFAULT_NAME))) {
      return new TreeMap<>(Map.of(name.isEmpty() ? DEFAULT_NAME : name, advertised));
    }
    return parsed(text);
  }

  /** Without data, ignoring these flags would give clients an empty cluster instead of theirs. */
  private void checkFormer(Path dataDir) throws ConfigException {
    if (FormerSettings.asksForProxy(values)) {
      throw ConfigException.verify(
          "--proxy is set and "
              + dataDir
              + " has no member, but Quorate has no v2 proxy: connect the clients to the members,"
              + " or remove the flag to start a new member");
    }
    if (FormerSettings.asksForDiscovery(values) && !isGiven(Flag.INITIAL_CLUSTER) && !discovers()) {
      throw ConfigException.verify(
          "--discovery is set and "
              + dataDir
              + " has no member, but Quorate has no v2 discovery: use --initial-cluster, or"
              + " --discovery-token and --discovery-endpoints");
    }
  }

  /** Whether the members are found in any way, instead of being listed. */
  boolean discovers() {
    // These members are found later, so that a signal can end the search.
    boolean later = isGiven(Flag.STATEFUL_SET) || isGiven(Flag.DISCOVERY_ENDPOINTS);
    return later || isSearched();
  }

  private boolean isSearched() {
    return isGiven(Flag.DISCOVERY_SRV) || isGiven(Flag.DISCOVERY_METHOD);
  }

  private String discover(String name, List<EtcdUrl> advertised) throws ConfigException {
    DiscoverySettings settings = DiscoverySettings.load();
    try {
      List<DiscoveredPeer> peers =
          isGiven(Flag.DISCOVERY_METHOD)
              ? new ServiceDiscovery(settings, name, advertised.get(0))
                  .find(query(), System.getenv())
              : new SrvDiscovery(settings, name, advertised)
                  .find(values.text(Flag.DISCOVERY_SRV), values.text(Flag.DISCOVERY_SRV_NAME));
      return String.join(",", peers.stream().map(DiscoveredPeer::toString).toList());
    } catch (DiscoveryException e) {
      throw failed(String.valueOf(e.getMessage()));
    }
  }

  private ServiceDiscovery.Query query() {
    return new ServiceDiscovery.Query(
        values.text(Flag.DISCOVERY_METHOD),
        values.text(Flag.DISCOVERY_SERVICE),
        values.number(Flag.DISCOVERY_SIZE));
  }

  /** The StatefulSet of this member, if it is a pod of one. */
  Optional<StatefulSetPods> pods(String name, List<EtcdUrl> advertised) throws ConfigException {
    return isGiven(Flag.STATEFUL_SET)
        ? Optional.of(StatefulSetPods.of(values.text(Flag.STATEFUL_SET), name, advertised))
        : Optional.empty();
  }

  private static ConfigException failed(String why) {
    return ConfigException.start("error setting up initial cluster: " + why);
  }

  private static SortedMap<String, List<EtcdUrl>> parsed(String text) throws ConfigException {
    try {
      return EtcdUrl.parseCluster(text);
    } catch (BadValueException e) {
      throw failed(String.valueOf(e.getMessage()));
    }
  }
}
