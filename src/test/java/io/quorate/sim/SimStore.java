package io.quorate.sim;

import io.quorate.apply.CommandCodec;
import io.quorate.apply.MemberChange;
import io.quorate.apply.StateChange;
import io.quorate.apply.StateMachine;
import io.quorate.apply.StoreMeta;
import io.quorate.base.Check;
import io.quorate.base.Membership;
import io.quorate.chaos.grammar.Call;
import io.quorate.mvcc.DiskView;
import io.quorate.mvcc.Event;
import io.quorate.mvcc.Memtable;
import io.quorate.mvcc.PairMeter;
import io.quorate.mvcc.StoreView;
import io.quorate.mvcc.WriteLimits;
import io.quorate.raft.LogEntry;
import io.quorate.watch.HistoryRead;
import io.quorate.watch.HistorySlice;
import io.quorate.watch.RevisionEvents;
import io.quorate.watch.WatchHub;
import io.quorate.watch.WatchLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** The state machine of one process, with its watches and checkpoints. */
final class SimStore {
  /** More steps than any watchers need to catch up. */
  private static final int SETTLE_STEPS_MAX = 100_000;

  private static final WatchLimits WATCH =
      new WatchLimits(3_000, 1_000, 1_500, Long.MAX_VALUE, Long.MAX_VALUE, 3, 50);

  /** An immutable memtable that is being written to disk. */
  record PendingCheckpoint(
      Memtable memtable, StoreMeta meta, boolean compacts, StateMachine from) {}

  private final long member;
  private final SimDurableState disk;
  private final InvariantChecker invariants;
  private final Consumer<StateChange> leases;
  private final long ttlMin;
  private StateMachine machine;
  private final WatchHub hub;
  private boolean compacting;
  private boolean checkpointing;

  SimStore(
      long member,
      SimDurableState disk,
      InvariantChecker invariants,
      Consumer<StateChange> leases,
      long ttlMin) {
    this.member = member;
    this.disk = disk;
    this.invariants = invariants;
    this.leases = leases;
    this.ttlMin = ttlMin;
    this.machine = load();
    this.hub =
        new WatchHub(
            WATCH, machine.meta().revision(), machine.meta().compacted(), bound -> bound / 2);
    disk.removeRows();
  }

  private StateMachine load() {
    try (DiskView view = disk.rows.openView()) {
      return new StateMachine(disk.meta, view, disk.rows.bytes(), ttlMin, WriteLimits.DEFAULT);
    }
  }

  StateMachine machine() {
    return machine;
  }

  WatchHub hub() {
    return hub;
  }

  boolean isCheckpointing() {
    return checkpointing;
  }

  /** A snapshot has replaced the rows on disk. */
  void replaced() {
    checkpointing = false;
    compacting = false;
    machine = load();
    hub.onRestored(machine.meta().revision(), machine.meta().compacted());
  }

  /**
   * Applies {@code entries} as one batch.
   *
   * @param onChange receives each membership change in its order, and returns the new membership
   * @return the results of the proposals among them
   */
  List<StateMachine.Applied> apply(
      List<LogEntry> entries, Function<LogEntry, Membership> onChange) {
    List<StateMachine.Applied> outcomes = new ArrayList<>();
    List<RevisionEvents> changes = new ArrayList<>();
    try (DiskView view = disk.rows.openView()) {
      machine.beginBatch(view);
      for (LogEntry entry : entries) {
        StateMachine.Applied outcome = null;
        if (entry.kind() == LogEntry.Kind.CONF_CHANGE) {
          machine.changeMembers(
              entry.index(), entry.term(), MemberChange.LEAVE_JOINT, onChange.apply(entry));
        } else if (entry.data().isEmpty()) {
          machine.applyNoOp(entry.index(), entry.term());
        } else {
          outcome =
              machine.apply(
                  entry.index(),
                  entry.term(),
                  CommandCodec.decode(entry.data()),
                  PairMeter.UNLIMITED);
          outcomes.add(outcome);
          outcome.changes().forEach(this::follow);
          List<Event> events = outcome.events();
          if (!events.isEmpty()) {
            changes.add(new RevisionEvents(events.get(0).revision(), events));
          }
        }
        invariants.applied(member, machine.digest(), entry, outcome);
      }
      machine.endBatch();
    }
    hub.onCompacted(Math.max(0, machine.meta().compacted()));
    if (!changes.isEmpty()) {
      hub.onApplied(changes);
    }
    return outcomes;
  }

  private void follow(StateChange change) {
    compacting |= change instanceof StateChange.Compacted;
    leases.accept(change);
  }

  /** Answers {@code call}, and compares that with the model. Returns the revision of the store. */
  long read(Call call) {
    try (DiskView rows = disk.rows.openView()) {
      StoreView view = new StoreView(machine.memtables(), rows);
      invariants.model().checkRead(machine.appliedIndex(), call, SimReader.answer(view, call));
      return view.revision();
    }
  }

  /** Compares the whole store with the model. */
  void verify() {
    SimReader.EVERYTHING.forEach(this::read);
  }

  /** Lets unsynced watchers catch up. */
  void settle() {
    boolean more = true;
    for (int steps = 0; more; steps++) {
      Check.that(steps < SETTLE_STEPS_MAX, "watchers do not catch up in %d steps", steps);
      more = hub.catchUp();
      HistoryRead read = hub.nextRead();
      if (read != null) {
        hub.onHistory(read, history(read));
        more = true;
      }
    }
  }

  private HistorySlice history(HistoryRead read) {
    try (DiskView rows = disk.rows.openView()) {
      return read.execute(new StoreView(machine.memtables(), rows));
    }
  }

  /** Starts a checkpoint; none may be in progress. */
  PendingCheckpoint beginCheckpoint() {
    checkpointing = true;
    boolean compacts = compacting;
    compacting = false;
    StoreMeta meta = machine.meta();
    return new PendingCheckpoint(machine.switchMemtable(), meta, compacts, machine);
  }

  /** Completes a checkpoint; false if a snapshot has replaced the state machine meanwhile. */
  boolean write(PendingCheckpoint checkpoint) {
    if (checkpoint.from() != machine
        || disk.meta.appliedIndex() > checkpoint.meta().appliedIndex()) {
      return false;
    }
    disk.checkpoint(checkpoint.memtable(), checkpoint.meta());
    machine.dropImmutableMemtable(disk.rows.bytes());
    checkpointing = false;
    return true;
  }

  /** Takes a step of a compaction. What it has lost must be seen before a write replaces it. */
  void removeRows() {
    if (disk.isCompacting()) {
      disk.removeRows();
      machine.setDiskBytes(disk.rows.bytes());
      if (!disk.isCompacting()) {
        verify();
      }
    }
  }
}
