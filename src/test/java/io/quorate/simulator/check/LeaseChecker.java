package io.quorate.simulator.check;

import io.quorate.core.lease.LeaseLimits;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.ReplicatedLease;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.simulator.SimRequest;
import io.quorate.simulator.SimStats;
import io.quorate.simulator.VirtualTime;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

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
    double heldUntil;
    long touched;
    public long checkpointed;
    long remaining;

    Lease(long ttl) {
      this.ttl = ttl;
    }
  }

  private final InvariantChecker invariants;
  private final SimStats stats;
  public final FastestClock clocks;
  private final Map<Long, Lease> leases = new TreeMap<>();
  // The expiry times of expired leases, by the fastest clock.
  private final Map<Long, Double> expired = new HashMap<>();
  // As in etcd, a checkpoint names only an id, and may meet a later lease with that id.
  private final Map<Long, Long> ttlMaxById = new HashMap<>();
  private final TreeSet<Long> unwanted = new TreeSet<>();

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
      Lease lease = new Lease(granted.ttl());
      lease.heldUntil = clocks.fastestNanos() + granted.ttl() * (double) VirtualTime.SECONDS;
      lease.touched = clocks.now();
      leases.put(granted.id(), lease);
      ttlMaxById.merge(granted.id(), granted.ttl(), Math::max);
    } else if (command instanceof StateMachineCommand.LeaseRevoke revoke) {
      ended(revoke.id(), leases.remove(revoke.id()), proposal.call() != null);
    } else if (command instanceof StateMachineCommand.LeaseCheckpoints checkpoint) {
      checkpoint.checkpoints().forEach(this::checkpointed);
    }
  }

  private void ended(long id, Lease lease, boolean byClient) {
    if (!byClient && !unwanted.contains(id)) {
      double now = clocks.fastestNanos();
      invariants.check(
          now >= lease.heldUntil,
          "lease %d expired %.3f s too early",
          id,
          (lease.heldUntil - now) / VirtualTime.SECONDS);
      expired.put(id, now);
      stats.expiries++;
    }
  }

  private void checkpointed(StateMachineCommand.LeaseCheckpoints.RemainingTtl remaining) {
    Lease lease = leases.get(remaining.id());
    if (lease != null) {
      invariants.check(
          remaining.seconds() <= ttlMaxById.get(remaining.id()),
          "%s of lease of %d s",
          remaining,
          lease.ttl);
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

  /** A client is about to revoke lease {@code id}. */
  public void unwanted(long id) {
    unwanted.add(id);
  }

  /**
   * A client whose request began at {@code asked}, by the fastest clock, was promised {@code ttl}
   * seconds. Later leaders were elected after the request began.
   */
  public void promised(long id, double asked, long ttl) {
    double until = asked + ttl * (double) VirtualTime.SECONDS;
    Lease lease = leases.get(id);
    if (lease != null) {
      invariants.check(ttl == lease.ttl, "lease %d of %d s renewed for %d s", id, lease.ttl, ttl);
      lease.heldUntil = Math.max(lease.heldUntil, until);
      return;
    }
    Double end = expired.get(id);
    invariants.check(
        unwanted.contains(id) || end != null, "keep-alive of lease %d, which never existed", id);
    invariants.check(
        end == null || end >= until, "lease %d was renewed, but it had expired too early", id);
  }

  /** A client was told that lease {@code id}, granted earlier, does not exist. */
  public void denied(long id) {
    invariants.check(!leases.containsKey(id), "lease %d reported as expired, but it exists", id);
  }

  /**
   * A new leader starts the timer of {@code lease} with {@code leftSeconds}: at least its
   * replicated remaining TTL, and at most an election timeout more.
   */
  public void counts(ReplicatedLease lease, long leftSeconds, long electionNanos) {
    long knownSeconds = lease.remainingTtl() > 0 ? lease.remainingTtl() : lease.ttl();
    long most = knownSeconds + (electionNanos + VirtualTime.SECONDS - 1) / VirtualTime.SECONDS;
    invariants.check(
        leftSeconds >= knownSeconds && leftSeconds <= most,
        "a new leader starts lease %d with %d s, but %d s are left",
        lease.id(),
        leftSeconds,
        knownSeconds);
  }

  // --- without faults --------------------------------------------------------------------------

  /**
   * One member has led without faults since {@code steady}: leases without keep-alives must expire
   * in time, after one refused revocation at most, and remaining TTLs must be checkpointed.
   */
  public void steady(long steady, long electionNanos, LeaseLimits limits) {
    long ends = electionNanos + limits.revokeRetryNanos() + MARGIN;
    long checkpointNanos = limits.checkpointIntervalNanos();
    leases.forEach(
        (id, lease) -> {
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
                  || (lease.remaining > 0
                      && lease.remaining * VirtualTime.SECONDS <= checkpointNanos),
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
