package io.quorate.net.discovery;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds the client URLs of a cluster by SRV records, as etcd's client does: {@code
 * _etcd-client-ssl._tcp} lists members with TLS, {@code _etcd-client._tcp} the others.
 */
public final class SrvClients {
  private SrvClients() {}

  /**
   * Looks up the records. Blocks.
   *
   * @param domain the domain of the records
   * @param suffix the suffix of the service name after a dash; may be empty
   * @throws DiscoveryException if there are no records at all
   */
  public static List<String> find(String domain, String suffix, DnsSettings settings)
      throws DiscoveryException {
    DnsClient dns = new DnsClient(settings);
    String end = (suffix.isEmpty() ? "" : "-" + suffix) + "._tcp." + domain;
    List<String> urls = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (String scheme : List.of("https", "http")) {
      String service = scheme.equals("https") ? "_etcd-client-ssl" : "_etcd-client";
      try {
        for (DnsClient.SrvRecord record : dns.srvRecords(service + end)) {
          String host = DnsClient.withoutDot(record.target());
          urls.add(scheme + "://" + host + ":" + record.port());
        }
      } catch (DiscoveryException e) {
        failures.add(String.valueOf(e.getMessage()));
      }
    }
    if (urls.isEmpty()) {
      throw new DiscoveryException("dns lookup errors: " + String.join(" and ", failures));
    }
    return urls;
  }
}
