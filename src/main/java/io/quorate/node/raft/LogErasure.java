package io.quorate.node.raft;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.node.threads.MemberThreads;
import io.quorate.storage.journal.JournalRegistry;
import io.quorate.storage.journal.SegmentedLog;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * Deletes the files of all entries that the log has now, as part of a defragmentation. It begins a
 * new segment at once, so that the followers have the whole copy of the store to receive these
 * entries. One that lacks them a little later needs a snapshot. Nothing blocks.
 */
public final class LogErasure {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
  private static final Duration FOLLOWER_WAIT_MAX = Duration.ofSeconds(1);
  private static final Duration WAIT_MAX = Duration.ofSeconds(30);

  private final MemberThreads threads;
  private final ActorRef<RaftCommand> raft;
  private final SegmentedLog log;
  private final CompletableFuture<SegmentedLog.Boundary> boundary;
  private final CompletableFuture<Done> done = new CompletableFuture<>();

  /** Ends the present segment. */
  public LogErasure(MemberThreads threads, ActorRef<RaftCommand> raft) {
    this.threads = threads;
    this.raft = raft;
    this.log = JournalRegistry.get(Adapter.toClassic(threads.system())).log();
    this.boundary = log.endSegment();
    // An idle member writes nothing else.
    raft.tell(new RaftCommand.Discard(0, true));
  }

  /**
   * Completes when the earlier segments are deleted.
   *
   * @param checkpoint forces a checkpoint, and returns its index
   */
  public CompletionStage<Done> finish(Supplier<CompletionStage<Long>> checkpoint) {
    long beginNanos = threads.clock().nanoTime();
    threads.readerPool().execute(() -> poll(checkpoint, 0, beginNanos));
    return done;
  }

  private void poll(Supplier<CompletionStage<Long>> checkpoint, long stored, long beginNanos) {
    SegmentedLog.Boundary end = boundary.getNow(null);
    Duration waited = Duration.ofNanos(threads.clock().nanoTime() - beginNanos);
    try {
      if (end != null && !log.hasFilesBefore(end)) {
        done.complete(Done.getInstance());
        return;
      }
      if (waited.compareTo(WAIT_MAX) > 0) {
        throw new IOException("its entries are not applied, or its files cannot be deleted");
      }
    } catch (IOException e) {
      done.completeExceptionally(
          new EtcdException(
              EtcdError.Code.INTERNAL,
              "etcdserver: the store is defragmented, but the Raft log still has deleted values: "
                  + e.getMessage()));
      return;
    }
    long index = end == null ? Long.MAX_VALUE : end.index();
    boolean isStored = stored >= index;
    raft.tell(
        new RaftCommand.Discard(isStored ? index : 0, waited.compareTo(FOLLOWER_WAIT_MAX) > 0));
    (isStored ? CompletableFuture.completedStage(stored) : checkpoint.get())
        .thenAccept(now ->
            threads.schedule(
                POLL_INTERVAL,
                () -> threads.readerPool().execute(() -> poll(checkpoint, now, beginNanos))));
  }
}
