package io.quorate.client;

import io.quorate.client.flow.LatestValue;
import io.quorate.client.wire.ClientFuture;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/**
 * A lease that the client keeps alive. It is renewed after a third of its time to live, until it is
 * revoked, abandoned or lost. Keys that are written with its {@link #id()} are deleted with it.
 *
 * <p>Call {@link #isHeld()} before you rely on the lease. It checks the local clock, so it is
 * correct even in a process that was suspended and has not received {@link LeaseState.Lost} yet.
 *
 * <p>{@link Leases#keep} can return further handles of one lease. All handles of a client are
 * renewed together and lost together, also if one of them revokes or abandons the lease.
 */
public final class Lease {
  private final long id;
  private final LeaseRenewer renewer;
  private final ClientFuture<LeaseState.Lost> lost = new ClientFuture<>();
  private volatile LeaseState state;
  private long changes;
  private final LatestValue<LeaseState> states;
  private volatile long lostAtNanos;

  Lease(long id, Duration ttl, long lostAtNanos, LeaseRenewer renewer) {
    this.id = id;
    this.renewer = renewer;
    this.lostAtNanos = lostAtNanos;
    this.state = new LeaseState.Held(ttl);
    this.states = new LatestValue<>(this, () -> changes, () -> state);
  }

  /** The lease ID, with which keys are attached. */
  public long id() {
    return id;
  }

  /** Whether the lease certainly exists: no member can have let it expire yet. Never blocks. */
  public boolean isHeld() {
    return isHeldAt(renewer.nanoTime());
  }

  boolean isHeldAt(long nanos) {
    return state instanceof LeaseState.Held && nanos - lostAtNanos < 0;
  }

  /** Completes when the lease is lost, even if an I/O thread is blocked. Never fails. */
  public CompletionStage<LeaseState.Lost> lost() {
    return lost.copy();
  }

  /**
   * Publishes the current state, each renewal, and finally the loss of the lease. A slow subscriber
   * gets only the latest state.
   */
  public Flow.Publisher<LeaseState> states() {
    return states;
  }

  /**
   * Revokes the lease and deletes its keys. The lease is considered lost immediately.
   *
   * @return completes when a member has revoked the lease, or reports that it does not exist
   */
  public CompletionStage<Void> revoke() {
    return renewer.revoke(this);
  }

  /** Stops the keep-alives, so that the lease expires. It is considered lost immediately. */
  public void abandon() {
    renewer.abandon(this);
  }

  void renewed(Duration ttl, long until) {
    lostAtNanos = until;
    if (change(new LeaseState.Held(ttl))) {
      states.changed();
    }
  }

  void lose(LeaseState.Lost how) {
    if (change(how)) {
      states.end(null);
      lost.complete(how);
    }
  }

  /** A lost lease never changes its state again. */
  private synchronized boolean change(LeaseState next) {
    if (state instanceof LeaseState.Lost) {
      return false;
    }
    state = next;
    changes++;
    return true;
  }
}
