package io.quorate.node;

import io.quorate.node.raft.LogErasure;
import io.quorate.node.store.Checkpointer;
import io.quorate.platform.files.DiskFullException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Copies the store into a smaller file, and removes compacted values from the member's other files:
 * all of them from the log and the files of etcd, and secrets from the undo history. Any thread;
 * nothing blocks.
 *
 * @param onCopied deletes the files of etcd; may block
 */
record Defragmentation(NodeAssembly node, Runnable onCopied) {
  /** A member without a quorum must be able to free space, too. */
  private static final Duration CATCH_UP_MAX = Duration.ofSeconds(1);

  /** Completes when the smaller file is in use, and all is erased. */
  CompletionStage<Checkpointer.Done> run() {
    if (node.diskSpace.isWriteWaiting()) {
      return CompletableFuture.failedFuture(new IOException(DiskFullException.REASON));
    }
    StoreMaintenance store = node.maintenance;
    // Rows that a compaction has yet to remove would leave holes in the smaller file.
    return node.metrics.defragmenting(
        catchUp()
            .thenCompose(_ -> store.checkpoint())
            .thenCompose(_ -> store.whenCompacted())
            .thenCompose(_ -> copyAndErase(node.reader.compacted())));
  }

  /** The client may have sent its compaction to another member. */
  private CompletionStage<?> catchUp() {
    CompletableFuture<?> confirmed = node.requests.readIndex().toCompletableFuture().copy();
    return node.threads.withTimeout(confirmed, CATCH_UP_MAX).handle((_, _) -> true);
  }

  private CompletionStage<Checkpointer.Done> copyAndErase(long compacted) {
    if (compacted <= 0) {
      return copy();
    }
    LogErasure log = new LogErasure(node.threads, node.actors.raft());
    return copy()
        .thenRunAsync(onCopied, node.threads.readerPool())
        .thenCompose(_ -> node.undo.eraseSecrets(compacted))
        .thenCompose(_ -> log.finish(node.maintenance::checkpoint))
        .thenApply(_ -> Checkpointer.Done.DONE);
  }

  private CompletionStage<Checkpointer.Done> copy() {
    CompletableFuture<Checkpointer.Done> done = new CompletableFuture<>();
    node.actors.checkpointer().tell(new Checkpointer.Defragment(done));
    return done;
  }
}
