package io.quorate.net.discovery;

import io.quorate.base.Url;
import io.quorate.net.dns.DnsClient;
import io.quorate.net.dns.DnsException;
import io.quorate.net.urls.EtcdUrl;
import io.quorate.platform.log.FieldLogger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Finds the members of a new cluster by SRV records, as etcd does (client/pkg/srv): {@code
 * _etcd-server-ssl._tcp} lists members with TLS, {@code _etcd-server._tcp} the others. This member
 * is recognized by the address of its peer URL. It keeps its name, and the others get numbers. This
 * is safe since ids do not depend on names.
 */
public final class SrvDiscovery {
  private static final Logger LOG = FieldLogger.of(SrvDiscovery.class);

  private final DnsClient dns;
  private final String name;
  private final List<EtcdUrl> advertised;

  /**
   * The discovery for one member.
   *
   * @param name the member's name
   * @param advertised its peer URLs
   */
  public SrvDiscovery(DiscoverySettings settings, String name, List<EtcdUrl> advertised) {
    this.dns = new DnsClient(settings.dns());
    this.name = name;
    this.advertised = List.copyOf(advertised);
  }

  /**
   * Looks up the records. Blocks.
   *
   * @param domain the domain of the records
   * @param suffix the suffix of the service name after a dash; may be empty
   * @throws DiscoveryException if no member was found, with etcd's message
   */
  public List<DiscoveredPeer> find(String domain, String suffix) throws DiscoveryException {
    List<DiscoveredPeer> peers = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    String end = suffix.isEmpty() ? "" : "-" + suffix;
    find("https", "etcd-server-ssl" + end, domain, peers, failures);
    find("http", "etcd-server" + end, domain, peers, failures);
    String failure = String.join("\n", failures);
    if (!failures.isEmpty()) {
      LOG.atWarn().addKeyValue("error", failure).log("failed to resolve during SRV discovery");
    }
    if (peers.isEmpty()) {
      throw new DiscoveryException(failure);
    }
    for (DiscoveredPeer peer : peers) {
      LOG.atInfo()
          .addKeyValue("node", peer.toString())
          .log("got bootstrap from DNS for etcd-server");
    }
    if (peers.stream().noneMatch(peer -> peer.name().equals(name))) {
      throw new DiscoveryException("cannot find local etcd member \"" + name + "\" in SRV records");
    }
    return peers;
  }

  private void find(
      String scheme,
      String service,
      String domain,
      List<DiscoveredPeer> peers,
      List<String> failures) {
    Map<String, EtcdUrl> own;
    try {
      own = own();
    } catch (DnsException e) {
      failures.add(String.valueOf(e.getMessage()));
      return;
    }
    try {
      peers.addAll(find(scheme, service, dns.srvRecords("_" + service + "._tcp." + domain), own));
    } catch (DnsException e) {
      failures.add("error querying DNS SRV records for _" + service + " " + e.getMessage());
    }
  }

  private Map<String, EtcdUrl> own() throws DnsException {
    Map<String, EtcdUrl> own = new LinkedHashMap<>();
    for (EtcdUrl url : advertised) {
      own.put(Url.authority(dns.address(url.host()), url.port()), url);
    }
    return own;
  }

  private List<DiscoveredPeer> find(
      String scheme, String service, List<DnsClient.SrvRecord> services, Map<String, EtcdUrl> own)
      throws DnsException {
    List<DiscoveredPeer> peers = new ArrayList<>();
    DnsException last = null;
    int unnamed = 0;
    for (DnsClient.SrvRecord each : services) {
      String host = DnsClient.withoutDot(each.target());
      String url = scheme + "://" + Url.authority(host, each.port());
      try {
        EtcdUrl self = own.get(Url.authority(dns.address(host), each.port()));
        if (self != null && !self.scheme().equals(scheme)) {
          throw mismatch(url, service, self);
        }
        peers.add(new DiscoveredPeer(self != null ? name : Integer.toString(unnamed++), url));
      } catch (DnsException e) {
        // A host that cannot be resolved is skipped, unless there is no other.
        last = e;
      }
    }
    if (peers.isEmpty() && last != null) {
      throw last;
    }
    return peers;
  }

  private static DnsException mismatch(String url, String service, EtcdUrl self) {
    return new DnsException(
        "bootstrap at "
            + url
            + " from DNS for "
            + service
            + " has scheme mismatch with expected peer "
            + self.text());
  }
}
