package io.quorate.simulator;

import io.quorate.base.Bytes;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.raft.RaftCore;
import io.quorate.node.ReadAccess;
import io.quorate.node.config.Forcing;
import io.quorate.proto.etcd.RangeResponse;
import io.quorate.server.api.kv.KvMessages;
import io.quorate.simulator.check.SimModel;
import io.quorate.simulator.member.SimNode;
import java.util.List;

/**
 * Faults that need a particular history, one for each run. As in every run, a member may exit or
 * give up its store only for a reason; see {@link SimCluster#exited}.
 */
final class SimDisasters {
  private static final int SECONDS_MAX = 20;
  private static final int LOSS_PER_MILLE_MAX = 400;

  private final SimCluster cluster;
  private final SimNode one;
  private final List<SimNode> others;

  SimDisasters(SimCluster cluster) {
    this.cluster = cluster;
    this.one = cluster.pick();
    this.others = cluster.nodes().stream().filter(node -> node != one).toList();
  }

  void run() {
    switch (cluster.random.nextInt(6)) {
      case 0, 1 -> forceNewCluster();
      case 2 -> wipeMajority();
      case 3 -> wipeJoiner();
      case 4 -> destroyLastFounder();
      default -> damageAll();
    }
    cluster.time.run(SECONDS_MAX * VirtualTime.SECONDS);
  }

  /** The member may have been removed, or the others may still run. */
  private void forceNewCluster() {
    cluster.stats.count(SimFault.FORCED_CLUSTER);
    if (cluster.random.chance(500)) {
      remove(one, others.get(0));
      cluster.await("the removed member exits", SECONDS_MAX, () -> !one.process().isUp());
      others.forEach(SimNode::crash);
    }
    cluster.invariants.diverge();
    cluster.removed.addAll(cluster.ids());
    cluster.removed.remove(one.id);
    Forcing how = cluster.random.chance(500) ? Forcing.FLAG : Forcing.COMMAND;
    for (Forcing forcing : List.of(how, Forcing.NONE)) {
      one.crash();
      one.start(forcing);
      cluster.await(
          "the forced member has all data",
          SECONDS_MAX,
          () -> one.isReady() && (how == Forcing.FLAG ? one.verify() : hasSkippedWithAllKeys()));
    }
    cluster.await("the former members exit", SECONDS_MAX, this::haveOthersExited);
  }

  /** The model has ended with the first timeline. */
  private boolean hasSkippedWithAllKeys() {
    SimModel model = cluster.invariants.model();
    KvOp.Range all = KvOp.Range.of(new KeyRange(Bytes.EMPTY, null));
    ReadAccess reads = one.node().readAccess();
    var found =
        (RangeResponse) reads.read(view -> KvMessages.encode(RangeReader.execute(view, all)));
    return reads.read(StoreView::compacted) > model.revision() + 1
        && found.getKvsList().equals(model.pairs(""));
  }

  /** The others bootstrap a second cluster, which must not harm the member with the data. */
  private void wipeMajority() {
    cluster.stats.count(SimFault.WIPED_MAJORITY);
    cluster.invariants.diverge();
    one.crash();
    others.forEach(SimNode::wipe);
    others.forEach(node -> node.start());
    cluster.await(
        "a second cluster", SECONDS_MAX, () -> others.stream().allMatch(SimNode::isReady));
    one.start();
    remove(one, others.get(0));
    cluster.await("the member has its data", SECONDS_MAX, one::verify);
  }

  private void remove(SimNode gone, SimNode via) {
    cluster.perform(
        "a removal",
        () -> via,
        at ->
            at.cluster()
                .changes()
                .remove(gone.id)
                .exceptionally(failure -> null)
                .thenApply(done -> at.state().summary().removed().contains(gone.id) ? true : null));
  }

  private SimNode add(boolean learner) {
    long id = cluster.newId();
    cluster.perform(
        "adding a member",
        cluster::leader,
        at -> at.cluster().changes().add(SimNode.member(id, learner)));
    return cluster.join(id);
  }

  /** The flags of the member name only members that were replaced, and its store is unreadable. */
  private void destroyLastFounder() {
    for (SimNode founder : others) {
      cluster.await("a new member", SECONDS_MAX, add(false)::isReady);
      remove(founder, one);
    }
    cluster.await("the former members exit", SECONDS_MAX, this::haveOthersExited);
    one.crash();
    one.disk().destroyStore();
    one.start();
    cluster.await("the repair", SECONDS_MAX, () -> one.isReady() && one.verify());
  }

  private boolean haveOthersExited() {
    return others.stream().noneMatch(node -> node.process().isUp());
  }

  /** A new member loses its disk after its first acknowledgement. */
  private void wipeJoiner() {
    cluster.stats.count(SimFault.WIPED_JOINER);
    SimNode added = add(true);
    cluster.network.setHostile(LOSS_PER_MILLE_MAX);
    RaftCore leader = cluster.leader().core();
    for (int millis = 0;
        millis < 1_000 && leader.progress().stream().anyMatch(each -> each.match() == 0);
        millis++) {
      cluster.time.run(VirtualTime.MILLIS);
    }
    cluster.network.endFaults();
    cluster.lose(added);
    added.wipe();
    added.start();
    cluster.await(
        "it joins or is refused", SECONDS_MAX, () -> added.isReady() || !added.process().isUp());
  }

  /** A check that is wrong looks the same: it has the same finding on every member. */
  private void damageAll() {
    cluster.stats.count(SimFault.DAMAGED_MAJORITY);
    one.propose(SimWaits.puts(1), (id, response) -> {});
    cluster.time.run(SECONDS_MAX * VirtualTime.SECONDS);
    cluster.nodes().forEach(SimNode::crash);
    for (SimNode node : cluster.nodes()) {
      node.disk().damageRow(cluster.invariants.model().revision());
      node.start();
    }
    cluster.await("an alarm", SECONDS_MAX, () -> !one.node().state().summary().alarms().isEmpty());
  }
}
