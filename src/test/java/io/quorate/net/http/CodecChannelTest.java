package io.quorate.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.FixedLengthFrameDecoder;
import io.netty.handler.codec.http2.DefaultHttp2FrameReader;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.quorate.base.Heap;
import java.lang.management.ManagementFactory;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.Test;

class CodecChannelTest {
  @Test
  void theCostOfAHeaderBlockIsLinearInItsSize() throws Exception {
    long blockBytes = 4 << 20;
    int frameBytes = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;
    ByteBuf frames = Unpooled.buffer();
    for (int at = 0; at < blockBytes; at += frameBytes) {
      byte type = at == 0 ? Http2FrameTypes.HEADERS : Http2FrameTypes.CONTINUATION;
      Http2CodecUtil.writeFrameHeader(frames, frameBytes, type, new Http2Flags(), 1);
      frames.writeZero(frameBytes);
    }
    CodecChannel channel = new CodecChannel(new FullSocket(), new ChannelInboundHandlerAdapter());
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    try (DefaultHttp2FrameReader reader =
        new DefaultHttp2FrameReader(new DefaultHttp2HeadersDecoder(true, blockBytes))) {
      long before = threads.getCurrentThreadAllocatedBytes();
      reader.readFrame(channel.pipeline().firstContext(), frames, new Http2FrameAdapter());

      assertThat(frames.isReadable()).isFalse();
      assertThat(threads.getCurrentThreadAllocatedBytes() - before)
          .isBetween(blockBytes, 12 * blockBytes);
    }
  }

  @Test
  void theBufferOfAFrameCountsUntilNoByteIsLeftInIt() throws Exception {
    int frameBytes = 5 << 20;
    int partBytes = 64 << 10;
    CodecChannel channel =
        new CodecChannel(new FullSocket(), new FixedLengthFrameDecoder(frameBytes));
    channel.receive(zeros(1));
    for (int at = 0; at < frameBytes; at += partBytes) {
      channel.receive(zeros(partBytes));
    }
    assertThat(channel.releaseInbound()).as("a frame was decoded").isTrue();
    assertThat(channel.bufferBytes())
        .isBetween((long) frameBytes, Heap.sizeOf(frameBytes * 6L / 5));

    channel.receive(zeros(frameBytes - 1));
    assertThat(channel.releaseInbound()).as("the next one, too").isTrue();
    assertThat(channel.bufferBytes()).isZero();
  }

  private static ByteString zeros(int count) {
    return ByteString.fromArrayUnsafe(new byte[count]);
  }

  private static final class FullSocket implements CodecChannel.Socket {
    @Override
    public boolean isWritable() {
      return false;
    }

    @Override
    public void write(ByteString bytes) {
      throw new AssertionError("the socket is full");
    }
  }
}
