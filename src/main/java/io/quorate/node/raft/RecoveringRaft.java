package io.quorate.node.raft;

import io.quorate.core.raft.RaftCore;
import io.quorate.platform.log.FieldLogger;
import io.quorate.storage.journal.LogContent;
import io.quorate.storage.journal.RaftRecovery;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;

/**
 * The {@link RaftActor} until its log is ready. The recovered log may have to be reset first, so
 * that it fits the store. A member that continues its cluster alone then adds an entry. Each of
 * these writes must be durable before the next step.
 *
 * <p>Meanwhile Raft messages are dropped, as if the member were still down, and requests wait in
 * their inbox.
 */
final class RecoveringRaft {
  private static final Logger LOG = FieldLogger.of(RecoveringRaft.class);

  private final ActorContext<RaftCommand> context;
  private final RaftActor actor;
  private final RaftRecovery.StoreState store;

  RecoveringRaft(ActorContext<RaftCommand> context, RaftActor actor) {
    this.context = context;
    this.actor = actor;
    this.store = actor.settings.store();
  }

  Behavior<RaftCommand> start() {
    return await(JournalActor.Recovered.class, this::fitToStore);
  }

  private Behavior<RaftCommand> fitToStore(JournalActor.Recovered recovered) {
    actor.retention.recovered(recovered.bytesAfter(), store.meta().index());
    LogContent log = recovered.log();
    LogContent reset;
    try {
      reset = RaftRecovery.resetIfNeeded(log, store);
    } catch (IllegalStateException mismatch) {
      return actor.fail(mismatch);
    }
    if (reset == null) {
      return forceIfRequested(log);
    }
    actor.logWriter.reset(reset.hardState(), store.meta());
    return await(JournalActor.Persisted.class, durable -> forceIfRequested(reset));
  }

  private Behavior<RaftCommand> forceIfRequested(LogContent log) {
    if (actor.settings.forced().isEmpty()) {
      return new RunningRaft(context, actor, newCore(log)).start();
    }
    LogContent alone;
    try {
      alone = RaftRecovery.forceNewCluster(log, store, actor.settings.forced().get());
    } catch (IllegalStateException damaged) {
      return actor.fail(damaged);
    }
    LOG.atWarn()
        .addKeyValue("commit-index", alone.lastIndex())
        .log("forcing a new cluster with this member alone");
    actor.logWriter.appendLast(alone);
    return await(
        JournalActor.Persisted.class,
        durable -> {
          RaftCore raft = newCore(alone);
          raft.isolateUntilApplied(alone.lastIndex());
          return new RunningRaft(context, actor, raft).start();
        });
  }

  private RaftCore newCore(LogContent log) {
    RaftActor.Settings settings = actor.settings;
    return RaftRecovery.newCore(
        settings.config(),
        log,
        store,
        actor.source,
        settings.limits().logTailBytes(),
        actor.random);
  }

  /** Waits for the journal's next notice, which is an {@code expected} one or a failure. */
  private <N extends JournalActor.Notice> Behavior<RaftCommand> await(
      Class<N> expected, Function<N, Behavior<RaftCommand>> next) {
    return Behaviors.receive(RaftCommand.class)
        .onMessage(
            RaftCommand.FromJournal.class,
            message ->
                message.notice() instanceof JournalActor.Failed failed
                    ? actor.fail(failed.cause())
                    : next.apply(expected.cast(message.notice())))
        .onAnyMessage(this::onOther)
        .onSignal(PostStop.class, stop -> actor.onStop())
        .build();
  }

  /** Notes what the running actor needs to know, and drops the rest. */
  private Behavior<RaftCommand> onOther(RaftCommand command) {
    if (command instanceof RaftCommand.Ask<?> ask) {
      ask.answerUnknown();
    } else if (command instanceof RaftCommand.LinkUp up) {
      actor.earlyElection.linkUp(up.member());
    } else if (command instanceof RaftCommand.SnapshotArrived arrived) {
      actor.snapshots.arrived(arrived.message().meta().index(), arrived.content());
    }
    return Behaviors.same();
  }
}
