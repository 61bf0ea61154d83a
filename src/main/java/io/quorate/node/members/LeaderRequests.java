package io.quorate.node.members;

import io.quorate.base.EtcdError;
import io.quorate.core.raft.HardState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The requests that wait for the response of a leader. They fail with "leader changed" as soon as
 * another member leads: a leader that is frozen or cut off keeps its connections, and its requests
 * would wait for their whole time-out, which is longer than many leases. Any thread.
 */
final class LeaderRequests {
  private record Request(long asked, CompletableFuture<?> outcome) {}

  /** The requests by their number; the link bounds how many there are. */
  private final ConcurrentHashMap<Long, Request> waiting = new ConcurrentHashMap<>();

  private final AtomicLong numbers = new AtomicLong();

  private volatile long leader = HardState.NOBODY;

  /** Completes like {@code response} of member {@code asked}, unless another one leads before. */
  <T> CompletionStage<T> whileLeads(long asked, CompletionStage<T> response) {
    CompletableFuture<T> outcome = response.toCompletableFuture().copy();
    Request request = new Request(asked, outcome);
    long number = numbers.incrementAndGet();
    waiting.put(number, request);
    var _ = outcome.whenComplete((result, failure) -> waiting.remove(number));
    failIfDeposed(request);
    return outcome;
  }

  /** Takes the present leader, or {@link HardState#NOBODY}; called by one thread at a time. */
  void update(long next) {
    if (next != leader) {
      leader = next;
      waiting.values().forEach(this::failIfDeposed);
    }
  }

  private void failIfDeposed(Request request) {
    long known = leader;
    if (known != request.asked() && known != HardState.NOBODY) {
      request.outcome().completeExceptionally(EtcdError.LEADER_CHANGED.exception());
    }
  }
}
