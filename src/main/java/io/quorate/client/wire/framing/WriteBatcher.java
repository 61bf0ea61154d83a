package io.quorate.client.wire.framing;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Copies the small buffers that are written before a flush into one. A request is four of them, and
 * the socket's queue costs more for each than the copy does, above all without {@code
 * sun.misc.Unsafe}. With TLS, Netty's handler does the same. Confined to its event loop.
 */
public final class WriteBatcher extends ChannelOutboundHandlerAdapter {
  /** The most that is held back, and so hidden from the channel's writability. */
  static final int BATCH_BYTES_MAX = 8 * 1024;

  private @Nullable Batch batch;

  private record Batch(ByteBuf bytes, List<ChannelPromise> promises) {}

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    // Behind a full socket, each small flush would keep a whole batch buffer.
    if (!(message instanceof ByteBuf part)
        || part.readableBytes() > BATCH_BYTES_MAX
        || !ctx.channel().isWritable()) {
      passOn(ctx);
      var _ = ctx.write(message, promise);
      return;
    }
    Batch full =
        batch != null && batch.bytes().writableBytes() < part.readableBytes() ? batch : null;
    if (batch == null || full != null) {
      batch = new Batch(ctx.alloc().ioBuffer(BATCH_BYTES_MAX), new ArrayList<>(4));
    }
    batch.bytes().writeBytes(part);
    batch.promises().add(promise);
    part.release();
    // Last, since a write can fail at once, and what listens to it can write again.
    if (full != null) {
      write(ctx, full);
    }
  }

  @Override
  public void flush(ChannelHandlerContext ctx) {
    passOn(ctx);
    ctx.flush();
  }

  /** The channel is closed, so it fails the writes and releases their buffer. */
  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    passOn(ctx);
  }

  private void passOn(ChannelHandlerContext ctx) {
    Batch held = batch;
    batch = null;
    if (held != null) {
      write(ctx, held);
    }
  }

  private static void write(ChannelHandlerContext ctx, Batch whole) {
    ctx.write(whole.bytes())
        .addListener(written -> {
          for (ChannelPromise promise : whole.promises()) {
            if (written.isSuccess()) {
              promise.trySuccess();
            } else {
              promise.tryFailure(written.cause());
            }
          }
        });
  }
}
