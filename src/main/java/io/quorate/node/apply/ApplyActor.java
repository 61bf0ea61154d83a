package io.quorate.node.apply;

import io.quorate.base.Check;
import io.quorate.base.MigrationLease;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.statemachine.StateChange;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.node.config.NodeLimits;
import io.quorate.node.request.PendingProposals;
import io.quorate.node.store.Checkpointer;
import io.quorate.node.store.EntryApplier;
import io.quorate.node.store.KeyReads;
import io.quorate.node.store.StoreReader;
import io.quorate.node.threads.MemberThreads;
import io.quorate.node.threads.RelayPool;
import io.quorate.platform.log.FieldLogger;
import io.quorate.platform.time.Clock;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.StoreImport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The actor around {@link StateMachine}: it applies committed entries, publishes each batch to
 * readers, completes proposals, and decides when the active memtable is written to disk. It runs
 * beside the RaftActor, so that applying delays no heartbeat.
 *
 * <p>If the memtables are full while the immutable one is still being written, entries wait here.
 * The Raft core then stops handing out entries once {@code applyBytesMax} are unacknowledged, and
 * lets proposals wait once its own limit is reached. So memory is bounded however slow the disk is.
 *
 * <p>A batch ends when it has taken one step's memory ({@link WriteLimits}), which may be in the
 * middle of a large entry. Memtables then go to disk as always, with rows that nobody sees yet.
 */
public final class ApplyActor extends AbstractBehavior<ApplyActor.Command> {
  /** The messages of the actor. */
  public sealed interface Command {}

  /** Committed entries, in log order and without gaps. */
  public record Committed(List<LogEntry> entries) implements Command {}

  /** The immutable memtable is on disk; the rows there use {@code diskBytes} of the quota. */
  public record CheckpointWritten(long diskBytes) implements Command {}

  /** Compaction has removed rows; those left on disk use {@code diskBytes} of the quota. */
  public record RowsRemoved(long diskBytes) implements Command {}

  /** Completes with the applied index when everything applied so far is on disk. */
  public record ForceCheckpoint(CompletableFuture<Long> done) implements Command {}

  /** Replaces the whole state by a snapshot; {@link RaftListener#installed} reports the end. */
  public record Install(StoreImport content) implements Command {}

  /** The store on disk was replaced. */
  public record StoreReplaced() implements Command {}

  private enum Signal implements Command {
    TICK,
    /** Applies the next waiting batch. */
    APPLY_WAITING
  }

  /**
   * The entry at {@code index} has changed the membership.
   *
   * @param index the index of the entry
   * @param change the change for Raft
   */
  public record ConfChanged(long index, ConfChange change) {}

  /** Hears of the progress of the state, on the thread that applies. */
  public interface RaftListener {
    /**
     * Everything up to {@code index} is applied and visible; {@code changes} are in log order.
     *
     * @param paused whether the next entry is a large one, of which a step was applied
     */
    void applied(long index, List<ConfChanged> changes, boolean paused);

    /** The snapshot at {@code index} has replaced the state, durably. */
    void installed(long index);
  }

  /**
   * What the actor works with.
   *
   * @param disk the store
   * @param reader makes batches visible to reads
   * @param keyReads reads the keys of entries in advance
   * @param proposals the pending proposals
   * @param listener hears what each entry changed
   * @param onPublished takes the summary of each batch
   * @param checkpointer writes memtables to disk
   * @param raft hears of the progress
   */
  public record Dependencies(
      LmdbStore disk,
      StoreReader reader,
      KeyReads keyReads,
      PendingProposals proposals,
      ChangeListener listener,
      Consumer<StateSummary> onPublished,
      ActorRef<Checkpointer.Command> checkpointer,
      RaftListener raft,
      NodeLimits limits,
      long memberId,
      MemberThreads threads) {}

  /**
   * A checkpoint that is being written, or is on disk.
   *
   * @param unfinished whether it is in the middle of the entry after {@code index}
   * @param compaction the compaction whose rows may be removed once it is written
   * @param waiters those who have forced it
   */
  private record Checkpoint(
      long index,
      boolean unfinished,
      Checkpointer.@Nullable Compact compaction,
      List<CompletableFuture<Long>> waiters) {
    void completeWaiters() {
      waiters.forEach(done -> done.complete(index));
    }
  }

  private static final Logger LOG = FieldLogger.of(ApplyActor.class);

  /** An entry is logged when it has taken so many steps. */
  private static final int LOGGED_STEPS = 16;

  private static final Duration TICK = Duration.ofSeconds(1);

  private final Supplier<StateMachine> restore;
  private StateMachine machine;
  private @Nullable StoreImport installing;
  private final Dependencies dependencies;
  private final NodeLimits limits;
  private final Clock clock;
  // The committed entries that are not applied; the first one may have paused.
  private final Deque<LogEntry> waiting = new ArrayDeque<>();
  // Whether the users or the incarnation have changed, which a start must know before its replay.
  private boolean startStateChanged;
  private int steps;
  private boolean signalled;
  private final List<CompletableFuture<Long>> checkpointWaiters = new ArrayList<>();
  private final CheckpointPace pace;
  private Checkpoint checkpoint = new Checkpoint(0, false, null, List.of());

  /** The term of the last applied entry; 0 before the first one, when no proposal is pending. */
  private long term;

  /** A compaction whose rows may be removed once the next checkpoint is written. */
  private Checkpointer.@Nullable Compact scheduled;

  private ApplyActor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Supplier<StateMachine> restore,
      Dependencies dependencies) {
    super(context);
    this.dependencies = dependencies;
    this.restore = restore;
    this.limits = dependencies.limits();
    this.clock = dependencies.threads().clock();
    this.pace =
        new CheckpointPace(
            clock.nanoTime(),
            limits.memtableBytes(),
            new SplittableRandom(dependencies.memberId())::nextDouble);
    this.machine = restore.get();
    timers.startTimerWithFixedDelay(Signal.TICK, TICK);
    publishSummary();
  }

  /** The behavior of an actor whose state machine {@code restore} reads from the store. */
  public static Behavior<Command> create(
      Supplier<StateMachine> restore, Dependencies dependencies) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new ApplyActor(context, timers, restore, dependencies)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Committed.class, this::onCommitted)
        .onMessage(CheckpointWritten.class, this::onCheckpointWritten)
        .onMessage(RowsRemoved.class, this::onRowsRemoved)
        .onMessage(ForceCheckpoint.class, this::onForceCheckpoint)
        .onMessage(Install.class, this::onInstall)
        .onMessage(StoreReplaced.class, replaced -> onStoreReplaced())
        .onMessage(Signal.class, this::onSignal)
        .build();
  }

  private Behavior<Command> onSignal(Signal signal) {
    if (signal == Signal.TICK) {
      return checkpointIfDue();
    }
    signalled = false;
    return applyWaiting();
  }

  private Behavior<Command> onCommitted(Committed committed) {
    long first = committed.entries().get(0).index();
    long last = machine.appliedIndex() + waiting.size();
    Check.that(installing == null, "entry %d was committed while a snapshot is installed", first);
    Check.that(first == last + 1, "committed entry %d follows %d", first, last);
    waiting.addAll(committed.entries());
    dependencies.keyReads().prefetch(committed.entries());
    return signalled ? this : applyWaiting();
  }

  /** Applies one batch, so that the RaftActor, which hears of each, can run in between. */
  private Behavior<Command> applyWaiting() {
    if (canApply()) {
      applyBatch();
    }
    checkpointIfDue();
    signalIfMore();
    return this;
  }

  private boolean canApply() {
    // A forced checkpoint must lie between two entries. If every entry pauses, that needs a turn.
    boolean yields = steps > 1 && !machine.isPaused() && !checkpointWaiters.isEmpty();
    return !waiting.isEmpty() && !isFull() && installing == null && !yields;
  }

  private void signalIfMore() {
    if (canApply() && !signalled) {
      signalled = true;
      getContext().getSelf().tell(Signal.APPLY_WAITING);
    }
  }

  private boolean isFull() {
    return machine.hasImmutableMemtable()
        && machine.memtablesHeapBytes() >= limits.memtablesBytesMax();
  }

  private void applyBatch() {
    List<StateMachine.Applied> results = new ArrayList<>();
    List<ConfChanged> confChanges = new ArrayList<>(0);
    long termBefore = term;
    long incarnationBefore = machine.incarnation();
    long begin = clock.nanoTime();
    dependencies.reader().beginBatch();
    try (DiskView view = dependencies.disk().openView()) {
      machine.beginBatch(view);
      machine.readPrevious(dependencies.listener().wantsPrevious());
      // An entry may scan a million keys, or wait for the disk; that must not delay heartbeats.
      RelayPool.runLongTask(() -> applyEntries(results, confChanges));
      results.forEach(this::scheduleCheckpoint);
      startStateChanged |= machine.incarnation() != incarnationBefore;
      dependencies.listener().applied(results);
      dependencies.reader().publish(machine.endBatch());
    }
    long end = clock.nanoTime();
    pace.applied(end);
    dependencies.listener().published(results, end - begin);
    publishSummary();
    dependencies.raft().applied(machine.appliedIndex(), confChanges, machine.isPaused());
    dependencies.proposals().applied(results, dependencies.threads());
    if (term > termBefore) {
      dependencies.proposals().reproposeLost(term);
    }
  }

  private void applyEntries(List<StateMachine.Applied> results, List<ConfChanged> confChanges) {
    long bytesMax = machine.activeMemtable().heapBytes() + limits.writes().stepBytes();
    long resultsBytes = 0;
    while (!waiting.isEmpty() && machine.activeMemtable().heapBytes() + resultsBytes < bytesMax) {
      LogEntry entry = waiting.element();
      StateMachine.Applied result = applyStep(entry);
      if (result == null) {
        return;
      }
      Check.that(
          result.index() == entry.index(),
          "applied %d for entry %d",
          result.index(),
          entry.index());
      waiting.remove();
      term = entry.term();
      results.add(result);
      resultsBytes += result.heapBytes();
      if (entry.kind() == LogEntry.Kind.CONF_CHANGE && result.error() == null) {
        confChanges.add(new ConfChanged(entry.index(), ConfChange.decode(entry.data())));
      }
      if (steps > 1) {
        // Whatever has waited for the end of this entry comes before the next one.
        return;
      }
    }
  }

  private StateMachine.@Nullable Applied applyStep(LogEntry entry) {
    try {
      if (!machine.isPaused()) {
        steps = 1;
        return EntryApplier.apply(machine, entry, dependencies.proposals()::meterOf);
      }
      if (++steps == LOGGED_STEPS) {
        describe(LOG.atInfo(), entry).log("applying a large entry; later ones wait for it");
      }
      return machine.proceed();
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError failure) {
      describe(LOG.atError(), entry)
          .addKeyValue("error", failure.toString())
          .log("failed to apply an entry");
      throw failure;
    }
  }

  private static LoggingEventBuilder describe(LoggingEventBuilder line, LogEntry entry) {
    return line.addKeyValue("index", entry.index())
        .addKeyValue("term", entry.term())
        .addKeyValue("bytes", entry.data().size());
  }

  /**
   * Records what needs a checkpoint soon. The rows of a compaction may be removed only after it.
   * And a member that restarts without a majority knows only the users of its last one.
   */
  private void scheduleCheckpoint(StateMachine.Applied result) {
    for (StateChange change : result.changes()) {
      if (change instanceof StateChange.Compacted compacted) {
        long previous = scheduled == null ? compacted.previous() : scheduled.previous();
        scheduled = new Checkpointer.Compact(previous, compacted.revision());
      }
      startStateChanged |= change instanceof StateChange.AuthChanged;
    }
  }

  private void publishSummary() {
    dependencies.listener().memtablesChanged(machine.memtablesHeapBytes());
    dependencies
        .onPublished()
        .accept(
            new StateSummary(
                machine.members(),
                machine.removedMembers(),
                machine.incarnation(),
                new StateSummary.Alarms(machine.alarms(), machine.alarmsByQuota()),
                machine.versions(),
                machine.countedBytes(),
                machine.appliedIndex(),
                machine.terms(),
                machine.lease(MigrationLease.ID) != null));
  }

  private Behavior<Command> onInstall(Install install) {
    // The snapshot contains the waiting entries. None follow until it is installed.
    waiting.clear();
    installing = install.content();
    if (!machine.hasImmutableMemtable()) {
      replace(install.content());
    }
    return this;
  }

  private void replace(StoreImport content) {
    dependencies.checkpointer().tell(new Checkpointer.Install(content));
  }

  private Behavior<Command> onStoreReplaced() {
    Check.that(!machine.hasImmutableMemtable(), "the store was replaced during a checkpoint");
    installing = null;
    RelayPool.runLongTask(() -> machine = restore.get());
    StoreMeta meta = machine.meta();
    dependencies.proposals().snapshotInstalled();
    dependencies.listener().restored(meta.revision(), meta.compacted());
    dependencies.reader().replaced(machine.memtables());
    pace.began(clock.nanoTime());
    scheduled = null;
    // The snapshot on disk contains everything that these checkpoints were to write.
    checkpoint = new Checkpoint(meta.appliedIndex(), false, null, takeCheckpointWaiters());
    checkpoint.completeWaiters();
    publishSummary();
    signalIfMore();
    dependencies.raft().installed(meta.appliedIndex());
    return this;
  }

  private List<CompletableFuture<Long>> takeCheckpointWaiters() {
    List<CompletableFuture<Long>> taken = List.copyOf(checkpointWaiters);
    checkpointWaiters.clear();
    return taken;
  }

  private Behavior<Command> checkpointIfDue() {
    if (machine.hasImmutableMemtable() || installing != null) {
      return this;
    }
    Memtable active = machine.activeMemtable();
    boolean full = active.heapBytes() >= limits.memtableBytes();
    long keyTableBytes = dependencies.disk().pages().keyBytes();
    boolean old = pace.isDue(clock.nanoTime(), active.rows(), active.heapBytes(), keyTableBytes);
    boolean awaited = !checkpointWaiters.isEmpty() || checkpoint.unfinished() || startStateChanged;
    boolean wanted = (awaited && !machine.isPaused()) || scheduled != null;
    if (full || wanted || (old && machine.appliedIndex() > checkpoint.index())) {
      switchMemtable();
    }
    return this;
  }

  private void switchMemtable() {
    StoreMeta meta = machine.meta();
    Memtable immutable = machine.switchMemtable();
    pace.began(clock.nanoTime());
    boolean unfinished = machine.isPaused();
    checkpoint =
        new Checkpoint(
            meta.appliedIndex(),
            unfinished,
            scheduled,
            unfinished ? List.of() : takeCheckpointWaiters());
    scheduled = null;
    startStateChanged = false;
    // The epoch has changed: from now on readers must join the disk with these memtables.
    dependencies.reader().publish(machine.memtables());
    dependencies.checkpointer().tell(new Checkpointer.Write(immutable, meta));
  }

  private Behavior<Command> onCheckpointWritten(CheckpointWritten written) {
    long durable = Objects.requireNonNull(dependencies.disk().meta()).appliedIndex();
    Check.that(
        durable == checkpoint.index(), "checkpoint %d has written %d", checkpoint.index(), durable);
    pace.written(clock.nanoTime());
    machine.dropImmutableMemtable(written.diskBytes());
    dependencies.reader().publish(machine.memtables());
    checkpoint.completeWaiters();
    if (installing != null) {
      replace(installing);
      return this;
    }
    if (checkpoint.compaction() != null) {
      dependencies.checkpointer().tell(checkpoint.compaction());
    }
    publishSummary();
    return applyWaiting();
  }

  private Behavior<Command> onRowsRemoved(RowsRemoved removed) {
    machine.setDiskBytes(removed.diskBytes());
    publishSummary();
    return this;
  }

  private Behavior<Command> onForceCheckpoint(ForceCheckpoint force) {
    if (machine.appliedIndex() == checkpoint.index()
        && !checkpoint.unfinished()
        && !machine.hasImmutableMemtable()
        && checkpoint.index() != 0) {
      force.done().complete(checkpoint.index());
      return this;
    }
    checkpointWaiters.add(force.done());
    return checkpointIfDue();
  }
}
