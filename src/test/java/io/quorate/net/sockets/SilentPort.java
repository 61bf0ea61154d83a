package io.quorate.net.sockets;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.condition.OS;

/** A port on loopback that neither accepts nor refuses a connection, since its backlog is full. */
public final class SilentPort implements AutoCloseable {
  private final ServerSocket full;
  private final List<SocketChannel> waiting = new ArrayList<>();

  /** Opens one. */
  public SilentPort() throws IOException {
    assumeTrue(OS.LINUX.isCurrentOs(), "needs Linux, where a full backlog drops connections");
    full = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    for (int i = 0; i < 3; i++) {
      SocketChannel client = SocketChannel.open();
      client.configureBlocking(false);
      client.connect(address());
      waiting.add(client);
    }
  }

  /** Its address. */
  public InetSocketAddress address() {
    return (InetSocketAddress) full.getLocalSocketAddress();
  }

  @Override
  public void close() throws IOException {
    full.close();
    for (SocketChannel client : waiting) {
      client.close();
    }
  }
}
