package io.quorate.node.raft;

import io.quorate.core.raft.RaftCore;
import io.quorate.core.raft.progress.Progress;
import io.quorate.storage.journal.RaftRecovery;

/** What the {@link RaftActor} needs to know of its {@link RaftCore}. Stateless. */
final class CoreQueries {
  private CoreQueries() {}

  /** Whether the log holds only the bootstrap entry. */
  static boolean hasOnlyBootstrapEntry(RaftCore raft) {
    return raft.log().last() == RaftRecovery.BOOTSTRAP_INDEX;
  }

  /**
   * Whether this member, which has just recovered, may have lost its disk: its log looks as if it
   * had never taken part in consensus. If it knows a later term than that of the bootstrap entry,
   * it was found not to be wiped before. The log of a member that joins is empty.
   */
  static boolean mayBeWiped(RaftCore raft) {
    boolean joins = raft.log().last() == 0;
    return raft.term() == raft.log().lastTerm()
        && (joins || (hasOnlyBootstrapEntry(raft) && raft.membership().voters().size() > 1));
  }

  /** The match index of {@code member} in percent of the log; -1 unless {@code raft} leads. */
  static int matchPercent(long member, RaftCore raft) {
    for (Progress each : raft.progress()) {
      if (each.id() == member) {
        return (int) (100 * each.match() / Math.max(1, raft.log().last()));
      }
    }
    return -1;
  }

  static RaftDetails details(RaftCore raft) {
    return new RaftDetails(
        raft.vote(),
        raft.progress().stream()
            .map(
                each ->
                    new RaftDetails.Replica(
                        each.id(),
                        each.match(),
                        each.next(),
                        each.state().getClass().getSimpleName()))
            .toList());
  }
}
