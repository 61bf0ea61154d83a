package io.quorate.node.raft;

import io.quorate.base.Check;
import io.quorate.base.Membership;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LeaderPriority;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.Message;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.ReadState;
import io.quorate.core.raft.Ready;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.raft.SnapshotMeta;
import io.quorate.node.apply.ApplyActor;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.time.Clock;
import io.quorate.storage.journal.RaftRecovery;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The {@link RaftActor} once it has its core: it translates each message into a call of the core,
 * and executes the {@link Ready} that results.
 */
final class RunningRaft extends AbstractBehavior<RaftCommand> {
  private static final Logger LOG = FieldLogger.of(RunningRaft.class);

  private final RaftActor actor;
  private final RaftCore raft;
  private final RaftActor.Dependencies dependencies;
  private final StallDetector stalls;
  private final SnapshotInstall snapshots;
  private final TimeStamper stamper;
  private final RequestSubmitter submitter;
  private final RemovalDetector removal;
  private final StatusReporter status;
  private final CatchUpReporter catchUp;
  private final LeaderPriority priority;
  private final DiskSpace diskSpace;
  private final Clock clock;

  /** Messages to send after the present write of the log; {@link Ready} has only one at a time. */
  private List<Message> afterPersist = List.of();

  private long handedToApply;
  private long applied;

  RunningRaft(ActorContext<RaftCommand> context, RaftActor actor, RaftCore raft) {
    super(context);
    this.actor = actor;
    this.raft = raft;
    this.dependencies = actor.dependencies;
    this.stalls = actor.stalls;
    this.snapshots = actor.snapshots;
    this.stamper = new TimeStamper(dependencies.owner());
    this.submitter =
        new RequestSubmitter(dependencies, stamper, context.getSystem().executionContext());
    this.removal = new RemovalDetector(dependencies.owner()::onRemoved);
    this.status = new StatusReporter(dependencies.owner());
    this.priority = new LeaderPriority(raft, actor.settings.leaderPriority());
    this.diskSpace = dependencies.diskSpace();
    this.clock = dependencies.clock();
    this.catchUp = new CatchUpReporter(clock.nanoTime());
    this.applied = actor.settings.store().meta().index();
    this.handedToApply = applied;
  }

  /** Starts the core, and passes it the requests that arrived during the recovery. */
  Behavior<RaftCommand> start() {
    removal.started(raft.membership().contains(raft.id()), raft.log().commit());
    if (RaftRecovery.mayBeWiped(raft)) {
      raft.suspend();
      dependencies.owner().onSuspended();
    }
    campaignAfter(actor.earlyElection.started(raft));
    submitter.drain(raft);
    return processReady();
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
        .onMessage(RaftCommand.Offered.class, this::onOffered)
        .onMessage(RaftCommand.Checkpointed.class, this::onCheckpointed)
        .onMessage(RaftCommand.Discard.class, this::onDiscard)
        .onMessage(RaftCommand.SnapshotArrived.class, this::onSnapshotArrived)
        .onMessage(RaftCommand.Installed.class, this::onInstalled)
        .onMessage(RaftCommand.SnapshotSent.class, this::onSnapshotSent)
        .onSignal(PostStop.class, stop -> actor.onStop())
        .build();
  }

  private Behavior<RaftCommand> onSignal(RaftCommand.Signal signal) {
    switch (signal) {
      case DRAIN -> submitter.drain(raft);
      case TICK -> tick();
      case CAMPAIGN -> campaignEarly();
      case ENTRIES_FETCHED -> {}
    }
    return processReady();
  }

  private Behavior<RaftCommand> onResume(RaftCommand.Resume resume) {
    raft.resume(resume.knownTerm());
    campaignAfter(actor.earlyElection.campaignDelay(raft));
    return processReady();
  }

  /**
   * Whether this member takes no part in consensus, as if it were cut off, because a write waits
   * for disk space. It neither wins an election that it cannot use nor takes more entries, and its
   * clients learn that it has no leader. A leader resigns first.
   */
  private boolean isSuspended() {
    return diskSpace.isWriteWaiting() && raft.roleKind() != RoleKind.LEADER;
  }

  private void campaignEarly() {
    if (!isSuspended()) {
      campaignAfter(actor.earlyElection.campaign(raft, stalls.isWriting(), clock.nanoTime()));
    }
  }

  private void tick() {
    if (isSuspended()) {
      raft.forgetLeader();
    } else if (raft.leader() != HardState.NOBODY || !stalls.isWriting()) {
      // An election waits for the disk, so its time-out does, too.
      raft.tick();
    }
    long now = clock.nanoTime();
    StallDetector.Stall late = stalls.tick(now);
    StallDetector.Stall stall =
        diskSpace.isWriteWaiting() ? new StallDetector.Stall("disk space", true) : late;
    boolean isStalled = stall != null || stalls.wasPaused();
    status.stalled(isStalled);
    if (raft.roleKind() == RoleKind.LEADER && stalls.isTickLate()) {
      dependencies.owner().onHeartbeatLate();
      if (stalls.wasPaused()) {
        // The followers decide: they have elected another leader if they missed this one.
        LOG.warn("the leader did not run for an election time-out");
      }
    }
    if (stall != null && stall.isWorseThanFollowers() && raft.resign()) {
      LOG.atWarn()
          .addKeyValue("part", stall.part())
          .log("transferring leadership because this member is stalled");
    }
    submitter.tick(raft, now);
    catchUp.tick(raft, now);
    // Without writes there is no checkpoint, but followers catch up, and disks fill.
    if (!snapshots.isInstalling() && actor.retention.release(raft.log().first(), raft.progress())) {
      compactLog();
    }
    if (actor.settings.readReplica()) {
      raft.forgetSilentLeader();
    }
    LeaderPriority.Offer offer = priority.tick();
    if (offer != null && !isStalled) {
      dependencies.owner().onOffer(raft.leader(), offer);
    }
    dependencies.owner().onSuccessor(priority.successor());
  }

  private Behavior<RaftCommand> onJournal(RaftCommand.FromJournal message) {
    if (message.notice() instanceof JournalActor.Failed failed) {
      return actor.fail(failed.cause());
    }
    long ticket = ((JournalActor.Persisted) message.notice()).ticket();
    if (ticket == LogWriter.NO_TICKET) {
      return this;
    }
    long now = clock.nanoTime();
    actor.earlyElection.written(stalls.written(now), now);
    List<Message> messages = afterPersist;
    afterPersist = List.of();
    dependencies.transport().send(messages);
    dependencies.observer().synced(ticket);
    raft.persisted(ticket);
    return processReady();
  }

  private Behavior<RaftCommand> onApplied(RaftCommand.Applied message) {
    Check.that(message.index() >= applied, "applied %d after %d", message.index(), applied);
    for (ApplyActor.ConfChanged changed : message.changes()) {
      Membership next = raft.applyConfChange(changed.index(), changed.change());
      actor.logWriter.noteMembership(changed.index(), next);
      removal.changed(next.contains(raft.id()));
    }
    applied = message.index();
    snapshots.dropUpTo(applied);
    stalls.applied(applied >= handedToApply, message.paused(), clock.nanoTime());
    raft.applied(applied);
    submitter.applied(raft);
    removal.applied(applied);
    dependencies.reads().applied(applied, message.paused());
    return processReady();
  }

  // ---- other members

  private Behavior<RaftCommand> onReceived(RaftCommand.Received received) {
    if (isSuspended()) {
      return this;
    }
    if (received.message() instanceof Message.AppendReply reply
        && reply.success()
        && raft.membership().voters().contains(reply.from())) {
      stalls.acknowledged(reply.index(), clock.nanoTime());
    }
    raft.step(stamper.stamped(raft, received.message()));
    catchUp.received(raft, received.message());
    return processReady();
  }

  private Behavior<RaftCommand> onLinkUp(RaftCommand.LinkUp up) {
    actor.earlyElection.linkUp(up.member());
    submitter.linkUp(raft, up.member());
    campaignAfter(actor.earlyElection.campaignDelay(raft));
    return this;
  }

  private Behavior<RaftCommand> onLinkDown(RaftCommand.LinkDown down) {
    raft.reportUnreachable(down.member());
    priority.unreachable(down.member());
    campaignAfter(actor.earlyElection.linkDown(down.member(), down.refused(), raft));
    return processReady();
  }

  private void campaignAfter(@Nullable Duration delay) {
    if (delay != null) {
      actor.timers.startSingleTimer(RaftCommand.Signal.CAMPAIGN, delay);
    }
  }

  private Behavior<RaftCommand> onAsk(RaftCommand.Ask<?> ask) {
    ask.answer(raft);
    return this;
  }

  private Behavior<RaftCommand> onTransfer(RaftCommand.Transfer transfer) {
    if (!raft.transferLeadership(transfer.target())) {
      return this;
    }
    priority.abstain();
    return processReady();
  }

  private Behavior<RaftCommand> onOffered(RaftCommand.Offered offered) {
    if (!priority.offered(offered.member(), offered.offer())) {
      return this;
    }
    LOG.atInfo()
        .addKeyValue("transferee-member-id", Long.toHexString(offered.member()))
        .addKeyValue("priority", offered.offer().priority())
        .log("transferring leadership to a member of higher priority");
    return processReady();
  }

  private Behavior<RaftCommand> onCheckpointed(RaftCommand.Checkpointed message) {
    if (!snapshots.isInstalling()) {
      boolean alone = raft.membership().equals(Membership.of(Set.of(raft.id())));
      actor.retention.checkpointed(message.index(), alone);
      actor.retention.release(raft.log().first(), raft.progress());
      compactLog();
      raft.releaseEntries();
      dependencies.tail().set(raft.heapBytes());
    }
    return this;
  }

  private Behavior<RaftCommand> onDiscard(RaftCommand.Discard message) {
    if (!snapshots.isInstalling() && message.index() <= applied) {
      actor.retention.discard(message, raft.log().first(), raft.progress());
      compactLog();
    }
    return this;
  }

  private void compactLog() {
    raft.compact(actor.retention.discarded());
    actor.logWriter.compactTo(actor.retention.obsolete(), actor.retention.discarded());
  }

  // ---- snapshots

  private Behavior<RaftCommand> onSnapshotArrived(RaftCommand.SnapshotArrived message) {
    SnapshotMeta meta = message.message().meta();
    snapshots.arrived(meta.index(), message.content());
    if (message.contradicts()) {
      raft.dispute(message.message());
    }
    switch (raft.receiveSnapshot(message.message())) {
      case REPAIR -> snapshots.repair(meta);
      case DISCARD -> snapshots.drop(meta.index());
      case KEEP -> {}
    }
    return processReady();
  }

  private Behavior<RaftCommand> onInstalled(RaftCommand.Installed message) {
    applied = message.index();
    handedToApply = applied;
    stalls.applied(true, false, clock.nanoTime());
    SnapshotMeta rewound = snapshots.repaired();
    if (rewound == null) {
      Ready.Persist persist = snapshots.installed(message.index());
      actor.logWriter.reset(persist, Objects.requireNonNull(persist.snapshot()));
    } else {
      raft.repaired(rewound);
    }
    if (actor.settings.store().origin() == RaftRecovery.Origin.QUARANTINED) {
      dependencies.owner().onRepaired();
    }
    removal.changed(raft.membership().contains(raft.id()));
    removal.applied(applied);
    dependencies.reads().applied(applied, false);
    return processReady();
  }

  private Behavior<RaftCommand> onSnapshotSent(RaftCommand.SnapshotSent message) {
    raft.reportSnapshot(message.member(), message.arrived());
    return processReady();
  }

  /** Handles everything that the core has ready. */
  private Behavior<RaftCommand> processReady() {
    submitter.requestReadIndex(raft, applied);
    Ready ready = nextReady();
    while (!ready.isEmpty()) {
      handleReady(ready);
      ready = nextReady();
    }
    if (raft.roleKind() == RoleKind.LEADER) {
      stalls.replicating(raft.log().last(), clock.nanoTime());
    }
    status.report(raft, applied);
    dependencies.tail().set(raft.heapBytes());
    return this;
  }

  private Ready nextReady() {
    Ready ready = raft.ready();
    submitter.noteAppended(raft);
    return ready;
  }

  private void handleReady(Ready ready) {
    if (!ready.messages().isEmpty()) {
      dependencies.transport().send(ready.messages());
    }
    Ready.Persist persist = ready.persist();
    if (persist != null) {
      Check.that(afterPersist.isEmpty(), "write %d overtakes the last one", persist.ticket());
      SnapshotMeta snapshot = persist.snapshot();
      if (snapshot != null) {
        snapshots.install(persist, snapshot);
      } else {
        actor.logWriter.append(persist, raft.log().last() + 1);
      }
      afterPersist = ready.messagesAfterPersist();
      stalls.writing(clock.nanoTime());
    }
    List<LogEntry> committed = ready.committed();
    if (!committed.isEmpty()) {
      handedToApply = committed.get(committed.size() - 1).index();
      stalls.applying(clock.nanoTime());
      dependencies.proposals().committed(committed);
      dependencies.apply().tell(new ApplyActor.Committed(committed));
    }
    for (ReadState read : ready.reads()) {
      dependencies.reads().confirmed(read.context(), read.index(), applied);
    }
    if (ready.softState() != null) {
      status.roleChanged(raft, ready.softState());
      submitter.roleChanged(raft);
      stalls.roleChanged();
    }
  }
}
