package io.quorate.net.http;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.UnpooledHeapByteBuf;
import io.quorate.base.Heap;

/**
 * Allocates the buffers of one connection's codec on the heap, and counts the large ones. A buffer
 * can take several times the bytes that it holds, and keeps its size while a single byte is left.
 * For the connection's thread.
 *
 * <p>Large buffers get spare capacity. Netty copies an HTTP/2 header block to a buffer of the exact
 * size whenever the next frame does not fit, so a block of 16 MiB would cost 8 GiB of copies.
 */
final class CodecAllocator extends AbstractByteBufAllocator {
  private static final int EXACT_BYTES_MAX = 128 * 1024;

  /** The spare share is small, since it counts against the client. Netty would double a buffer. */
  private static final int SPARE_DIVISOR = 8;

  /** Smaller buffers are mostly outgoing frames, which count as unsent bytes. */
  private static final int COUNTED_BYTES_MIN = 16 * 1024;

  private long heldBytes;

  /** The heap of the large buffers that have not been released. */
  long heldBytes() {
    return heldBytes;
  }

  @Override
  public ByteBuf buffer(int bytes) {
    return heapBuffer(bytes > EXACT_BYTES_MAX ? withSpare(bytes) : bytes);
  }

  @Override
  public int calculateNewCapacity(int bytes, int capacityMax) {
    return bytes > EXACT_BYTES_MAX
        ? Math.min(withSpare(bytes), capacityMax)
        : super.calculateNewCapacity(bytes, capacityMax);
  }

  private static int withSpare(int bytes) {
    return bytes + bytes / SPARE_DIVISOR;
  }

  @Override
  protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
    return new UnpooledHeapByteBuf(this, initialCapacity, maxCapacity) {
      @Override
      protected byte[] allocateArray(int length) {
        heldBytes += countedBytes(length);
        return new byte[length];
      }

      @Override
      protected void freeArray(byte[] array) {
        heldBytes -= countedBytes(array.length);
      }
    };
  }

  private static long countedBytes(int length) {
    return length < COUNTED_BYTES_MIN ? 0 : Heap.sizeOf(length);
  }

  /** No buffer is passed to a socket, so a direct one would have no advantage. */
  @Override
  protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
    return newHeapBuffer(initialCapacity, maxCapacity);
  }

  /** Unlike the inherited method, this one does not track leaks. */
  @Override
  public CompositeByteBuf compositeHeapBuffer(int componentsMax) {
    return new CompositeByteBuf(this, false, componentsMax);
  }

  @Override
  public boolean isDirectBufferPooled() {
    return false;
  }
}
