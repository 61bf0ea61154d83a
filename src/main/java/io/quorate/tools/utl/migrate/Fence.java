package io.quorate.tools.utl.migrate;

import static io.quorate.tools.utl.migrate.Calls.result;

import io.quorate.client.Maintenance;
import io.quorate.client.Maintenance.Alarm;
import io.quorate.tools.cli.MigrationFence;

/**
 * Stops all changes of keys and leases in a cluster, with the CORRUPT alarm. An alarm is an entry
 * in the log, so every member refuses the entries after it, also after a restart. NOSPACE would let
 * deletions pass. Blocks.
 */
record Fence(Maintenance cluster) {
  private static final Alarm ALARM = new Alarm(MigrationFence.MEMBER_ID, Alarm.Type.CORRUPT);

  boolean isRaised() {
    return result(cluster.alarms()).contains(ALARM);
  }

  void raise() {
    result(cluster.raise(ALARM));
  }

  /** Returns whether it was raised. */
  boolean lift() {
    return result(cluster.disarm(ALARM));
  }
}
