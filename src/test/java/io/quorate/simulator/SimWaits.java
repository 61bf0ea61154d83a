package io.quorate.simulator;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.protobuf.ByteString;
import io.quorate.base.SeededRandom;
import io.quorate.chaos.grammar.Call;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.peer.LinkLimits;
import io.quorate.node.Availability;
import io.quorate.node.Node;
import io.quorate.node.lease.LeaseActor;
import io.quorate.node.raft.MemberState;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.simulator.client.SimLeaseClient;
import io.quorate.simulator.member.SimDisk;
import io.quorate.simulator.member.SimNode;
import java.util.Collections;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Checks that waits end. Transactions that pause are queued at all times, and one trouble follows
 * the other. At each member without trouble, every kind of request must succeed in bounded time. So
 * must the write of a client that picks the troubled member, and goes to another one only if it is
 * sent there.
 */
final class SimWaits {
  private static final int WRITERS = 8;
  private static final SimRequest.Proposal PAUSING = pausing();
  private static final int STEP_MICROS = 60_000;
  private static final int LOAD_PUTS = 8;

  /** With these, an entry takes about twice the time-out of a request. */
  private static final int LARGE_PUTS = 128;

  private static final int LARGE_STEP_MICROS = 900_000;

  /** A step that waits for a checkpoint on a slow disk. */
  private static final int SLOW_STEP_MICROS = 12_000_000;

  private static final int TROUBLE_SECONDS = 7;

  /** Several elections, but less than the time-out of a request. */
  private static final int REQUEST_SECONDS = 5;

  private static final int MAINTENANCE_SECONDS = 10;
  private static final long RETRY = 100 * VirtualTime.MILLIS;
  private static final long LEASE = 1;
  private static final Attempt WRITE =
      (node, outcome) -> node.propose(puts(1), (id, response) -> outcome.accept(response != null));
  private static final Attempt LEASE_KEYS =
      calling(at -> LeaseActor.timeToLive(at.leases(), LEASE, true, true));

  /** A request, which tells {@code outcome} whether it has succeeded, if it ends. */
  private interface Attempt {
    void at(SimNode node, Consumer<Boolean> outcome);
  }

  private final SimCluster cluster;
  private final VirtualTime time;
  private final SeededRandom random;
  private @Nullable SimNode troubled;
  private boolean loading;

  private int writing;
  private int waiting;

  SimWaits(SimCluster cluster) {
    this.cluster = cluster;
    this.time = cluster.time;
    this.random = cluster.random;
  }

  void run(long seconds) {
    cluster.perform(
        "a grant",
        cluster::leader,
        at -> at.requests().propose(new StateMachineCommand.LeaseGrant(LEASE, 100_000)));
    while (time.now() < seconds * VirtualTime.SECONDS) {
      cluster.await("all members serve", 2 * MAINTENANCE_SECONDS, this::allServe);
      switch (random.nextInt(8)) {
        case 0, 1 -> {
          if (!cluster.swarm.pausesForReads) {
            largeEntry();
          }
        }
        case 2 -> oversizedRequest();
        case 3 -> underLoad(this::newMember);
        default -> underLoad(this::minority);
      }
    }
    if (random.chance(300)) {
      cluster.await("all members serve", 2 * MAINTENANCE_SECONDS, this::allServe);
      noSpace();
    } else if (random.chance(400)) {
      cluster.await("all members serve", 2 * MAINTENANCE_SECONDS, this::allServe);
      new SimSlowReaders(cluster).run();
    }
  }

  private boolean allServe() {
    return cluster.leader() != null
        && cluster.nodes().stream()
            .allMatch(node ->
                node.isReady()
                    && node.node().readiness().isServing()
                    && node.node().state().status().applied() + 3
                        > cluster.leader().core().log().commit());
  }

  private void underLoad(Runnable trouble) {
    cluster.swarm.stepMicros = STEP_MICROS;
    cluster.swarm.batchMicros = STEP_MICROS;
    loading = true;

    trouble.run();
    cluster.await("all requests", 2 * MAINTENANCE_SECONDS, () -> waiting == 0);
    loading = false;
    cluster.await("the end of the load", MAINTENANCE_SECONDS, () -> writing == 0);
    cluster.swarm.batchMicros = 0;
    troubled = null;
    cluster.heal();
  }

  private void load() {
    SimRequest.Proposal load = cluster.swarm.pausesForReads ? PAUSING : puts(LOAD_PUTS);
    while (loading && writing < WRITERS) {
      writing++;
      healthy()
          .propose(
              load,
              (id, response) ->
                  time.after(
                      VirtualTime.MILLIS,
                      () -> {
                        writing--;
                        load();
                      }));
    }
  }

  private SimNode healthy() {
    return cluster.pick(node -> node != troubled && node.isReady());
  }

  private void minority() {
    cluster.stats.count(SimFault.MINORITY_TROUBLE);
    SimNode node = random.chance(500) ? cluster.leader() : healthy();
    troubled = node;
    load();
    int trouble = random.nextInt(6);
    switch (trouble) {
      case 0 -> node.crash();
      case 1 -> node.process().pause(true);
      case 2 -> cluster.network.isolate(node.id, cluster.ids(), 0);
      case 3 -> node.disk().setRoom(SimDisk.Room.SHORT);
      case 4 -> node.disk().setRoom(SimDisk.Room.FULL);
      default -> node.disk().isHung = true;
    }
    for (int second = 0; second < TROUBLE_SECONDS; second++) {
      if (second % 3 == 0) {
        expectMaintenance();
      }
      expectRequests();
      time.run(VirtualTime.SECONDS);
    }
    boolean runs = trouble > 1;
    if (runs) {
      expect(
          "a write that begins at " + node.id,
          REQUEST_SECONDS,
          (other, outcome) -> WRITE.at(keepsClients(node) ? node : other, outcome));
    }
  }

  private static boolean keepsClients(SimNode node) {
    return node.takesClients() && node.node().availability().state() == Availability.State.SERVING;
  }

  /** A learner or a read replica joins, and then runs short of disk space. */
  private void newMember() {
    cluster.stats.count(SimFault.NEW_MEMBER);
    load();
    long id = random.chance(500) ? cluster.newId() : cluster.newReplicaId();
    cluster.perform(
        "adding a member",
        cluster::leader,
        at -> at.cluster().changes().add(SimNode.member(id, true)));
    SimNode added = cluster.join(id);
    troubled = added;
    cluster.await("a new member", MAINTENANCE_SECONDS, added::isReady);
    added.disk().setRoom(SimDisk.Room.SHORT);
    time.run(VirtualTime.SECONDS);
    expectRequests();
  }

  /** Only renewals go on during an entry that outlasts the time-out of requests. */
  private void largeEntry() {
    cluster.stats.count(SimFault.LARGE_ENTRY);
    cluster.swarm.stepMicros = random.chance(500) ? LARGE_STEP_MICROS : SLOW_STEP_MICROS;
    healthy().propose(puts(LARGE_PUTS), (id, response) -> {});
    // Requests that meet its beginning may fail, but must end.
    for (int i = 0; i < 20; i++) {
      LEASE_KEYS.at(healthy(), succeeded -> {});
      time.run(200 * VirtualTime.MICROS);
    }
    for (int i = 0; i < TROUBLE_SECONDS; i++) {
      time.run(random.nextInt(4_000) * VirtualTime.MILLIS);
      expectRenewal();
    }
    cluster.swarm.stepMicros = 0;
    cluster.await("all renewals", MAINTENANCE_SECONDS, () -> waiting == 0);
  }

  /** However it ends for its client, it must not hold up others. */
  private void oversizedRequest() {
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("huge"))
            .setValue(
                ByteString.copyFrom(new SeededRandom(0).nextBytes(LinkLimits.MESSAGE_BYTES_MAX)))
            .build();
    cluster
        .leader()
        .propose(
            SimRequest.Proposal.write(new Call(Call.Method.PUT, put), null), (id, response) -> {});
    underLoad(this::expectRequests);
  }

  private void noSpace() {
    cluster.stats.count(SimFault.NO_SPACE_ALARM);
    MemberState state = healthy().node().state();
    cluster.nodes().forEach(node -> node.disk().setRoom(SimDisk.Room.SHORT));
    cluster.await("an alarm", REQUEST_SECONDS, () -> !state.summary().alarms().isEmpty());
    time.run(VirtualTime.SECONDS);
    cluster.heal();
    cluster.await("the end of the alarm", 70, () -> state.summary().alarms().isEmpty());
  }

  private void expectRequests() {
    expect("a write", REQUEST_SECONDS, WRITE);
    expect("a read", REQUEST_SECONDS, calling(at -> at.requests().readIndex()));
    expectRenewal();
    healthy()
        .propose(
            new StateMachineCommand.Compact(
                cluster.invariants.model().revision() + random.nextInt(WRITERS)),
            (id, response) -> {});
  }

  private void expectRenewal() {
    expect(
        "a renewal",
        REQUEST_SECONDS,
        (node, outcome) ->
            SimLeaseClient.renew(cluster.world, node, LEASE, ttl -> outcome.accept(ttl != null)));
  }

  private void expectMaintenance() {
    expect(
        "a defragmentation",
        MAINTENANCE_SECONDS,
        calling(at -> cluster.find(at.memberId()).defragment()));
    expect(
        "a snapshot",
        MAINTENANCE_SECONDS,
        calling(at ->
            at.maintenance()
                .openSnapshot()
                .whenComplete((pages, failure) -> assertDoesNotThrow(pages::close))));
    expect("the keys of a lease", MAINTENANCE_SECONDS, LEASE_KEYS);
  }

  private static <T> Attempt calling(Function<Node, CompletionStage<T>> request) {
    return (node, outcome) -> node.call(request, result -> outcome.accept(result != null));
  }

  /** Repeats {@code attempt} at one member until it succeeds, which it must in {@code seconds}. */
  private void expect(String what, int seconds, Attempt attempt) {
    SimNode node = healthy();
    AtomicBoolean done = new AtomicBoolean();
    waiting++;
    repeat(attempt, node, done);
    time.after(
        seconds * VirtualTime.SECONDS,
        () ->
            cluster.invariants.check(
                done.get(), "not within %d s: %s at %d", seconds, what, node.id));
  }

  private void repeat(Attempt attempt, SimNode node, AtomicBoolean done) {
    attempt.at(
        node,
        succeeded -> {
          if (succeeded) {
            waiting--;
            done.set(true);
          } else {
            time.after(RETRY, () -> repeat(attempt, node, done));
          }
        });
  }

  static SimRequest.Proposal puts(int count) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < count; i++) {
      txn.addSuccessBuilder().getRequestPutBuilder().setKey(ByteString.copyFromUtf8("load" + i));
    }
    return SimRequest.Proposal.write(new Call(Call.Method.TXN, txn.build()), null);
  }

  /** A transaction that writes little, but has more conditions than one step evaluates. */
  private static SimRequest.Proposal pausing() {
    Compare absent = Compare.newBuilder().setKey(ByteString.copyFromUtf8("absent")).build();
    TxnRequest.Builder txn = ((TxnRequest) puts(1).call().request()).toBuilder();
    for (int i = 0; i < 3; i++) {
      txn.addSuccessBuilder()
          .getRequestTxnBuilder()
          .addAllCompare(Collections.nCopies(100, absent));
    }
    return SimRequest.Proposal.write(new Call(Call.Method.TXN, txn.build()), null);
  }
}
