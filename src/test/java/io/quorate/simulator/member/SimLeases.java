package io.quorate.simulator.member;

import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Membership;
import io.quorate.core.lease.LeaseCheckpoint;
import io.quorate.core.lease.LeaseManager;
import io.quorate.core.lease.LeaseTime;
import io.quorate.core.lease.LessorPromotion;
import io.quorate.core.lease.RenewReply;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.statemachine.ReplicatedLease;
import io.quorate.core.statemachine.StateChange;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.VirtualTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The lease timers of one process, as {@code LeaseActor} runs them: its messages arrive in order
 * but late, and so do the responses of the rest of the member. Meanwhile the member may have lost
 * its leadership, or won it again.
 */
public final class SimLeases implements LeaseManager.Port, LessorPromotion.Listener {
  // For proposals that the leader of any term may accept, as in RaftInbox.
  private static final long ANY_TERM = 0;
  private static final long TICK = 100 * VirtualTime.MILLIS;
  private static final long REQUEST_MAX = 1_500 * VirtualTime.MILLIS;
  private static final long RETRY = 200 * VirtualTime.MILLIS;

  private final SimNode node;
  private final SimNode.World world;
  private final SimProcess process;
  private final LeaseManager manager;
  private final LessorPromotion leadership = new LessorPromotion(this);
  // The replicated state of each lease, as far as the manager knows it.
  private final Map<Long, ReplicatedLease> known = new TreeMap<>();
  private long lastDue;
  private long lastProposed;

  SimLeases(SimNode node, SimNode.World world) {
    this.node = node;
    this.world = world;
    this.process = node.process();
    this.manager = new LeaseManager(world.swarm().leaseLimits(), this, process::nanos);
    process.later(TICK, this::tick);
  }

  private void tick() {
    manager.tick();
    process.later(TICK, this::tick);
  }

  private long delay() {
    return world.random().nextInt(world.swarm().mailboxMicros()) * VirtualTime.MICROS;
  }

  /** Runs {@code what} after a random delay, in order. */
  private void tell(Runnable what) {
    lastDue = Math.max(lastDue, world.time().now() + delay());
    process.later(lastDue - world.time().now(), what);
  }

  /** Proposes after a random delay, in order. */
  private void propose(Runnable proposal) {
    lastProposed = Math.max(lastProposed, world.time().now() + delay());
    process.later(lastProposed - world.time().now(), proposal);
  }

  // --- messages -------------------------------------------------------------------------

  /** A snapshot replaced the state machine, which has these leases. */
  void replaced(List<ReplicatedLease> leases) {
    tell(
        () -> {
          manager.clear();
          known.clear();
          leases.forEach(this::grant);
        });
  }

  private void grant(ReplicatedLease lease) {
    manager.granted(lease.id(), lease.ttl(), lease.remainingTtl());
    known.put(lease.id(), lease);
  }

  /** An entry has changed the state; only leases matter here. */
  void changed(StateChange change) {
    if (change instanceof StateChange.LeaseGranted granted) {
      tell(() -> grant(new ReplicatedLease(granted.id(), granted.ttl(), 0)));
    } else if (change instanceof StateChange.LeaseRevoked revoked) {
      tell(() -> revoke(revoked.id()));
    } else if (change instanceof StateChange.LeaseCheckpointed checkpointed) {
      tell(() -> checkpoint(checkpointed.id(), checkpointed.remainingTtl()));
    }
  }

  private void revoke(long id) {
    manager.revoked(id);
    known.remove(id);
  }

  private void checkpoint(long id, long seconds) {
    manager.checkpointed(new LeaseCheckpoint(id, seconds));
    known.computeIfPresent(id, (lease, before) -> new ReplicatedLease(id, before.ttl(), seconds));
  }

  /** Whether this member lets leases expire. */
  public boolean isCounting() {
    return manager.lessor().isPrimary();
  }

  /** Updates the leadership after each step of the member. */
  void follow(long termBegin, long applied) {
    leadership.update(isLeader(), node.core().term(), termBegin, applied);
  }

  @Override
  public void promoted(long term) {
    long election = world.swarm().electionNanos();
    tell(
        () -> {
          manager.promote(term, election);
          known.forEach(
              (id, lease) -> {
                LeaseTime time = manager.lessor().timeToLive(id, process.nanos());
                world.invariants().check(time != null, "%d lost lease %d", node.id, id);
                if (time != null) {
                  world.invariants().leases().counts(lease, time.remainingSeconds(), election);
                }
              });
        });
  }

  @Override
  public void demoted() {
    tell(manager::demote);
  }

  /** Handles the keep-alive of a client, or of another member for its client. */
  public void renew(long id, boolean forward, RenewReply reply) {
    process.run(() -> tell(() -> manager.renew(id, forward, reply)));
  }

  // --- requests ----------------------------------------------------------------------------

  private boolean isLeader() {
    return node.core().roleKind() == RoleKind.LEADER;
  }

  @Override
  public boolean leadsAlone() {
    return isLeader() && node.core().membership().equals(Membership.of(Set.of(node.id)));
  }

  @Override
  public void confirmLeadership(Consumer<Boolean> then) {
    Once<Boolean> once = new Once<>(then, false);
    process.later(delay(), () -> node.linearize(() -> once.done(isLeader())));
  }

  @Override
  public void awaitApplied(Consumer<@Nullable EtcdException> then) {
    Once<@Nullable EtcdException> once = new Once<>(then, EtcdError.TIMEOUT.exception());
    process.later(delay(), () -> node.linearize(() -> once.done(null)));
  }

  @Override
  public void proposeClearCheckpoint(long id, Consumer<@Nullable EtcdException> then) {
    Once<@Nullable EtcdException> once = new Once<>(then, EtcdError.TIMEOUT.exception());
    StateMachineCommand clear =
        new StateMachineCommand.LeaseCheckpoints(
            List.of(new StateMachineCommand.LeaseCheckpoints.RemainingTtl(id, 0)));
    propose(
        () ->
            node.propose(
                clear,
                (proposal, answer) -> {
                  if (answer != null) {
                    once.done(null);
                  }
                }));
  }

  @Override
  public void proposeCheckpoints(List<LeaseCheckpoint> remaining, long term) {
    List<StateMachineCommand.LeaseCheckpoints.RemainingTtl> all =
        remaining.stream()
            .map(
                c ->
                    new StateMachineCommand.LeaseCheckpoints.RemainingTtl(
                        c.id(), c.remainingSeconds()))
            .toList();
    world.stats().count(SimFault.LEASE_CHECKPOINT);
    proposeAsLeader(new StateMachineCommand.LeaseCheckpoints(all), term);
  }

  @Override
  public void proposeRevoke(long id, long term) {
    proposeAsLeader(new StateMachineCommand.LeaseRevoke(id), term);
  }

  private void proposeAsLeader(StateMachineCommand command, long term) {
    propose(
        () -> {
          if (term == ANY_TERM || (isLeader() && node.core().term() == term)) {
            node.propose(command, (proposal, answer) -> {});
          }
        });
  }

  @Override
  public void renewAtLeader(long id, RenewReply reply) {
    Attempt attempt = new Attempt(id, reply, world.time().now() + REQUEST_MAX);
    process.later(delay(), attempt::ask);
  }

  /** A request that completes once, with {@code late} after a timeout. */
  private final class Once<T> {
    private final Consumer<T> then;
    private boolean done;

    Once(Consumer<T> then, T late) {
      this.then = then;
      process.later(REQUEST_MAX, () -> done(late));
    }

    void done(T result) {
      if (!done) {
        done = true;
        tell(() -> then.accept(result));
      }
    }
  }

  /** Sends the keep-alive to the leader until it responds. */
  private final class Attempt implements RenewReply {
    private final long id;
    private final RenewReply reply;
    private final long deadline;
    private boolean done;

    Attempt(long id, RenewReply reply, long deadline) {
      this.id = id;
      this.reply = reply;
      this.deadline = deadline;
    }

    void ask() {
      if (done) {
        return;
      }
      if (world.time().now() >= deadline) {
        done = true;
        reply.failed(EtcdError.TIMEOUT.exception());
        return;
      }
      node.askMember(
          node.core().leader(),
          other -> other.leases().renew(id, false, new ReplyPath(other.id, this)));
      process.later(RETRY, this::ask);
    }

    @Override
    public void renewed(long ttlSeconds) {
      if (!done) {
        done = true;
        world.stats().count(SimFault.FORWARDED_RENEWAL);
        reply.renewed(ttlSeconds);
      }
    }

    @Override
    public void failed(EtcdException error) {
      // The next attempt follows, perhaps with another leader.
    }
  }

  /** Sends the response of member {@code from} back over the network. */
  private final class ReplyPath implements RenewReply {
    private final long from;
    private final RenewReply reply;

    ReplyPath(long from, RenewReply reply) {
      this.from = from;
      this.reply = reply;
    }

    @Override
    public void renewed(long ttlSeconds) {
      world.network().carry(from, node.id, () -> process.run(() -> reply.renewed(ttlSeconds)));
    }

    @Override
    public void failed(EtcdException error) {
      world.network().carry(from, node.id, () -> process.run(() -> reply.failed(error)));
    }
  }
}
