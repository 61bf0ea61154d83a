package io.quorate.simulator.member;

import io.quorate.base.Bytes;
import io.quorate.base.Membership;
import io.quorate.base.SeededRandom;
import io.quorate.core.auth.AuthChange;
import io.quorate.core.mvcc.DiskView;
import io.quorate.core.mvcc.KvStore;
import io.quorate.core.mvcc.MemoryDisk;
import io.quorate.core.mvcc.Memtable;
import io.quorate.core.mvcc.WriteLimits;
import io.quorate.core.raft.HardState;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.LogSource;
import io.quorate.core.raft.RaftConfig;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.Ready;
import io.quorate.core.raft.SnapshotMeta;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.core.statemachine.StoreMeta;
import io.quorate.simulator.Workload;
import io.quorate.simulator.check.InvariantChecker;
import io.quorate.simulator.check.RightsModel;
import io.quorate.storage.journal.CorruptJournalException;
import io.quorate.storage.journal.LogContent;
import io.quorate.storage.journal.LogEvent;
import io.quorate.storage.journal.RaftRecovery;
import io.quorate.storage.journal.SimJournal;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The durable state of a member: its log, and the rows of its last checkpoint. */
public final class SimDurableState {
  /** A checkpoint with its rows, as it is sent to a member that lags too far. */
  public record Checkpoint(StoreMeta meta, SimRows.Snapshot rows) {}

  final SimJournal journal;
  public StoreMeta meta;
  public final SimRows rows;
  // The store is quarantined: it is empty, and the membership comes from the log.
  boolean quarantined;
  // The store has damage that the scrub has yet to find.
  public boolean damaged;
  // Membership events that are not written yet.
  private final List<LogEvent> notes = new ArrayList<>();
  // The index of the last installed snapshot, which LmdbStore stores, too.
  private long installedIndex;

  private SimDurableState(StoreMeta meta, SimRows rows, SeededRandom random) {
    this.rows = rows;
    this.meta = meta;
    this.journal = new SimJournal(random);
  }

  /**
   * The disk of an initial member: its log begins after entry 1, so that later members need a
   * snapshot.
   */
  public static SimDurableState ofInitialMember(
      Set<Long> initialMembers, Workload workload, SeededRandom random) {
    StoreMeta first =
        new StoreMeta(
            RaftRecovery.BOOTSTRAP_INDEX,
            1,
            KvStore.FIRST_REVISION,
            KvStore.NEVER_COMPACTED,
            0,
            Membership.of(initialMembers));
    SimDurableState disk = empty(workload, random);
    disk.checkpoint(changed(workload == Workload.API ? RightsModel.SETUP : List.of()), first);
    return disk;
  }

  /** The tables of users and roles after {@code changes}. */
  private static Memtable changed(List<AuthChange> changes) {
    try (DiskView empty = new MemoryDisk().openView()) {
      StateMachine machine = new StateMachine(nothing(), empty, 0, 1, WriteLimits.DEFAULT);
      machine.beginBatch(empty);
      for (AuthChange change : changes) {
        Bytes entry = CommandCodec.encode(0, new StateMachineCommand.ChangeAuth(change));
        machine.apply(machine.appliedIndex() + 1, 1, CommandCodec.decode(entry), null);
      }
      machine.endBatch();
      return machine.switchMemtable();
    }
  }

  /** The disk of a member that will join. */
  public static SimDurableState empty(Workload workload, SeededRandom random) {
    return new SimDurableState(nothing(), workload.newRows(), random);
  }

  private static StoreMeta nothing() {
    return new StoreMeta(
        0, 0, KvStore.FIRST_REVISION, KvStore.NEVER_COMPACTED, 0, Membership.of(Set.of()));
  }

  /**
   * A write of the core: installs its snapshot first in the store and then in the log, and appends
   * its entries.
   *
   * @param persist the write of the core
   * @param content the content of its snapshot, or null without one
   * @param reachesStore whether a power loss during the write comes after the installation in the
   *     store
   */
  public record Write(
      SimDurableState disk,
      Ready.Persist persist,
      @Nullable Checkpoint content,
      boolean reachesStore)
      implements SimDisk.Write {
    @Override
    public void whole() {
      install();
      disk.journal.append(events());
    }

    @Override
    public boolean unsynced() {
      install();
      return disk.journal.failSyncOf(events());
    }

    @Override
    public SimJournal.WriteOutcome interrupted() {
      if (!reachesStore) {
        return SimJournal.WriteOutcome.NOTHING;
      }
      install();
      return disk.journal.losePowerDuring(events());
    }

    private void install() {
      if (content != null) {
        disk.repair(content);
      }
    }

    private List<LogEvent> events() {
      SnapshotMeta snapshot = persist.snapshot();
      List<LogEntry> entries = persist.entries();
      List<LogEvent> events = new ArrayList<>(disk.notes);
      disk.notes.clear();
      if (snapshot != null) {
        events.add(reset(persist.hardState(), snapshot));
      }
      if (snapshot == null || !entries.isEmpty()) {
        long first = entries.isEmpty() ? 1 : entries.get(0).index();
        events.add(new LogEvent.EntriesAppended(persist.hardState(), first, entries));
      }
      return events;
    }
  }

  private static LogEvent reset(HardState hardState, SnapshotMeta at) {
    return new LogEvent.LogReset(hardState, at.index(), at.term(), at.index(), at.membership());
  }

  /** Opens the log when a process starts. */
  public void open(long id, InvariantChecker invariants) {
    try {
      journal.open();
    } catch (CorruptJournalException e) {
      invariants.check(false, "%d cannot start: %s", id, e.getMessage());
    }
  }

  /** Loses power during {@link #open}. */
  public boolean losesPowerAtOpen(long id, InvariantChecker invariants) {
    try {
      return journal.losePowerAtStart();
    } catch (CorruptJournalException e) {
      invariants.check(false, "%d cannot start: %s", id, e.getMessage());
      return false;
    }
  }

  /** Flips a bit of the log, and checks that opening it detects the corruption. */
  public void corruptLog(long id, InvariantChecker invariants) {
    open(id, invariants);
    String bit = journal.corrupt();
    try {
      journal.open();
      invariants.check(false, "%d does not detect %s", id, bit);
    } catch (CorruptJournalException e) {
      journal.close();
    }
  }

  /** Replaces the store by a snapshot of another member. */
  void repair(Checkpoint checkpoint) {
    meta = checkpoint.meta();
    rows.install(checkpoint.rows());
    installedIndex = meta.appliedIndex();
    quarantined = false;
    damaged = false;
  }

  /** Removes a damaged store; the log stays. */
  public void quarantine() {
    meta = nothing();
    rows.clear();
    installedIndex = 0;
    quarantined = true;
    damaged = false;
  }

  /** Records the membership at {@code index} in the log, with the next write. */
  void noteMembers(long index, Membership members) {
    notes.add(new LogEvent.MembersChanged(index, members));
  }

  /**
   * Closes the log at the end of the process.
   *
   * @param losesPower whether the machine ends, too, and with it the page cache
   */
  public void close(boolean losesPower) {
    notes.clear();
    journal.close();
    if (losesPower) {
      journal.losePower();
    }
  }

  /** Compacts the log after a checkpoint at {@code index}. */
  void compactTo(long index) {
    journal.append(notes);
    notes.clear();
    journal.compactTo(index);
  }

  /** Whether the log has a membership change above {@code index}. */
  public boolean mayChange(long index) {
    return journal.entries().stream()
        .anyMatch(entry -> entry.kind() == LogEntry.Kind.CONF_CHANGE && entry.index() > index);
  }

  /** Creates the core of a starting member; the journal must be open. */
  public RaftCore core(
      RaftConfig config, long tailBytesMax, LogSource source, SeededRandom random) {
    RaftRecovery.StoreState store = store();
    LogContent log = journal.content(store.appliedIndex(), tailBytesMax);
    LogContent anew = RaftRecovery.resetIfNeeded(log, store);
    if (anew != null) {
      journal.append(List.of(reset(anew.hardState(), store.meta())));
    }
    return RaftRecovery.newCore(
        config, anew == null ? log : anew, store, source, tailBytesMax, random);
  }

  private RaftRecovery.StoreState store() {
    RaftRecovery.Origin origin =
        quarantined
            ? RaftRecovery.Origin.QUARANTINED
            : installedIndex != 0 && installedIndex == meta.appliedIndex()
                ? RaftRecovery.Origin.INSTALLED
                : RaftRecovery.Origin.APPLIED;
    return new RaftRecovery.StoreState(
        origin, new SnapshotMeta(meta.appliedIndex(), meta.appliedTerm(), meta.membership()));
  }

  void checkpoint(Memtable memtable, StoreMeta now) {
    rows.write(memtable, now);
    meta = now;
  }

  /** Whether the checkpoint has a compaction whose rows are not all removed yet. */
  boolean isCompacting() {
    return meta.compacted() > rows.removed();
  }

  /** Takes a step of the compaction, if there is one. */
  void removeRows() {
    if (isCompacting()) {
      rows.remove(meta.compacted());
    }
  }

  /** The snapshot for a lagging member. */
  Checkpoint copy() {
    return new Checkpoint(meta, rows.snapshot());
  }
}
