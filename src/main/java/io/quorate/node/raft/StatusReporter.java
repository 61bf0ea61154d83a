package io.quorate.node.raft;

import io.quorate.core.raft.HardState;
import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.raft.SoftState;
import io.quorate.storage.journal.RaftRecovery;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports changes of the {@link RaftStatus} to the owner of a {@link RaftActor}. For one thread.
 */
final class StatusReporter {
  private static final Logger LOG = LoggerFactory.getLogger(StatusReporter.class);

  private final RaftOwner owner;
  private RaftStatus status = RaftStatus.NONE;
  private long ledTerm;
  private long termBegin;
  private boolean stalled;

  StatusReporter(RaftOwner owner) {
    this.owner = owner;
  }

  /** Role, leader or term have changed. */
  void roleChanged(RaftCore raft, SoftState state) {
    LOG.info(
        "member {} is {} of term {}, leader {}",
        Long.toHexString(raft.id()),
        state.role(),
        state.term(),
        state.leader() == HardState.NOBODY ? "unknown" : Long.toHexString(state.leader()));
    if (state.role() == RoleKind.LEADER && state.term() != ledTerm) {
      // A new leader has just appended the first entry of its term, which is the last one of its
      // log.
      ledTerm = state.term();
      termBegin = raft.log().last();
    }
  }

  /** Sets whether the member is stalled. */
  void stalled(boolean late) {
    stalled = late;
  }

  private RaftStatus.Condition condition(RaftCore raft) {
    if (stalled) {
      return RaftStatus.Condition.STALLED;
    }
    return RaftRecovery.hasOnlyBootstrapEntry(raft)
        ? RaftStatus.Condition.EMPTY
        : RaftStatus.Condition.HEALTHY;
  }

  /** Reports the status if it has changed. */
  void report(RaftCore raft, long applied) {
    RaftStatus now =
        new RaftStatus(
            raft.roleKind(),
            raft.leader(),
            raft.term(),
            raft.log().commit(),
            applied,
            termBegin,
            condition(raft));
    if (!now.equals(status)) {
      status = now;
      owner.onStatus(now);
    }
  }
}
