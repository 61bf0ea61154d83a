package io.quorate.simulator.member;

import io.quorate.core.raft.Message;
import io.quorate.core.raft.SnapshotMeta;
import io.quorate.simulator.SimFault;
import io.quorate.simulator.VirtualTime;

/** Sends the messages and snapshots of a member. */
final class SimSender {
  private static final long RETRY = 50 * VirtualTime.MILLIS;

  private final SimNode node;
  private final SimNode.World world;

  SimSender(SimNode node, SimNode.World world) {
    this.node = node;
    this.world = world;
  }

  /** Sends {@code m}; a snapshot has the last checkpoint of {@code disk} as its content. */
  void send(Message m, SimDurableState disk) {
    if (!(m instanceof Message.InstallSnapshot wanted)) {
      world.network().send(coarse(m));
      return;
    }
    if (disk.rows.isUnfinished()) {
      // A server waits for the next checkpoint; here Raft asks again.
      node.process().later(RETRY, () -> node.core().reportSnapshot(wanted.to(), false));
      return;
    }
    // Sends the newest checkpoint, after which the log still has all entries.
    SimDurableState.Checkpoint content = disk.copy();
    SnapshotMeta meta =
        new SnapshotMeta(
            content.meta().appliedIndex(),
            content.meta().appliedTerm(),
            content.meta().membership());
    world
        .network()
        .sendBulk(
            new Message.InstallSnapshot(m.from(), m.to(), m.term(), meta),
            content,
            arrived -> {
              if (!arrived) {
                world.stats().count(SimFault.LOST_SNAPSHOT);
              }
              node.process().run(() -> node.core().reportSnapshot(wanted.to(), arrived));
            });
  }

  /** Lowers the hint of some rejections, since another version may give a less precise one. */
  private Message coarse(Message m) {
    if (m instanceof Message.AppendReply refusal
        && !refusal.success()
        && refusal.hintIndex() > node.core().log().commit()
        && world.swarm().coarseHints) {
      world.stats().count(SimFault.COARSE_HINT);
      long hint = node.core().log().commit();
      return new Message.AppendReply(
          node.id,
          refusal.to(),
          refusal.term(),
          refusal.index(),
          false,
          hint,
          node.core().log().term(hint));
    }
    return m;
  }
}
