package io.quorate.node;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.node.raft.LogErasure;
import io.quorate.node.store.Checkpointer;
import io.quorate.platform.files.DiskFullException;
import io.quorate.platform.threads.Failures;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Copies the store into a smaller file, and removes compacted values from the member's other files:
 * all of them from the log and the files of etcd, and those that may be secrets from the undo
 * history. If some remain, it frees the space and then fails. Any thread; nothing blocks.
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
    // The client may have sent its compaction to another member.
    CompletableFuture<Long> due =
        node.requests.readIndex().toCompletableFuture().thenApply(_ -> node.reader.compacted());
    return node.metrics.defragmenting(
        node.threads
            .withTimeout(due.copy(), CATCH_UP_MAX)
            .handle((_, _) -> node.reader.compacted())
            .thenCompose(compacted -> copyAndErase(compacted, due)));
  }

  private CompletionStage<Checkpointer.Done> copyAndErase(
      long compacted, CompletableFuture<Long> due) {
    StoreMaintenance store = node.maintenance;
    // Rows that a compaction has yet to remove would be copied into the smaller file.
    CompletionStage<Long> removed = store.checkpoint().thenCompose(_ -> store.whenCompacted());
    if (compacted <= 0) {
      return removed.thenCompose(_ -> copy()).thenCompose(_ -> checkCaughtUp(compacted, due));
    }
    return removed.thenCompose(_ -> {
      LogErasure log = new LogErasure(node.threads, node.actors.raft());
      return copy()
          .thenRunAsync(onCopied, node.threads.readerPool())
          .thenCompose(_ -> node.undo.eraseSecrets(compacted))
          .thenCompose(_ -> checkCaughtUp(compacted, due))
          .thenCompose(_ -> log.finish(store::checkpoint).handle(Defragmentation::checkLog));
    });
  }

  /** Fails unless {@code erased} includes the compactions that preceded the call. */
  private CompletionStage<Checkpointer.Done> checkCaughtUp(
      long erased, CompletableFuture<Long> due) {
    if (!due.isDone() && !node.state.hasLeader()) {
      throw incomplete("this member may still have deleted values: it has no leader");
    }
    return due.handle((compacted, failure) -> {
      if (failure != null || compacted > erased) {
        throw incomplete("this member may still have deleted values: it was behind the cluster");
      }
      return Checkpointer.Done.DONE;
    });
  }

  private static Checkpointer.Done checkLog(Object erased, @Nullable Throwable failure) {
    if (failure != null) {
      throw incomplete(
          "the Raft log still has deleted values: " + Failures.unwrap(failure).getMessage());
    }
    return Checkpointer.Done.DONE;
  }

  /** Clients would repeat the whole copy for {@code UNAVAILABLE}. */
  private static EtcdException incomplete(String what) {
    return new EtcdException(
        EtcdError.Code.FAILED_PRECONDITION,
        "etcdserver: the store is defragmented, but " + what + "; defragment it again later");
  }

  private CompletionStage<Checkpointer.Done> copy() {
    CompletableFuture<Checkpointer.Done> done = new CompletableFuture<>();
    node.actors.checkpointer().tell(new Checkpointer.Defragment(done));
    return done;
  }
}
