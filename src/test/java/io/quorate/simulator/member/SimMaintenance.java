package io.quorate.simulator.member;

import io.quorate.simulator.SimFault;
import io.quorate.simulator.VirtualTime;

/**
 * The background work of a process on its LMDB store: compaction in steps, defragmentation, and at
 * some starts a rebuild of the derived tables. None of it may change what the store answers.
 */
final class SimMaintenance {
  private static final int PAUSE_MILLIS_MAX = 200;
  private static final int DEFRAGMENTATION_BEGINS_PER_MILLE = 8;
  private static final int DEFRAGMENTATION_ENDS_PER_MILLE = 200;
  private static final int VERIFY_PER_MILLE = 10;
  private static final int REBUILD_PER_MILLE = 100;

  private final SimNode node;
  private final SimNode.World world;
  private final LmdbRows rows;

  private SimMaintenance(SimNode node, SimNode.World world, LmdbRows rows) {
    this.node = node;
    this.world = world;
    this.rows = rows;
  }

  /** The process has started. Rows in memory need no maintenance. */
  static void start(SimNode node, SimNode.World world) {
    if (node.disk().rows instanceof LmdbRows rows) {
      if (node.disk().meta.appliedIndex() > 0 && world.random().chance(REBUILD_PER_MILLE)) {
        world.stats().count(SimFault.REBUILD);
        rows.rebuild();
      }
      new SimMaintenance(node, world, rows).later();
    }
  }

  private void later() {
    long pause = (1 + world.random().nextInt(PAUSE_MILLIS_MAX)) * VirtualTime.MILLIS;
    node.process().later(pause, this::step);
  }

  private void step() {
    if (rows.isDefragmenting()) {
      if (world.random().chance(DEFRAGMENTATION_ENDS_PER_MILLE)) {
        world.stats().count(SimFault.DEFRAGMENTATION);
        rows.finishDefragmentation();
      }
    } else if (world.random().chance(DEFRAGMENTATION_BEGINS_PER_MILLE)) {
      rows.beginDefragmentation();
    } else {
      node.store().removeRows();
    }
    if (world.random().chance(VERIFY_PER_MILLE)) {
      node.store().verify();
    }
    later();
  }
}
