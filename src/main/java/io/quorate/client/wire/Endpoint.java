package io.quorate.client.wire;

import io.quorate.base.Url;
import org.jspecify.annotations.Nullable;

/**
 * The client URL of a member.
 *
 * @param isTls whether the member uses TLS there
 * @param host a name or address; an IPv6 address is in brackets
 * @param port 1 to 65535
 */
// The methods that a record gets by itself take some milliseconds at the first call, which is much
// for a program that sends one request.
public record Endpoint(boolean isTls, String host, int port) {
  /**
   * Parses {@code http://host:port}, {@code https://host:port} or {@code host:port}, which means
   * {@code http}.
   *
   * @throws IllegalArgumentException with the reason if {@code text} is not an endpoint
   */
  public static Endpoint parse(String text) {
    Url url;
    try {
      url = Url.parse(text.contains("://") ? text : "http://" + text);
    } catch (Url.Malformed e) {
      throw refused(text, e.reason());
    }
    if (url.scheme().isEmpty()) {
      throw refused(text, "it has no scheme");
    }
    if (!url.isHttp()) {
      throw refused(text, "its scheme is " + url.scheme() + ", not http or https");
    }
    if (!url.hasHostAndPort()) {
      throw refused(text, "it needs a host and a port");
    }
    if (url.path().length() > 1) {
      throw refused(text, "it has a path: " + url.path());
    }
    return new Endpoint(url.isTls(), Url.bracketed(url.host()), url.port());
  }

  /** Host and port as they stand in a URL. */
  String authority() {
    return Url.authority(Url.unbracketed(host), port);
  }

  private static IllegalArgumentException refused(String text, String why) {
    return new IllegalArgumentException("cannot use endpoint " + text + ": " + why);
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
    return (isTls ? "https://" : "http://") + authority();
  }
}
