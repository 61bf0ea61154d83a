package io.quorate.net.discovery;

import io.quorate.base.IpAddresses;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Hashtable;
import java.util.List;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingEnumeration;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.InitialDirContext;
import org.jspecify.annotations.Nullable;

/**
 * A DNS client based on JNDI, which supports SRV records. Error messages are those of Go. Every
 * method blocks, for a few seconds in each search domain.
 */
final class DnsClient {
  /** The time-out of the first try; it doubles with each one. */
  private static final String TIMEOUT_MILLIS = "1000";

  private static final String TRIES = "3";

  /** The maximum number of records for a name; further ones are ignored. */
  private static final int RECORDS_MAX = 256;

  private final String server;
  private final SearchList search;

  /**
   * An SRV record (RFC 2782).
   *
   * @param priority the priority; lower values come first
   * @param port the port of the service
   * @param target the host of the service, with a trailing dot
   */
  record SrvRecord(int priority, int port, String target) {}

  DnsClient(DnsSettings settings) {
    this.server = settings.server();
    this.search = SearchList.read(settings.resolvConf());
  }

  /** The SRV records of {@code name}, by priority; at least one. */
  List<SrvRecord> srvRecords(String name) throws DiscoveryException {
    List<SrvRecord> services = new ArrayList<>();
    for (String record : records(name, "SRV")) {
      String[] cells = record.split(" ", -1);
      if (cells.length == 4) {
        services.add(
            new SrvRecord(Integer.parseInt(cells[0]), Integer.parseInt(cells[2]), cells[3]));
      }
    }
    if (services.isEmpty()) {
      throw noSuchHost(name);
    }
    services.sort(
        Comparator.comparingInt(SrvRecord::priority)
            .thenComparing(SrvRecord::target)
            .thenComparingInt(SrvRecord::port));
    return services;
  }

  /** The first address of {@code host}, IPv4 before IPv6, as text. */
  String address(String host) throws DiscoveryException {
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

  /** Whether {@code host} is an address instead of a name. */
  static boolean isLiteral(String host) {
    return IpAddresses.canonical(host).isPresent();
  }

  /** Removes the trailing dot of a name in a record. */
  static String withoutDot(String name) {
    return name.replaceFirst("\\.$", "");
  }

  private String literal(String host) throws DiscoveryException {
    try {
      return InetAddress.getByName(host).getHostAddress();
    } catch (UnknownHostException e) {
      throw noSuchHost(host);
    }
  }

  /** The records in the first search domain that has any. A failure in one does not end it. */
  private List<String> records(String name, String type) throws DiscoveryException {
    NamingException failure = null;
    for (String candidate : search.candidates(name)) {
      try {
        List<String> found = query(candidate, type);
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

  // BanJNDI guards against directories that return objects; DNS returns only text.
  @SuppressWarnings({"BanJNDI", "JdkObsolete"})
  private List<String> query(String name, String type) throws NamingException {
    Hashtable<String, String> environment = new Hashtable<>();
    environment.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    environment.put(Context.PROVIDER_URL, server.isEmpty() ? "dns:" : "dns://" + server);
    environment.put("com.sun.jndi.dns.timeout.initial", TIMEOUT_MILLIS);
    environment.put("com.sun.jndi.dns.timeout.retries", TRIES);
    List<String> records = new ArrayList<>();
    InitialDirContext context = new InitialDirContext(environment);
    try {
      @Nullable Attribute found = context.getAttributes(name, new String[] {type}).get(type);
      if (found != null) {
        NamingEnumeration<?> all = found.getAll();
        while (all.hasMore() && records.size() < RECORDS_MAX) {
          records.add(String.valueOf(all.next()));
        }
      }
    } finally {
      context.close();
    }
    return records;
  }

  private DiscoveryException noSuchHost(String name) {
    return new DiscoveryException("lookup " + name + serverSuffix() + ": no such host");
  }

  private DiscoveryException failed(String name, NamingException why) {
    return new DiscoveryException("lookup " + name + serverSuffix() + ": " + why.getMessage());
  }

  private String serverSuffix() {
    return server.isEmpty() ? "" : " on " + server;
  }
}
