package io.quorate.net.discovery;

import io.quorate.base.Url;

/**
 * A member that discovery has found.
 *
 * @param name its name
 * @param url its peer URL
 */
public record DiscoveredPeer(String name, String url) {
  @Override
  public String toString() {
    return name + "=" + url;
  }

  /** Host and port in the notation of URLs. */
  static String authority(String host, int port) {
    return Url.authority(host, port);
  }
}
