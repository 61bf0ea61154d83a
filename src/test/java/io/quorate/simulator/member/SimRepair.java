package io.quorate.simulator.member;

import io.quorate.core.raft.Message;
import io.quorate.core.raft.RoleKind;
import io.quorate.core.raft.SnapshotMeta;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.VirtualTime;

/**
 * Repairs the damaged store of a member, as {@code CorruptionChecker} and {@code RaftActor} do: it
 * requests a snapshot from the leader, and installs it without {@link RaftCore#step} if its log
 * continues the snapshot.
 */
final class SimRepair {
  private static final long ASK_EVERY = VirtualTime.SECONDS;

  private final SimNode node;
  private final SimNode.World world;

  SimRepair(SimNode node, SimNode.World world) {
    this.node = node;
    this.world = world;
  }

  /** The process has started. */
  void start() {
    if (node.isQuarantined()) {
      node.process().later(ASK_EVERY, this::ask);
    }
  }

  private void ask() {
    if (node.isQuarantined()) {
      node.askMember(node.core().leader(), this::answer);
      node.process().later(ASK_EVERY, this::ask);
    }
  }

  /** Sends this member the newest checkpoint of {@code other}, if that leads. */
  private void answer(SimNode other) {
    other.act(
        core -> {
          if (core.roleKind() == RoleKind.LEADER) {
            SnapshotMeta newest = new SnapshotMeta(0, 0, core.membership());
            other.sender.send(
                new Message.InstallSnapshot(other.id, node.id, core.term(), newest), other.disk());
          }
        });
  }

  /** Installs a snapshot that repairs the store, after the duration of a write. */
  void install(SnapshotMeta meta, SimDurableState.Checkpoint content) {
    node.process()
        .later(
            node.device().latency(),
            () -> {
              // A snapshot beyond the log may have been installed meanwhile.
              if (node.core().canRewind(meta)) {
                world.stats().count(SimFault.REPAIRED_STORE);
                node.repaired(meta, content);
              }
            });
  }
}
