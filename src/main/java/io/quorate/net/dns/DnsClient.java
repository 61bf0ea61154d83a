package io.quorate.net.dns;

import io.quorate.base.IpAddresses;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;

/**
 * A DNS client that supports SRV records. Error messages are those of Go. Every method blocks, for
 * a few seconds in each search domain.
 */
public final class DnsClient {
  private final String server;
  private final SearchList search;

  /**
   * An SRV record (RFC 2782).
   *
   * @param priority the priority; lower values come first
   * @param port the port of the service
   * @param target the host of the service, with a trailing dot
   */
  public record SrvRecord(int priority, int port, String target) {}

  /** Reads the search domains. */
  public DnsClient(DnsSettings settings) {
    this.server = settings.server();
    this.search = SearchList.read(settings.resolvConf());
  }

  /** The SRV records of {@code name}, by priority; at least one. */
  public List<SrvRecord> srvRecords(String name) throws DnsException {
    List<SrvRecord> services = srvRecordsIfAny(name);
    if (services.isEmpty()) {
      throw noSuchHost(name);
    }
    return services;
  }

  /** The SRV records of {@code name}, by priority; none only if DNS says that there are none. */
  List<SrvRecord> srvRecordsIfAny(String name) throws DnsException {
    List<SrvRecord> services = new ArrayList<>();
    for (String record : records(name, "SRV")) {
      String[] cells = record.split(" ", -1);
      if (cells.length == 4) {
        services.add(
            new SrvRecord(Integer.parseInt(cells[0]), Integer.parseInt(cells[2]), cells[3]));
      }
    }
    services.sort(
        Comparator.comparingInt(SrvRecord::priority)
            .thenComparing(SrvRecord::target)
            .thenComparingInt(SrvRecord::port));
    return services;
  }

  /** The first address of {@code host}, IPv4 before IPv6, as text. */
  public String address(String host) throws DnsException {
    if (!server.isEmpty() && !isLiteral(host) && !host.equals("localhost")) {
      for (String type : List.of("A", "AAAA")) {
        List<String> found = records(host, type);
        if (!found.isEmpty()) {
          return literal(found.get(0));
        }
      }
      throw noSuchHost(host);
    }
    return literal(host);
  }

  /** All addresses of {@code name}, as text; at least one. Unlike the JVM, it caches nothing. */
  public List<String> addressRecords(String name) throws DnsException {
    List<String> addresses = new ArrayList<>();
    for (String type : List.of("A", "AAAA")) {
      for (String record : records(name, type)) {
        addresses.add(literal(record));
      }
    }
    if (addresses.isEmpty()) {
      throw noSuchHost(name);
    }
    return addresses;
  }

  /** Whether {@code host} is an address instead of a name. */
  public static boolean isLiteral(String host) {
    return IpAddresses.canonical(host).isPresent();
  }

  /** Removes the trailing dot of a name in a record. */
  public static String withoutDot(String name) {
    return name.replaceFirst("\\.$", "");
  }

  private String literal(String host) throws DnsException {
    try {
      return InetAddress.getByName(host).getHostAddress();
    } catch (UnknownHostException e) {
      throw noSuchHost(host);
    }
  }

  /** The records in the first search domain that has any. A failure in one does not end it. */
  private List<String> records(String name, String type) throws DnsException {
    NamingException failure = null;
    for (String candidate : search.candidates(name)) {
      try {
        List<String> found =
            DnsQuery.records(server.isEmpty() ? "dns:" : "dns://" + server, candidate, type);
        if (!found.isEmpty()) {
          return found;
        }
      } catch (NameNotFoundException e) {
        // The next domain may have it.
      } catch (NamingException e) {
        failure = e;
      }
    }
    if (failure != null) {
      throw failed(name, failure);
    }
    return List.of();
  }

  private DnsException noSuchHost(String name) {
    return new DnsException("lookup " + name + serverSuffix() + ": no such host");
  }

  private DnsException failed(String name, NamingException why) {
    return new DnsException("lookup " + name + serverSuffix() + ": " + why.getMessage());
  }

  private String serverSuffix() {
    return server.isEmpty() ? "" : " on " + server;
  }
}
