package io.quorate.server.config;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Optional;

/** The addresses of this machine. */
final class Addresses {
  private Addresses() {}

  /**
   * The source address of this machine's default route; empty without such a route. Sends nothing.
   */
  static Optional<String> defaultHost() {
    // Connecting a datagram socket only consults the routing table. The target is an address for
    // documentation (RFC 5737).
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(new InetSocketAddress(InetAddress.getByName("198.51.100.1"), 9));
      InetAddress local = socket.getLocalAddress();
      return local.isAnyLocalAddress() || local.isLoopbackAddress()
          ? Optional.empty()
          : Optional.of(local.getHostAddress());
    } catch (SocketException | UnknownHostException | java.io.UncheckedIOException e) {
      return Optional.empty();
    }
  }
}
