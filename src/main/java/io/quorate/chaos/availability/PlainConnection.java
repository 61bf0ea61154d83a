package io.quorate.chaos.availability;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2Frame;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2GoAwayFrame;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2SettingsFrame;
import io.netty.handler.codec.http2.Http2StreamChannelBootstrap;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.URI;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC connection with TLS that reconnects as a subchannel of grpc-go does. Unlike those of
 * Quorate's client, it never judges the member. For the thread of its event loop.
 */
final class PlainConnection {
  private static final long BACKOFF_MILLIS_FIRST = 1_000;
  private static final long BACKOFF_MILLIS_MAX = 120_000;
  private static final int BACKOFF_PERCENT = 160;
  private static final long HANDSHAKE_MILLIS_MAX = 20_000;

  private final EventLoop loop;
  private final URI endpoint;
  private final SslContext tls;
  private @Nullable Channel ready;
  private long backoffMillis = BACKOFF_MILLIS_FIRST;

  PlainConnection(EventLoop loop, String endpoint, SslContext tls) {
    this.loop = loop;
    this.endpoint = URI.create(endpoint);
    this.tls = tls;
  }

  /** Connects, and keeps doing so until the event loop ends. */
  void connect() {
    if (!loop.isShuttingDown()) {
      var _ =
          new Bootstrap()
              .group(loop)
              .channel(NioSocketChannel.class)
              .handler(new Attempt())
              .connect(endpoint.getHost(), endpoint.getPort());
    }
  }

  boolean isReady() {
    return ready != null;
  }

  /** Starts {@code stream}. The connection must be ready. */
  void start(PlainStream<?, ?> stream) {
    new Http2StreamChannelBootstrap(Objects.requireNonNull(ready))
        .handler(stream)
        .open()
        .addListener(opened -> stream.onOpened(opened.isSuccess(), endpoint.getAuthority()));
  }

  private final class Attempt extends SimpleChannelInboundHandler<Http2Frame> {
    private boolean wasReady;

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
      SslHandler handshake = tls.newHandler(ctx.alloc(), endpoint.getHost(), endpoint.getPort());
      handshake.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS_MAX);
      ctx.pipeline()
          .addBefore(ctx.name(), null, handshake)
          .addBefore(ctx.name(), null, Http2FrameCodecBuilder.forClient().build())
          .addBefore(
              ctx.name(), null, new Http2MultiplexHandler(new ChannelInboundHandlerAdapter()));
      ctx.channel().closeFuture().addListener(closed -> onEnd(ctx.channel()));
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
      ctx.flush();
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, Http2Frame frame) {
      if (frame instanceof Http2SettingsFrame && !wasReady) {
        wasReady = true;
        ready = ctx.channel();
        backoffMillis = BACKOFF_MILLIS_FIRST;
      } else if (frame instanceof Http2GoAwayFrame && wasReady) {
        onEnd(ctx.channel());
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      var _ = ctx.close();
    }

    private void onEnd(Channel channel) {
      if (channel.equals(ready)) {
        ready = null;
        connect();
      } else if (!wasReady) {
        var _ = loop.schedule(PlainConnection.this::connect, backoffMillis, TimeUnit.MILLISECONDS);
        backoffMillis = Math.min(BACKOFF_MILLIS_MAX, backoffMillis * BACKOFF_PERCENT / 100);
      }
    }
  }
}
