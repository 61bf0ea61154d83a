package io.quorate.net.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.ContinuationWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import org.jspecify.annotations.Nullable;

/**
 * A request whose body and response are the lines that a web socket carries, one a message. A line
 * that comes in several parts is one message of several frames (RFC 6455, section 5.4).
 */
final class WebSocketExchange extends HttpExchange {

  private final ChannelHandlerContext ctx;
  private boolean isInMessage;

  WebSocketExchange(ChannelHandlerContext ctx, ConnectionContext context) {
    super(context);

    this.ctx = ctx;
  }

  /** The body alone, since a web socket has no status but that of its handshake. */
  @Override
  ChannelFuture write(HeaderFields head, @Nullable BodyPart body, @Nullable HeaderFields trailers) {
    ChannelFuture written = body == null ? ctx.newSucceededFuture() : send(body, true);
    writeEnd(HeaderFields.NONE);
    return written;
  }

  @Override
  void writeHead(HeaderFields head) {
    // The handshake was the head.
  }

  @Override
  ChannelFuture writePart(BodyPart part) {
    return send(part, false);
  }

  private ChannelFuture send(BodyPart part, boolean isLast) {
    ByteBuf line = buffer(part);
    int last = line.writerIndex() - 1;
    boolean endsLine = last >= 0 && line.getByte(last) == '\n';
    return sendFrame(endsLine ? line.writerIndex(last) : line, endsLine || isLast);
  }

  private ChannelFuture sendFrame(ByteBuf text, boolean isFinal) {
    WebSocketFrame frame =
        isInMessage
            ? new ContinuationWebSocketFrame(isFinal, 0, text)
            : new TextWebSocketFrame(isFinal, 0, text);
    isInMessage = !isFinal;
    return ctx.writeAndFlush(frame);
  }

  @Override
  void writeEnd(HeaderFields trailers) {
    if (isInMessage) {
      var _ = sendFrame(Unpooled.EMPTY_BUFFER, true);
    }
    ctx.writeAndFlush(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE))
        .addListener(ChannelFutureListener.CLOSE);
  }

  @Override
  void reset() {
    var _ = ctx.close();
  }
}
