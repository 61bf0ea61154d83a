package io.quorate.chaos.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.util.Set;

/**
 * Finds the first call in the bytes that a client sends. The empty requests with which an idle
 * client maintains its connection do not count; whatever cannot be decoded does. Not thread-safe.
 */
final class CallDetector {
  private static final Set<String> OF_IDLE_CLIENTS =
      Set.of("/etcdserverpb.Cluster/MemberList", "/grpc.health.v1.Health/Watch");
  private static final int EMPTY_MESSAGE_BYTES = 5;

  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder(false);
  private final ByteBuf preface = Http2CodecUtil.connectionPrefaceBuf();

  /** At most one incomplete frame between calls. */
  private final ByteBuf unread = Unpooled.buffer();

  /** Reads the next bytes. Must not be called again once it has returned true. */
  boolean findsCall(byte[] bytes) {
    unread.discardReadBytes().writeBytes(bytes);
    while (preface.isReadable() && unread.isReadable()) {
      if (preface.readByte() != unread.readByte()) {
        return true;
      }
    }
    while (unread.readableBytes() >= Http2CodecUtil.FRAME_HEADER_LENGTH) {
      int length = unread.getUnsignedMedium(unread.readerIndex());
      if (unread.readableBytes() < Http2CodecUtil.FRAME_HEADER_LENGTH + length) {
        return length > Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;
      }
      if (readFrame()) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the next frame belongs to a call. */
  private boolean readFrame() {
    int length = unread.readUnsignedMedium();
    byte type = unread.readByte();
    Http2Flags flags = new Http2Flags(unread.readUnsignedByte());
    int stream = unread.readInt();
    ByteBuf payload = unread.readSlice(length);
    if (type != Http2FrameTypes.HEADERS) {
      return type == Http2FrameTypes.DATA && length > EMPTY_MESSAGE_BYTES;
    }
    try {
      payload.skipBytes(flags.getNumPriorityBytes());
      return !OF_IDLE_CLIENTS.contains(
          String.valueOf(decoder.decodeHeaders(stream, payload).path()));
    } catch (Http2Exception | IndexOutOfBoundsException e) {
      return true;
    }
  }
}
