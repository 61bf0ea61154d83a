package io.quorate.net.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketDecoderConfig;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.util.ReferenceCountUtil;

/**
 * An HTTP/1 connection that became a web socket (RFC 6455). It is one request, whose body never
 * ends: each message of the client is a line of it, and each line of the response a message.
 */
final class WebSocketHandler extends ChannelInboundHandlerAdapter implements HttpConnection {
  /** The only version of the protocol. */
  static final String VERSION = "13";

  /** The subprotocol that carries a token: scripts in browsers can set no other header. */
  private static final String TOKEN_PROTOCOL = "Bearer";

  private final ConnectionContext context;
  private WebSocketExchange exchange;

  @SuppressWarnings("NullAway.Init") // handlerAdded sets the exchange
  private WebSocketHandler(ConnectionContext context) {
    this.context = context;
  }

  @Override
  public void handlerAdded(ChannelHandlerContext added) {
    exchange = new WebSocketExchange(added, context);
  }

  /** Whether the client asks for a web socket. */
  static boolean isAskedFor(HttpRequest request) {
    return request.headers().containsValue(HttpHeaderNames.UPGRADE, "websocket", true)
        && request
            .headers()
            .containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true);
  }

  /**
   * Answers the handshake and takes the place of the handler at {@code ctx}. Returns false if the
   * handshake lacks something. Without memory for the exchange, the connection is closed.
   */
  static boolean open(
      ChannelHandlerContext ctx, HttpRequest request, RequestHead head, ConnectionContext context) {
    boolean isComplete =
        request.method().equals(HttpMethod.GET)
            && request.headers().contains(HttpHeaderNames.SEC_WEBSOCKET_KEY)
            && VERSION.equals(request.headers().get(HttpHeaderNames.SEC_WEBSOCKET_VERSION));
    if (!isComplete) {
      return false;
    }
    WebSocketDecoderConfig limits =
        WebSocketDecoderConfig.newBuilder()
            .maxFramePayloadLength(context.handler().frameBytesMax())
            .build();
    var _ =
        new WebSocketServerHandshaker13(request.uri(), TOKEN_PROTOCOL, limits)
            .handshake(
                ctx.channel(),
                new DefaultFullHttpRequest(
                    request.protocolVersion(),
                    request.method(),
                    request.uri(),
                    Unpooled.EMPTY_BUFFER,
                    request.headers(),
                    EmptyHttpHeaders.INSTANCE));
    WebSocketHandler handler = new WebSocketHandler(context);
    ctx.pipeline().replace(ctx.handler(), null, handler);
    if (handler.exchange.memory().open(Http1ServerHandler.headBytes(request))) {
      handler.exchange.begin(context.handler(), head);
    } else {
      handler.exchange.reset();
    }
    return true;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    context.memory().decoded();
    try {
      if (message instanceof WebSocketFrame frame) {
        onFrame(ctx, frame);
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private void onFrame(ChannelHandlerContext ctx, WebSocketFrame frame) {
    if (frame instanceof CloseWebSocketFrame) {
      ctx.writeAndFlush(frame.retain()).addListener(ChannelFutureListener.CLOSE);
    } else if (frame instanceof PingWebSocketFrame) {
      var _ = ctx.writeAndFlush(new PongWebSocketFrame(frame.content().retain()));
    } else if (!(frame instanceof PongWebSocketFrame)) {
      if (frame.content().isReadable()) {
        exchange.onData(frame.content());
      }
      if (frame.isFinalFragment()) {
        exchange.onData(Unpooled.wrappedBuffer(new byte[] {'\n'}));
      }
    }
  }

  @Override
  public void shutDown() {
    // The handler of the request ends it when the server stops.
  }

  @Override
  public void disconnect() {
    exchange.reset();
  }

  @Override
  public void onInputClosed() {
    exchange.reset();
  }

  @Override
  public boolean ping() {
    return false; // The socket's keep-alive finds a dead client.
  }

  @Override
  public boolean isReading() {
    return !exchange.hasUnread();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    exchange.onOver();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    context.guard().reportOfCodec(cause);
    var _ = ctx.close();
  }
}
