package io.quorate.net.dns;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds the client URLs of a cluster by SRV records, as etcd's client does: {@code
 * _etcd-client-ssl._tcp} lists members with TLS, {@code _etcd-client._tcp} the others.
 */
public final class SrvClients {
  private static final String HTTPS = "https";
  private static final String HTTP = "http";

  private SrvClients() {}

  /**
   * Looks up the records. Blocks.
   *
   * @param domain the domain of the records
   * @param suffix the suffix of the service name after a dash; may be empty
   * @throws DnsException if there are no records at all
   */
  public static List<String> find(String domain, String suffix, DnsSettings settings)
      throws DnsException {
    DnsClient dns = new DnsClient(settings);
    List<String> urls = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    for (String scheme : List.of(HTTPS, HTTP)) {
      try {
        urls.addAll(urls(scheme, dns.srvRecords(name(scheme, suffix, domain))));
      } catch (DnsException e) {
        failures.add(String.valueOf(e.getMessage()));
      }
    }
    if (urls.isEmpty()) {
      throw new DnsException("dns lookup errors: " + String.join(" and ", failures));
    }
    return urls;
  }

  /**
   * Looks up the members with TLS. The others count only if DNS says that there are none with TLS,
   * and not if it fails to answer. Blocks.
   *
   * @param requiresTls whether the others never count
   * @throws DnsException if there are no such records
   */
  public static List<String> findPreferringTls(
      String domain, String suffix, DnsSettings settings, boolean requiresTls) throws DnsException {
    DnsClient dns = new DnsClient(settings);
    List<String> asked = new ArrayList<>();
    for (String scheme : requiresTls ? List.of(HTTPS) : List.of(HTTPS, HTTP)) {
      String name = name(scheme, suffix, domain);
      List<String> urls = urls(scheme, dns.srvRecordsIfAny(name));
      if (!urls.isEmpty()) {
        return urls;
      }
      asked.add(name);
    }
    throw new DnsException("there are no SRV records for " + String.join(" or ", asked));
  }

  private static String name(String scheme, String suffix, String domain) {
    return (scheme.equals(HTTPS) ? "_etcd-client-ssl" : "_etcd-client")
        + (suffix.isEmpty() ? "" : "-" + suffix)
        + "._tcp."
        + domain;
  }

  private static List<String> urls(String scheme, List<DnsClient.SrvRecord> records) {
    return records.stream()
        .map(each -> scheme + "://" + DnsClient.withoutDot(each.target()) + ":" + each.port())
        .toList();
  }
}
