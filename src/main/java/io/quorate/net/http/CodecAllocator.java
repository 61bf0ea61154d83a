package io.quorate.net.http;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;

/**
 * Allocates unpooled heap buffers, and gives large ones spare capacity. Netty copies an HTTP/2
 * header block to a buffer of the exact size whenever the next frame does not fit, so a block of 16
 * MiB would cost 8 GiB of copies.
 */
final class CodecAllocator extends AbstractByteBufAllocator {
  static final ByteBufAllocator INSTANCE = new CodecAllocator();

  private static final int EXACT_BYTES_MAX = 128 * 1024;

  /** The spare share is small, since the heap account only counts the bytes that have arrived. */
  private static final int SPARE_DIVISOR = 8;

  private final ByteBufAllocator unpooled = new UnpooledByteBufAllocator(false, true);

  private CodecAllocator() {}

  @Override
  public ByteBuf buffer(int bytes) {
    return heapBuffer(bytes > EXACT_BYTES_MAX ? bytes + bytes / SPARE_DIVISOR : bytes);
  }

  @Override
  protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
    return unpooled.heapBuffer(initialCapacity, maxCapacity);
  }

  @Override
  protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
    return unpooled.directBuffer(initialCapacity, maxCapacity);
  }

  /** Unlike the inherited method, this one does not track leaks. */
  @Override
  public CompositeByteBuf compositeHeapBuffer(int componentsMax) {
    return unpooled.compositeHeapBuffer(componentsMax);
  }

  @Override
  public boolean isDirectBufferPooled() {
    return false;
  }
}
