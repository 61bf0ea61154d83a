package io.quorate.node.config;

import io.quorate.base.Heap;
import io.quorate.core.raft.RaftConfig;

/** The heap that the parts of a member may take, in bytes; see {@link Heap}. */
public final class MemoryLimits {
  /** The size of both memtables at which applying waits until the immutable one is on disk. */
  public static final long MEMTABLES_BYTES_MAX = Heap.scaled(64L << 20);

  /** The size at which the active memtable is written to disk. */
  public static final long MEMTABLE_BYTES = Heap.scaled(24L << 20);

  /** The events that may wait for the actor of the watches. */
  public static final long WATCH_BACKLOG_BYTES = Heap.scaled(16L << 20);

  /** The pairs of one chunk of a streamed range, and a response of a watch in the gateway. */
  public static final long CHUNK_BYTES = Heap.scaled(4L << 20);

  /**
   * All watches. With {@link #LEASES_BYTES} and {@link #USERS_BYTES} they must leave room for the
   * memtables and a large entry.
   */
  public static final long WATCHES_BYTES = Heap.residentShare(4);

  /** All leases. */
  public static final long LEASES_BYTES = Heap.residentShare(8);

  /** All users and roles. */
  public static final long USERS_BYTES = Heap.share(16);

  /** One key, which a deletion and a checkpoint copy several times; more than a default request. */
  public static final long KEY_BYTES = Math.max(2L << 20, Heap.share(32));

  /** The keys of a lease that a response may list. */
  public static final long LEASE_KEYS_BYTES = Heap.share(16);

  /** The entries at the end of the log that stay in memory. */
  public static final long LOG_TAIL_BYTES = Heap.scaled(16L << 20);

  /** The limits of Raft. */
  public static final RaftConfig.Limits RAFT = scaled(RaftConfig.Limits.DEFAULT);

  private MemoryLimits() {}

  private static RaftConfig.Limits scaled(RaftConfig.Limits full) {
    return new RaftConfig.Limits(
        full.appendBytesMax(),
        full.inflightMessagesMax(),
        Heap.scaled(full.inflightBytesMax()),
        Heap.scaled(full.proposalBytesMax()),
        Heap.scaled(full.applyBytesMax()),
        full.readsPendingMax());
  }
}
