package io.quorate.net.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;
import org.jspecify.annotations.Nullable;

/** A stream of an HTTP/2 connection. */
final class Http2Exchange extends HttpExchange {
  private final Http2ServerHandler connection;
  private final ChannelHandlerContext ctx;
  private final Http2Stream stream;
  private boolean isWidened;

  Http2Exchange(
      Http2ServerHandler connection,
      ChannelHandlerContext ctx,
      Http2Stream stream,
      ConnectionContext context) {
    super(context);
    this.connection = connection;
    this.ctx = ctx;
    this.stream = stream;
  }

  private Http2ConnectionEncoder encoder() {
    return connection.encoder();
  }

  @Override
  ChannelFuture write(HeaderFields head, @Nullable BodyPart body, @Nullable HeaderFields trailers) {
    ChannelFuture last = writeHeaders(head, body == null && trailers == null);
    if (body != null) {
      last = writeData(body, trailers == null);
    }
    ChannelFuture sent = last;
    if (trailers != null) {
      last = writeHeaders(trailers, true);
    }
    last.addListener(done -> endStream());
    return sent;
  }

  @Override
  void writeHead(HeaderFields head) {
    var _ = writeHeaders(head, false);
  }

  @Override
  ChannelFuture writePart(BodyPart part) {
    return writeData(part, false);
  }

  @Override
  void writeEnd(HeaderFields trailers) {
    ChannelFuture last =
        trailers.isEmpty()
            ? encoder()
                .writeData(ctx, stream.id(), Unpooled.EMPTY_BUFFER, 0, true, ctx.newPromise())
            : writeHeaders(trailers, true);
    last.addListener(done -> endStream());
  }

  private ChannelFuture writeHeaders(HeaderFields fields, boolean end) {
    connection.onSend();
    return encoder().writeHeaders(ctx, stream.id(), fields.http2(), 0, end, ctx.newPromise());
  }

  private ChannelFuture writeData(BodyPart part, boolean end) {
    return encoder().writeData(ctx, stream.id(), buffer(part), 0, end, ctx.newPromise());
  }

  /**
   * The response was sent. If the client still sends its request, the reset tells it to stop (RFC
   * 9113, section 8.1); the response is valid.
   */
  private void endStream() {
    if (stream.state() == Http2Stream.State.HALF_CLOSED_LOCAL) {
      reset(Http2Error.NO_ERROR);
    }
  }

  @Override
  void reset() {
    reset(Http2Error.INTERNAL_ERROR);
  }

  private void reset(Http2Error reason) {
    var _ = encoder().writeRstStream(ctx, stream.id(), reason.code(), ctx.newPromise());
  }

  @Override
  void taken(int bytes) {
    connection.returnWindow(stream, bytes);
  }

  @Override
  void expectLargeMessage(long bytes) {
    connection.expectMessage(bytes);
    if (!isWidened) {
      isWidened = true;
      connection.widenWindow(stream);
    }
  }
}
