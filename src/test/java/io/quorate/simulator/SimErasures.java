package io.quorate.simulator;

import com.google.protobuf.ByteString;
import io.quorate.base.Bytes;
import io.quorate.base.SeededRandom;
import io.quorate.chaos.grammar.Call;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.value.Value;
import io.quorate.core.statemachine.Requester;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.platform.files.Volume;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.simulator.check.ErasedValues;
import io.quorate.simulator.check.UndoModel;
import io.quorate.simulator.member.SimNode;
import io.quorate.testkit.StoredValues;
import io.quorate.tools.values.CompressedObjects;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Secrets and other values are overwritten, compacted and defragmented all the time. Each run adds
 * some of these: compression, key rotation, slow readers, a lagging member and a new member. A
 * defragmentation that succeeds must leave no erased value in the files of its member, and every
 * member must catch up while they go on.
 */
final class SimErasures {
  private static final int FEATURE_PER_MILLE = 600;
  private static final long DISK_BYTES = 8L << 20;

  /** A snapshot of these takes many rounds. */
  private static final int LARGE_KEYS = 30;

  private static final int LARGE_BYTES = 16 << 10;
  private static final long CHUNK_NANOS = VirtualTime.SECONDS / 4;
  private static final int ROUNDS_MIN = 12;
  private static final int CATCH_UP_ROUNDS_MAX = 40;

  private final SimCluster cluster;
  private final SeededRandom random;
  private final UndoModel undo;
  private final boolean compresses;
  private final boolean rotates;
  private final boolean hasSlowReaders;
  private final ErasedValues erased = new ErasedValues();
  private final Map<String, Bytes> secrets = new TreeMap<>();
  private final Map<String, List<Bytes>> ciphertexts = new TreeMap<>();
  private final Set<Long> defragmenting = new TreeSet<>();
  private final AtomicInteger writing = new AtomicInteger();
  private int encryptionKey;

  SimErasures(SimCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.random;
    this.undo = cluster.invariants.model().undo();
    this.compresses = random.chance(FEATURE_PER_MILLE);
    this.rotates = random.chance(FEATURE_PER_MILLE);
    this.hasSlowReaders = random.chance(FEATURE_PER_MILLE);
  }

  void run() {
    cluster.await("all members", 20, () -> cluster.nodes().stream().allMatch(SimNode::isReady));
    cluster.nodes().forEach(node -> node.disk().setSize(DISK_BYTES));
    cluster.nodes().forEach(node -> node.chunkNanos = CHUNK_NANOS);
    for (int key = 0; key < LARGE_KEYS; key++) {
      put("e/large/" + key, Bytes.wrap(random.nextBytes(LARGE_BYTES)));
      awaitWrites();
    }
    // No member can be added while another one is cut off.
    int half = ROUNDS_MIN / 2;
    int joinsAt = random.chance(FEATURE_PER_MILLE) ? random.nextInt(half) : -1;
    int lagsFrom = random.chance(FEATURE_PER_MILLE) ? half + random.nextInt(half) : -1;
    for (int round = 0; round < ROUNDS_MIN; round++) {
      if (round == joinsAt) {
        join();
      } else if (round == lagsFrom) {
        lag();
      }
      round();
    }
    cluster.heal();
    catchUp();
    for (SimNode node : cluster.nodes()) {
      cluster.perform("a defragmentation", () -> node, _ -> node.defragment());
      checkFiles(node, erased.count());
      node.disk().setSize(0);
      node.chunkNanos = 0;
    }
  }

  /** A follower is cut off, or its disk takes seconds for a write. */
  private void lag() {
    cluster.stats.count(SimFault.LAGGING_MEMBER);
    SimNode node = cluster.pick(each -> !each.leads() && each.isReady());
    if (random.chance(500)) {
      cluster.network.isolate(node.id, cluster.ids(), 0);
    } else {
      node.disk().isSlow = true;
    }
  }

  private void join() {
    cluster.stats.count(SimFault.JOINING_MEMBER);
    long id = cluster.newId();
    cluster.perform(
        "adding a learner",
        cluster::leader,
        at -> at.cluster().changes().add(SimNode.member(id, true)));
    cluster.join(id).chunkNanos = CHUNK_NANOS;
  }

  /** Continues until each member has applied a round before the next one begins. */
  private void catchUp() {
    Set<Long> behind = new TreeSet<>(cluster.ids());
    for (int round = 0; !behind.isEmpty(); round++) {
      cluster.invariants.check(round < CATCH_UP_ROUNDS_MAX, "%s do not catch up", behind);
      long revision = round();
      behind.removeIf(id -> cluster.find(id).node().revision() >= revision);
    }
  }

  /** Returns the revision of its compaction. */
  private long round() {
    List<Bytes> retired = new ArrayList<>();
    writeObjects(retired);
    writeCiphertexts(retired);
    awaitWrites();
    long revision = cluster.invariants.model().revision();
    cluster.leader().propose(new StateMachineCommand.Compact(revision), (_, _) -> {});
    cluster.await("a compaction", 10, () -> cluster.invariants.model().compacted() >= revision);
    retired.forEach(erased::add);
    cluster.nodes().stream().filter(SimNode::isReady).forEach(this::defragment);
    cluster.time.run(2 * VirtualTime.SECONDS);
    for (SimNode node : cluster.nodes()) {
      Volume volume = node.disk().volume();
      cluster.invariants.check(
          volume.spareBytes() > 0, "%d has only %d bytes left", node.id, volume.freeBytes());
    }
    return revision;
  }

  private void writeObjects(List<Bytes> retired) {
    for (int i = 0; i < 3; i++) {
      String key = "e/object/" + i;
      boolean isSecret = random.chance(700);
      String kind = isSecret ? "Secret" : "ConfigMap";
      Bytes value =
          switch (random.nextInt(isSecret ? 4 : 3)) {
            case 0 -> StoredValues.json(kind, text());
            case 1 -> StoredValues.protobuf(kind, text());
            case 2 -> CompressedObjects.deflated(StoredValues.json(kind, text()));
            default -> Bytes.utf8(text());
          };
      Bytes previous = isSecret ? secrets.put(key, value) : secrets.remove(key);
      if (previous != null) {
        retired.add(previous);
      }
      if (!isSecret) {
        undo.mustKeep(value);
      }
      put(key, value);
    }
  }

  private void writeCiphertexts(List<Bytes> retired) {
    if (rotates && random.chance(300)) {
      cluster.stats.count(SimFault.KEY_ROTATION);
      encryptionKey++;
      ciphertexts.values().forEach(retired::addAll);
      ciphertexts.values().forEach(values -> values.forEach(undo::mayErase));
      ciphertexts.clear();
    }
    Map<String, Bytes> values = new TreeMap<>();
    values.put("e/kms", StoredValues.kmsV2("kek-" + encryptionKey, text()));
    values.put("e/k3s", StoredValues.k3s(encryptionKey, text()));
    values.forEach((key, value) -> {
      ciphertexts.computeIfAbsent(key, _ -> new ArrayList<>()).add(value);
      undo.mustKeep(value);
      put(key, value);
    });
  }

  /** Unique, and long enough to be compressed half of the time. */
  private String text() {
    String unique = HexFormat.of().formatHex(random.nextBytes(16));
    return ErasedValues.MARK + unique + " ".repeat(random.nextInt(2 * Value.PLAIN_BYTES_MAX));
  }

  private void put(String key, Bytes plain) {
    Value value = compresses ? Value.of(plain).compressed() : Value.of(plain);
    cluster.stats.countIf(value.isCompressed(), SimFault.COMPRESSED_VALUE);
    PutRequest request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(key))
            .setValue(ByteString.copyFrom(plain.unsafeArray()))
            .build();
    KvOp put = new KvOp.Put(Bytes.utf8(key), value, 0, false, false, false);
    writing.incrementAndGet();
    cluster
        .leader()
        .propose(
            new SimRequest.Proposal(
                new StateMachineCommand.Write(put),
                new Call(Call.Method.PUT, request),
                null,
                Requester.MEMBER),
            (_, response) -> {
              cluster.invariants.check(response != null, "the put of %s has failed", key);
              writing.decrementAndGet();
            });
  }

  private void awaitWrites() {
    cluster.await("the writes", 10, () -> writing.get() == 0);
  }

  private void defragment(SimNode node) {
    if (!defragmenting.add(node.id)) {
      return;
    }
    int due = erased.count();
    if (hasSlowReaders) {
      cluster.stats.count(SimFault.READER_OF_A_REPLACED_STORE);
      node.call(at -> SimSlowReaders.openUnreadSnapshot(at, ROUNDS_MIN * 2), _ -> {});
    }
    node.call(_ -> node.defragment(), done -> defragmented(node, due, done));
  }

  private void defragmented(SimNode node, int due, @Nullable Object done) {
    defragmenting.remove(node.id);
    if (done == null) {
      cluster.stats.count(SimFault.INCOMPLETE_ERASURE);
    } else {
      checkFiles(node, due);
    }
  }

  private void checkFiles(SimNode node, int due) {
    node.disk().exportLog();
    List<String> found = erased.filesWithFirst(due, node.disk().store, node.disk().exportedLog);
    cluster.invariants.check(
        found.isEmpty(), "a defragmentation of %d has left erased values in %s", node.id, found);
  }
}
