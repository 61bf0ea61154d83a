package io.quorate.client.wire;

import io.quorate.base.Url;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The client URL of a member.
 *
 * @param isTls whether the member uses TLS there
 * @param host a name or address, or the path of a Unix domain socket; an IPv6 address is in
 *     brackets
 * @param port 1 to 65535; {@link Url#NO_PORT} for a Unix domain socket
 */
// The methods that a record gets by itself take some milliseconds at the first call, which is much
// for a program that sends one request.
public record Endpoint(boolean isTls, String host, int port) {
  /** The longest path of a socket on Linux. Netty would dial the beginning of a longer one. */
  private static final int SOCKET_PATH_BYTES_MAX = 107;

  /** As {@link #parse(String, boolean)}, for a client without TLS. */
  public static Endpoint parse(String text) {
    return parse(text, false);
  }

  /**
   * Parses {@code http://host:port}, {@code https://host:port}, {@code host:port}, or the path of a
   * socket after {@code unix:}, {@code unix://}, {@code unixs:} or {@code unixs://}.
   *
   * @param prefersTls whether {@code host:port} and {@code unix} use TLS; etcd leaves both open
   * @throws IllegalArgumentException with the reason if {@code text} is not an endpoint
   */
  public static Endpoint parse(String text, boolean prefersTls) {
    boolean hasScheme = text.contains("://") || isSocket(text);
    Url url;
    try {
      url = Url.parse(hasScheme ? text : (prefersTls ? "https://" : "http://") + text);
    } catch (Url.Malformed e) {
      throw refused(text, e.reason());
    }
    if (url.isUnix()) {
      return socket(text, url.path(), url.isTls() || prefersTls);
    }
    if (url.scheme().isEmpty()) {
      throw refused(text, "it has no scheme");
    }
    if (!url.isHttp()) {
      throw refused(text, "its scheme is " + url.scheme() + ", not http, https, unix or unixs");
    }
    if (!url.hasHostAndPort()) {
      throw refused(text, "it needs a host and a port");
    }
    if (url.path().length() > 1) {
      throw refused(text, "it has a path: " + url.path());
    }
    return new Endpoint(url.isTls(), Url.bracketed(url.host()), url.port());
  }

  /** {@code unix:2379} is a host and a port. */
  private static boolean isSocket(String text) {
    String lower = text.toLowerCase(Locale.ROOT);
    return (lower.startsWith("unix:") || lower.startsWith("unixs:"))
        && !lower.matches("\\w+:[0-9]+");
  }

  private static Endpoint socket(String text, String path, boolean isTls) {
    if (path.isEmpty()) {
      throw refused(text, "it needs the path of a socket");
    }
    if (path.getBytes(StandardCharsets.UTF_8).length > SOCKET_PATH_BYTES_MAX) {
      throw refused(text, "the path of a socket has at most " + SOCKET_PATH_BYTES_MAX + " bytes");
    }
    return new Endpoint(isTls, path, Url.NO_PORT);
  }

  /**
   * The entries of a list with commas or white space between them. The path of a socket may contain
   * spaces, so it ends only at a comma or before the next URL.
   */
  public static List<String> split(String list) {
    List<String> entries = new ArrayList<>();
    for (String part : list.split(",|\\s(?=\\w+://|unixs?:)", -1)) {
      String rest = part.strip();
      while (!rest.isEmpty()) {
        String entry = isSocket(rest) ? rest : rest.split("\\s", 2)[0];
        entries.add(entry);
        rest = rest.substring(entry.length()).strip();
      }
    }
    return entries;
  }

  /** Whether this is a Unix domain socket. */
  public boolean isUnix() {
    return port == Url.NO_PORT;
  }

  /**
   * The name that its certificate must have. For a socket that is, as in etcd, the name of the file
   * up to a colon.
   */
  String serverName() {
    return isUnix() ? host.substring(host.lastIndexOf('/') + 1).split(":", 2)[0] : host;
  }

  /** Host and port as they stand in a URL; a socket has neither. */
  String authority() {
    return isUnix() ? "localhost" : Url.authority(Url.unbracketed(host), port);
  }

  /** The scheme of this kind of endpoint with or without TLS. */
  String scheme(boolean withTls) {
    return (isUnix() ? "unix" : "http") + (withTls ? "s://" : "://");
  }

  private static IllegalArgumentException refused(String text, String why) {
    String withoutPassword = text.replaceFirst("[^/]*@", "");
    return new IllegalArgumentException("cannot use endpoint " + withoutPassword + ": " + why);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Endpoint endpoint
        && port == endpoint.port
        && isTls == endpoint.isTls
        && host.equals(endpoint.host);
  }

  @Override
  public int hashCode() {
    return 31 * host.hashCode() + port;
  }

  /** The endpoint as a URL. */
  @Override
  public String toString() {
    return scheme(isTls) + (isUnix() ? host : authority());
  }
}
