package io.quorate.tools.backup.s3;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import io.quorate.tools.backup.BackupException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses proxies by {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY}, with the rules
 * of Go, and so of etcd. Where those name no proxy, the system properties of Java count.
 */
final class Proxies extends ProxySelector {
  private static final int HTTP_PORT = 80;
  private static final int HTTPS_PORT = 443;

  private final S3Options options;

  Proxies(S3Options options) {
    this.options = options;
  }

  /** The URL of the proxy that the variables name for {@code url}, with user and password. */
  Optional<URI> of(URI url) throws BackupException {
    String name = url.getScheme().toUpperCase(Locale.ROOT) + "_PROXY";
    Optional<String> text = variable(name);
    if (text.isEmpty() || isExempt(url)) {
      return Optional.empty();
    }
    try {
      URI proxy = URI.create(text.get().contains("://") ? text.get() : "http://" + text.get());
      if (proxy.getHost() != null && "http".equals(proxy.getScheme())) {
        return Optional.of(proxy);
      }
    } catch (IllegalArgumentException e) {
      // Its message would show the password.
    }
    throw new BackupException(name + " is not the URL of a proxy, such as http://proxy:3128");
  }

  @Override
  public List<Proxy> select(URI url) {
    try {
      return of(url)
          .map(proxy -> InetSocketAddress.createUnresolved(proxy.getHost(), port(proxy)))
          .map(address -> List.of(new Proxy(Proxy.Type.HTTP, address)))
          .orElseGet(() -> ProxySelector.getDefault().select(url));
    } catch (BackupException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void connectFailed(URI url, SocketAddress proxy, IOException failure) {
    // There is no other proxy to try.
  }

  private boolean isExempt(URI url) {
    String host = url.getHost().toLowerCase(Locale.ROOT);
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
    return host.equals("localhost")
        || (address != null && address.isLoopbackAddress())
        || Stream.of(variable("NO_PROXY").orElse("").toLowerCase(Locale.ROOT).split(",", -1))
            .map(entry -> entry.strip().replaceFirst("^([^:]*|\\[.*]):" + port(url) + "$", "$1"))
            .anyMatch(entry ->
                entry.equals("*")
                    || (address == null ? hasName(entry, host) : hasAddress(entry, address)));
  }

  /** A name stands for itself and all below it; with a leading dot, only for those below. */
  private static boolean hasName(String entry, String host) {
    return !entry.isEmpty()
        && (host.equals(entry) || host.endsWith("." + entry.replaceFirst("^\\*?\\.", "")));
  }

  private static boolean hasAddress(String entry, InetAddress address) {
    String[] sides = entry.split("/", 2);
    InetAddress first = NetUtil.createInetAddressFromIpAddressString(sides[0]);
    if (first == null || sides.length == 1 || first.getClass() != address.getClass()) {
      return address.equals(first);
    }
    try {
      return new IpSubnetFilterRule(first, Integer.parseInt(sides[1]), IpFilterRuleType.ACCEPT)
          .matches(new InetSocketAddress(address, 0));
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private Optional<String> variable(String name) {
    return options.variable(name).or(() -> options.variable(name.toLowerCase(Locale.ROOT)));
  }

  private static int port(URI url) {
    int standard = "https".equals(url.getScheme()) ? HTTPS_PORT : HTTP_PORT;
    return url.getPort() < 0 ? standard : url.getPort();
  }
}
