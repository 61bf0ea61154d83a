package io.quorate.node.raft;

import io.quorate.core.raft.HardState;
import io.quorate.core.raft.RaftCore;
import java.util.List;

/**
 * Details of a member's Raft core, for those who debug it.
 *
 * @param vote who got its vote in the current term, or {@link HardState#NOBODY}
 * @param replicas the replication progress of all members at the leader; empty at others
 */
public record RaftDetails(long vote, List<Replica> replicas) {
  /** The details before the log is recovered. */
  static final RaftDetails NONE = new RaftDetails(HardState.NOBODY, List.of());

  static RaftDetails of(RaftCore raft) {
    return new RaftDetails(
        raft.vote(),
        raft.progress().stream()
            .map(each ->
                new Replica(
                    each.id(), each.match(), each.next(), each.state().getClass().getSimpleName()))
            .toList());
  }

  /**
   * The replication progress of one member.
   *
   * @param match the highest index known to be durable there
   * @param next the next index to send
   * @param state the simple name of its {@link io.quorate.core.raft.progress.ProgressState}
   */
  public record Replica(long id, long match, long next, String state) {}
}
