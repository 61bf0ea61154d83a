package io.quorate.node.store;

import io.quorate.core.mvcc.PairMeter;
import io.quorate.core.raft.ConfChange;
import io.quorate.core.raft.LogEntry;
import io.quorate.core.raft.Reconfiguration;
import io.quorate.core.statemachine.CommandCodec;
import io.quorate.core.statemachine.MemberChange;
import io.quorate.core.statemachine.StateMachine;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Applies entries of the log to the state machine. Stateless. */
public final class EntryApplier {
  private EntryApplier() {}

  /**
   * Applies {@code entry} within the batch of {@code machine}.
   *
   * @param meters gives the meter of the client who waits for a proposal here, or null
   * @return null if the entry has paused
   */
  public static StateMachine.@Nullable Applied apply(
      StateMachine machine, LogEntry entry, LongFunction<@Nullable PairMeter> meters) {
    if (entry.kind() == LogEntry.Kind.CONF_CHANGE) {
      return changeMembers(machine, entry);
    }
    if (entry.data().isEmpty()) {
      return machine.applyNoOp(entry.index(), entry.term());
    }
    CommandCodec.DecodedCommand command = CommandCodec.decode(entry.data());
    return machine.apply(entry.index(), entry.term(), command, meters.apply(command.proposalId()));
  }

  /**
   * Applies a membership change. If the state machine rejects it, as on every member, the Raft
   * membership does not change either.
   */
  private static StateMachine.Applied changeMembers(StateMachine machine, LogEntry entry) {
    ConfChange change = ConfChange.decode(entry.data());
    MemberChange members =
        change.context().isEmpty()
            ? MemberChange.LEAVE_JOINT
            : MemberChange.decode(change.context());
    return machine.changeMembers(
        entry.index(), entry.term(), members, Reconfiguration.apply(machine.membership(), change));
  }
}
