package io.quorate.platform.freeports;

import io.quorate.platform.os.OperatingSystem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reserves free ports for members on this machine, which open and close them repeatedly.
 * Thread-safe.
 *
 * <p>On Linux, a reserved port is bound to a socket that does not listen. So the system gives it to
 * no outgoing connection, and another process reserves another one; but whoever sets SO_REUSEADDR,
 * as servers do, can listen there.
 *
 * <p>On other systems such a socket would keep the server out. There the ports stay unbound, and
 * are taken in turn from a range that outgoing connections do not use.
 */
public final class FreePorts {
  /** The most sockets that hold reservations; the oldest reservations end first. */
  static final int SOCKETS_MAX = 256;

  private static final int TRIES_MAX = 1000;

  // Below the ephemeral ports, which begin at 49152 on macOS and Windows.
  private static final int UNBOUND_PORT_MIN = 20_000;
  private static final int UNBOUND_PORTS = 10_000;

  private static final Map<Integer, Socket> RESERVED = new LinkedHashMap<>();

  /** Begins at random, so that processes rarely choose the same ports. */
  private static int lastUnbound = ThreadLocalRandom.current().nextInt(UNBOUND_PORTS);

  private FreePorts() {}

  /** Reserves distinct ports of 127.0.0.1. */
  public static List<Integer> find(int count) throws IOException {
    return find(count, OperatingSystem.CURRENT);
  }

  static synchronized List<Integer> find(int count, OperatingSystem system) throws IOException {
    boolean staysBound = system == OperatingSystem.LINUX;
    List<Integer> ports = new ArrayList<>();
    for (int left = TRIES_MAX; ports.size() < count; ) {
      try {
        ports.add(reserve(staysBound ? 0 : nextUnbound()));
      } catch (IOException e) {
        if (--left == 0) {
          release(ports);
          throw new IOException("no free port: " + e.getMessage(), e);
        }
      }
    }
    if (!staysBound) {
      release(ports);
    }
    while (RESERVED.size() > SOCKETS_MAX) {
      unbind(RESERVED.keySet().iterator().next());
    }
    return ports;
  }

  /** Ends the reservations of {@code ports}. Ignores those that have none. */
  public static synchronized void release(List<Integer> ports) {
    ports.forEach(FreePorts::unbind);
  }

  private static int nextUnbound() {
    lastUnbound = (lastUnbound + 1) % UNBOUND_PORTS;
    return UNBOUND_PORT_MIN + lastUnbound;
  }

  private static int reserve(int port) throws IOException {
    Socket socket = new Socket();
    try {
      // InetAddress.getLoopbackAddress() may return the IPv6 address.
      InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
      socket.setReuseAddress(false);
      socket.bind(new InetSocketAddress(loopback, port));
      socket.setReuseAddress(true);
      RESERVED.put(socket.getLocalPort(), socket);
      return socket.getLocalPort();
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static void unbind(int port) {
    Socket socket = RESERVED.remove(port);
    try {
      if (socket != null) {
        socket.close();
      }
    } catch (IOException e) {
      // The descriptor is gone even so.
    }
  }
}
