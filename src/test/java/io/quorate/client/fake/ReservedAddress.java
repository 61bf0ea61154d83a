package io.quorate.client.fake;

import io.quorate.platform.freeports.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;

/**
 * Addresses for fake servers. A client keeps dialling a server that was closed, and would accept
 * the fake member of a concurrent test there, since all have the same cluster ID.
 */
final class ReservedAddress {
  private ReservedAddress() {}

  /** An address that the system assigns to no other server after this one has closed. */
  static InetSocketAddress next() {
    try {
      return new InetSocketAddress("127.0.0.1", FreePorts.find(1).get(0));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
