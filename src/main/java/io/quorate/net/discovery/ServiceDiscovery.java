package io.quorate.net.discovery;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigUtil;
import io.quorate.base.Url;
import io.quorate.net.dns.DnsClient;
import io.quorate.net.dns.DnsException;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.pekko.ApplicationConf;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Finds the members of a new cluster by the name of their service, for {@code --discovery-method}.
 * All members must find the same ones, so it waits for exactly the expected number. The name of a
 * member is the first label of its host name. This member is recognized by its address.
 */
public final class ServiceDiscovery {
  private static final Logger LOG = FieldLogger.of(ServiceDiscovery.class);

  private final DiscoverySettings settings;
  private final DnsClient dns;
  private final String name;
  private final EtcdUrl localUrl;

  /**
   * The input of a search.
   *
   * @param method {@code config}, {@code dns} or {@code kubernetes-api}
   * @param service the name of the service; {@code _port._tcp.name} looks up SRV records
   * @param size the expected number of members
   */
  public record Query(String method, String service, long size) {}

  private interface Lookup {
    List<ServiceTarget> targets() throws DiscoveryException, DnsException;
  }

  /**
   * The discovery for one member.
   *
   * @param own its first peer URL. The other members have the same scheme, and the same port if the
   *     lookup returns none
   */
  public ServiceDiscovery(DiscoverySettings settings, String name, EtcdUrl own) {
    this.settings = settings;
    this.dns = new DnsClient(settings.dns());
    this.name = name;
    this.localUrl = own;
  }

  /**
   * Searches. Blocks until all members are found, for at most {@link DiscoverySettings#timeout}.
   *
   * @param env the environment variables of the process
   * @throws DiscoveryException if the number differs from the expected one, or this member is
   *     missing
   */
  public List<DiscoveredPeer> find(Query query, Map<String, String> env) throws DiscoveryException {
    try {
      return toPeers(await(lookup(query, env), query));
    } catch (ConfigException e) {
      throw new DiscoveryException(ApplicationConf.describe(e));
    }
  }

  private Lookup lookup(Query query, Map<String, String> env) {
    ServiceName service = ServiceName.parse(query.service());
    return switch (query.method()) {
      case "config" -> () -> configured(service.name());
      case "dns" -> () -> service.port().isPresent() ? bySrv(query) : byAddress(query);
      case "kubernetes-api" -> {
        PodsApi pods = new PodsApi(settings, env);
        yield () -> pods.targets(service, localUrl.port());
      }
      default -> throw new IllegalArgumentException("unknown method " + query.method());
    };
  }

  private List<ServiceTarget> configured(String service) {
    String path = "pekko.discovery.config.services." + ConfigUtil.quoteString(service);
    Config all = settings.config();
    return !all.hasPath(path)
        ? List.of()
        : all.getConfig(path).getConfigList("endpoints").stream()
            .map(endpoint ->
                new ServiceTarget(
                    DnsClient.withoutDot(endpoint.getString("host")),
                    endpoint.hasPath("port") ? endpoint.getInt("port") : localUrl.port()))
            .toList();
  }

  private List<ServiceTarget> bySrv(Query query) throws DnsException {
    return dns.srvRecords(query.service()).stream()
        .map(record -> new ServiceTarget(DnsClient.withoutDot(record.target()), record.port()))
        .toList();
  }

  private List<ServiceTarget> byAddress(Query query) throws DnsException {
    return dns.addressRecords(query.service()).stream()
        .map(address -> new ServiceTarget(address, localUrl.port()))
        .toList();
  }

  private List<ServiceTarget> await(Lookup lookup, Query query) throws DiscoveryException {
    long deadline = System.nanoTime() + settings.timeout().toNanos();
    TreeSet<ServiceTarget> found = new TreeSet<>(Comparator.comparing(ServiceTarget::authority));
    String failure = "";
    while (System.nanoTime() - deadline < 0) {
      try {
        found.clear();
        found.addAll(lookup.targets());
        failure = "";
      } catch (DiscoveryException | DnsException e) {
        failure = ": " + e.getMessage();
        LOG.debug("lookup of {} failed", query.service(), e);
      }
      if (found.size() == query.size()) {
        return List.copyOf(found);
      }
      LockSupport.parkNanos(settings.interval().toNanos());
    }
    throw new DiscoveryException(
        "--discovery-method="
            + query.method()
            + " found "
            + found.size()
            + " members of "
            + query.service()
            + " within "
            + settings.timeout().toSeconds()
            + "s, --discovery-size is "
            + query.size()
            + failure);
  }

  private List<DiscoveredPeer> toPeers(List<ServiceTarget> targets) throws DiscoveryException {
    String self = Url.authority(address(localUrl.host()), localUrl.port());
    TreeSet<String> names = new TreeSet<>(List.of(name));
    boolean isFound = false;
    DiscoveredPeer[] peers = new DiscoveredPeer[targets.size()];
    for (int i = 0; i < peers.length; i++) {
      ServiceTarget target = targets.get(i);
      boolean isSelf =
          target.authority().equals(Url.authority(localUrl.host(), localUrl.port()))
              || Url.authority(address(target.address()), target.port()).equals(self);
      isFound |= isSelf;
      String label = label(target.host());
      // Members with equal names would be merged into one.
      String unique = isSelf || names.add(label) ? label : label + "-" + target.port();
      peers[i] =
          new DiscoveredPeer(
              isSelf ? name : unique, localUrl.scheme() + "://" + target.authority());
      LOG.atInfo().addKeyValue("node", peers[i].toString()).log("discovered a member");
    }
    if (!isFound) {
      throw new DiscoveryException(
          "cannot find local member \"" + name + "\" at " + self + " among those discovered");
    }
    return List.of(peers);
  }

  private String address(String host) throws DiscoveryException {
    try {
      return dns.address(host);
    } catch (DnsException e) {
      throw new DiscoveryException(String.valueOf(e.getMessage()));
    }
  }

  private static String label(String host) {
    return DnsClient.isLiteral(host)
        ? host.replaceAll("[.:]+", "-")
        : host.replaceFirst("\\..*", "");
  }
}
