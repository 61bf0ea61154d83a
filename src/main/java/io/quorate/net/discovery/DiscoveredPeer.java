package io.quorate.net.discovery;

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
}
