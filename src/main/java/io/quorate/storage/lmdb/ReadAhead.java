package io.quorate.storage.lmdb;

import io.quorate.platform.files.Madvise;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.function.LongSupplier;

/**
 * Reads ahead of a scan. LMDB maps its file without the kernel's read-ahead, which point reads
 * would pay for. So a scan beyond the page cache waits for each page of 4 KiB by itself.
 *
 * <p>The pages of a scan may follow each other in the file, or be scattered all over it. So a block
 * of the file is read once the scan has waited for it about as long as reading it takes, or when
 * the scan comes from the block before it. Scattered pages then cost no more than themselves. One
 * thread.
 */
final class ReadAhead {
  /** The size of a block, in bytes. A sync of the log may have to wait for its read. */
  static final int BLOCK_BYTES = 256 << 10;

  /** How often a scan waits for pages of a block until all of it is read. */
  static final int MISSES_MAX = 4;

  /** The rows between two looks at the clock, in bytes. */
  static final int PAGE_BYTES = 4 << 10;

  /** A scan that needs longer for a page has waited for the device, in nanoseconds. */
  static final long PAGE_NANOS_MAX = 30_000;

  /** For how many blocks it remembers the misses. */
  private static final int BLOCKS_MAX = 1 << 14;

  /** Reads mapped memory in the background. */
  interface Kernel {
    void willNeed(long address, long bytes);
  }

  private final Kernel kernel;
  private final LongSupplier nanoTime;
  private final HashMap<Long, Integer> misses = new HashMap<>();
  private long bytes;
  private long lookedNanos;
  private long lastReadBlock = Long.MIN_VALUE;

  ReadAhead() {
    this(Madvise::willNeed, System::nanoTime);
  }

  ReadAhead(Kernel kernel, LongSupplier nanoTime) {
    this.kernel = kernel;
    this.nanoTime = nanoTime;
    this.lookedNanos = nanoTime.getAsLong();
  }

  /** Reads a value of several pages, which LMDB keeps together, at once; returns it. */
  static ByteBuffer whole(ByteBuffer value) {
    if (value.remaining() > PAGE_BYTES) {
      Madvise.willNeed(BufferProxies.address(value), value.remaining());
    }
    return value;
  }

  /** The scan has reached a row. */
  void reached(ByteBuffer key, ByteBuffer value) {
    bytes += key.remaining() + value.remaining();
    if (bytes < PAGE_BYTES || !value.hasRemaining()) {
      return;
    }
    bytes = 0;
    long before = lookedNanos;
    lookedNanos = nanoTime.getAsLong();
    if (lookedNanos - before > PAGE_NANOS_MAX) {
      missed(BufferProxies.address(value) / BLOCK_BYTES);
    }
    if (value.remaining() > PAGE_BYTES) {
      kernel.willNeed(BufferProxies.address(value), value.remaining());
    }
  }

  private void missed(long block) {
    if (block == lastReadBlock) {
      return;
    }
    if (misses.size() >= BLOCKS_MAX) {
      misses.clear();
    }
    if (block == lastReadBlock + 1 || misses.merge(block, 1, Integer::sum) >= MISSES_MAX) {
      misses.remove(block);
      lastReadBlock = block;
      kernel.willNeed(block * BLOCK_BYTES, BLOCK_BYTES);
    }
  }
}
