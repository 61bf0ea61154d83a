package io.quorate.node.store;

import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.KeyValueHash;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The hashes that compactions computed before they removed rows. HashKV at the revision of a
 * compaction is answered from here, as in etcd, so that members agree whether or not they have
 * removed the rows. Any thread.
 */
public final class HashCache {
  /** The most hashes that are kept, as in etcd. */
  private static final int HASHES_MAX = 10;

  private final Deque<KeyValueHash> hashes = new ArrayDeque<>();
  private final List<CompletableFuture<Long>> waiting = new ArrayList<>();
  // Compaction at revision 0 removes no rows, so nobody has to wait for it.
  private long requestedRevision;
  private long compactedRevision;
  private boolean isSuspended;

  /**
   * A compaction at {@code revision} was requested; {@link #whenCompacted} waits until it is
   * finished.
   */
  public synchronized void compactionStarted(long revision) {
    requestedRevision = Math.max(requestedRevision, revision);
  }

  synchronized void add(KeyValueHash hash) {
    hashes.addLast(hash);
    if (hashes.size() > HASHES_MAX) {
      hashes.removeFirst();
    }
  }

  /** All obsolete rows up to {@code revision} are removed. */
  void compactionFinished(long revision) {
    List<CompletableFuture<Long>> ready = List.of();
    synchronized (this) {
      compactedRevision = Math.max(compactedRevision, revision);
      if (compactedRevision >= requestedRevision) {
        ready = List.copyOf(waiting);
        waiting.clear();
      }
    }
    ready.forEach(each -> each.complete(revision));
  }

  /** Damage has stopped the running compaction; returns whether that is new. */
  boolean compactionSuspended() {
    List<CompletableFuture<Long>> failed;
    boolean wasSuspended;
    synchronized (this) {
      wasSuspended = isSuspended;
      isSuspended = true;
      failed = List.copyOf(waiting);
      waiting.clear();
    }
    failed.forEach(each -> each.completeExceptionally(EtcdError.CORRUPT.exception()));
    return !wasSuspended;
  }

  /** No damage stops a compaction. */
  synchronized void compactionContinues() {
    isSuspended = false;
  }

  /** Completes when no compaction is running; fails if damage has stopped one. */
  public synchronized CompletionStage<Long> whenCompacted() {
    if (compactedRevision >= requestedRevision) {
      return CompletableFuture.completedFuture(compactedRevision);
    }
    if (isSuspended) {
      return CompletableFuture.failedFuture(EtcdError.CORRUPT.exception());
    }
    CompletableFuture<Long> wait = new CompletableFuture<>();
    waiting.add(wait);
    return wait;
  }

  /** Whether anyone waits for {@link #whenCompacted}. */
  public synchronized boolean isAwaited() {
    return !waiting.isEmpty();
  }

  /** The hash computed at {@code revision}; null if there is none. */
  synchronized @Nullable public KeyValueHash find(long revision) {
    for (KeyValueHash hash : hashes) {
      if (hash.revision() == revision) {
        return hash;
      }
    }
    return null;
  }
}
