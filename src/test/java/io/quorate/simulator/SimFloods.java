package io.quorate.simulator;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.SeededRandom;
import io.quorate.chaos.grammar.Call;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.statemachine.QuotaCost;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.Node;
import io.quorate.node.space.QuotaRoom;
import io.quorate.platform.threads.Failures;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.proto.etcd.KeyValue;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.server.api.common.QuotaGuard;
import io.quorate.server.api.kv.KvMessages;
import io.quorate.simulator.member.SimNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * A resource of Kubernetes fills the quota, and is deleted later, amid compactions and restarts.
 * Its new objects may be refused only after the store has reached the quota, and must be accepted
 * again after the cleanup. No other write may be refused while the reserve has room.
 */
final class SimFloods {
  static final long QUOTA_BYTES = 400 << 10;

  private static final long LIMIT_BYTES = QUOTA_BYTES + QUOTA_BYTES / 4;
  private static final int OBJECT_BYTES = 8 << 10;
  private static final int SMALL_BYTES = 300;
  private static final int ROUNDS_MAX = 40;
  private static final int CLOSED_ROUNDS = 6;

  private final SimCluster cluster;
  private final SeededRandom random;
  private final String root;
  private final String flood;
  private int names;
  private boolean hasReachedQuota;

  SimFloods(SimCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.random;
    this.root = draw(List.of("/registry/", "/", "/tenants/a/"));
    this.flood = root + draw(List.of("events/", "example.com/reports/", "services/endpoints/"));
  }

  private <T> T draw(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  void run() {
    awaitMembers();
    expectAccepted(save(root + "namespaces/kube-system", SMALL_BYTES));
    // After the cleanup, these are most of the live bytes.
    for (int i = 6 + random.nextInt(6); i > 0; i--) {
      expectAccepted(create(root + "secrets/", OBJECT_BYTES));
    }
    int closedRounds = 0;
    for (int round = 0; closedRounds < CLOSED_ROUNDS; round++) {
      cluster.invariants.check(round < ROUNDS_MAX, "the flood is not stopped");
      closedRounds += floodMeetsRefusal() ? 1 : 0;
      writeOthers();
      if (random.chance(closedRounds > 0 ? 500 : 100)) {
        cluster.stats.countIf(closedRounds > 0, SimFault.RESTART_AT_THE_QUOTA);
        restart();
      }
      if (round % 2 == 0) {
        compact();
      }
    }
    if (random.chance(200)) {
      raiseAlarm();
    }
    cleanUp();
  }

  /** The alarm must end once a compaction has freed the reserve, although the flood is left. */
  private void raiseAlarm() {
    cluster.stats.count(SimFault.ALARM_DURING_A_FLOOD);
    compact();
    SimNode node = cluster.leader();
    node.propose(StateMachineCommand.ChangeAlarm.byQuota(true, node.id), (_, _) -> {});
    BooleanSupplier isRaised = () -> !node.node().state().summary().alarms().isEmpty();
    cluster.await("the alarm", 10, isRaised);
    cluster.await("the end of the alarm", 70, () -> !isRaised.getAsBoolean());
  }

  private boolean floodMeetsRefusal() {
    boolean isRefused = false;
    for (int i = 0; i < 4; i++) {
      String refusal = write(create(flood, OBJECT_BYTES));
      cluster.invariants.check(
          refusal.isEmpty() || (hasReachedQuota && !refusal.equals(EtcdError.NO_SPACE.text())),
          "a new object is refused: %s",
          refusal);
      isRefused |= !refusal.isEmpty();
    }
    cluster.stats.countIf(isRefused, SimFault.CLOSED_RESOURCE);
    return isRefused;
  }

  private void writeOthers() {
    expectAccepted(save(root + "leases/kube-node-lease/node", SMALL_BYTES));
    expectAccepted(create(root + "secrets/", SMALL_BYTES));
    expectAccepted(put("compact_rev_key", SMALL_BYTES));
    List<KeyValue> objects = cluster.invariants.model().pairs(flood);
    if (!objects.isEmpty()) {
      String key = draw(objects).getKey().toStringUtf8();
      expectAccepted(random.chance(500) ? save(key, OBJECT_BYTES) : put(key, OBJECT_BYTES));
    }
  }

  private void cleanUp() {
    KeyRange all = KeyRange.prefix(Bytes.utf8(flood));
    expectAccepted(
        DeleteRangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(flood))
            .setRangeEnd(ByteString.copyFrom(all.to().unsafeArray()))
            .build());
    for (int round = 0; round < 3; round++) {
      if (random.chance(600)) {
        cluster.stats.count(SimFault.RESTART_AFTER_A_CLEANUP);
        restart();
      }
      if (round == 2) {
        compact();
      }
      writeOthers();
      expectAccepted(create(root + "secrets/", OBJECT_BYTES));
    }
    cluster.await(
        "the space is free",
        30,
        () -> cluster.nodes().stream().allMatch(node -> counted(node.node()) < QUOTA_BYTES / 2));
    hasReachedQuota = false;
    cluster.invariants.check(!floodMeetsRefusal(), "the resource stays closed");
  }

  private void restart() {
    if (random.chance(300)) {
      List.copyOf(cluster.nodes()).forEach(cluster::crashBriefly);
    } else {
      cluster.crashBriefly(cluster.pick(SimNode::isReady));
    }
    awaitMembers();
  }

  private void awaitMembers() {
    cluster.await(
        "all members",
        30,
        () -> cluster.leader() != null && cluster.nodes().stream().allMatch(SimNode::isReady));
  }

  private void compact() {
    long revision = cluster.invariants.model().revision();
    cluster.leader().propose(new StateMachineCommand.Compact(revision), (_, _) -> {});
  }

  private PutRequest put(String key, int bytes) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(random.nextBytes(bytes)))
        .build();
  }

  private TxnRequest create(String resource, int bytes) {
    return save(resource + "space-" + random.nextInt(3) + "/" + names++, bytes);
  }

  /** Creates or updates an object, as kube-apiserver does. */
  private TxnRequest save(String key, int bytes) {
    PutRequest put = put(key, bytes);
    long revision =
        cluster.invariants.model().pairs(key).stream()
            .filter(pair -> pair.getKey().equals(put.getKey()))
            .mapToLong(KeyValue::getModRevision)
            .sum();
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setKey(put.getKey())
                .setTarget(Compare.CompareTarget.MOD)
                .setModRevision(revision))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put))
        .build();
  }

  private void expectAccepted(Message request) {
    String refusal = write(request);
    cluster.invariants.check(refusal.isEmpty(), "another write is refused: %s", refusal);
  }

  /** Writes through any member; returns the error if that is about space. */
  private String write(Message request) {
    SimNode node = cluster.pick(SimNode::isReady);
    AtomicReference<String> error = new AtomicReference<>();
    node.call(
        _ ->
            submit(node, request)
                .handle((_, failure) ->
                    failure == null ? "" : "" + Failures.unwrap(failure).getMessage()),
        error::set);
    cluster.await("a write", 20, () -> error.get() != null);
    long counted = counted(node.node());
    cluster.invariants.check(counted < LIMIT_BYTES - OBJECT_BYTES, "the reserve is used up");
    cluster.stats.countIf(counted > QUOTA_BYTES, SimFault.USED_RESERVE);
    return error.get().startsWith(EtcdError.NO_SPACE.text()) ? error.get() : "";
  }

  /** Checks the quota as the KV service does. A due alarm shows as etcd's error. */
  private CompletionStage<?> submit(SimNode node, Message request) {
    Node at = node.node();
    KvOp op = KvMessages.decode(request);
    long bytes = QuotaCost.of(op);
    hasReachedQuota |= counted(at) + bytes >= QUOTA_BYTES;
    Call.Method method =
        switch (op) {
          case KvOp.Put _ -> Call.Method.PUT;
          case KvOp.DeleteRange _ -> Call.Method.DELETE_RANGE;
          case KvOp.Txn _, KvOp.Range _ -> Call.Method.TXN;
        };
    QuotaRoom room = at.quota().roomFor(op, () -> {});
    return new QuotaGuard(
            () -> CompletableFuture.completedStage(true),
            at.quota(),
            at::majorityLacksSpace,
            at::whenSettled,
            at.threads())
        .withRoomFor(
            room,
            bytes,
            () -> node.submit(SimRequest.Proposal.write(new Call(method, request), null)));
  }

  private static long counted(Node node) {
    return node.state().summary().countedBytes();
  }
}
