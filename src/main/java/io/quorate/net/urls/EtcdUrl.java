package io.quorate.net.urls;

import io.quorate.base.BadValueException;
import io.quorate.base.IpAddresses;
import io.quorate.base.Url;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A {@link Url} of a member in its flags. The text equals the one that etcd prints, since member
 * ids are derived from it.
 *
 * @param scheme {@code http}, {@code https}, {@code unix} or {@code unixs}
 * @param host a name, an IPv4 address, or an IPv6 address without brackets; for Unix sockets the
 *     path; may be empty
 * @param port the port; 0 means any free port, as does an empty one. Ports above 65535 are kept,
 *     and the listener refuses them
 * @param text the whole URL
 */
public record EtcdUrl(String scheme, String host, int port, String text) {
  /** The order in etcd: by text. */
  public static final Comparator<EtcdUrl> BY_TEXT = Comparator.comparing(EtcdUrl::text);

  /** Whether this is the path of a Unix socket. */
  public boolean isUnix() {
    return scheme.startsWith("unix");
  }

  /** Whether the URL requires TLS. */
  public boolean isTls() {
    return scheme.equals("https") || scheme.equals("unixs");
  }

  /** Where to listen or connect; without a host, all addresses of this machine. */
  public SocketAddress address() {
    return isUnix()
        ? UnixDomainSocketAddress.of(host)
        : new InetSocketAddress(host.isEmpty() ? "0.0.0.0" : host, port);
  }

  /** The same URL with another host and port. */
  public EtcdUrl withHostAndPort(String newHost, int newPort) {
    return new EtcdUrl(scheme, newHost, newPort, scheme + "://" + Url.authority(newHost, newPort));
  }

  /** The texts, in the order given, joined by commas. */
  public static String join(List<EtcdUrl> urls) {
    return String.join(",", texts(urls));
  }

  /** The texts, in the order given. */
  public static List<String> texts(List<EtcdUrl> urls) {
    return urls.stream().map(EtcdUrl::text).toList();
  }

  /** Parses a comma-separated list, sorts it by text and removes duplicates. */
  public static List<EtcdUrl> parseList(String list) throws BadValueException {
    List<EtcdUrl> urls = new ArrayList<>();
    for (String part : list.split(",", -1)) {
      EtcdUrl url = parse(part);
      if (!urls.contains(url)) {
        urls.add(url);
      }
    }
    urls.sort(BY_TEXT);
    return List.copyOf(urls);
  }

  /** Parses {@code name=url,name=url}, and sorts the URLs of each name. */
  public static SortedMap<String, List<EtcdUrl>> parseCluster(String text)
      throws BadValueException {
    SortedMap<String, List<EtcdUrl>> cluster = new TreeMap<>();
    for (String pair : text.split(",", -1)) {
      if (pair.isEmpty()) {
        continue;
      }
      int equals = pair.indexOf('=');
      String name = equals < 0 ? pair : pair.substring(0, equals);
      EtcdUrl url = parse(equals < 0 ? "" : pair.substring(equals + 1).strip());
      cluster.computeIfAbsent(name, n -> new ArrayList<>()).add(url);
    }
    cluster.values().forEach(urls -> urls.sort(BY_TEXT));
    return cluster;
  }

  /** Parses one URL. The error messages are those of etcd. */
  public static EtcdUrl parse(String text) throws BadValueException {
    try {
      Url url = Url.parseOfMember(text);
      return url.isUnix()
          ? new EtcdUrl(url.scheme(), url.path(), 0, url.text())
          : new EtcdUrl(url.scheme(), url.host(), url.port(), url.text());
    } catch (Url.Malformed e) {
      throw new BadValueException(String.valueOf(e.getMessage()));
    }
  }

  /** Whether the host is an IP address without a zone, as a listener needs it. */
  public boolean hasIpAddress() {
    return !host.contains("%") && IpAddresses.canonical(host).isPresent();
  }

  @Override
  public String toString() {
    return text;
  }
}
