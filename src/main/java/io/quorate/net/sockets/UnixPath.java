package io.quorate.net.sockets;

import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Opens Unix domain sockets, whose addresses are files. */
final class UnixPath {
  private UnixPath() {}

  /** Listens at {@code address}. */
  static ServerSocketChannel listen(UnixDomainSocketAddress address, int backlog)
      throws IOException {
    removeStale(address);
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      server.bind(address, backlog);
      return server;
    } catch (IOException e) {
      server.close();
      throw e;
    }
  }

  /** Removes a socket that a killed process has left, and no other file. */
  private static void removeStale(UnixDomainSocketAddress address) throws IOException {
    Path path = address.getPath();
    boolean isSocket =
        Files.exists(path, LinkOption.NOFOLLOW_LINKS)
            && Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                .isOther();
    if (isSocket) {
      try {
        connect(address).close();
      } catch (ConnectException nobodyListens) {
        Files.deleteIfExists(path);
      }
    }
  }

  /**
   * Connects without waiting for a place in the backlog. Fails with {@link ConnectException} if
   * nobody listens.
   */
  static SocketChannel connect(UnixDomainSocketAddress address) throws IOException {
    SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      channel.configureBlocking(false);
      if (channel.connect(address)) {
        return channel;
      }
      throw new IOException("dial unix " + address + ": resource temporarily unavailable");
    } catch (IOException e) {
      channel.close();
      if (!Files.exists(address.getPath())) {
        throw new ConnectionRefusedException(
            "dial unix " + address + ": connection refused, no such file");
      }
      throw e instanceof ConnectException
          ? new ConnectionRefusedException("dial unix " + address + ": connection refused")
          : e;
    }
  }
}
