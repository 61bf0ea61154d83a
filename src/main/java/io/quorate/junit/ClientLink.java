package io.quorate.junit;

import io.quorate.embedded.Quorate;
import io.quorate.junit.spi.Link;
import io.quorate.platform.isolation.Isolation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.List;

/**
 * Endpoints through which one client can be cut off, for example until its leases expire. Each
 * parameter of this type in a {@link QuorateTest} is a new link, which JUnit closes. Thread-safe.
 */
public final class ClientLink implements AutoCloseable {
  private final Link link =
      Isolation.newInstance(Link.class, "io.quorate.chaos.junit.runtime.ProxiedLink");
  private final List<String> endpoints;

  ClientLink(Quorate quorate) {
    try {
      endpoints = link.open(quorate.endpoints().stream().map(URI::getPort).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The client URLs of all members, through this link. */
  public List<String> endpoints() {
    return endpoints;
  }

  /**
   * Holds back all traffic, as in a network partition. Connections stay open, and new ones wait.
   */
  public void cut() {
    link.setCut(true);
  }

  /** Ends the partition. The held requests and responses arrive now. */
  public void restore() {
    link.setCut(false);
  }

  @Override
  public void close() {
    link.close();
  }
}
