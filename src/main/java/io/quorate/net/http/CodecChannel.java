package io.quorate.net.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * A Netty channel without a socket and without a thread: a stage gives it what the client has sent,
 * and takes what the codec has written whenever the socket accepts more. So Netty's flow control
 * sees a slow client as it would at a socket of its own. Not thread-safe.
 */
final class CodecChannel extends EmbeddedChannel {
  /** Where the bytes go. */
  interface Socket {
    /** Whether the socket accepts bytes. */
    boolean isWritable();

    /** Sends {@code bytes}; the socket accepts more only after they were sent. */
    void write(ByteString bytes);
  }

  /** The codec stops writing bodies when this much waits for the socket. */
  private static final int UNSENT_BYTES_HIGH = 256 * 1024;

  private static final int UNSENT_BYTES_LOW = 64 * 1024;

  /** About how much goes to the socket at once. */
  private static final int WRITE_BYTES = 128 * 1024;

  /** A larger buffer is sent as it is, a smaller one copied to the others. */
  private static final int COPIED_BYTES_MAX = 4 * 1024;

  /** Gathers small buffers. */
  private static final ThreadLocal<byte[]> SCRATCH =
      ThreadLocal.withInitial(() -> new byte[8 * COPIED_BYTES_MAX]);

  private final CodecAllocator allocator = new CodecAllocator();
  private final Socket socket;

  CodecChannel(Socket socket, ChannelHandler first) throws Exception {
    super(false, false, first);
    this.socket = socket;
    config().setAllocator(allocator);
    config().setWriteBufferWaterMark(new WriteBufferWaterMark(UNSENT_BYTES_LOW, UNSENT_BYTES_HIGH));
    register();
  }

  /** The handler of the protocol, once the client's first bytes have told it. */
  @Nullable HttpConnection connection() {
    return pipeline().last() instanceof HttpConnection known ? known : null;
  }

  /** The client has sent {@code bytes}. */
  void receive(ByteString bytes) {
    pipeline().fireChannelRead(Unpooled.wrappedBuffer(bytes.toArrayUnsafe()));
    pipeline().fireChannelReadComplete();
  }

  /** Whether the connection is over: it was closed, or writing to it has failed. */
  boolean isOver() {
    return !isOpen() || unsafe().outboundBuffer() == null;
  }

  /** The heap of the codec's large buffers. */
  long bufferBytes() {
    return allocator.heldBytes();
  }

  /** The bytes that the codec has written and the socket has not accepted. */
  long unsentBytes() {
    ChannelOutboundBuffer buffer = unsafe().outboundBuffer();
    return buffer == null ? 0 : buffer.totalPendingWriteBytes();
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer buffer) {
    if (!socket.isWritable()) {
      return;
    }
    ByteString bytes = take(buffer);
    if (!bytes.isEmpty()) {
      socket.write(bytes);
    }
  }

  private static ByteString take(ChannelOutboundBuffer buffer) {
    ByteString taken = ByteString.emptyByteString();
    byte[] scratch = SCRATCH.get();
    int gathered = 0;
    while (buffer.current() instanceof ByteBuf next && taken.size() + gathered < WRITE_BYTES) {
      int length = next.readableBytes();
      boolean isLarge = length > COPIED_BYTES_MAX;
      if (isLarge || gathered + length > scratch.length) {
        taken = taken.concat(copy(scratch, gathered));
        gathered = 0;
      }
      if (isLarge) {
        taken = taken.concat(bytes(next));
      } else {
        next.getBytes(next.readerIndex(), scratch, gathered, length);
        gathered += length;
      }
      var _ = buffer.remove();
    }
    return taken.concat(copy(scratch, gathered));
  }

  private static ByteString bytes(ByteBuf buffer) {
    if (buffer.hasArray()) {
      return ByteString.fromArrayUnsafe(
          buffer.array(), buffer.arrayOffset() + buffer.readerIndex(), buffer.readableBytes());
    }
    ByteString parts = ByteString.emptyByteString();
    for (ByteBuffer part : buffer.nioBuffers()) {
      parts =
          parts.concat(
              part.hasArray()
                  ? ByteString.fromArrayUnsafe(
                      part.array(), part.arrayOffset() + part.position(), part.remaining())
                  : ByteString.fromByteBuffer(part));
    }
    return parts;
  }

  private static ByteString copy(byte[] scratch, int length) {
    return length == 0
        ? ByteString.emptyByteString()
        : ByteString.fromArrayUnsafe(Arrays.copyOf(scratch, length));
  }
}
