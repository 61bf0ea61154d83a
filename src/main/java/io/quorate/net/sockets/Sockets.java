package io.quorate.net.sockets;

import com.typesafe.config.Config;
import io.quorate.base.Url;
import io.quorate.platform.log.FieldLogger;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.stream.javadsl.Flow;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;

/**
 * Listens and dials at addresses of both kinds: {@link InetSocketAddress} for TCP, {@link
 * UnixDomainSocketAddress} for a path. Messages of failures have the form of Go's, as in etcd.
 * Thread-safe.
 */
public final class Sockets {
  private static final Logger LOG = FieldLogger.of(Sockets.class);

  /** The setting of an actor system with the IP address from which it dials; optional. */
  public static final String LOCAL_ADDRESS = "quorate.local-address";

  /** A listening socket. */
  public static final class Listener {
    private final SocketAddress address;
    private final Acceptor acceptor;

    private Listener(SocketAddress address, Acceptor acceptor) {
      this.address = address;
      this.acceptor = acceptor;
    }

    /** The address that it got. */
    public SocketAddress address() {
      return address;
    }

    /**
     * Stops listening, and removes the file of a Unix domain socket. Accepted connections stay.
     * Completes when new ones are refused.
     */
    public CompletionStage<Void> close() {
      try {
        if (address instanceof UnixDomainSocketAddress unix && acceptor.isOpen()) {
          Files.deleteIfExists(unix.getPath());
        }
        return acceptor.close();
      } catch (IOException e) {
        LOG.atWarn()
            .addKeyValue("address", address)
            .addKeyValue("error", e.getMessage())
            .log("cannot close a listening socket");
        return CompletableFuture.completedFuture(null);
      }
    }
  }

  /**
   * A connection that was accepted.
   *
   * @param host the address of the client; {@link #NO_HOST} for a Unix domain socket
   * @param port its port; 0 for a Unix domain socket
   * @param bytes what the client gets, and what it sends
   */
  public record Accepted(String host, int port, Flow<ByteString, ByteString, NotUsed> bytes) {
    /** The name that Go, and so etcd, gives to a client without an address. */
    static final String NO_HOST = "@";

    static Accepted of(SocketAddress remote, Flow<ByteString, ByteString, NotUsed> bytes) {
      return remote instanceof InetSocketAddress tcp
          ? new Accepted(tcp.getAddress().getHostAddress(), tcp.getPort(), bytes)
          : new Accepted(NO_HOST, 0, bytes);
    }

    /** The client in the log, with its port. */
    public String remote() {
      return port == 0 ? host : host + ":" + port;
    }
  }

  /**
   * How to listen.
   *
   * @param backlog how many connections may wait until they are accepted
   * @param halfClose whether one direction of a connection may end before the other; if not, both
   *     end together
   * @param reusePort whether other processes may listen at the same port; the kernel spreads
   *     connections over them
   * @param limit how many accepted connections may be open, with those of other ports that share it
   */
  public record Options(int backlog, boolean halfClose, boolean reusePort, ConnectionLimit limit) {}

  private Sockets() {}

  /**
   * Listens at {@code address}.
   *
   * @param onAccept gets each connection, and must not block
   */
  public static Listener listen(
      ActorSystem system, SocketAddress address, Options options, Consumer<Accepted> onAccept)
      throws IOException {
    ServerSocketChannel server = open(address, options);
    return new Listener(
        server.getLocalAddress(), Acceptor.start(system, server, options, onAccept));
  }

  private static ServerSocketChannel open(SocketAddress address, Options options)
      throws IOException {
    boolean isUnix = address instanceof UnixDomainSocketAddress;
    try {
      return address instanceof UnixDomainSocketAddress unix
          ? UnixPath.listen(unix, options.backlog())
          : listen((InetSocketAddress) address, options);
    } catch (IOException | IllegalArgumentException e) {
      String where = isUnix ? "unix " + address : "tcp " + text((InetSocketAddress) address);
      throw new IOException("listen " + where + ": bind: " + reason(e), e);
    }
  }

  /** Why a socket could not be opened, in the words of the system. */
  static String reason(Exception e) {
    if (e instanceof UnsupportedAddressTypeException) {
      return "address family not supported by protocol";
    }
    if (e instanceof UnresolvedAddressException) {
      return "no such host";
    }
    return String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
  }

  private static String text(InetSocketAddress address) {
    return Url.bracketed(address.getHostString()) + ":" + address.getPort();
  }

  private static ServerSocketChannel listen(InetSocketAddress address, Options options)
      throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open();
    try {
      if (server.supportedOptions().contains(StandardSocketOptions.SO_REUSEPORT)) {
        server.setOption(StandardSocketOptions.SO_REUSEPORT, options.reusePort());
      } else if (options.reusePort()) {
        throw new IOException("this system does not support --socket-reuse-port");
      }
      server.bind(
          new InetSocketAddress(address.getHostString(), address.getPort()), options.backlog());
      return server;
    } catch (IOException | IllegalArgumentException e) {
      server.close();
      throw e;
    }
  }

  /**
   * A connection to {@code address}; the end of one direction ends both.
   *
   * @param timeout how long each address of the host may take to accept
   */
  public static Flow<ByteString, ByteString, NotUsed> dial(
      ActorSystem system, SocketAddress address, Duration timeout) {
    return Flow.fromGraph(
        new SocketStage(
            ReadySelector.of(system),
            () -> connect(system, address, timeout),
            false,
            closed -> {}));
  }

  /**
   * Binds {@code socket}, which is about to dial, to the {@link #LOCAL_ADDRESS} of {@code config}.
   */
  public static void bindLocal(Socket socket, Config config) throws IOException {
    if (config.hasPath(LOCAL_ADDRESS)) {
      socket.bind(new InetSocketAddress(InetAddress.ofLiteral(config.getString(LOCAL_ADDRESS)), 0));
    }
  }

  private static CompletableFuture<SocketChannel> connect(
      ActorSystem system, SocketAddress address, Duration timeout) {
    if (!(address instanceof UnixDomainSocketAddress unix)) {
      return new TcpConnector(
              system, ReadySelector.of(system), (InetSocketAddress) address, timeout)
          .connect(TcpConnector::resolve);
    }
    try {
      return CompletableFuture.completedFuture(UnixPath.connect(unix));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
