package io.quorate.chaos.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * The listening socket of a proxy before one port of a member. It is closed while the member is
 * down, so connections are refused. Only the event loop uses it.
 */
final class ProxyListener {
  private static final int BACKLOG_MAX = 512;

  private final String member;
  private final @Nullable String instance;
  private final int port;
  private final InetSocketAddress target;
  private @Nullable ServerSocketChannel channel;

  /**
   * Creates a closed listener for the clients of {@code instance}, or for peers if that is null.
   */
  ProxyListener(String to, @Nullable String instance, int port, int targetPort) {
    this.member = to;
    this.instance = instance;
    this.port = port;
    this.target = new InetSocketAddress(NetworkLoop.loopback(), targetPort);
  }

  /** Returns the name of the member. */
  String member() {
    return member;
  }

  @Nullable String instance() {
    return instance;
  }

  InetSocketAddress target() {
    return target;
  }

  boolean isOpen() {
    return channel != null;
  }

  void open(Selector selector) throws IOException {
    ServerSocketChannel opened = ServerSocketChannel.open();
    channel = opened;
    opened.bind(new InetSocketAddress(NetworkLoop.loopback(), port), BACKLOG_MAX);
    opened.configureBlocking(false);
    opened.register(selector, SelectionKey.OP_ACCEPT, this);
  }

  void close() {
    if (channel != null) {
      try {
        channel.close();
      } catch (IOException e) {
        // It is no longer used.
      }
      channel = null;
    }
  }

  /** Accepts the next connection, or returns null if there is none. */
  @Nullable SocketChannel accept() throws IOException {
    return channel == null ? null : channel.accept();
  }
}
