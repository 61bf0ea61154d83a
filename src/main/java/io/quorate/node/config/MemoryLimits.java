package io.quorate.node.config;

import io.quorate.base.Heap;
import io.quorate.core.raft.RaftConfig;

/**
 * The limits of what every member must hold, in bytes; see {@link Heap}. They are asked for the
 * smallest heap of the cluster.
 */
public final class MemoryLimits {

  /** The pairs of one chunk of a streamed range. */
  public static final long CHUNK_BYTES = Heap.scaled(4L << 20);

  /** A write of up to this size fits every heap. No request with default flags is larger. */
  public static final int ANY_WRITE_BYTES = 2 << 20;

  /** The heap that a lease takes, rounded up. */
  public static final int LEASE_BYTES = 288;

  /** Leases get twice their share of the heap beyond this size. */
  private static final long SMALL_HEAP_BYTES = 256L << 20;

  private MemoryLimits() {}

  /**
   * The entries that a leader with {@code heapBytes} accepts before they are applied: at least two
   * of the largest default requests, so that those of its own clients leave room for a forwarded
   * one.
   */
  public static long proposalBytes(long heapBytes) {
    return Math.max(
        5L * ANY_WRITE_BYTES / 2,
        Heap.queue(RaftConfig.Limits.DEFAULT.proposalBytesMax(), heapBytes));
  }

  /** All leases. */
  public static long leasesBytes(long heapBytes) {
    return Heap.share(8, heapBytes) + Math.max(0, heapBytes - SMALL_HEAP_BYTES) / 8;
  }

  /** All users and roles, or all tokens. */
  public static long usersBytes(long heapBytes) {
    return Heap.share(16, heapBytes);
  }

  /** One key, which a deletion and a checkpoint copy several times; more than a default request. */
  public static long keyBytes(long heapBytes) {
    return Math.max(ANY_WRITE_BYTES, Heap.share(32, heapBytes));
  }

  /** One write, of which a follower holds a few copies; more than a default request. */
  public static long writeBytes(long heapBytes) {
    return Math.max(ANY_WRITE_BYTES, Heap.share(12, heapBytes));
  }
}
