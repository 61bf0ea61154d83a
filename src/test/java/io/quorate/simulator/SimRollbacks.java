package io.quorate.simulator;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.SeededRandom;
import io.quorate.chaos.grammar.Call;
import io.quorate.core.mvcc.Revision;
import io.quorate.core.mvcc.StoreView;
import io.quorate.core.raft.DivergedLogException;
import io.quorate.core.raft.LogPosition;
import io.quorate.core.raft.RaftLog;
import io.quorate.core.statemachine.CommandResponse;
import io.quorate.node.Node;
import io.quorate.node.integrity.QuarantinedException;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.simulator.member.SimDisk;
import io.quorate.simulator.member.SimNode;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The disks of some or all members return to copies from different times. A majority continues
 * first, with elections that may repeat earlier terms, and the others follow.
 *
 * <p>Acknowledged writes may be lost then, so the model cannot judge. Instead each write has a key
 * of its own, and all that is served after the rollback must be one history of these keys.
 */
final class SimRollbacks {
  private static final int SECONDS_MAX = 30;
  private static final int COPIES = 3;
  private static final long READ_EVERY = 20 * VirtualTime.MILLIS;

  /** The time in which the leader's comparison of digests finds a running member that differs. */
  private static final long DIGESTS_COMPARED = 4 * VirtualTime.SECONDS;

  private final SimCluster cluster;
  private final SeededRandom random;
  private final List<SimNode> nodes;
  private final Map<Long, List<SimDisk>> copies = new TreeMap<>();
  private final Map<Long, Bytes> keyOfRevision = new TreeMap<>();
  private final Set<Long> rolledBack = new TreeSet<>();
  private final Set<Long> refused = new TreeSet<>();
  private final Set<Long> quarantined = new TreeSet<>();
  // Running members whose terms cannot show that they differ, and until when they may serve.
  private final Map<Long, Long> excusedUntil = new TreeMap<>();
  private final List<Node> ranThrough = new ArrayList<>();
  private long firstRevision;
  private long newestRevision;
  private long writes;

  SimRollbacks(SimCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.random;
    this.nodes = List.copyOf(cluster.nodes());
  }

  void run() {
    cluster.invariants.diverge();
    cluster.onExit(this::exited);
    firstRevision = cluster.invariants.model().revision() + 1;
    try {
      for (int i = 0; i < COPIES; i++) {
        nodes.forEach(
            n -> copies.computeIfAbsent(n.id, id -> new ArrayList<>()).add(n.disk().copy()));
        work();
      }
      rollBack();
    } finally {
      copies.values().forEach(disks -> disks.forEach(SimDisk::close));
    }
  }

  /** Writes, in one term or several. */
  private void work() {
    do {
      writeSome();
    } while (random.chance(300) && restartLeader());
  }

  private void writeSome() {
    for (int left = random.nextInt(random.chance(500) ? 3 : 30); left > 0; left--) {
      write();
    }
  }

  private boolean restartLeader() {
    write();
    SimNode leader = cluster.leader();
    if (leader != null) {
      leader.crash();
      leader.start();
      write();
    }
    return leader != null;
  }

  private void write() {
    cluster.perform(
        "a write",
        cluster::leader,
        at -> {
          ByteString key = ByteString.copyFromUtf8("w" + ++writes);
          Call put = new Call(Call.Method.PUT, PutRequest.newBuilder().setKey(key).build());
          return at.requests()
              .readIndex()
              .thenCompose(serves -> SimRequest.Proposal.write(put, null).submitTo(at.requests()))
              .thenApply(done -> {
                long revision = ((CommandResponse.Written) done).result().revision();
                newestRevision = Math.max(newestRevision, revision);
                return done;
              });
        });
  }

  private void rollBack() {
    Set<Long> late = new TreeSet<>();
    for (int left = nodes.size() / 2; left > 0; left--) {
      late.add(nodes.get(random.nextInt(nodes.size())).id);
    }
    int earlyPerMille = random.chance(700) ? 1_000 : 400;
    for (SimNode node : nodes) {
      if (random.chance(late.contains(node.id) ? 300 : earlyPerMille)) {
        cluster.stats.count(SimFault.ROLLED_BACK_DISK);
        rolledBack.add(node.id);
        node.rollBack(copies.get(node.id).remove(random.nextInt(COPIES)));
      } else if (random.chance(700)) {
        node.crash();
      } else {
        ranThrough.add(node.node());
      }
    }
    newestRevision = 0;
    cluster.network.isolate(late, cluster.ids());
    nodes.stream().filter(node -> !late.contains(node.id)).forEach(this::start);
    // A rolled back member that its leader refuses may be missing from the quorum for a while.
    cluster.time.run(4 * cluster.swarm.electionNanos());
    write();
    work();
    nodes.stream().filter(node -> late.contains(node.id)).forEach(this::excuseIfTermsMatch);
    cluster.network.endFaults();
    nodes.forEach(this::start);
    read();
    cluster.time.run(random.nextInt(3_000) * VirtualTime.MILLIS);
    // No election yet: a member that is ahead may win it, and then its history is the cluster's.
    writeSome();
    cluster.time.run(DIGESTS_COMPARED);
    cluster.await("each member serves or is refused", SECONDS_MAX, this::hasSettled);
    write();
  }

  private void start(SimNode node) {
    if (!node.process().isUp()) {
      node.start();
    }
  }

  private void excuseIfTermsMatch(SimNode node) {
    SimNode leader = cluster.leader();
    if (node.process().isUp() && leader != null) {
      LogPosition own = node.core().log().position();
      RaftLog log = leader.core().log();
      // Writes may extend the leader's log before it hears from this member.
      long index = Math.min(own.commit(), log.last());
      if (index < log.first() || log.term(index) == own.commitTerm()) {
        excusedUntil.put(node.id, cluster.time.now() + DIGESTS_COMPARED);
      }
    }
  }

  /** A supervisor starts the member again. */
  private boolean exited(SimNode node, @Nullable Throwable cause) {
    if (cause instanceof QuarantinedException) {
      cluster.stats.count(SimFault.OTHER_DIGEST);
      quarantined.add(node.id);
    } else if (cause instanceof DivergedLogException) {
      boolean isBehind = cause.getMessage().contains("older copy:");
      cluster.stats.count(isBehind ? SimFault.LOG_BEHIND : SimFault.LOG_AHEAD);
      cluster.invariants.check(
          isBehind ? rolledBack.contains(node.id) : !rolledBack.isEmpty(),
          "%d: %s",
          node.id,
          cause);
      refused.add(node.id);
    } else {
      return false;
    }
    cluster.time.after(VirtualTime.SECONDS, () -> start(node));
    return true;
  }

  /**
   * Reads from each member that a server would admit clients to. Serializable reads of a member
   * that has run through the rollback may be of the former history until it has noticed.
   */
  private void read() {
    for (SimNode node : nodes) {
      if (cluster.time.now() < excusedUntil.getOrDefault(node.id, 0L)) {
        continue;
      }
      if (node.takesClients()
          && node.node().state().hasCaughtUp()
          && !ranThrough.contains(node.node())) {
        node.tryRead(view -> check(node, view));
      }
      long before = newestRevision;
      node.call(
          at -> at.requests().readIndex(),
          confirmed -> {
            if (confirmed != null && node.takesClients()) {
              node.tryRead(view -> check(node, view)).ifPresent(now -> follows(node, before, now));
            }
          });
    }
    cluster.time.after(READ_EVERY, () -> read());
  }

  private void follows(SimNode node, long before, long revision) {
    cluster.invariants.check(
        revision >= before, "%d serves revision %d after %d", node.id, revision, before);
    newestRevision = Math.max(newestRevision, revision);
  }

  private long check(SimNode node, StoreView view) {
    view.forEachRow(
        Revision.firstOf(firstRevision),
        false,
        row -> {
          long revision = row.kv().modRevision();
          Bytes known = keyOfRevision.computeIfAbsent(revision, first -> row.kv().key());
          cluster.invariants.check(
              known.equals(row.kv().key()), "%d serves another history at %d", node.id, revision);
          return true;
        });
    return view.revision();
  }

  private boolean hasSettled() {
    for (SimNode node : nodes) {
      boolean serves =
          node.isReady() && node.takesClients() && node.node().revision() == newestRevision;
      if (serves && quarantined.contains(node.id)) {
        cluster.invariants.check(
            Files.isDirectory(node.disk().store.resolve("damaged")),
            "%d has not kept its store",
            node.id);
      } else if (!serves && !refused.contains(node.id)) {
        return false;
      }
    }
    return true;
  }
}
