package io.quorate.node;

import static org.assertj.core.api.Assertions.catchThrowable;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.statemachine.AutoCompaction;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.node.config.Forcing;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.config.UndoSettings;
import io.quorate.node.request.EtcdExceptions;
import io.quorate.platform.files.Volume;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** A cluster of whole members, driven by the script of a test. Fields apply to later starts. */
abstract class TestCluster {
  static final long CLUSTER = 77;
  static final Volume ROOMY = new Volume(1L << 40, 1L << 40);
  static final Duration TICK = Duration.ofMillis(50);

  final Map<Long, ClusterMember> members = new TreeMap<>();

  /** The members that run. */
  final Map<Long, Node> nodes = new TreeMap<>();

  /** The disks of members, where these are not {@link #ROOMY}. */
  final Map<Long, Volume> volumes = new TreeMap<>();

  /** The leader priorities of members, where these are not 0. */
  final Map<Long, Long> priorities = new TreeMap<>();

  int electionTicks = 10;
  UndoSettings undo = UndoSettings.DEFAULT;
  boolean compresses;
  boolean autoPromote;
  boolean strictReconfigCheck;
  boolean replaceLost;
  Forcing forcing = Forcing.NONE;
  Predicate<List<String>> admitted = urls -> false;

  /** A peer URL that no member has. */
  abstract String newPeerUrl();

  /** Starts a member with the {@link #settings} for its directories and ports. */
  abstract Node launch(NodeSettings.Cluster cluster, long id) throws IOException;

  /** Waits until {@code condition} holds, which may itself wait. */
  abstract void await(BooleanSupplier condition);

  abstract <T> T join(CompletionStage<T> stage);

  final NodeSettings settings(
      NodeSettings.Cluster cluster, long id, Path journal, Path store, NodeSettings.Peers peers) {
    return new NodeSettings(
        cluster,
        members.get(id),
        journal,
        store,
        new NodeSettings.Timing(TICK, electionTicks, Duration.ofMinutes(10)),
        new NodeSettings.Space(
            -1,
            any -> volumes.getOrDefault(id, ROOMY),
            AutoCompaction.Policy.OFF,
            NodeSettings.CompactionPace.DEFAULT,
            undo,
            compresses,
            true),
        peers,
        new NodeSettings.Elections(true, true, priorities.getOrDefault(id, 0L)),
        new NodeSettings.Membership(
            strictReconfigCheck, 1, autoPromote, replaceLost, false, admitted));
  }

  /** Gives member {@code id} a new peer URL, without telling the cluster. */
  ClusterMember declare(long id, boolean learner) {
    members.put(id, new ClusterMember(id, "m" + id, List.of(newPeerUrl()), List.of(), learner));
    return members.get(id);
  }

  void declareVoters(int count) {
    for (long id = 1; id <= count; id++) {
      declare(id, false);
    }
  }

  void bootstrap(int count) {
    declareVoters(count);
    members.keySet().forEach(this::start);
    await(() -> nodes.values().stream().allMatch(Node::hasLeader));
  }

  /** Starts {@code id} with flags that name all {@link #members}. */
  Node start(long id) {
    return start(id, List.copyOf(members.values()), false);
  }

  Node start(long id, List<ClusterMember> known, boolean joins) {
    try {
      nodes.put(id, launch(new NodeSettings.Cluster(CLUSTER, known, joins, forcing), id));
      return nodes.get(id);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts {@code id} as a member that was added. */
  Node startJoining(long id) {
    return start(id, List.copyOf(members.values()), true);
  }

  /** Adds a member to the cluster, and does not start it. */
  void add(long id, boolean learner) {
    join(leader().cluster().changes().add(declare(id, learner)));
  }

  /** Adds and starts a member, and waits until it has caught up. */
  Node grow(long id, boolean learner) {
    add(id, learner);
    Node added = startJoining(id);
    await(added::hasLeader);
    readIndex(added);
    return added;
  }

  void stop(long id) {
    join(nodes.remove(id).stop());
  }

  void stopAll() {
    List.copyOf(nodes.keySet()).forEach(this::stop);
  }

  /** Publishes the client URLs of {@code id}, as a process does when it is ready. */
  void publish(long id) {
    ClusterMember self = members.get(id);
    ClusterMember alive =
        new ClusterMember(id, self.name(), self.peerUrls(), List.of("http://h:1"), false);
    // Only the first incarnation of a cluster counts.
    propose(nodes.get(id), new StateMachineCommand.FirstPublish(alive, 100 + id));
  }

  Node leader() {
    await(() -> nodes.values().stream().anyMatch(node -> node.state().isLeader()));
    return nodes.values().stream().filter(node -> node.state().isLeader()).findFirst().get();
  }

  Node follower() {
    return nodes.values().stream().filter(node -> !node.state().isLeader()).findFirst().get();
  }

  void propose(Node node, StateMachineCommand command) {
    join(node.requests().propose(command));
  }

  static CompletionStage<?> beginPut(Node node, String key, String value) {
    KvOp put = new KvOp.Put(Bytes.utf8(key), Bytes.utf8(value), 0, false, false, false);
    return node.requests().propose(new StateMachineCommand.Write(put));
  }

  void put(Node node, String key, String value) {
    join(beginPut(node, key, value));
  }

  /** Writes the keys k0, k1, and so on. */
  void putMany(int count) {
    for (int i = 0; i < count; i++) {
      put(leader(), "k" + i, "v" + i);
    }
  }

  void moveLeader(long to) {
    join(leader().cluster().moveLeader(to));
  }

  void readIndex(Node node) {
    join(node.requests().readIndex());
  }

  /** All pairs as {@code key=value}, by a linearizable read. */
  List<String> keys(Node node) {
    readIndex(node);
    KvOp.Range all = KvOp.Range.of(new KeyRange(Bytes.utf8("a"), null));
    return Objects.requireNonNull(node.store().tryRead(view -> RangeReader.execute(view, all)))
        .kvs()
        .stream()
        .map(kv -> kv.key().utf8() + "=" + kv.value().bytes().utf8())
        .toList();
  }

  long hash(Node node) {
    readIndex(node);
    return join(node.maintenance().hash()).hash();
  }

  EtcdError refusal(CompletionStage<?> stage) {
    Throwable failure = Objects.requireNonNull(catchThrowable(() -> join(stage)), "not refused");
    return Arrays.stream(EtcdError.values())
        .filter(error -> error.text().equals(EtcdExceptions.of(failure).text()))
        .findFirst()
        .orElseThrow(() -> new AssertionError(failure));
  }
}
