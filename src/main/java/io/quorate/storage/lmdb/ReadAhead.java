package io.quorate.storage.lmdb;

import io.quorate.platform.files.Madvise;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.lmdbjava.Cursor;
import org.lmdbjava.GetOp;
import org.lmdbjava.Txn;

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

  /**
   * Reads ahead of an ascending scan of {@code revs}. Large rows have pages of their own, and the
   * leaves tell where these are. So the kernel is asked for exactly the pages of the next rows, and
   * reads them while the scan works. A batch has no more bytes than the scan has passed, so a short
   * scan pays for few.
   */
  static final class OfRevisions implements AutoCloseable {
    /** The bounds of a batch. Up to two batches lie ahead of the scan. */
    private static final int BATCH_BYTES_MAX = 2 * BLOCK_BYTES;

    private static final int BATCH_ROWS_MAX = BATCH_BYTES_MAX / PAGE_BYTES;

    private final LmdbGeneration generation;
    private final Txn<ByteBuffer> txn;
    private final Kernel kernel;
    private final ReadAhead leaves;
    private @Nullable Cursor<ByteBuffer> ahead;
    private int rowsAhead;
    private int batchRows;
    private long passedBytes;
    // The adjacent rows that one call will ask for.
    private long rangeStart;
    private long rangeEnd;

    OfRevisions(
        LmdbGeneration generation, Txn<ByteBuffer> txn, Kernel kernel, LongSupplier nanoTime) {
      this.generation = generation;
      this.txn = txn;
      this.kernel = kernel;
      this.leaves = new ReadAhead(kernel, nanoTime);
    }

    /** The scan has reached the next row. It reads up to {@code readBytesMax} of a large one. */
    void reached(ByteBuffer key, ByteBuffer row, int readBytesMax) {
      boolean wasAsked = rowsAhead > 0;
      rowsAhead = Math.max(0, rowsAhead - 1);
      if (!isLarge(row)) {
        leaves.reached(key, row);
      } else if (readBytesMax > 0) {
        if (!wasAsked) {
          add(row, readBytesMax);
        }
        if (rowsAhead <= batchRows && passedBytes > 0) {
          addBatch(key, readBytesMax);
        }
        ask();
        passedBytes += Math.min(row.remaining(), readBytesMax);
      }
    }

    private boolean isLarge(ByteBuffer row) {
      return row.remaining() > generation.pageBytes() / 2;
    }

    private void addBatch(ByteBuffer key, int readBytesMax) {
      if (ahead == null) {
        ahead = generation.revs().openCursor(txn);
      }
      if (rowsAhead == 0) {
        ahead.get(key, GetOp.MDB_SET_KEY);
      }
      long bytesLeft = Math.min(passedBytes, BATCH_BYTES_MAX);
      for (batchRows = 0;
          batchRows < BATCH_ROWS_MAX && bytesLeft > 0 && ahead.next();
          batchRows++) {
        bytesLeft -= isLarge(ahead.val()) ? add(ahead.val(), readBytesMax) : 0;
      }
      rowsAhead += batchRows;
    }

    private int add(ByteBuffer row, int readBytesMax) {
      long start = BufferProxies.address(row);
      if (start / generation.pageBytes() != (rangeEnd - 1) / generation.pageBytes() + 1) {
        ask();
        rangeStart = start;
      }
      int bytes = Math.min(row.remaining(), readBytesMax);
      rangeEnd = start + bytes;
      return bytes;
    }

    private void ask() {
      if (rangeEnd > rangeStart) {
        kernel.willNeed(rangeStart, rangeEnd - rangeStart);
      }
      rangeStart = 0;
      rangeEnd = 0;
    }

    @Override
    public void close() {
      if (ahead != null) {
        ahead.close();
      }
    }
  }
}
