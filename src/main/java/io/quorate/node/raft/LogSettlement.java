package io.quorate.node.raft;

import io.quorate.node.threads.MemberThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Waits until the fate of all proposals so far is known. Any thread; nothing blocks. */
public record LogSettlement(RaftRequests requests, MemberState state, MemberThreads threads) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  /** Completes when the entries that the log has now are applied, or have been replaced. */
  public CompletionStage<?> whenSettled() {
    CompletableFuture<Boolean> settled = new CompletableFuture<>();
    requests.ask(raft -> raft.log().last(), 0L).thenAccept(last -> poll(last, settled));
    return settled;
  }

  /** The read index covers what a follower has forwarded to the leader. */
  private void poll(long last, CompletableFuture<Boolean> settled) {
    requests
        .ask(raft -> raft.log().applied() >= Math.min(last, raft.log().last()), false)
        .thenCompose(isApplied ->
            isApplied && state.hasLeader()
                ? requests.readIndex().handle((_, failure) -> failure == null)
                : CompletableFuture.completedStage(false))
        .thenAccept(isSettled -> {
          if (isSettled) {
            settled.complete(true);
          } else {
            threads.schedule(POLL_INTERVAL, () -> poll(last, settled));
          }
        });
  }
}
