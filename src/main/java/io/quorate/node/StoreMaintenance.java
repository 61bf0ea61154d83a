package io.quorate.node;

import io.quorate.core.mvcc.KeyValueHash;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.mvcc.StoreView;
import io.quorate.node.apply.ApplyActor;
import io.quorate.node.store.Checkpointer;
import io.quorate.node.store.FinishedCheckpoint;
import io.quorate.node.store.HashCache;
import io.quorate.node.store.ReaderBudget;
import io.quorate.node.store.StoreReader;
import io.quorate.node.threads.MemberThreads;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotPages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Maintenance of a member's store: checkpoints, defragmentation, hashes and copies. Any thread;
 * nothing blocks.
 */
public final class StoreMaintenance {
  private final LmdbStore disk;
  private final ReaderBudget budget;
  private final Defragmentation defragmentation;
  private final StoreReader reader;
  private final HashCache hashes;
  private final NodeMetrics metrics;
  private final MemberThreads threads;
  private final NodeActors actors;

  StoreMaintenance(NodeAssembly node, Runnable onDefragmented) {
    this.disk = node.disk;
    this.budget = node.readerBudget;
    this.defragmentation = new Defragmentation(node, onDefragmented);
    this.reader = node.reader;
    this.hashes = node.hashes;
    this.metrics = node.metrics;
    this.threads = node.threads;
    this.actors = node.actors;
  }

  /** The bytes of the store's file that are in use or kept for reuse. */
  public long fileBytes() {
    return disk.fileBytes();
  }

  /** How many reads of the store's file are open. */
  public int openReads() {
    return disk.openViews();
  }

  /** Completes when everything that is applied now is on disk. */
  public CompletionStage<Long> checkpoint() {
    CompletableFuture<Long> done = new CompletableFuture<>();
    actors.apply().tell(new ApplyActor.ForceCheckpoint(done));
    return done;
  }

  /** See {@link Defragmentation}. */
  public CompletionStage<Checkpointer.Done> defragment() {
    return defragmentation.run();
  }

  /** What an open snapshot draws on. */
  public ReaderBudget readerBudget() {
    return budget;
  }

  /** Completes when no compaction has rows left to remove. */
  public CompletionStage<Long> whenCompacted() {
    return hashes.whenCompacted();
  }

  /** The hash of all revisions; computed on the reader pool. */
  public CompletionStage<KeyValueHash> hash() {
    return metrics.hashing(false, computeHash(0));
  }

  /** The same of the revisions up to {@code revision}, 0 for the newest. */
  public CompletionStage<KeyValueHash> hashOfRevision(long revision) {
    return metrics.hashing(true, computeHash(revision));
  }

  private CompletionStage<KeyValueHash> computeHash(long revision) {
    return hashes
        .whenCompacted()
        .thenApplyAsync(compacted -> hashNow(revision), threads.readerPool());
  }

  private KeyValueHash hashNow(long revision) {
    KeyValueHash cached = revision > 0 ? hashes.find(revision) : null;
    return cached != null ? cached : reader.readRestartable(view -> hash(view, revision));
  }

  private static KeyValueHash hash(StoreView view, long revision) {
    RangeReader.check(view, revision);
    return KeyValueHash.of(view, view.compacted(), revision > 0 ? revision : view.revision());
  }

  /** Opens a snapshot of all that is applied; the caller closes it. */
  public CompletionStage<SnapshotPages> openSnapshot() {
    return FinishedCheckpoint.open(this::checkpoint, this::openNewest, threads.readerPool());
  }

  private Optional<SnapshotPages> openNewest() {
    try {
      SnapshotPages pages = disk.openSnapshot();
      if (pages.isUnfinished()) {
        pages.close();
        return Optional.empty();
      }
      return Optional.of(pages);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
