package io.quorate.node.config;

import io.quorate.base.Heap;
import io.quorate.core.lease.LeaseLimits;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.watch.WatchLimits;
import io.quorate.storage.lmdb.ValuePieces;
import java.time.Duration;

/**
 * The sizes of a member's batches and buffers. They change nothing that clients see, so the
 * simulator shrinks them until rare cases are frequent.
 *
 * @param memtableBytes the size at which the active memtable is written to disk
 * @param memtablesBytesMax the size of both memtables at which applying waits for the disk
 * @param logTailBytes the entries at the end of the log that stay in memory
 * @param retainedLogBytes the log that is kept before a checkpoint even if no follower lags
 * @param watchBacklogBytes the events that may wait for the actor of the watches
 * @param snapshotChunkBytes the rows in one chunk of a snapshot
 * @param pieces when the store splits large values, once all members can read them
 * @param leaseCheckpointInterval how often the remaining TTL of a lease is replicated
 */
public record NodeLimits(
    RaftConfig.Limits raft,
    WriteLimits writes,
    WatchLimits watches,
    long memtableBytes,
    long memtablesBytesMax,
    long logTailBytes,
    long retainedLogBytes,
    long watchBacklogBytes,
    int snapshotChunkBytes,
    ValuePieces.Rule pieces,
    Duration leaseCheckpointInterval) {
  /** The limits within this process's share of the heap for replication; see {@link Heap}. */
  public static final NodeLimits DEFAULT =
      new NodeLimits(
          scaled(RaftConfig.Limits.DEFAULT),
          WriteLimits.DEFAULT,
          WatchLimits.DEFAULT,
          /* memtableBytes= */ Heap.queue(24L << 20),
          /* memtablesBytesMax= */ Heap.queue(64L << 20),
          /* logTailBytes= */ Heap.queue(16L << 20),
          /* retainedLogBytes= */ 16L << 20,
          /* watchBacklogBytes= */ Heap.queue(16L << 20),
          /* snapshotChunkBytes= */ 256 << 10,
          ValuePieces.Rule.DEFAULT,
          Duration.ofSeconds(LeaseLimits.CHECKPOINT_SECONDS));

  private static RaftConfig.Limits scaled(RaftConfig.Limits full) {
    return new RaftConfig.Limits(
        full.appendBytesMax(),
        full.inflightMessagesMax(),
        Heap.queue(full.inflightBytesMax()),
        MemoryLimits.proposalBytes(Heap.MAX_BYTES),
        Heap.queue(full.applyBytesMax()),
        full.readsPendingMax());
  }
}
