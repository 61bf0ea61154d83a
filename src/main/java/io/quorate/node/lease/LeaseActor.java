package io.quorate.node.lease;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.core.lease.LeaseCheckpoint;
import io.quorate.core.lease.LeaseLimits;
import io.quorate.core.lease.LeaseManager;
import io.quorate.core.lease.LeaseTime;
import io.quorate.core.lease.Lessor;
import io.quorate.core.lease.RenewReply;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.core.statemachine.ReplicatedLease;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.request.EtcdExceptions;
import io.quorate.node.request.LeaseRevocations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * The actor around the {@link LeaseManager} of one store. On the leader it renews and expires
 * leases; on other members it forwards requests to the leader.
 *
 * <p>It hears of granted, revoked and checkpointed leases before the proposer gets its response.
 * {@link Promoted} comes when this member leads and has applied the first entry of its own term.
 */
public final class LeaseActor extends AbstractBehavior<LeaseActor.Command> {
  private static final Duration TICK = Duration.ofMillis(100);

  /** The messages of the actor. */
  public sealed interface Command {}

  /** A lease was granted. */
  public record Granted(long id, long ttlSeconds) implements Command {}

  /** A lease was revoked. */
  public record Revoked(long id) implements Command {}

  /** The remaining TTL of a lease was checkpointed; 0 stands for the full TTL. */
  public record Checkpointed(long id, long remainingSeconds) implements Command {}

  /** The store was opened or replaced by a snapshot; these are all its leases. */
  public record Replaced(List<ReplicatedLease> leases) implements Command {}

  /**
   * This member leads {@code term}. Each lease is extended by {@code extendNanos}, the time of an
   * election.
   */
  public record Promoted(long term, long extendNanos) implements Command {}

  /** This member no longer leads. */
  public record Demoted() implements Command {}

  /**
   * Renews a lease.
   *
   * @param forward whether to forward the request if this member does not lead; otherwise it fails
   *     with {@link EtcdError#NOT_LEADER}. So two members never forward a request to each other for
   *     ever
   */
  public record Renew(long id, boolean forward, RenewReply reply) implements Command {}

  /** Asks for the TTL of a lease; {@code forward} as in {@link Renew}. */
  public record TimeToLive(
      long id, boolean keys, boolean forward, CompletableFuture<LeaseTimeToLive> reply)
      implements Command {}

  /** Asks for the ids of all leases. */
  public record ListIds(CompletableFuture<List<Long>> reply) implements Command {}

  private enum Tick implements Command {
    TICK
  }

  /** Continues after an asynchronous step. */
  private record Continuation(Runnable next) implements Command {}

  private record TimeToLiveSettled(TimeToLive ask, @Nullable Throwable failure)
      implements Command {}

  private final LeasePort port;
  private final LeaseRevocations revocations;
  private final LongSupplier nanos;
  private final LeaseManager manager;
  private final Lessor lessor;

  private LeaseActor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      LeaseLimits limits,
      LeasePort port,
      LeaseRevocations revocations,
      LongSupplier nanos) {
    super(context);
    this.port = port;
    this.revocations = revocations;
    this.nanos = nanos;
    this.manager = new LeaseManager(limits, new Port(), nanos);
    this.lessor = manager.lessor();
    timers.startTimerWithFixedDelay(Tick.TICK, TICK);
  }

  /**
   * The behavior of an actor without leases.
   *
   * @param nanos a monotonic clock that began near zero, in nanoseconds
   */
  public static Behavior<Command> create(
      LeaseLimits limits, LeasePort port, LeaseRevocations revocations, LongSupplier nanos) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new LeaseActor(context, timers, limits, port, revocations, nanos)));
  }

  /** Sends {@link Renew}; completes with the TTL in seconds, or 0 if there is no such lease. */
  public static CompletionStage<Long> renew(ActorRef<Command> actor, long id, boolean forward) {
    CompletableFuture<Long> ttl = new CompletableFuture<>();
    RenewReply reply =
        new RenewReply() {
          @Override
          public void renewed(long ttlSeconds) {
            ttl.complete(ttlSeconds);
          }

          @Override
          public void failed(EtcdException error) {
            ttl.completeExceptionally(error);
          }
        };
    actor.tell(new Renew(id, forward, reply));
    return ttl;
  }

  /** Sends {@link TimeToLive}. */
  public static CompletionStage<LeaseTimeToLive> timeToLive(
      ActorRef<Command> actor, long id, boolean keys, boolean forward) {
    CompletableFuture<LeaseTimeToLive> ttl = new CompletableFuture<>();
    actor.tell(new TimeToLive(id, keys, forward, ttl));
    return ttl;
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Renew.class, this::onRenew)
        .onMessage(Tick.class, this::onTick)
        .onMessage(Granted.class, this::onGranted)
        .onMessage(Revoked.class, this::onRevoked)
        .onMessage(Checkpointed.class, this::onCheckpointed)
        .onMessage(Replaced.class, this::onReplaced)
        .onMessage(Promoted.class, this::onPromoted)
        .onMessage(Demoted.class, this::onDemoted)
        .onMessage(TimeToLive.class, this::onTimeToLive)
        .onMessage(ListIds.class, this::onListIds)
        .onMessage(Continuation.class, this::onThen)
        .onMessage(TimeToLiveSettled.class, this::onTimeToLiveSettled)
        .build();
  }

  private Behavior<Command> onGranted(Granted granted) {
    manager.granted(granted.id(), granted.ttlSeconds(), 0);
    return this;
  }

  private Behavior<Command> onRevoked(Revoked revoked) {
    revocations.revoked(revoked.id());
    manager.revoked(revoked.id());
    return this;
  }

  private Behavior<Command> onCheckpointed(Checkpointed checkpointed) {
    manager.checkpointed(new LeaseCheckpoint(checkpointed.id(), checkpointed.remainingSeconds()));
    return this;
  }

  private Behavior<Command> onReplaced(Replaced replaced) {
    manager.clear();
    for (ReplicatedLease lease : replaced.leases()) {
      manager.granted(lease.id(), lease.ttl(), lease.remainingTtl());
    }
    return this;
  }

  private Behavior<Command> onPromoted(Promoted promoted) {
    revocations.promoted(promoted.term());
    manager.promote(promoted.term(), promoted.extendNanos());
    return this;
  }

  private Behavior<Command> onDemoted(Demoted demoted) {
    manager.demote();
    return this;
  }

  private Behavior<Command> onRenew(Renew renew) {
    manager.renew(renew.id(), renew.forward(), renew.reply());
    return this;
  }

  private Behavior<Command> onTick(Tick tick) {
    manager.tick();
    port.counted(lessor.size());
    // The changes of these entries may still be in the mailbox.
    long applied = port.appliedIndex();
    getContext().getSelf().tell(new Continuation(() -> revocations.applied(applied)));
    return this;
  }

  private Behavior<Command> onThen(Continuation then) {
    then.next().run();
    return this;
  }

  private Behavior<Command> onTimeToLive(TimeToLive ask) {
    if (lessor.isPrimary()) {
      getContext()
          .pipeToSelf(port.awaitApplied(), (done, failure) -> new TimeToLiveSettled(ask, failure));
    } else if (ask.forward()) {
      answer(ask, port.timeToLiveAtLeader(ask.id(), ask.keys()));
    } else {
      ask.reply().completeExceptionally(EtcdError.NOT_LEADER.exception());
    }
    return this;
  }

  private Behavior<Command> onTimeToLiveSettled(TimeToLiveSettled settled) {
    TimeToLive ask = settled.ask();
    if (settled.failure() != null) {
      ask.reply().completeExceptionally(EtcdExceptions.of(settled.failure()));
    } else if (!lessor.isPrimary()) {
      ask.reply().completeExceptionally(EtcdError.LEADER_CHANGED.exception());
    } else {
      LeaseTime time = lessor.timeToLive(ask.id(), nanos.getAsLong());
      if (time == null) {
        ask.reply().complete(LeaseTimeToLive.notFound(ask.id()));
      } else {
        CompletionStage<List<Bytes>> keys =
            ask.keys() ? port.keys().list(ask.id()) : CompletableFuture.completedStage(List.of());
        answer(
            ask,
            keys.thenApply(list ->
                new LeaseTimeToLive(
                    ask.id(), time.grantedSeconds(), time.remainingSeconds(), list)));
      }
    }
    return this;
  }

  private static void answer(TimeToLive ask, CompletionStage<LeaseTimeToLive> stage) {
    stage.whenComplete((view, failure) -> {
      if (failure == null) {
        ask.reply().complete(view);
      } else {
        ask.reply().completeExceptionally(EtcdExceptions.of(failure));
      }
    });
  }

  private Behavior<Command> onListIds(ListIds list) {
    List<Long> ids = new ArrayList<>(lessor.size());
    for (long id : lessor.ids()) {
      ids.add(id);
    }
    list.reply().complete(ids);
    return this;
  }

  /** Gives the {@link LeaseManager} its member; results come back as messages. */
  private final class Port implements LeaseManager.Port {
    @Override
    public boolean leadsAlone() {
      return port.leadsAlone();
    }

    @Override
    public boolean mayBeRevoked(long id) {
      return revocations.isLogged(id);
    }

    @Override
    public void confirmLeadership(Consumer<Boolean> then) {
      getContext()
          .pipeToSelf(
              port.confirmLeadership(),
              (leads, failure) -> new Continuation(() -> then.accept(failure == null && leads)));
    }

    @Override
    public void awaitApplied(Consumer<@Nullable EtcdException> then) {
      later(port.awaitApplied(), then);
    }

    @Override
    public void proposeClearCheckpoint(long id, Consumer<@Nullable EtcdException> then) {
      later(port.commit(checkpoint(List.of(new LeaseCheckpoint(id, 0)))), then);
    }

    private void later(CompletionStage<?> stage, Consumer<@Nullable EtcdException> then) {
      getContext()
          .pipeToSelf(
              stage,
              (done, failure) ->
                  new Continuation(
                      () -> then.accept(failure == null ? null : EtcdExceptions.of(failure))));
    }

    @Override
    public void proposeCheckpoints(List<LeaseCheckpoint> remaining, long term) {
      ignoreResult(
          port.proposeAsLeader(checkpoint(remaining), term), "replicate the time of leases");
    }

    @Override
    public void renewed() {
      port.renewed();
    }

    @Override
    public void proposeRevoke(long id, long term) {
      port.expired();
      revocations.expired(id);
      ignoreResult(
          port.proposeAsLeader(new StateMachineCommand.LeaseRevoke(id), term),
          "revoke an expired lease");
    }

    @Override
    public void renewAtLeader(long id, RenewReply reply) {
      port.renewAtLeader(id)
          .whenComplete((ttl, failure) -> {
            if (failure == null) {
              reply.renewed(ttl);
            } else {
              reply.failed(EtcdExceptions.of(failure));
            }
          });
    }

    /** Logs a failure: the manager proposes the same again later. */
    private void ignoreResult(CompletionStage<CommandResponse> proposal, String what) {
      var log = getContext().getSystem().log();
      proposal.whenComplete((answer, failure) -> {
        if (failure != null) {
          log.debug("failed to {}: {}", what, EtcdExceptions.of(failure).text());
        }
      });
    }

    private static StateMachineCommand checkpoint(List<LeaseCheckpoint> checkpoints) {
      List<StateMachineCommand.LeaseCheckpoints.RemainingTtl> all = new ArrayList<>();
      for (LeaseCheckpoint checkpoint : checkpoints) {
        all.add(
            new StateMachineCommand.LeaseCheckpoints.RemainingTtl(
                checkpoint.id(), checkpoint.remainingSeconds()));
      }
      return new StateMachineCommand.LeaseCheckpoints(all);
    }
  }
}
