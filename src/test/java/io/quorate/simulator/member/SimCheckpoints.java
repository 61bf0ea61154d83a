package io.quorate.simulator.member;

import io.quorate.core.raft.RaftCore;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.VirtualTime;

/** Writes the checkpoints of a member, and compacts its log after them. */
final class SimCheckpoints {
  private static final int EVERY_MILLIS_MAX = 1_000;
  private static final int WRITES = 4;
  private static final int REMOVAL_MILLIS_MAX = 500;
  private static final int LOG_KEPT_MAX = 40;
  private static final int UNFINISHED_PER_MILLE = 30;
  private static final int UNFINISHED_CRASH_PER_MILLE = 200;

  private final SimNode node;
  private final SimNode.World world;

  SimCheckpoints(SimNode node, SimNode.World world) {
    this.node = node;
    this.world = world;
  }

  /** The process has started. */
  void start() {
    node.process()
        .later(
            (1 + world.random().nextInt(EVERY_MILLIS_MAX)) * VirtualTime.MILLIS,
            () -> {
              write();
              start();
            });
  }

  /** An entry has paused. Now and then the memtable is full at that moment. */
  void paused() {
    if (!world.swarm().isFaultFree() && world.random().chance(UNFINISHED_PER_MILLE)) {
      write();
    }
  }

  private void write() {
    // While a snapshot is installed, the log is ahead of the state machine.
    SimStore store = node.store();
    if (store.isCheckpointing()
        || store.isBeingReplaced()
        || (node.machine().appliedIndex() == node.disk().meta.appliedIndex()
            && !node.machine().isPaused())
        || node.core().log().applied() < node.core().log().first() - 1) {
      return;
    }
    SimStore.PendingCheckpoint checkpoint = store.beginCheckpoint();
    node.process()
        .later(
            node.device().latency() * WRITES,
            () -> {
              if (store.write(checkpoint)) {
                forget(checkpoint.meta().appliedIndex());
                if (checkpoint.compacts()) {
                  long removal = world.random().nextInt(REMOVAL_MILLIS_MAX) * VirtualTime.MILLIS;
                  node.process().later(removal, store::removeRows);
                }
                crashIfUnfinished();
              }
            });
  }

  /** Other crashes would seldom find a checkpoint in the middle of an entry. */
  private void crashIfUnfinished() {
    if (node.disk().rows.isUnfinished()
        && !world.swarm().isFaultFree()
        && world.random().chance(UNFINISHED_CRASH_PER_MILLE)) {
      world.stats().count(SimFault.CRASH);
      node.crash();
    }
  }

  /** Compacts the log, but mostly keeps some entries for members that lag a little. */
  private void forget(long checkpoint) {
    RaftCore core = node.core();
    long index = checkpoint - world.random().nextInt(LOG_KEPT_MAX);
    if (index >= core.log().first() && !node.device().isWriting()) {
      node.disk().compactTo(index);
      core.compact(index);
    }
    core.releaseEntries();
  }
}
