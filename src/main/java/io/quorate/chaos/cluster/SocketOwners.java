package io.quorate.chaos.cluster;

import java.net.InetSocketAddress;
import java.util.Optional;

/** Which member had opened each connection, at one point in time. */
@FunctionalInterface
interface SocketOwners {
  /**
   * Returns the name of the member that owns the dialer's end of a connection, {@link
   * DirectedLink#CLIENT} for another process, or empty if that end is closed.
   *
   * @param dialer the address of the dialer's end
   * @param dialled the address that was dialled
   */
  Optional<String> find(InetSocketAddress dialer, InetSocketAddress dialled);
}
