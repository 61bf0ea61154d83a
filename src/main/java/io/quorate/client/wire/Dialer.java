package io.quorate.client.wire;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.NetUtil;
import io.quorate.base.Dialling;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Opens connections: TCP, TLS for {@code https} endpoints, then HTTP/2. */
final class Dialer {
  /** The longest time from dialling to the SETTINGS frame of the server. */
  static final int DIAL_MILLIS_MAX = 2_000;

  private final IoThreads threads;
  private final ClientTls tls;
  private final Supplier<@Nullable String> token;

  /**
   * Creates a dialer.
   *
   * @param token supplies the auth token of new calls; null if they carry none
   * @throws IllegalArgumentException if the files of {@code tls} cannot be used
   */
  Dialer(IoThreads threads, TlsSettings tls, Supplier<@Nullable String> token) {
    this.threads = threads;
    this.tls = new ClientTls(tls);
    this.token = token;
  }

  /**
   * Starts to connect to {@code endpoint}; {@code listener} is told the state of the connection.
   */
  Http2ClientConnection dial(Endpoint endpoint, Http2ClientConnection.Listener listener) {
    EventLoop loop = threads.nextLoop();
    Http2ClientConnection connection =
        new Http2ClientConnection(listener, new RequestHeaders(endpoint), token, loop);
    // DNS lookups block, so they run on the common pool.
    CompletableFuture<List<InetSocketAddress>> resolved =
        NetUtil.isValidIpV4Address(endpoint.host())
            ? CompletableFuture.completedFuture(resolve(endpoint))
            : CompletableFuture.supplyAsync(() -> resolve(endpoint));
    TcpDial tcp =
        new TcpDial(
            loop,
            threads.channelType(),
            channel -> install(channel, endpoint, connection),
            why -> fail(endpoint, connection, why));
    var unused =
        resolved.whenComplete(
            (addresses, failure) ->
                IoThreads.execute(
                    loop,
                    () -> {
                      if (failure == null) {
                        tcp.start(addresses);
                      } else {
                        String why = "its host name cannot be resolved: " + failure.getMessage();
                        fail(endpoint, connection, why);
                      }
                    }));
    return connection;
  }

  private static List<InetSocketAddress> resolve(Endpoint endpoint) {
    try {
      List<InetAddress> all = List.of(InetAddress.getAllByName(endpoint.host()));
      List<InetSocketAddress> addresses = new ArrayList<>();
      for (InetAddress address : Dialling.order(all, Inet6Address.class::isInstance)) {
        addresses.add(new InetSocketAddress(address, endpoint.port()));
      }
      return addresses;
    } catch (UnknownHostException e) {
      throw new CompletionException(e);
    }
  }

  /** Calls that find no member report {@code why}, too. */
  private static void fail(Endpoint endpoint, Http2ClientConnection connection, String why) {
    connection.close(why);
    System.getLogger("io.quorate.client")
        .log(System.Logger.Level.DEBUG, "cannot connect to {0}: {1}", endpoint, why);
  }

  private void install(Channel channel, Endpoint endpoint, Http2ClientConnection connection) {
    if (connection.isClosed()) {
      var unused = channel.close();
      return;
    }
    if (endpoint.isTls()) {
      channel.pipeline().addLast(tls(endpoint), new HandshakeHandler(connection));
    }
    connection.install(channel);
  }

  private SslHandler tls(Endpoint endpoint) {
    SslHandler handler = new SslHandler(tls.engine(endpoint.host(), endpoint.port()));
    handler.setHandshakeTimeoutMillis(DIAL_MILLIS_MAX);
    return handler;
  }

  /** Reports why a TLS handshake failed; closing the connection alone gives no reason. */
  private static final class HandshakeHandler extends ChannelInboundHandlerAdapter {
    private final Http2ClientConnection connection;

    HandshakeHandler(Http2ClientConnection connection) {
      this.connection = connection;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
      if (event instanceof SslHandshakeCompletionEvent end) {
        SslHandler handler = ctx.pipeline().get(SslHandler.class);
        if (!end.isSuccess()) {
          connection.close("the TLS handshake failed: " + end.cause().getMessage());
        } else if (!ClientTls.HTTP2.equals(handler.engine().getApplicationProtocol())) {
          connection.close("the server does not speak HTTP/2");
        }
      }
      ctx.fireUserEventTriggered(event);
    }
  }
}
