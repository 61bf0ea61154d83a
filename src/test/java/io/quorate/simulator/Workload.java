package io.quorate.simulator;

import io.quorate.simulator.member.LmdbRows;
import io.quorate.simulator.member.MemoryRows;
import io.quorate.simulator.member.SimRows;

/**
 * What the clients of a run send, and where its members keep their rows. All faults occur in both.
 */
public enum Workload {
  /**
   * Small requests without logins, and rows in memory. Runs are cheap, since a rare order of
   * elections and crashes takes hundreds of them.
   */
  CONSENSUS,
  /** Generated requests with logins, and LMDB with its compaction, defragmentation and scrub. */
  API,
  /** Like {@link #CONSENSUS}, with a read replica, and a new leader priority at each start. */
  SITES;

  public SimRows newRows() {
    return this == API ? new LmdbRows() : new MemoryRows();
  }
}
