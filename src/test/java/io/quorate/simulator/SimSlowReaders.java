package io.quorate.simulator;

import com.google.protobuf.ByteString;
import io.quorate.chaos.grammar.Call;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.Node;
import io.quorate.node.store.ReaderBudget;
import io.quorate.platform.files.Volume;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.simulator.member.SimNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A learner and a client read snapshots far more slowly than others rewrite a few keys, on disks
 * that these writes would fill several times. The readers may fail, again and again. But the voters
 * must keep accepting writes, and keep room for their log, their undo history and a
 * defragmentation.
 */
final class SimSlowReaders {
  private static final long DISK_BYTES = 12L << 20;
  private static final int VALUE_BYTES = 16 << 10;
  private static final int KEYS = 40;
  private static final int ROUNDS = 90;

  private final SimCluster cluster;

  SimSlowReaders(SimCluster cluster) {
    this.cluster = cluster;
  }

  void run() {
    cluster.stats.count(SimFault.SLOW_READER);
    cluster.swarm.stepMicros = 0;
    List<SimNode> earlier = List.copyOf(cluster.nodes());
    earlier.forEach(node -> node.disk().setSize(DISK_BYTES));
    rewrite();
    long id = cluster.newId();
    cluster.perform(
        "adding a learner",
        cluster::leader,
        at -> at.cluster().changes().add(SimNode.member(id, true)));
    SimNode learner = cluster.join(id);
    learner.chunkNanos = VirtualTime.SECONDS / 2;
    for (int round = 0; round < ROUNDS; round++) {
      if (cluster.random.chance(30)) {
        cluster.perform("a snapshot", cluster::leader, at -> openUnreadSnapshot(at, 5));
      }
      rewrite();
      for (SimNode node : earlier) {
        Volume volume = node.disk().volume();
        cluster.invariants.check(
            volume.spareBytes() > volume.reserveBytes() / 2,
            "slow readers have left %d only %d bytes",
            node.id,
            volume.freeBytes());
      }
    }
    cluster.perform(
        "a defragmentation", cluster::leader, at -> cluster.find(at.memberId()).defragment());
    learner.chunkNanos = 0;
    earlier.forEach(node -> node.disk().setSize(0));
  }

  static CompletionStage<?> openUnreadSnapshot(Node node, int seconds) {
    return node.maintenance()
        .openSnapshot()
        .thenApply(pages -> {
          ReaderBudget.Claim claim = node.maintenance().readerBudget().open(pages::close);
          node.threads()
              .schedule(
                  Duration.ofSeconds(seconds),
                  () -> {
                    pages.close();
                    claim.close();
                  });
          return claim;
        });
  }

  private void rewrite() {
    AtomicInteger pending = new AtomicInteger(KEYS);
    for (int key = 0; key < KEYS; key++) {
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(ByteString.copyFromUtf8("big" + key))
              .setValue(ByteString.copyFrom(new byte[VALUE_BYTES]))
              .build();
      cluster
          .leader()
          .propose(
              SimRequest.Proposal.write(new Call(Call.Method.PUT, put), null),
              (id, response) -> pending.decrementAndGet());
    }
    cluster.await("the writes", 10, () -> pending.get() == 0);
    long revision = cluster.invariants.model().revision();
    cluster.leader().propose(new StateMachineCommand.Compact(revision), (id, response) -> {});
    cluster.time.run(VirtualTime.SECONDS / 2);
  }
}
