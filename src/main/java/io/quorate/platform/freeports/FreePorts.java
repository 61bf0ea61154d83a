package io.quorate.platform.freeports;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * Reserves free ports for members on this machine, which open and close them repeatedly. A reserved
 * port is bound to a socket that does not listen. So the system gives it to no outgoing connection,
 * and another process reserves another one; but whoever sets SO_REUSEADDR, as servers do, can
 * listen there. Thread-safe.
 */
public final class FreePorts {
  /** The most sockets that hold reservations; the oldest reservations end first. */
  static final int SOCKETS_MAX = 256;

  private static final int TRIES_MAX = 1000;

  private static final Queue<Socket> RESERVED = new ArrayDeque<>();

  private FreePorts() {}

  /**
   * Reserves distinct ports of 127.0.0.1, each with the next port, on which the fleet of an earlier
   * release listens.
   */
  public static synchronized List<Integer> find(int count) throws IOException {
    List<Integer> ports = new ArrayList<>();
    for (int left = TRIES_MAX; ports.size() < count; left--) {
      Socket first = reserve(0);
      try {
        RESERVED.add(reserve(first.getLocalPort() + 1));
        RESERVED.add(first);
        ports.add(first.getLocalPort());
      } catch (IOException | IllegalArgumentException e) {
        first.close();
        if (left == 0) {
          throw new IOException("no two consecutive free ports", e);
        }
      }
    }
    while (RESERVED.size() > SOCKETS_MAX) {
      RESERVED.remove().close();
    }
    return ports;
  }

  private static Socket reserve(int port) throws IOException {
    Socket socket = new Socket();
    try {
      // InetAddress.getLoopbackAddress() may return the IPv6 address.
      InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
      socket.setReuseAddress(false);
      socket.bind(new InetSocketAddress(loopback, port));
      socket.setReuseAddress(true);
      return socket;
    } catch (IOException | IllegalArgumentException e) {
      socket.close();
      throw e;
    }
  }
}
