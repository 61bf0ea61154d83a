package io.quorate.simulator.check;

import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.RaftLog;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.simulator.SimStats;
import io.quorate.simulator.SwarmConfig;
import io.quorate.simulator.VirtualTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants of every run while it runs. The first member that applies an entry defines
 * its place in the log, and the {@link SimModel} what it must do.
 */
public final class InvariantChecker {
  /** The term of a committed entry, and the term in which a member first committed it. */
  private record Commit(long term, long seen) {}

  private record Slot(long index, long term) {}

  private record Written(long termBefore, LogEntry entry) {}

  private final SimStats stats;
  private final Map<Long, Long> leaders = new TreeMap<>();

  private final TreeMap<Long, Commit> commits = new TreeMap<>();
  private final Map<Slot, Written> written = new HashMap<>();
  private final Map<Long, Long> digests = new HashMap<>();
  private final Map<Long, Long> proposals = new HashMap<>();

  private final LeaseChecker leases;
  private final SimModel model;
  private long lastChange;
  private boolean diverged;

  public InvariantChecker(SimStats stats, VirtualTime time, SwarmConfig swarm) {
    this.stats = stats;
    this.leases = new LeaseChecker(this, stats, new FastestClock(time));
    this.model = new SimModel(stats, swarm);
  }

  public SimModel model() {
    return model;
  }

  public LeaseChecker leases() {
    return leases;
  }

  /** The index of the last membership change that any member has written. */
  public long lastChange() {
    return lastChange;
  }

  /** An operator begins a second history, so members are no longer compared with the first. */
  public void diverge() {
    diverged = true;
  }

  public boolean hasDiverged() {
    return diverged;
  }

  public void check(boolean holds, String promise, Object... facts) {
    stats.checks++;
    if (!holds) {
      throw new AssertionError(String.format(promise, facts));
    }
  }

  /**
   * Checks a member after each step for properties of the Raft paper, figure 3: state machine
   * safety up to its commit index, election safety and leader completeness.
   *
   * @param checked the commit index at the previous check
   * @return the commit index at this check
   */
  public long log(RaftCore core, long checked) {
    if (diverged) {
      return checked;
    }
    RaftLog log = core.log();
    for (long index = Math.max(checked + 1, log.first()); index <= log.commit(); index++) {
      Commit now = new Commit(log.term(index), core.term());
      Commit first = commits.putIfAbsent(index, now);
      check(
          first == null || first.term() == now.term(),
          "%d commits an entry of term %d at %d, not that of %s",
          core.id(),
          now.term(),
          index,
          first);
    }
    if (core.roleKind() == RoleKind.LEADER) {
      leads(core);
    }
    return Math.max(checked, log.commit());
  }

  private void leads(RaftCore core) {
    Long known = leaders.putIfAbsent(core.term(), core.id());
    if (known != null) {
      check(known == core.id(), "%d and %d lead term %d", known, core.id(), core.term());
      return;
    }
    stats.elections++;
    RaftLog log = core.log();
    // A paused candidate may count the votes of an old term late: it lacks later entries.
    for (Map.Entry<Long, Commit> each : commits.descendingMap().entrySet()) {
      long index = each.getKey();
      if (each.getValue().seen() < core.term()) {
        check(
            log.last() >= index
                && (index < log.first() - 1 || log.term(index) == each.getValue().term()),
            "leader %d of term %d lacks entry %d",
            core.id(),
            core.term(),
            index);
        return;
      }
    }
  }

  /**
   * Checks log matching (Raft paper, figure 3): entries with equal index and term are equal, and so
   * are all earlier ones.
   */
  public void written(@Nullable RaftCore core, LogEntry entry) {
    if (entry.kind() == LogEntry.Kind.CONF_CHANGE) {
      lastChange = Math.max(lastChange, entry.index());
    } else if (!entry.data().isEmpty()) {
      model.logged(entry.data());
    }
    // The entries after a snapshot are written only once it is installed, and may be gone by then.
    if (diverged
        || core == null
        || entry.index() < core.log().first()
        || entry.index() > core.log().last()
        || core.log().term(entry.index()) != entry.term()) {
      return;
    }
    Slot slot = new Slot(entry.index(), entry.term());
    Written now = new Written(core.log().term(entry.index() - 1), entry);
    Written first = written.putIfAbsent(slot, now);
    check(first == null || first.equals(now), "%d writes %s, but it was %s", core.id(), now, first);
  }

  /**
   * Checks an applied entry: state machine safety, that a proposal is applied only once, and that
   * it does what the model does.
   *
   * @param awaited whether a client of this member waits for the response
   */
  public void applied(long member, StateMachine.Applied outcome, boolean awaited) {
    if (diverged) {
      return;
    }
    Long same = digests.putIfAbsent(outcome.index(), outcome.digest());
    check(
        same == null || same == outcome.digest(),
        "%d has a different state at %d",
        member,
        outcome.index());
    if (same == null && model.isCommand(outcome.proposalId())) {
      appliedFirst(outcome);
    }
    if (awaited) {
      model.checkAnswer(outcome);
    }
  }

  private void appliedFirst(StateMachine.Applied outcome) {
    Long before = proposals.putIfAbsent(outcome.proposalId(), outcome.index());
    check(
        before == null,
        "proposal %d is at %d and %d",
        outcome.proposalId(),
        before,
        outcome.index());
    SimModel.Effect effect = model.apply(outcome);
    model.checkRefusal(effect, outcome);
    List<EventHistory.Change> changes =
        outcome.events().stream().map(EventHistory.Change::of).toList();
    List<EventHistory.Change> expected =
        outcome.written().hasPrevious()
            ? effect.changes()
            : effect.changes().stream()
                .map(each -> new EventHistory.Change(each.kv(), null))
                .toList();
    check(
        // Only watches see the events of a large revision.
        outcome.written().rows() == effect.changes().size()
            && (outcome.written().isLarge() || changes.equals(expected)),
        "entry %d has other events than the model:%n%s%ninstead of %s",
        outcome.index(),
        changes,
        effect.changes());
    leases.applied(effect.proposal(), outcome);
  }
}
