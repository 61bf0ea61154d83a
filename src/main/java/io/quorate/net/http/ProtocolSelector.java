package io.quorate.net.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.quorate.base.Redirects;
import java.util.List;

/**
 * Recognises HTTP/2 by its preface (RFC 9113, section 3.4); everything else is HTTP/1. A request to
 * upgrade to HTTP/2 is answered over HTTP/1.1, as etcd does.
 */
final class ProtocolSelector extends ByteToMessageDecoder {
  /** The beginning of the preface. No method of HTTP/1 has this name. */
  private static final byte[] PREFACE = {'P', 'R', 'I', ' '};

  /** Where the first frame begins, which has the client's settings, and where those begin. */
  private static final int FRAME_OFFSET = 24;

  private static final int SETTINGS_OFFSET = FRAME_OFFSET + Http2CodecUtil.FRAME_HEADER_LENGTH;
  private static final int SETTINGS_BYTES_MAX = 16 * Http2CodecUtil.SETTING_ENTRY_LENGTH;

  /**
   * The codec closes a connection with more unanswered requests of HTTP/1. It decodes a whole read
   * before {@link Http1ServerHandler} can pause it, so this is twice as many as a read of 128 KiB
   * holds.
   */
  private static final int DECODED_REQUESTS_MAX = 16_384;

  private final ConnectionContext context;

  ProtocolSelector(ConnectionContext context) {
    this.context = context;
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (!ctx.channel().isOpen()) {
      return; // Closing decodes the remaining input once more.
    }
    for (int i = 0; i < PREFACE.length; i++) {
      if (i == in.readableBytes()) {
        return;
      }
      if (in.getByte(in.readerIndex() + i) != PREFACE[i]) {
        selectHttp1(ctx.pipeline());
        return;
      }
    }
    if (admitsHttp2(ctx, in.slice())) {
      ctx.pipeline().addLast(Http2ServerHandler.create(context)).remove(this);
    }
  }

  /**
   * Without the server's settings, a client of gRPC sends no call. A withdrawn server closes its
   * connection, and a starting one lets it wait. Both admit a direct connection.
   */
  private boolean admitsHttp2(ChannelHandlerContext ctx, ByteBuf in) {
    boolean isWithdrawn = context.handler().isWithdrawn();
    if (!isWithdrawn && !context.handler().isStarting()) {
      return true;
    }
    if (in.readableBytes() < SETTINGS_OFFSET) {
      return false;
    }
    int end = SETTINGS_OFFSET + Math.min(in.getUnsignedMedium(FRAME_OFFSET), SETTINGS_BYTES_MAX);
    if (in.readableBytes() < end) {
      return false;
    }
    for (int at = SETTINGS_OFFSET; at + 1 < end; at += Http2CodecUtil.SETTING_ENTRY_LENGTH) {
      if (in.getChar(at) == Redirects.DIRECT_SETTING) {
        return true;
      }
    }
    if (isWithdrawn) {
      var _ = ctx.close();
      return false;
    }
    // A client that sends more does not wait, and its input must not pile up here.
    return in.readableBytes() > end + Http2CodecUtil.WINDOW_UPDATE_FRAME_LENGTH;
  }

  /** Counts each field as it is parsed, since a short one takes many times its length. */
  private HttpHeadersFactory counting(DefaultHttpHeadersFactory fields) {
    ConnectionMemory memory = context.memory();
    return fields.withNameValidator(name -> {
      memory.parsedField();
      fields.getNameValidator().validateName(name);
    });
  }

  private void selectHttp1(ChannelPipeline pipeline) {
    HttpDecoderConfig limits =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(Http1ServerHandler.HEAD_BYTES_MAX)
            .setMaxHeaderSize(Http1ServerHandler.HEAD_BYTES_MAX)
            .setHeadersFactory(counting(DefaultHttpHeadersFactory.headersFactory()))
            .setTrailersFactory(counting(DefaultHttpHeadersFactory.trailersFactory()));
    pipeline
        .addLast(
            new HttpServerCodec(limits, DECODED_REQUESTS_MAX),
            new HttpServerKeepAliveHandler(),
            new HttpServerExpectContinueHandler(),
            new Http1ServerHandler(context))
        .remove(this);
  }
}
