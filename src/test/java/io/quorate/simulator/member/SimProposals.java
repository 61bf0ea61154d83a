package io.quorate.simulator.member;

import io.quorate.base.Bytes;
import io.quorate.core.raft.ProposalTerm;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.statemachine.StateMachine;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.SimRequest;
import io.quorate.simulator.SimStats;
import io.quorate.simulator.check.SimModel;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/** The pending proposals of one member's clients. */
final class SimProposals {
  private record Pending(Bytes command, SimNode.Waiter waiter, ProposalTerm term) {}

  private final SimStats stats;
  private final SimModel model;
  private final Map<Long, Pending> pending = new TreeMap<>();
  private final TreeSet<Long> lost = new TreeSet<>();
  private long term;

  SimProposals(SimStats stats, SimModel model) {
    this.model = model;
    this.stats = stats;
  }

  /** Proposes {@code proposal}; returns false if it was refused. */
  boolean propose(RaftCore core, long id, SimRequest.Proposal proposal, SimNode.Waiter waiter) {
    Pending each = new Pending(proposal.encode(id), waiter, new ProposalTerm());
    if (!take(core, each)) {
      return false;
    }
    pending.put(id, each);
    model.proposed(id, proposal);
    return true;
  }

  boolean isPending(long id) {
    return pending.containsKey(id);
  }

  private static boolean take(RaftCore core, Pending each) {
    each.term().proposed(core.term());
    boolean taken = core.propose(List.of(each.command())).accepted();
    if (!taken) {
      each.term().notProposed();
    }
    return taken;
  }

  /**
   * Completes the proposals in {@code outcomes}; {@code last} is the term of the last applied
   * entry.
   */
  void applied(RaftCore core, List<StateMachine.Applied> outcomes, long last) {
    for (StateMachine.Applied outcome : outcomes) {
      Pending each = pending.remove(outcome.proposalId());
      if (each != null) {
        model.checkAnswer(outcome);
        each.waiter().done(outcome.proposalId(), outcome.response());
      }
    }
    if (last > term) {
      term = last;
      pending.forEach(
          (id, each) -> {
            if (each.term().isLost(last)) {
              each.term().notProposed();
              lost.add(id);
            }
          });
      proposeLost(core);
    }
  }

  /** Proposes lost proposals again, as far as there is a leader that accepts them. */
  void proposeLost(RaftCore core) {
    lost.removeIf(
        id -> {
          Pending each = pending.get(id);
          if (each == null || !take(core, each)) {
            return each == null;
          }
          stats.count(SimFault.LOST_PROPOSAL);
          return true;
        });
  }

  /** A snapshot has replaced the state machine. */
  void markUnknown() {
    pending.values().forEach(each -> each.term().markUnknown());
  }

  /** Drops all proposals at the end of the process. */
  void clear() {
    pending.clear();
    lost.clear();
    term = 0;
  }
}
