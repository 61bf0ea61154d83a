package io.quorate.node.raft;

import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.Message;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.ReadState;
import io.quorate.core.raft.Ready;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.raft.SnapshotMeta;
import io.quorate.node.apply.ApplyActor;
import io.quorate.node.request.PendingProposals;
import io.quorate.node.request.PendingReads;
import io.quorate.node.request.ProposalObserver;
import io.quorate.node.request.RaftInbox;
import io.quorate.node.threads.Dispatchers;
import io.quorate.storage.journal.AsyncLogSource;
import io.quorate.storage.journal.JournalRegistry;
import io.quorate.storage.journal.LogContent;
import io.quorate.storage.journal.RaftRecovery;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor around {@link RaftCore}: it translates messages into calls of the core, and executes
 * the result. It neither writes the log nor applies entries itself, so that neither delays a
 * heartbeat: another thread of the pool can run this actor meanwhile.
 */
public final class RaftActor extends AbstractBehavior<RaftCommand> {
  /**
   * How the actor begins.
   *
   * @param config the settings of the core
   * @param tick the duration of a tick
   * @param store the state of the store at the start
   * @param initialElectionTickAdvance whether a member that reaches a quorum without a leader
   *     campaigns before its election time-out. It does so anyway when the leader's process ends
   * @param tailBytesMax the bound of the log in memory, in bytes of entries
   * @param seed the seed of random election time-outs
   * @param forced makes this member the sole one at the start, if its cluster is lost
   */
  public record Settings(
      RaftConfig config,
      Duration tick,
      RaftRecovery.StoreState store,
      boolean initialElectionTickAdvance,
      long tailBytesMax,
      long seed,
      Optional<ConfChange> forced) {}

  /**
   * What the actor works with.
   *
   * @param inbox the requests of this member
   * @param proposals the pending proposals
   * @param reads the pending reads
   * @param observer follows the proposals
   * @param apply applies committed entries
   * @param transport sends messages to other members
   * @param owner hears of status and failures
   */
  public record Dependencies(
      RaftInbox inbox,
      PendingProposals proposals,
      PendingReads reads,
      ProposalObserver observer,
      ActorRef<ApplyActor.Command> apply,
      RaftTransport transport,
      RaftOwner owner) {}

  private static final Logger LOG = LoggerFactory.getLogger(RaftActor.class);

  private final Settings settings;
  private final Dependencies dependencies;
  private final LogWriter logWriter;
  private final AsyncLogSource source;
  private final TimerScheduler<RaftCommand> timers;
  private final SeededRandom random;
  private final StallDetector stalls;
  private final EarlyElection earlyElection;
  private final RequestSubmitter submitter;
  private final SnapshotInstall snapshots;
  private final LogRetention retention;
  private final InitialLog initialLog;
  private @Nullable RaftCore core;

  /** Messages to send after the present write of the log; {@link Ready} has only one at a time. */
  private List<Message> afterPersist = List.of();

  private long handedToApply;
  private final RemovalDetector removal;
  private final StatusReporter status;
  private long applied;

  private RaftActor(
      ActorContext<RaftCommand> context,
      TimerScheduler<RaftCommand> timers,
      Settings settings,
      Dependencies dependencies) {
    super(context);
    this.settings = settings;
    this.dependencies = dependencies;
    this.timers = timers;
    this.random = new SeededRandom(settings.seed());
    this.earlyElection = new EarlyElection(settings.tick(), random);
    this.retention = new LogRetention(dependencies.owner()::usableBytes);
    Executor pool = context.getSystem().dispatchers().lookup(Dispatchers.readers());
    this.snapshots = new SnapshotInstall(dependencies.apply(), pool);
    this.status = new StatusReporter(dependencies.owner());
    this.removal = new RemovalDetector(dependencies.owner()::onRemoved);
    this.submitter = new RequestSubmitter(dependencies);
    this.applied = settings.store().meta().index();
    this.handedToApply = applied;
    Duration timeout = settings.tick().multipliedBy(settings.config().electionTicks());
    this.stalls = new StallDetector(timeout.toNanos(), System.nanoTime());
    this.logWriter = new LogWriter(context, settings, retention, dependencies);
    this.initialLog = new InitialLog(settings.store(), settings.forced(), logWriter);
    ActorRef<RaftCommand> self = context.getSelf();
    org.apache.pekko.actor.ActorSystem system = Adapter.toClassic(context.getSystem());
    this.source =
        new AsyncLogSource(
            () -> JournalRegistry.get(system).reader(JournalActor.pluginId(system)),
            pool,
            () -> self.tell(RaftCommand.Signal.ENTRIES_FETCHED),
            dependencies.owner()::onFailure);
    timers.startTimerWithFixedDelay(RaftCommand.Signal.TICK, settings.tick());
    dependencies.inbox().connect(() -> self.tell(RaftCommand.Signal.DRAIN));
  }

  /** The behavior of an actor that recovers its log first. */
  public static Behavior<RaftCommand> create(Settings settings, Dependencies dependencies) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new RaftActor(context, timers, settings, dependencies)));
  }

  @Override
  public Receive<RaftCommand> createReceive() {
    return newReceiveBuilder()
        .onMessage(RaftCommand.Signal.class, this::onSignal)
        .onMessage(RaftCommand.Resume.class, this::onResume)
        .onMessage(RaftCommand.FromJournal.class, this::onJournal)
        .onMessage(RaftCommand.Applied.class, this::onApplied)
        .onMessage(RaftCommand.Received.class, this::onReceived)
        .onMessage(RaftCommand.LinkUp.class, this::onLinkUp)
        .onMessage(RaftCommand.LinkDown.class, this::onLinkDown)
        .onMessage(RaftCommand.Ask.class, this::onAsk)
        .onMessage(RaftCommand.Transfer.class, this::onTransfer)
        .onMessage(RaftCommand.Checkpointed.class, this::onCheckpointed)
        .onMessage(RaftCommand.SnapshotArrived.class, this::onSnapshotArrived)
        .onMessage(RaftCommand.Installed.class, this::onInstalled)
        .onMessage(RaftCommand.SnapshotBegun.class, this::onSnapshotBegun)
        .onMessage(RaftCommand.SnapshotSent.class, this::onSnapshotSent)
        .onSignal(PostStop.class, stop -> onStop())
        .build();
  }

  private Behavior<RaftCommand> onSignal(RaftCommand.Signal signal) {
    RaftCore raft = core;
    if (raft == null) {
      return this;
    }
    switch (signal) {
      case DRAIN -> submitter.drain(raft);
      case TICK -> tick(raft);
      case CAMPAIGN -> {
        if (raft.leader() == HardState.NOBODY) {
          raft.campaign();
          campaignAfter(earlyElection.retryDelay());
        }
      }
      case ENTRIES_FETCHED -> {}
    }
    return processReady(raft);
  }

  private Behavior<RaftCommand> onResume(RaftCommand.Resume resume) {
    RaftCore raft = core;
    if (raft == null) {
      return this;
    }
    raft.resume(resume.knownTerm());
    campaignEarly(raft);
    return processReady(raft);
  }

  private void tick(RaftCore raft) {
    raft.tick();
    long now = System.nanoTime();
    String stalledPart = stalls.tick(now);
    status.stalled(stalledPart != null);
    if (raft.roleKind() == RoleKind.LEADER && stalls.isTickLate(settings.tick().toNanos())) {
      dependencies.owner().onHeartbeatLate();
    }
    if (stalledPart != null && raft.resign()) {
      LOG.warn("transferring leadership: the {} is stalled", stalledPart);
    }
    submitter.tick(raft, now);
  }

  private Behavior<RaftCommand> onJournal(RaftCommand.FromJournal message) {
    if (message.notice() instanceof JournalActor.Recovered recovered) {
      return start(() -> initialLog.recovered(recovered.log()));
    }
    if (message.notice() instanceof JournalActor.Persisted persisted) {
      return onPersisted(persisted.ticket());
    }
    if (message.notice() instanceof JournalActor.Failed failed) {
      dependencies.owner().onFailure(failed.cause());
      return Behaviors.stopped();
    }
    return this;
  }

  private Behavior<RaftCommand> onPersisted(long ticket) {
    RaftCore raft = core;
    if (raft != null && ticket != LogWriter.NO_TICKET) {
      stalls.written();
      List<Message> messages = afterPersist;
      afterPersist = List.of();
      dependencies.transport().send(messages);
      dependencies.observer().synced(ticket);
      raft.persisted(ticket);
      return processReady(raft);
    }
    return start(initialLog::persisted);
  }

  /** Begins with the log that {@code next} returns, unless that has more to write. */
  private Behavior<RaftCommand> start(Supplier<@Nullable LogContent> next) {
    LogContent log;
    try {
      log = next.get();
    } catch (IllegalStateException e) {
      dependencies.owner().onFailure(e);
      return Behaviors.stopped();
    }
    return log == null ? this : begin(log);
  }

  /** Whether this member is about to be the sole one. Until then it ignores all others. */
  private boolean isForcingNewCluster() {
    return applied < initialLog.forcedIndex();
  }

  private Behavior<RaftCommand> begin(LogContent log) {
    RaftCore raft =
        RaftRecovery.newCore(
            settings.config(), log, settings.store(), source, settings.tailBytesMax(), random);
    core = raft;
    removal.started(raft.membership().contains(raft.id()), raft.log().commit());
    if (CoreQueries.mayBeWiped(raft)) {
      raft.suspend();
      dependencies.owner().onSuspended();
    }
    if (raft.membership().voters().size() == 1) {
      // No other member can lead, so the first election need not wait for a time-out.
      raft.campaign();
    } else {
      campaignEarly(raft);
    }
    submitter.drain(raft);
    return processReady(raft);
  }

  private Behavior<RaftCommand> onApplied(RaftCommand.Applied message) {
    RaftCore raft = core;
    if (raft == null) {
      return this;
    }
    for (ApplyActor.ConfChanged changed : message.changes()) {
      Membership next = raft.applyConfChange(changed.index(), changed.change());
      logWriter.noteMembership(changed.index(), next);
      removal.changed(next.contains(raft.id()));
    }
    boolean wasForcing = isForcingNewCluster();
    applied = message.index();
    snapshots.dropUpTo(applied);
    stalls.applied(applied >= handedToApply, message.paused(), System.nanoTime());
    raft.applied(applied);
    removal.applied(applied);
    if (wasForcing && !isForcingNewCluster()) {
      // No other member is left that could lead.
      raft.campaign();
    }
    dependencies.reads().applied(applied, message.paused());
    return processReady(raft);
  }

  // ---- other members

  private Behavior<RaftCommand> onReceived(RaftCommand.Received received) {
    RaftCore raft = core;
    if (raft == null || isForcingNewCluster()) {
      return this;
    }
    raft.step(received.message());
    return processReady(raft);
  }

  private Behavior<RaftCommand> onLinkUp(RaftCommand.LinkUp up) {
    earlyElection.linkUp(up.member());
    RaftCore raft = core;
    if (raft != null) {
      submitter.linkUp(raft, up.member());
      campaignEarly(raft);
    }
    return this;
  }

  private Behavior<RaftCommand> onLinkDown(RaftCommand.LinkDown down) {
    RaftCore raft = core;
    if (raft == null) {
      return this;
    }
    raft.reportUnreachable(down.member());
    campaignAfter(earlyElection.linkDown(down.member(), down.refused(), raft));
    return processReady(raft);
  }

  private void campaignEarly(RaftCore raft) {
    campaignAfter(settings.initialElectionTickAdvance() ? earlyElection.campaignDelay(raft) : null);
  }

  private void campaignAfter(@Nullable Duration delay) {
    if (delay != null) {
      timers.startSingleTimer(RaftCommand.Signal.CAMPAIGN, delay);
    }
  }

  private Behavior<RaftCommand> onAsk(RaftCommand.Ask<?> ask) {
    ask.answer(core);
    return this;
  }

  private Behavior<RaftCommand> onTransfer(RaftCommand.Transfer transfer) {
    RaftCore raft = core;
    return raft == null || !raft.transferLeadership(transfer.target()) ? this : processReady(raft);
  }

  private Behavior<RaftCommand> onCheckpointed(RaftCommand.Checkpointed message) {
    RaftCore raft = core;
    if (raft != null && !snapshots.isInstalling()) {
      boolean alone = raft.membership().equals(Membership.of(Set.of(raft.id())));
      long to = retention.checkpointed(message.index(), alone, raft.progress());
      if (to > 0) {
        raft.compact(to);
        logWriter.compactTo(to);
      }
    }
    return this;
  }

  // ---- snapshots

  private Behavior<RaftCommand> onSnapshotArrived(RaftCommand.SnapshotArrived message) {
    RaftCore raft = core;
    SnapshotMeta meta = message.message().meta();
    snapshots.arrived(meta.index(), message.content());
    if (raft == null) {
      return this;
    }
    if (raft.canRewind(meta) && raft.leader() == message.message().from()) {
      snapshots.repair(meta);
      return this;
    }
    raft.step(message.message());
    if (raft.log().commit() < meta.index()) {
      // The snapshot comes from a deposed leader.
      snapshots.drop(meta.index());
    }
    return processReady(raft);
  }

  private Behavior<RaftCommand> onInstalled(RaftCommand.Installed message) {
    RaftCore raft = core;
    if (raft == null) {
      return this;
    }
    applied = message.index();
    handedToApply = applied;
    stalls.applied(true, false, System.nanoTime());
    SnapshotMeta rewound = snapshots.repaired();
    if (rewound == null) {
      Ready.Persist persist = snapshots.installed(message.index());
      logWriter.reset(persist, Objects.requireNonNull(persist.snapshot()));
    } else if (raft.canRewind(rewound)) {
      // Otherwise a snapshot beyond the log was accepted meanwhile, and is installed next.
      raft.rewind(rewound);
    }
    if (settings.store().origin() == RaftRecovery.Origin.QUARANTINED) {
      dependencies.owner().onRepaired();
    }
    removal.changed(raft.membership().contains(raft.id()));
    removal.applied(applied);
    dependencies.reads().applied(applied, false);
    return processReady(raft);
  }

  private Behavior<RaftCommand> onSnapshotBegun(RaftCommand.SnapshotBegun message) {
    retention.snapshotBegun(message.member(), message.index());
    return this;
  }

  private Behavior<RaftCommand> onSnapshotSent(RaftCommand.SnapshotSent message) {
    retention.snapshotEnded(message.member(), message.arrived());
    RaftCore raft = core;
    if (raft == null) {
      return this;
    }
    raft.reportSnapshot(message.member(), message.arrived());
    return processReady(raft);
  }

  private Behavior<RaftCommand> onStop() {
    dependencies.proposals().stop();
    dependencies.reads().stop();
    snapshots.dropUpTo(Long.MAX_VALUE);
    return this;
  }

  /** Handles everything that the core has ready. */
  private Behavior<RaftCommand> processReady(RaftCore raft) {
    submitter.requestReadIndex(raft, applied);
    Ready ready = raft.ready();
    while (!ready.isEmpty()) {
      handleReady(raft, ready);
      ready = raft.ready();
    }
    status.report(raft, applied);
    return this;
  }

  private void handleReady(RaftCore raft, Ready ready) {
    if (!ready.messages().isEmpty()) {
      dependencies.transport().send(ready.messages());
    }
    Ready.Persist persist = ready.persist();
    if (persist != null) {
      SnapshotMeta snapshot = persist.snapshot();
      if (snapshot != null) {
        snapshots.install(persist, snapshot);
      } else {
        logWriter.append(persist, raft.log().last() + 1);
      }
      afterPersist = ready.messagesAfterPersist();
      stalls.writing(System.nanoTime());
    }
    List<LogEntry> committed = ready.committed();
    if (!committed.isEmpty()) {
      handedToApply = committed.get(committed.size() - 1).index();
      stalls.applying(System.nanoTime());
      dependencies.apply().tell(new ApplyActor.Committed(committed));
    }
    for (ReadState read : ready.reads()) {
      dependencies.reads().confirmed(read.context(), read.index(), applied);
    }
    if (ready.softState() != null) {
      status.roleChanged(raft, ready.softState());
      submitter.roleChanged(raft);
    }
  }
}
