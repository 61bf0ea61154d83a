package io.quorate.simulator.check;

import io.quorate.core.lease.LeaseLimits;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.SimRequest;
import io.quorate.simulator.SimStats;
import io.quorate.simulator.VirtualTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks when leases end, using the log and the responses to clients. TTLs are measured by the
 * {@linkplain FastestClock fastest clock}.
 */
public final class LeaseChecker {
  // The time that an expiry may take beyond its TTL, for ReadIndex, the proposal, and a lost
  // proposal.
  private static final long MARGIN = 5 * VirtualTime.SECONDS;

  private static final long RUN_SECONDS_MAX = 3_600;

  private static final class Lease {
    public final long ttl;
    final double granted;
    // By the fastest clock, as the grant.
    double ended = Double.MAX_VALUE;
    boolean expired;
    double heldUntil;
    long touched;
    public long checkpointed;
    long remaining;

    Lease(long ttl, double granted) {
      this.granted = granted;
      this.ttl = ttl;
    }
  }

  private final InvariantChecker invariants;
  private final SimStats stats;
  public final FastestClock clocks;
  private final Map<Long, Lease> leases = new TreeMap<>();
  // All leases that each id has named.
  private final Map<Long, List<Lease>> history = new HashMap<>();

  LeaseChecker(InvariantChecker invariants, SimStats stats, FastestClock clocks) {
    this.invariants = invariants;
    this.stats = stats;
    this.clocks = clocks;
  }

  // --- the log ---------------------------------------------------------------------------------

  /** Checks an entry that a member applied as the first one. */
  public void applied(SimRequest.Proposal proposal, StateMachine.Applied outcome) {
    if (outcome.response() == null) {
      return;
    }
    StateMachineCommand command = proposal.command();
    if (outcome.response() instanceof CommandResponse.Granted granted) {
      Lease lease = new Lease(granted.ttl(), clocks.fastestNanos());
      lease.heldUntil = clocks.fastestNanos() + granted.ttl() * (double) VirtualTime.SECONDS;
      lease.touched = clocks.now();
      leases.put(granted.id(), lease);
      history.computeIfAbsent(granted.id(), id -> new ArrayList<>()).add(lease);
    } else if (command instanceof StateMachineCommand.LeaseRevoke revoke) {
      ended(revoke.id(), leases.remove(revoke.id()), proposal.call() != null);
    } else if (command instanceof StateMachineCommand.LeaseCheckpoints checkpoint) {
      checkpoint.checkpoints().forEach(this::checkpointed);
    }
  }

  private void ended(long id, Lease lease, boolean byClient) {
    double now = clocks.fastestNanos();
    lease.ended = now;
    lease.expired = !byClient;
    if (lease.expired) {
      invariants.check(
          now >= lease.heldUntil,
          "lease %d expired %.3f s too early",
          id,
          (lease.heldUntil - now) / VirtualTime.SECONDS);

      stats.expiries++;
    }
  }

  private void checkpointed(StateMachineCommand.LeaseCheckpoints.RemainingTtl remaining) {
    Lease lease = leases.get(remaining.id());
    if (lease != null) {
      invariants.check(
          // As in etcd, a checkpoint names only an id, and may meet a later lease with that id.
          history.get(remaining.id()).stream().anyMatch(each -> remaining.seconds() <= each.ttl),
          "%s of lease of %d s",
          remaining,
          lease.ttl);
      stats.count(SimFault.LEASE_CHECKPOINT);
      lease.remaining = remaining.seconds();
      lease.checkpointed = clocks.now();
    }
  }

  // --- clients ---------------------------------------------------------------------------------

  /** A client requests a keep-alive of lease {@code id}. */
  public void asked(long id) {
    Lease lease = leases.get(id);
    if (lease != null) {
      lease.touched = clocks.now();
    }
  }

  /**
   * A client whose request began at {@code asked}, by the fastest clock, was promised {@code ttl}
   * seconds. Later leaders were elected after the request began.
   */
  public void promised(long id, double asked, long ttl) {
    double until = asked + ttl * (double) VirtualTime.SECONDS;
    List<Lease> meant =
        history.getOrDefault(id, List.of()).stream()
            .filter(lease -> lease.ended >= asked && lease.ttl == ttl)
            .toList();
    invariants.check(!meant.isEmpty(), "lease %d was renewed for %d s, but did not exist", id, ttl);
    if (meant.size() == 1) {
      Lease lease = meant.get(0);
      lease.heldUntil = Math.max(lease.heldUntil, until);
      invariants.check(
          !lease.expired || lease.ended >= until,
          "lease %d was renewed, but it had expired too early",
          id);
    }
  }

  /**
   * A client whose request began at {@code asked} was told that lease {@code id} does not exist.
   */
  public void denied(long id, double asked) {
    Lease lease = leases.get(id);
    invariants.check(
        lease == null || lease.granted >= asked, "lease %d reported as expired, but it exists", id);
  }

  /**
   * A client that asked at the virtual time {@code asked} was told the remaining TTL. No leader
   * gives a lease more than its checkpoint and an election timeout.
   */
  public void remains(long id, long asked, long seconds, long electionNanos) {
    Lease lease = leases.get(id);
    if (lease != null
        && lease.remaining > 0
        && lease.checkpointed < asked
        && lease.touched < lease.checkpointed) {
      invariants.check(
          seconds <= lease.remaining + 1 + electionNanos / VirtualTime.SECONDS,
          "lease %d has %d s, but %d s were left",
          id,
          seconds,
          lease.remaining);
    }
  }

  // --- without faults --------------------------------------------------------------------------

  /**
   * One member has led without faults since {@code steady}: leases without keep-alives must expire
   * in time, after one refused revocation at most, and remaining TTLs must be checkpointed.
   */
  public void steady(long steady, long electionNanos, LeaseLimits limits) {
    long ends = electionNanos + limits.revokeRetryNanos() + MARGIN;
    long checkpointNanos = limits.checkpointIntervalNanos();
    leases.forEach((id, lease) -> {
      long idle = clocks.now() - Math.max(steady, lease.touched);
      invariants.check(
          idle <= lease.ttl * VirtualTime.SECONDS + ends,
          "lease %d of %d s still exists after %d s",
          id,
          lease.ttl,
          idle / VirtualTime.SECONDS);
      long known = clocks.now() - Math.max(clocks.now() - idle, lease.checkpointed);
      invariants.check(
          lease.ttl * VirtualTime.SECONDS <= checkpointNanos
              || known <= checkpointNanos + MARGIN
              || (lease.remaining > 0 && lease.remaining * VirtualTime.SECONDS <= checkpointNanos),
          "the checkpoint of lease %d is %d s old",
          id,
          known / VirtualTime.SECONDS);
    });
  }

  /** Whether all leases that can expire within a run have ended. */
  public boolean haveEnded() {
    return leases.values().stream().allMatch(lease -> lease.ttl > RUN_SECONDS_MAX);
  }
}
