package io.quorate.net.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import org.jspecify.annotations.Nullable;

/** A request of an HTTP/1 connection, which has one at a time. */
final class Http1Exchange extends HttpExchange {
  private final Http1ServerHandler connection;
  private final ChannelHandlerContext ctx;
  private final HttpVersion version;
  private final boolean isKeepAlive;

  Http1Exchange(
      Http1ServerHandler connection,
      ChannelHandlerContext ctx,
      HttpRequest request,
      ConnectionContext context) {
    super(context);
    this.connection = connection;
    this.ctx = ctx;
    this.version = request.protocolVersion();
    this.isKeepAlive = HttpUtil.isKeepAlive(request);
  }

  @Override
  ChannelFuture write(HeaderFields head, @Nullable BodyPart body, @Nullable HeaderFields trailers) {
    ByteBuf content = body == null ? Unpooled.EMPTY_BUFFER : buffer(body);
    HttpResponse response = new DefaultFullHttpResponse(version, status(head), content);
    addHeaders(response, head);
    response.headers().set("Content-Length", content.readableBytes());
    return ctx.writeAndFlush(response).addListener(done -> connection.onResponded());
  }

  private void addHeaders(HttpResponse response, HeaderFields head) {
    head.addTo(response.headers());
    HttpUtil.setKeepAlive(response, isKeepAlive);
  }

  private static HttpResponseStatus status(HeaderFields head) {
    return HttpResponseStatus.valueOf(head.status());
  }

  @Override
  void writeHead(HeaderFields head) {
    HttpResponse response = new DefaultHttpResponse(version, status(head));
    addHeaders(response, head);
    HttpUtil.setTransferEncodingChunked(response, version.equals(HttpVersion.HTTP_1_1));
    var _ = ctx.writeAndFlush(response);
  }

  @Override
  ChannelFuture writePart(BodyPart part) {
    return ctx.writeAndFlush(new DefaultHttpContent(buffer(part)));
  }

  @Override
  void writeEnd(HeaderFields trailers) {
    DefaultLastHttpContent last = new DefaultLastHttpContent();
    trailers.addTo(last.trailingHeaders());
    ctx.writeAndFlush(last).addListener(done -> connection.onResponded());
  }

  @Override
  void reset() {
    var _ = ctx.close();
  }
}
