package io.quorate.node.raft;

import io.quorate.base.SeededRandom;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftCore;
import io.quorate.node.apply.ApplyActor;
import io.quorate.node.config.NodeLimits;
import io.quorate.node.request.LeaseRevocations;
import io.quorate.node.request.PendingProposals;
import io.quorate.node.request.PendingReads;
import io.quorate.node.request.ProposalObserver;
import io.quorate.node.request.RaftInbox;
import io.quorate.node.threads.Dispatchers;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.time.Clock;
import io.quorate.storage.journal.AsyncLogSource;
import io.quorate.storage.journal.JournalRegistry;
import io.quorate.storage.journal.RaftRecovery;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The actor around {@link RaftCore}. It begins as {@link RecoveringRaft}, which has no core yet,
 * and becomes {@link RunningRaft}. An instance holds the parts that both behaviors use.
 *
 * <p>The actor neither writes the log nor applies entries itself, so that neither delays a
 * heartbeat: another thread of the pool can run this actor meanwhile.
 */
public final class RaftActor {
  /**
   * How the actor begins.
   *
   * @param config the settings of the core
   * @param tick the duration of a tick
   * @param store the state of the store at the start
   * @param initialElectionTickAdvance whether a member that reaches a quorum without a leader
   *     campaigns before its election time-out. It does so anyway when the leader's process ends
   * @param limits the bounds of the log
   * @param leaderPriority see {@link io.quorate.core.raft.LeaderPriority}
   * @param readReplica whether this member serves reads while it is a learner
   * @param seed the seed of random election time-outs
   * @param forced makes this member the sole one at the start, if its cluster is lost
   */
  public record Settings(
      RaftConfig config,
      Duration tick,
      RaftRecovery.StoreState store,
      boolean initialElectionTickAdvance,
      NodeLimits limits,
      long leaderPriority,
      boolean readReplica,
      long seed,
      Optional<ConfChange> forced) {}

  /**
   * What the actor works with.
   *
   * @param inbox the requests of this member
   * @param proposals the pending proposals
   * @param reads the pending reads
   * @param revocations hears of the entries that this member appends as leader
   * @param observer follows the proposals
   * @param apply applies committed entries
   * @param transport sends messages to other members
   * @param owner hears of status and failures
   * @param storeBytes the size in use of the last checkpoint
   * @param tail counts the heap of the entries at the end of the log
   */
  public record Dependencies(
      RaftInbox inbox,
      PendingProposals proposals,
      PendingReads reads,
      LeaseRevocations revocations,
      ProposalObserver observer,
      ActorRef<ApplyActor.Command> apply,
      RaftTransport transport,
      RaftOwner owner,
      DiskSpace diskSpace,
      LongSupplier storeBytes,
      HeapClaim tail,
      Clock clock) {}

  final Settings settings;
  final Dependencies dependencies;
  final TimerScheduler<RaftCommand> timers;
  final SeededRandom random;
  final EarlyElection earlyElection;
  final LogRetention retention;
  final SnapshotInstall snapshots;
  final StallDetector stalls;
  final LogWriter logWriter;
  final AsyncLogSource source;

  private RaftActor(
      ActorContext<RaftCommand> context,
      TimerScheduler<RaftCommand> timers,
      Settings settings,
      Dependencies dependencies) {
    this.settings = settings;

    this.dependencies = dependencies;
    this.timers = timers;
    this.random = new SeededRandom(settings.seed());
    this.earlyElection =
        new EarlyElection(settings.tick(), settings.initialElectionTickAdvance(), random);
    this.retention =
        new LogRetention(
            settings.limits().retainedLogBytes(),
            dependencies.storeBytes(),
            () -> dependencies.diskSpace().tightest().spareBytes());
    Executor pool = context.getSystem().dispatchers().lookup(Dispatchers.readers());
    this.snapshots = new SnapshotInstall(dependencies.apply(), pool);
    Duration timeout = settings.tick().multipliedBy(settings.config().electionTicks());
    this.stalls =
        new StallDetector(
            settings.tick().toNanos(), timeout.toNanos(), dependencies.clock().nanoTime());
    this.logWriter = new LogWriter(context, settings, retention, dependencies);
    ActorRef<RaftCommand> self = context.getSelf();
    this.source =
        new AsyncLogSource(
            JournalRegistry.get(Adapter.toClassic(context.getSystem()))::reader,
            context.getSystem().dispatchers().lookup(Dispatchers.shortReaders()),
            () -> self.tell(RaftCommand.Signal.ENTRIES_FETCHED),
            dependencies.owner()::onFailure);
    timers.startTimerWithFixedDelay(RaftCommand.Signal.TICK, settings.tick());
    dependencies.inbox().connect(() -> self.tell(RaftCommand.Signal.DRAIN));
  }

  /** The behavior of an actor that recovers its log first. */
  public static Behavior<RaftCommand> create(Settings settings, Dependencies dependencies) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers ->
            new RecoveringRaft(context, new RaftActor(context, timers, settings, dependencies))
                .start()));
  }

  /** Reports that the member cannot continue, and stops the actor. */
  Behavior<RaftCommand> fail(Throwable cause) {
    dependencies.owner().onFailure(cause);
    return Behaviors.stopped();
  }

  /** Fails the requests that wait, and deletes the received snapshots. */
  Behavior<RaftCommand> onStop() {
    dependencies.proposals().stop();
    dependencies.reads().stop();
    snapshots.dropUpTo(Long.MAX_VALUE);
    return Behaviors.same();
  }
}
