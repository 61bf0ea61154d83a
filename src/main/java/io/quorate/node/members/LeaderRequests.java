package io.quorate.node.members;

import io.quorate.base.EtcdError;
import io.quorate.core.raft.HardState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The requests that wait for the response of a leader. They fail with "leader changed" as soon as
 * another member leads: a leader that is frozen or cut off keeps its connections, and its requests
 * would wait for their whole time-out, which is longer than many leases. Any thread.
 */
final class LeaderRequests {
  /** Each request, and the member that it was sent to; {@code link} bounds their number. */
  private final ConcurrentHashMap<CompletableFuture<?>, Long> waiting = new ConcurrentHashMap<>();

  private volatile long leader = HardState.NOBODY;

  /** Completes like {@code response} of member {@code asked}, unless another one leads before. */
  @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
  <T> CompletionStage<T> whileLeads(long asked, CompletionStage<T> response) {
    CompletableFuture<T> outcome = response.toCompletableFuture().copy();
    waiting.put(outcome, asked);
    var unused = outcome.whenComplete((result, failure) -> waiting.remove(outcome));
    failIfDeposed(outcome, asked);
    return outcome;
  }

  /** Takes the present leader, or {@link HardState#NOBODY}; called by one thread at a time. */
  void update(long next) {
    if (next != leader) {
      leader = next;
      waiting.forEach(this::failIfDeposed);
    }
  }

  private void failIfDeposed(CompletableFuture<?> request, long asked) {
    long known = leader;
    if (known != asked && known != HardState.NOBODY) {
      request.completeExceptionally(EtcdError.LEADER_CHANGED.exception());
    }
  }
}
