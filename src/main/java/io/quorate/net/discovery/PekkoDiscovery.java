package io.quorate.net.discovery;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.quorate.base.Url;
import io.quorate.net.dns.DnsClient;
import io.quorate.net.dns.DnsException;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.pekko.TemporarySystem;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.pekko.discovery.Discovery;
import org.apache.pekko.discovery.Lookup;
import org.apache.pekko.discovery.ServiceDiscovery;
import org.slf4j.Logger;

/**
 * Finds the members of a new cluster by Pekko Discovery, with one actor system for all lookups. All
 * members must find the same ones, so it waits for exactly the expected number. The name of a
 * member is the first label of its host name. This member is recognized by its address.
 */
public final class PekkoDiscovery {
  /** Pekko's names of the methods, by value of the flag. */
  private static final Map<String, String> METHODS =
      Map.of("config", "config", "dns", "pekko-dns", "kubernetes-api", "kubernetes-api");

  /** The time-out of one lookup. */
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(5);

  private static final Logger LOG = FieldLogger.of(PekkoDiscovery.class);

  private final DiscoverySettings settings;
  private final DnsClient dns;
  private final String name;
  private final LocalPeerUrl localUrl;

  /**
   * The input of a search.
   *
   * @param method {@code config}, {@code dns} or {@code kubernetes-api}
   * @param service the name of the service; {@code _port._tcp.name} looks up SRV records
   * @param size the expected number of members
   */
  public record Query(String method, String service, long size) {}

  /** A result of a lookup. */
  private record Target(String host, int port, Optional<InetAddress> address) {
    String authority() {
      return Url.authority(host, port);
    }
  }

  /**
   * The discovery for one member.
   *
   * @param own its first peer URL. The other members have the same scheme, and the same port if the
   *     lookup returns none
   */
  public PekkoDiscovery(DiscoverySettings settings, String name, LocalPeerUrl own) {
    this.settings = settings;
    this.dns = new DnsClient(settings.dns());
    this.name = name;
    this.localUrl = own;
  }

  /**
   * Searches. Blocks until all members are found, for at most {@link DiscoverySettings#timeout}.
   *
   * @throws DiscoveryException if the number differs from the expected one, or this member is
   *     missing
   */
  public List<DiscoveredPeer> find(Query query) throws DiscoveryException {
    try (TemporarySystem system = new TemporarySystem("discovery", this::config)) {
      String method = METHODS.getOrDefault(query.method(), "");
      return toPeers(targets(Discovery.get(system.get()).loadServiceDiscovery(method), query));
    }
  }

  private Config config() {
    return settings.dns().server().isEmpty()
        ? settings.config()
        : ConfigFactory.parseMap(
                Map.of("pekko.io.dns.async-dns.nameservers", List.of(settings.dns().server())))
            .withFallback(settings.config());
  }

  private List<Target> targets(ServiceDiscovery discovery, Query query) throws DiscoveryException {
    Lookup lookup =
        Lookup.isValidSrv(query.service())
            ? Lookup.parseSrv(query.service())
            : Lookup.create(query.service());
    long deadline = System.nanoTime() + settings.timeout().toNanos();
    List<Target> found = List.of();
    String failure = "";
    while (System.nanoTime() - deadline < 0) {
      try {
        found = lookUp(discovery, lookup);
        failure = "";
      } catch (CompletionException e) {
        failure = ": " + (e.getCause() == null ? e : e.getCause()).getMessage();
        LOG.debug("lookup of {} failed", query.service(), e);
      }
      if (failure.isEmpty() && found.size() == query.size()) {
        return found;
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

  private List<Target> lookUp(ServiceDiscovery discovery, Lookup lookup) {
    TreeSet<Target> targets = new TreeSet<>(Comparator.comparing(Target::authority));
    ServiceDiscovery.Resolved resolved =
        discovery
            .lookup(lookup, LOOKUP_TIMEOUT)
            .toCompletableFuture()
            .orTimeout(LOOKUP_TIMEOUT.toMillis() * 2, TimeUnit.MILLISECONDS)
            .join();
    for (ServiceDiscovery.ResolvedTarget target : resolved.getAddresses()) {
      int port = target.getPort().map(given -> (Integer) given).orElse(localUrl.port());
      String host = DnsClient.withoutDot(target.host());
      targets.add(new Target(host, port, target.getAddress()));
    }
    return List.copyOf(targets);
  }

  private List<DiscoveredPeer> toPeers(List<Target> targets) throws DiscoveryException {
    String self = Url.authority(address(localUrl.host()), localUrl.port());
    TreeSet<String> names = new TreeSet<>(List.of(name));
    boolean isFound = false;
    DiscoveredPeer[] peers = new DiscoveredPeer[targets.size()];
    for (int i = 0; i < peers.length; i++) {
      Target target = targets.get(i);
      boolean isSelf =
          target.authority().equals(Url.authority(localUrl.host(), localUrl.port()))
              || Url.authority(address(target), target.port()).equals(self);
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

  private String address(Target target) throws DiscoveryException {
    return target.address().isPresent()
        ? target.address().get().getHostAddress()
        : address(target.host());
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
