package io.quorate.node;

import com.typesafe.config.Config;
import io.quorate.base.ClusterFormat;
import io.quorate.core.lease.LeaseLimits;
import io.quorate.core.lease.LessorPromotion;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.MemtableView;
import io.quorate.core.mvcc.RevisionTimes;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.LeaderPriority;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.apply.ApplyActor;
import io.quorate.node.apply.StateSummary;
import io.quorate.node.config.Host;
import io.quorate.node.config.MemoryLimits;
import io.quorate.node.config.NodeLimits;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.integrity.CorruptionChecker;
import io.quorate.node.integrity.HistoryCheck;
import io.quorate.node.integrity.OpenedStore;
import io.quorate.node.integrity.Quarantine;
import io.quorate.node.lease.LeaseActor;
import io.quorate.node.lease.LeaseKeys;
import io.quorate.node.lease.LeasePort;
import io.quorate.node.members.MemberGoneException;
import io.quorate.node.members.NodeCluster;
import io.quorate.node.members.VersionMonitor;
import io.quorate.node.raft.MemberState;
import io.quorate.node.raft.RaftActor;
import io.quorate.node.raft.RaftCommand;
import io.quorate.node.raft.RaftOwner;
import io.quorate.node.raft.RaftRequests;
import io.quorate.node.raft.RaftStatus;
import io.quorate.node.request.LeaseRevocations;
import io.quorate.node.request.PendingProposals;
import io.quorate.node.request.PendingReads;
import io.quorate.node.request.RaftInbox;
import io.quorate.node.snapshot.SnapshotReader;
import io.quorate.node.snapshot.SnapshotRoom;
import io.quorate.node.snapshot.SnapshotStore;
import io.quorate.node.space.AutoCompactor;
import io.quorate.node.space.NoSpaceAlarmActor;
import io.quorate.node.space.NoSpaceReport;
import io.quorate.node.space.SpaceQuota;
import io.quorate.node.space.UsageScanner;
import io.quorate.node.store.Checkpointer;
import io.quorate.node.store.CompactionHold;
import io.quorate.node.store.CompactionPacer;
import io.quorate.node.store.HashCache;
import io.quorate.node.store.InitialStore;
import io.quorate.node.store.KeyReads;
import io.quorate.node.store.ReaderBudget;
import io.quorate.node.store.StoreReader;
import io.quorate.node.threads.Dispatchers;
import io.quorate.node.threads.MemberThreads;
import io.quorate.node.undo.UndoHistory;
import io.quorate.node.watch.StoreHistoryReader;
import io.quorate.node.watch.WatchActor;
import io.quorate.node.watch.WatchFeed;
import io.quorate.platform.files.DiskSpace;
import io.quorate.platform.heap.HeapAccount;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.platform.time.Clock;
import io.quorate.storage.journal.JournalRegistry;
import io.quorate.storage.journal.RaftRecovery;
import io.quorate.storage.lmdb.CorruptStoreException;
import io.quorate.storage.lmdb.LmdbStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;

/**
 * Builds a member: it opens the store, creates each part from those that it needs, starts the
 * actors, and connects to the other members. Blocks.
 */
final class NodeAssembly {
  /**
   * How many election time-outs a removed member continues, until the others know of its removal.
   * If one of two members is removed, the other one needs its vote for that, and may campaign only
   * after two time-outs. etcd waits a second.
   */
  private static final int REMOVED_TIMEOUTS = 3;

  final NodeSettings settings;
  final LmdbStore disk;
  final DiskSpace diskSpace;
  final HeapAccount heap = HeapAccount.ofProcess();
  final MemberState state;
  final NodeActors actors;
  final MemberThreads threads;
  final StoreReader reader;
  final KeyReads keyReads;
  private final AtomicBoolean watchesWantPrevious = new AtomicBoolean();
  final CompactionHold holds;
  final RaftRequests.InFlight inFlight;
  final NodeMetrics metrics;
  final RaftRequests requests;
  final NodeCluster cluster;
  final ClusterHeap clusterHeap;
  final CorruptionChecker corruption;
  final Readiness readiness;
  final StoreMaintenance maintenance;
  final UsageScanner usage;
  final SpaceQuota quota;
  final UndoHistory undo;
  final NoSpaceAlarmCluster alarmCluster;
  final LeasePort leasePort;
  final ReaderBudget readerBudget;
  final HashCache hashes = new HashCache();

  private final HistoryCheck history;
  private final Host host;
  private final Clock clock;
  private final NodeLimits limits;
  private final Node.Listeners listeners;
  private final CompactionPacer pacer;
  private final LeaseRevocations revocations = new LeaseRevocations();
  private final NoSpaceReport noSpaceReport;
  final NodeRequestHandler handler;

  NodeAssembly(Host host, NodeSettings settings, Node.Listeners listeners, Config config)
      throws IOException {
    this.host = host;
    this.settings = settings;
    this.listeners = listeners;
    clock = host.clock();
    limits = host.limits();
    diskSpace = settings.newDiskSpace(clock);
    OpenedStore opened = OpenedStore.open(settings);
    disk = opened.disk();
    CompletableFuture<NodeActors> created = new CompletableFuture<>();
    try {
      state = initialState(opened.quarantine());
      threads =
          new MemberThreads(
              host.startSystem(NodeActors.guardian(created, this::fail), config), clock);
      actors = created.join();
    } catch (RuntimeException e) {
      // No actor has started, and nothing else closes the store.
      disk.close();
      throw e;
    }
    // The store can be read, and peers can connect, before the state machine is restored.
    MemtableView none = new KvStore(meta().revision(), meta().compacted(), 0).memtables();
    readerBudget = new ReaderBudget(disk, diskSpace);
    reader = new StoreReader(clock, disk, readerBudget, none, this::readFailed);
    keyReads = newKeyReads();
    holds = new CompactionHold(clock::nanoTime, CompactionHold.HOLD_MAX);
    inFlight = newInFlight();
    metrics =
        new NodeMetrics(inFlight.proposals(), inFlight.reads(), settings.timing().slowApply());
    requests =
        new RaftRequests(
            inFlight, state, reader::isCurrent, this::confirmHistory, actors.raft()::tell, clock);
    cluster = new NodeCluster(settings, state, threads, requests, metrics, this::raiseFormat);
    clusterHeap = new ClusterHeap(heap, cluster.capabilities()::smallestHeapBytes, state::auth);
    corruption =
        new CorruptionChecker(settings.storeDir(), opened, state, threads, requests, cluster);
    history =
        new HistoryCheck(state, threads, requests, cluster, corruption, settings.requestTimeout());
    readiness = new Readiness(state, corruption, diskSpace, settings.membership().readReplica());
    maintenance = new StoreMaintenance(this, listeners.defragmented());
    usage = new UsageScanner(reader, threads.readerPool(), clock::nanoTime);
    quota = newQuota();
    pacer = newPacer();
    undo =
        new UndoHistory(
            settings, disk, diskSpace, threads, cluster.capabilities()::unixSeconds, pacer);
    noSpaceReport = new NoSpaceReport(usage);
    alarmCluster = new NoSpaceAlarmCluster(state, disk, cluster, requests, host::random);
    handler =
        new NodeRequestHandler(
            settings,
            state,
            threads,
            requests,
            cluster,
            corruption,
            history,
            diskSpace,
            actors.leases());
    LeaseKeys keys = new LeaseKeys(reader, keyReads, shortReaders(), heap);
    leasePort = new NodeLeasePort(state, requests, cluster, handler, keys, heap, metrics);
  }

  /** Bootstraps an empty store, and reads from the store what must be known before the replay. */
  private MemberState initialState(@Nullable Quarantine quarantine) {
    List<ClusterMember> members =
        quarantine != null ? quarantine.cluster().members() : settings.cluster().members();
    if (disk.meta() == null) {
      if (settings.cluster().joins() || quarantine != null || members.isEmpty()) {
        InitialStore.join(disk);
      } else {
        InitialStore.bootstrap(disk, members);
      }
    }
    try (DiskView view = disk.openView()) {
      long incarnation =
          quarantine != null
              ? quarantine.cluster().incarnation()
              : StateMachine.incarnationOn(view);
      MemberState initial =
          new MemberState(
              settings.cluster().id(),
              settings.self().id(),
              members,
              meta().appliedIndex(),
              incarnation);
      initial.update(StateMachine.authOn(view));
      return initial;
    }
  }

  private ClusterFormat raiseFormat(ClusterFormat format) {
    return diskSpace.whenRoom(() -> listeners.format().apply(format));
  }

  private void requireFormat(ClusterFormat format) {
    var _ = raiseFormat(format);
  }

  private Executor shortReaders() {
    return threads.system().dispatchers().lookup(Dispatchers.shortReaders());
  }

  private SpaceQuota newQuota() {
    NodeSettings.Space space = settings.space();
    return new SpaceQuota(
        space.quotaBytes(),
        space.closesFloods(),
        () -> state.summary().countedBytes(),
        reader,
        threads);
  }

  private CompactionPacer newPacer() {
    long quotaBytes = settings.space().quotaBytes();
    return new CompactionPacer(
        clock, this::requestCount, disk::diskBytes, quotaBytes, hashes::isAwaited);
  }

  private KeyReads newKeyReads() {
    return new KeyReads(
        shortReaders(),
        clock,
        host::majorFaults,
        () -> state.summary().appliedIndex(),
        key -> reader.tryRead(view -> view.get(key, view.revision())));
  }

  private RaftRequests.InFlight newInFlight() {
    long timeoutNanos = settings.requestTimeout().toNanos();
    RaftInbox inbox = new RaftInbox();
    return new RaftRequests.InFlight(
        inbox,
        new PendingProposals(
            settings.self().id(),
            clock.unixMillis(),
            timeoutNanos,
            this::proposalWindowBytes,
            inbox),
        new PendingReads(threads, timeoutNanos, 1 + host.random(Long.MAX_VALUE / 2)),
        listeners.proposals(),
        heap.newHolder());
  }

  /** An equal part of what any member accepts as leader, less one last proposal of each. */
  private long proposalWindowBytes() {
    return MemoryLimits.proposalBytes(clusterHeap.smallestBytes()) / (state.members().size() + 1);
  }

  private StoreMeta meta() {
    return Objects.requireNonNull(disk.meta(), "the store has no checkpoint");
  }

  private HeapClaim claim(HeapUse use) {
    return heap.newHolder().claim(use);
  }

  private CompletionStage<Boolean> confirmHistory() {
    return history.confirm();
  }

  private void readFailed(CorruptStoreException cause) {
    corruption.readFailed(cause);
  }

  /** The member cannot continue; if its store is corrupt, its next start may repair it. */
  private void fail(Throwable cause) {
    corruption.fail(cause);
  }

  long requestCount() {
    return state.status().commit() + metrics.ranges();
  }

  /**
   * Starts the actors, and connects to the other members.
   *
   * @throws IOException if an address cannot be bound, or a forced member cannot read its log
   */
  void start() throws IOException {
    cluster.capabilities().recoverFormat();
    disk.observeCommits(metrics::committed);
    disk.observeFile(listeners.storeFile());
    disk.splitValues(limits.pieces());
    disk.allowCompression(state::compressesValues);
    JournalRegistry journals = JournalRegistry.get(Adapter.toClassic(threads.system()));
    journals.observeWrites(metrics::walWritten);
    journals.useSpace(diskSpace);
    journals.reportTo(threads.progress());
    StoreMeta meta = meta();
    Instant now = Instant.ofEpochMilli(clock.unixMillis());
    Optional<ConfChange> forced = ForcedEntry.of(settings, meta, host, now, this::requireFormat);
    LeaseLimits leases =
        LeaseLimits.of(settings.timing().electionTicks(), settings.timing().tick().toMillis())
            .withCheckpointInterval(limits.leaseCheckpointInterval().toNanos());
    long startNanos = clock.nanoTime();
    NodeActors.start(
        actors.leases(),
        LeaseActor.create(leases, leasePort, revocations, () -> clock.nanoTime() - startNanos));
    NodeActors.start(actors.watches(), watchActor(meta));
    NodeActors.start(
        actors.noSpaceAlarm(),
        NoSpaceAlarmActor.create(
            new NoSpaceAlarmActor.Dependencies(
                state.memberId(), quota::limitBytes, diskSpace, alarmCluster)));
    undo.start();
    NodeActors.start(actors.checkpointer(), checkpointer());
    NodeActors.start(actors.apply(), applyActor(leases.minTtlSeconds()));
    NodeActors.start(actors.raft(), raftActor(meta, forced));
    if (settings.space().compaction().isOn()) {
      NodeActors.start(actors.autoCompactor(), autoCompactor());
    }
    cluster.open(host, actors.raft(), handler, snapshotStore());
    corruption.start();
    history.start();
  }

  SnapshotStore snapshotStore() {
    return new SnapshotStore(
        disk,
        () -> disk.importBytes() + alarmCluster.unwrittenBytes(),
        maintenance::checkpoint,
        readerBudget,
        new SnapshotRoom(diskSpace, clock::nanoTime),
        corruption::snapshotReceived,
        this::requestCount,
        limits.snapshotChunkBytes());
  }

  private Behavior<AutoCompactor.Command> autoCompactor() {
    return AutoCompactor.create(
        settings.space().compaction(),
        new AutoCompactor.Dependencies(
            clock::nanoTime,
            reader::revision,
            state::isLeader,
            revision -> requests.propose(new StateMachineCommand.Compact(revision))));
  }

  private Behavior<WatchActor.Command> watchActor(StoreMeta meta) {
    return WatchActor.create(
        new WatchActor.Settings(
            limits.watches().withProgressInterval(settings.timing().watchProgress().toNanos()),
            meta.revision(),
            meta.compacted(),
            clock::nanoTime,
            host::random,
            watchesWantPrevious),
        new StoreHistoryReader(reader, holds, threads.readerPool()));
  }

  private Behavior<Checkpointer.Command> checkpointer() {
    Checkpointer.InstallListener installation =
        new Checkpointer.InstallListener() {
          @Override
          public void begins() {
            metrics.installing(true);
            reader.replacing();
          }

          @Override
          public void done() {
            metrics.installing(false);
            actors.apply().tell(new ApplyActor.StoreReplaced());
          }
        };
    return Checkpointer.create(
        disk,
        diskSpace,
        settings.space().pace(),
        new Checkpointer.Dependencies(
            holds,
            readerBudget,
            undo,
            hashes,
            pacer,
            index -> actors.raft().tell(new RaftCommand.Checkpointed(index)),
            (bytes, step) -> {
              metrics.compacted(step);
              actors.apply().tell(new ApplyActor.RowsRemoved(bytes));
            },
            bytes -> actors.apply().tell(new ApplyActor.CheckpointWritten(bytes)),
            installation,
            this::readFailed,
            this::requestCount,
            threads));
  }

  private Behavior<ApplyActor.Command> applyActor(long leaseTtlMinSeconds) {
    ChangeFanout changes =
        new ChangeFanout(
            new WatchFeed(
                actors.watches(),
                holds,
                claim(HeapUse.EVENTS),
                limits.watchBacklogBytes(),
                watchesWantPrevious::get),
            actors.leases(),
            new AuthChangeListener(state, listeners.logins()),
            hashes,
            corruption.digests(),
            metrics,
            listeners.proposals(),
            claim(HeapUse.MEMTABLES),
            this::requireFormat);
    ApplyActor.RaftListener raft =
        new ApplyActor.RaftListener() {
          @Override
          public void applied(long index, List<ApplyActor.ConfChanged> changed, boolean paused) {
            actors.raft().tell(new RaftCommand.Applied(index, changed, paused));
          }

          @Override
          public void installed(long index) {
            actors.raft().tell(new RaftCommand.Installed(index));
          }
        };
    return ApplyActor.create(
        () -> restoreMachine(leaseTtlMinSeconds),
        new ApplyActor.Dependencies(
            disk,
            reader,
            keyReads,
            inFlight.proposals(),
            changes,
            this::publish,
            actors.checkpointer(),
            raft,
            limits,
            settings.self().id(),
            threads));
  }

  /** Reads the state machine from the store, and tells those who follow it. */
  private StateMachine restoreMachine(long leaseTtlMinSeconds) {
    try (DiskView view = disk.openView()) {
      StateMachine machine =
          new StateMachine(meta(), view, disk.diskBytes(), leaseTtlMinSeconds, limits.writes());
      actors.leases().tell(new LeaseActor.Replaced(machine.leases()));
      state.update(machine.auth());
      corruption.digests().restart(machine.appliedIndex(), machine.digest());
      return machine;
    }
  }

  private void publish(StateSummary next) {
    StateSummary before = state.summary();
    VersionMonitor.logChange(before.versions(), next.versions());
    noSpaceReport.update(before, next);
    state.update(next);
    quota.update();
    long step = NoSpaceAlarmActor.GROWTH_BYTES;
    if (next.countedBytes() / step > before.countedBytes() / step) {
      actors.noSpaceAlarm().tell(new NoSpaceAlarmActor.Grown());
    }
    cluster.updateMembers(state.members());
    if (!next.members().equals(before.members())) {
      cluster.capabilities().refresh();
    }
  }

  private Behavior<RaftCommand> raftActor(StoreMeta meta, Optional<ConfChange> forced) {
    ClusterMember self = settings.self();
    NodeSettings.Elections elections = settings.elections();
    return RaftActor.create(
        new RaftActor.Settings(
            new RaftConfig(
                self.id(),
                settings.timing().electionTicks(),
                1,
                elections.preVote(),
                limits.raft()),
            settings.timing().tick(),
            new RaftRecovery.StoreState(origin(), SnapshotReader.metaOf(meta)),
            elections.initialElectionTickAdvance(),
            limits,
            elections.leaderPriority(),
            settings.membership().readReplica(),
            host.random(Long.MAX_VALUE),
            forced),
        new RaftActor.Dependencies(
            inFlight.inbox(),
            inFlight.proposals(),
            inFlight.reads(),
            revocations,
            inFlight.observer(),
            actors.apply(),
            cluster,
            new RaftEvents(),
            diskSpace,
            disk::diskBytes,
            claim(HeapUse.LOG),
            clock));
  }

  private RaftRecovery.Origin origin() {
    if (corruption.isQuarantined()) {
      return RaftRecovery.Origin.QUARANTINED;
    }
    return disk.isJustInstalled() ? RaftRecovery.Origin.INSTALLED : RaftRecovery.Origin.APPLIED;
  }

  /** Passes what the {@link RaftActor} reports to the other parts. */
  private final class RaftEvents implements RaftOwner, LessorPromotion.Listener {
    @Override
    public long timeToLog() {
      return state.summary().isMigrating()
          ? RevisionTimes.UNKNOWN
          : cluster.capabilities().agreedSeconds();
    }

    private final LessorPromotion promotion = new LessorPromotion(this);
    private final Duration electionTimeout = settings.timing().electionTimeout();

    @Override
    public void onStatus(RaftStatus status) {
      metrics.leader(status.leader());
      cluster.update(status);
      promotion.update(state.isLeader(), status.term(), status.termBegin(), status.applied());
    }

    @Override
    public void promoted(long term) {
      cluster.capabilities().refresh();
      actors.leases().tell(new LeaseActor.Promoted(term, electionTimeout.toNanos()));
    }

    @Override
    public void demoted() {
      actors.leases().tell(new LeaseActor.Demoted());
    }

    @Override
    public void onOffer(long leader, LeaderPriority.Offer offer) {
      if (readiness.isServing()
          && state.hasCaughtUp()
          && diskSpace.hasRoom()
          && !corruption.hasFinding()) {
        cluster.offerToLead(leader, offer);
      }
    }

    @Override
    public void onSuccessor(long member) {
      cluster.preferSuccessor(member);
    }

    @Override
    public void onHeartbeatLate() {
      metrics.heartbeatLate();
    }

    @Override
    public void onSuspended() {
      cluster.checkWipedDisk();
    }

    @Override
    public void onRepaired() {
      corruption.repaired();
    }

    @Override
    public void onRemoved() {
      threads.schedule(
          electionTimeout.multipliedBy(REMOVED_TIMEOUTS),
          () -> fail(MemberGoneException.removed()));
    }

    @Override
    public void onFailure(Throwable cause) {
      fail(cause);
    }
  }
}
