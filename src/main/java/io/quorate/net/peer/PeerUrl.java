package io.quorate.net.peer;

import io.quorate.base.Url;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * An address at which a member listens for its peers: {@code http://host:port}, or {@code
 * unix://path} for a socket on the same machine. With TLS the schemes are {@code https} and {@code
 * unixs}.
 *
 * @param tls whether the connection uses TLS
 * @param host a name or an address, IPv6 without brackets; the certificate must be valid for it
 * @param port from 1 to 65535; 0 for a path
 * @param address where to connect; a host is resolved for each connection
 * @param text the whole URL
 */
public record PeerUrl(boolean tls, String host, int port, SocketAddress address, String text)
    implements Route {
  /** The host of a path, as in clients of gRPC. */
  private static final String THIS_MACHINE = "localhost";

  /** Reads {@code url}; throws {@link IllegalArgumentException} if it has another form. */
  public static PeerUrl of(String url) {
    return of(Url.parse(url));
  }

  private static PeerUrl of(Url url) {
    if (url.isUnix() && !url.path().isEmpty()) {
      SocketAddress path = UnixDomainSocketAddress.of(url.path());
      return new PeerUrl(url.isTls(), THIS_MACHINE, 0, path, url.text());
    }
    if (!url.hasHostAndPort()) {
      throw new IllegalArgumentException("peer URL without host and port: " + url);
    }
    if (!url.isHttp()) {
      throw new IllegalArgumentException(
          "peer URL scheme must be http, https, unix or unixs: " + url);
    }
    SocketAddress address = InetSocketAddress.createUnresolved(url.host(), url.port());
    return new PeerUrl(url.isTls(), url.host(), url.port(), address, url.text());
  }

  /**
   * The text under which the cluster keeps {@code url}; empty unless it has a host, a port and no
   * path, or is the path of a socket.
   */
  public static Optional<String> validText(String url) {
    try {
      return Optional.of(of(Url.parseOfMember(url)).text());
    } catch (IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  static List<PeerUrl> of(List<String> urls) {
    return urls.stream().map(PeerUrl::of).toList();
  }

  @Override
  public String toString() {
    return text;
  }
}
