package io.quorate.client.wire;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.quorate.base.DialPolicy;
import io.quorate.client.wire.framing.WriteBatcher;
import io.quorate.net.x509.KeyRenewal;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Opens connections: TCP or a Unix domain socket, TLS if the endpoint has it, then HTTP/2. */
final class Dialer {
  /** The most threads of one client that wait for DNS, for files or for an SSLContext. */
  private static final int LOOKUPS_MAX = 64;

  private final IoThreads threads;
  private final ClientTls tls;
  private final Supplier<@Nullable String> token;
  private final ChannelSettings settings;

  /**
   * Each thread ends with its task, so there is nothing to close. The common pool would not do: the
   * application may fill it with tasks that wait for this client.
   */
  private final Executor lookups =
      new ThreadPoolExecutor(
          0,
          LOOKUPS_MAX,
          0,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().name("quorate-lookup").daemon().factory());

  /**
   * Creates a dialer.
   *
   * @param token supplies the auth token of new calls; null if they carry none
   */
  Dialer(
      IoThreads threads,
      ClientTls tls,
      Supplier<@Nullable String> token,
      ChannelSettings settings) {
    this.threads = threads;
    this.tls = tls;
    this.token = token;
    this.settings = settings;
  }

  /** Runs {@code work}, which may block, on a thread of its own; false if there are too many. */
  boolean startLookup(Runnable work) {
    try {
      lookups.execute(work);
      return true;
    } catch (RejectedExecutionException e) {
      return false;
    }
  }

  /**
   * Starts to connect to {@code endpoint}; {@code listener} is told the state of the connection.
   * The dial has no time limit of its own, and ends when the connection is closed.
   */
  Http2ClientConnection dial(Endpoint endpoint, Http2ClientConnection.Listener listener) {
    EventLoop loop = threads.nextLoop();
    Http2ClientConnection connection =
        new Http2ClientConnection(
            listener,
            settings.routing(),
            new RequestHeaders(endpoint, settings.userAgent()),
            token,
            loop,
            threads.clock());
    Dial dial = new Dial(endpoint, loop, connection);
    if (!endpoint.isTls() && NetUtil.isValidIpV4Address(endpoint.host())) {
      dial.prepare();
    } else if (!startLookup(dial::prepare)) {
      dial.fail(LOOKUPS_MAX + " lookups of names or of TLS settings have not returned");
    }
    return connection;
  }

  private static List<SocketAddress> resolve(Endpoint endpoint) throws UnknownHostException {
    if (endpoint.isUnix()) {
      return List.of(UnixDomainSocketAddress.of(endpoint.host()));
    }
    List<InetAddress> all = List.of(InetAddress.getAllByName(endpoint.host()));
    List<SocketAddress> addresses = new ArrayList<>();
    for (InetAddress address : DialPolicy.order(all, Inet6Address.class::isInstance)) {
      addresses.add(new InetSocketAddress(address, endpoint.port()));
    }
    return addresses;
  }

  /** One attempt to connect. */
  private final class Dial {
    private final Endpoint endpoint;
    private final EventLoop loop;
    private final Http2ClientConnection connection;

    Dial(Endpoint endpoint, EventLoop loop, Http2ClientConnection connection) {
      this.endpoint = endpoint;
      this.loop = loop;
      this.connection = connection;
    }

    /** Does all that may block, and continues on the event loop. */
    void prepare() {
      try {
        List<SocketAddress> addresses = resolve(endpoint);
        Optional<ClientTls.Handshake> handshake =
            endpoint.isTls() ? Optional.of(tls.handshake(endpoint)) : Optional.empty();
        IoThreads.execute(loop, () -> connect(addresses, handshake));
      } catch (UnknownHostException e) {
        fail("its host name cannot be resolved: " + e.getMessage());
      } catch (RuntimeException e) {
        fail("the connection cannot be set up: " + e);
      }
    }

    private void connect(List<SocketAddress> addresses, Optional<ClientTls.Handshake> handshake) {
      if (!connection.isClosed()) {
        Consumer<Channel> install = channel -> install(channel, handshake);
        TcpDial tcp =
            new TcpDial(loop, threads.clock(), threads.channelType(), install, this::fail);
        connection.onDialling(tcp);
        tcp.start(addresses);
      }
    }

    private void install(Channel channel, Optional<ClientTls.Handshake> handshake) {
      if (connection.isClosed()) {
        var _ = channel.close();
        return;
      }
      if (handshake.isPresent()) {
        SslHandler handler = new RenewingSslHandler(handshake.get().engine());
        handler.setHandshakeTimeoutMillis(0);
        channel.pipeline().addLast(handler);
      } else {
        channel.pipeline().addLast(new WriteBatcher());
      }
      channel.pipeline().addLast(new DialDiagnosis(endpoint, handshake, connection::close));
      connection.install(channel);
    }

    /** Calls that find no member report {@code why}, too. Thread-safe. */
    void fail(String why) {
      IoThreads.execute(
          loop,
          () -> {
            connection.close(why);
            System.getLogger("io.quorate.client")
                .log(System.Logger.Level.DEBUG, "cannot connect to {0}: {1}", endpoint, why);
          });
    }
  }

  /** The TLS of a connection, with a {@link KeyRenewal}. */
  private static final class RenewingSslHandler extends SslHandler {
    private final KeyRenewal keys = new KeyRenewal();

    RenewingSslHandler(SSLEngine engine) {
      super(engine);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws Exception {
      if (message instanceof ByteBuf records) {
        keys.received(records.readableBytes());
      }
      super.channelRead(context, message);
      if (keys.requestIfDue(engine())) {
        flush(context);
      }
    }
  }
}
