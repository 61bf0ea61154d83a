package io.quorate.node;

import io.quorate.core.mvcc.StoreView;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.store.CompactionHold;
import io.quorate.node.store.StoreReader;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What a read of the API needs of its member.
 *
 * @param requests makes reads linearizable
 * @param store the newest applied state
 * @param holds keeps rows that a read in several steps still needs
 * @param readerPool a bounded pool for long reads, which may block
 * @param keyReads runs the read of one key, on the calling thread unless it may wait for the disk
 * @param metrics counts reads
 * @param permission refuses a read that its client may not do
 */
public record ReadAccess(
    RaftRequests requests,
    StoreReader store,
    CompactionHold holds,
    Executor readerPool,
    Executor keyReads,
    NodeMetrics metrics,
    Runnable permission) {
  /** The same for one request, each view of which is subject to {@code permission}. */
  public ReadAccess subjectTo(Runnable permission) {
    return new ReadAccess(requests, store, holds, readerPool, keyReads, metrics, permission);
  }

  /** The same with pools that run their tasks through {@code guard}. */
  public ReadAccess guardedBy(Executor guard) {
    Executor pool = task -> readerPool.execute(() -> guard.execute(task));
    Executor keys = task -> keyReads.execute(() -> guard.execute(task));
    return new ReadAccess(requests, store, holds, pool, keys, metrics, permission);
  }

  /** {@link StoreReader#readRestartable} with the permission checked in the view. */
  public <T> T read(Function<StoreView, T> read) {
    return store.readRestartable(permitted(read));
  }

  /** {@link StoreReader#tryRead} with the permission checked in the view. */
  public <T> @Nullable T tryRead(Function<StoreView, T> read) {
    return store.tryRead(permitted(read));
  }

  /**
   * Checks in the view, not before it is opened: rights may be revoked and a key written in
   * between.
   */
  private <T> Function<StoreView, T> permitted(Function<StoreView, T> read) {
    return view -> {
      permission.run();
      return read.apply(view);
    };
  }
}
