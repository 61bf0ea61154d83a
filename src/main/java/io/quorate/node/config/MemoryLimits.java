package io.quorate.node.config;

import io.quorate.mvcc.WriteLimits;
import io.quorate.raft.RaftConfig;

/**
 * The heap that the parts of a member may take, in bytes. The limits are made for the default heap
 * of 256 MiB, and shrink with a smaller one.
 *
 * @param heapBytes the maximum heap
 */
public record MemoryLimits(long heapBytes) {
  private static final long DEFAULT_HEAP_BYTES = 256L << 20;
  private static final long LOG_TAIL_BYTES = 16L << 20;
  private static final long WATCH_BACKLOG_BYTES = 16L << 20;
  private static final long CHUNK_BYTES = 4L << 20;
  private static final int LEASE_KEYS_DIVISOR = 16;

  /** The limits of this JVM. */
  public static MemoryLimits ofThisProcess() {
    return new MemoryLimits(Runtime.getRuntime().maxMemory());
  }

  /** The size at which the active memtable is written to disk. */
  public long memtableBytes() {
    return memtableBytesMax() / 2;
  }

  /** The size at which applying waits until the immutable memtable is on disk. */
  public long memtableBytesMax() {
    return scaled(NodeSettings.Space.MEMTABLE_BYTES_MAX);
  }

  /** The limits of one write, and of one batch of entries. */
  public WriteLimits writes() {
    return WriteLimits.ofHeap(heapBytes);
  }

  /** The events that may wait for the actor of the watches. */
  public long watchBacklogBytes() {
    return scaled(WATCH_BACKLOG_BYTES);
  }

  /** The pairs of one chunk of a streamed range. */
  public long chunkBytes() {
    return scaled(CHUNK_BYTES);
  }

  /** The keys of a lease that a response may list. */
  public long leaseKeysBytes() {
    return heapBytes / LEASE_KEYS_DIVISOR;
  }

  /** The entries at the end of the log that stay in memory. */
  public long logTailBytes() {
    return scaled(LOG_TAIL_BYTES);
  }

  /** The limits of Raft. */
  public RaftConfig.Limits raft() {
    RaftConfig.Limits full = RaftConfig.Limits.DEFAULT;
    return new RaftConfig.Limits(
        full.appendBytesMax(),
        full.inflightMessagesMax(),
        scaled(full.inflightBytesMax()),
        scaled(full.proposalBytesMax()),
        scaled(full.applyBytesMax()),
        full.readsPendingMax());
  }

  private long scaled(long bytes) {
    return bytes * Math.min(heapBytes, DEFAULT_HEAP_BYTES) / DEFAULT_HEAP_BYTES;
  }
}
