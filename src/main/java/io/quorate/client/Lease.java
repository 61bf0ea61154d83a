package io.quorate.client;

import io.quorate.client.flow.BufferedSubscription;
import io.quorate.client.wire.ClientFuture;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.atomic.AtomicLong;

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
  private volatile NumberedState state;
  private final Set<StateSubscription> subscriptions = ConcurrentHashMap.newKeySet();
  private volatile long lostAtNanos;

  /** A state with its number, counted from 1. */
  private record NumberedState(long number, LeaseState state) {}

  Lease(long id, Duration ttl, long lostAtNanos, LeaseRenewer renewer) {
    this.id = id;
    this.renewer = renewer;
    this.lostAtNanos = lostAtNanos;
    this.state = new NumberedState(1, new LeaseState.Held(ttl));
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
    return state.state() instanceof LeaseState.Held && nanos - lostAtNanos < 0;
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
    return subscriber -> {
      StateSubscription states = new StateSubscription(subscriber);
      subscriptions.add(states);
      states.signalSubscribe();
    };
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
    change(new LeaseState.Held(ttl));
  }

  void lose(LeaseState.Lost how) {
    if (change(how)) {
      lost.complete(how);
    }
  }

  private boolean change(LeaseState next) {
    if (!isChanged(next)) {
      return false;
    }
    subscriptions.forEach(StateSubscription::emitLatest);
    return true;
  }

  /** A lost lease never changes its state again. */
  private synchronized boolean isChanged(LeaseState next) {
    if (state.state() instanceof LeaseState.Lost) {
      return false;
    }
    state = new NumberedState(state.number() + 1, next);
    return true;
  }

  /**
   * One subscription to the states. It remembers the last state that it emitted, so that only the
   * latest one waits.
   */
  private final class StateSubscription extends BufferedSubscription<LeaseState> {
    private final AtomicLong lastNumber = new AtomicLong();

    StateSubscription(Subscriber<? super LeaseState> subscriber) {
      super(subscriber);
    }

    @Override
    protected void onDemand() {
      emitLatest();
    }

    private void emitLatest() {
      NumberedState now = state;
      long before = lastNumber.get();
      if (now.number() > before && hasDemand() && lastNumber.compareAndSet(before, now.number())) {
        offer(now.state());
        if (now.state() instanceof LeaseState.Lost) {
          complete();
        }
      }
    }

    @Override
    protected void onTerminated() {
      subscriptions.remove(this);
    }
  }
}
