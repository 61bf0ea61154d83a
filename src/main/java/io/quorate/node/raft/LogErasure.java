package io.quorate.node.raft;

import io.quorate.core.raft.progress.Progress;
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
 * entries. A follower that makes no progress needs a snapshot afterwards. One that is still
 * catching up keeps its entries, and the erasure fails. Nothing blocks.
 */
public final class LogErasure {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  // Both count from the last checkpoint that was needed, which may take any time.
  private static final Duration FOLLOWER_WAIT_MAX = Duration.ofSeconds(10);
  private static final Duration WAIT_MAX = Duration.ofSeconds(30);

  private final MemberThreads threads;
  private final ActorRef<RaftCommand> raft;
  private final SegmentedLog log;
  private final CompletableFuture<SegmentedLog.Boundary> boundary;
  private final CompletableFuture<Done> done = new CompletableFuture<>();
  private final FollowerWait followers = new FollowerWait();

  /** Ends the present segment. */
  public LogErasure(MemberThreads threads, ActorRef<RaftCommand> raft) {
    this.threads = threads;
    this.raft = raft;
    this.log = JournalRegistry.get(Adapter.toClassic(threads.system())).log();
    this.boundary = log.endSegment();
    // An idle member writes nothing else.
    raft.tell(new RaftCommand.Discard(0, _ -> false));
  }

  /**
   * Completes when the earlier segments are deleted, or fails with an {@link IOException} that has
   * the reason.
   *
   * @param checkpoint forces a checkpoint, and returns its index
   */
  public CompletionStage<Done> finish(Supplier<CompletionStage<Long>> checkpoint) {
    long beginNanos = threads.clock().nanoTime();
    threads.readerPool().execute(() -> poll(checkpoint, 0, beginNanos));
    return done;
  }

  private void poll(Supplier<CompletionStage<Long>> checkpoint, long stored, long beginNanos) {
    if (done.isDone()) {
      return;
    }
    SegmentedLog.Boundary end = boundary.getNow(null);
    try {
      if (end != null && !log.hasFilesBefore(end)) {
        done.complete(Done.getInstance());
        return;
      }
      if (hasPassed(WAIT_MAX, beginNanos)) {
        throw new IOException("its entries are not applied, or its files cannot be deleted");
      }
    } catch (IOException e) {
      done.completeExceptionally(e);
      return;
    }
    long index = end == null ? Long.MAX_VALUE : end.index();
    boolean isStored = stored >= index;
    raft.tell(
        new RaftCommand.Discard(isStored ? index : 0, follower -> awaits(follower, beginNanos)));
    (isStored || end == null ? CompletableFuture.completedStage(stored) : checkpoint.get())
        .thenAccept(now -> {
          long sinceNanos = now > stored ? threads.clock().nanoTime() : beginNanos;
          threads.schedule(
              POLL_INTERVAL,
              () -> threads.readerPool().execute(() -> poll(checkpoint, now, sinceNanos)));
        })
        .exceptionally(failure -> {
          done.completeExceptionally(failure);
          return null;
        });
  }

  private boolean awaits(Progress follower, long beginNanos) {
    boolean isAwaited = followers.awaits(follower, threads.clock().nanoTime());
    if (isAwaited && hasPassed(FOLLOWER_WAIT_MAX, beginNanos)) {
      IOException reason =
          new IOException("member %x needs it to catch up".formatted(follower.id()));
      threads.readerPool().execute(() -> done.completeExceptionally(reason));
    }
    return isAwaited;
  }

  private boolean hasPassed(Duration time, long sinceNanos) {
    return threads.clock().nanoTime() - sinceNanos > time.toNanos();
  }
}
