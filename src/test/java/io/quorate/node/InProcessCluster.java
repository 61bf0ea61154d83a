package io.quorate.node;

import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.quorate.base.Bytes;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.WaitLimit;
import io.quorate.core.mvcc.KeyRange;
import io.quorate.core.mvcc.KvOp;
import io.quorate.core.mvcc.RangeReader;
import io.quorate.core.statemachine.AutoCompaction;
import io.quorate.core.statemachine.ClusterMember;
import io.quorate.core.statemachine.StateMachineCommand;
import io.quorate.net.peer.PeerTransport;
import io.quorate.net.tls.TlsContext;
import io.quorate.node.config.Host;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.members.MembersClient;
import io.quorate.platform.files.Volume;
import io.quorate.platform.freeports.FreePorts;
import io.quorate.platform.pekko.TemporarySystem;
import io.quorate.platform.time.Clock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster of whole members in one JVM, with real connections and disks. Stopping a member
 * replaces the end of its process.
 */
abstract class InProcessCluster {
  static final long CLUSTER = 77;
  static final Volume ROOMY = new Volume(1L << 40, 1L << 40);

  private final TemporarySystem clientSystem = MembersClient.temporarySystem(ConfigFactory.empty());
  private int publications;
  boolean autoPromote;
  boolean strictReconfigCheck;
  boolean replaceLost;
  boolean forcesNew;
  Duration downgradeCheck = Duration.ofSeconds(5);
  Predicate<List<String>> admitted = urls -> false;

  @TempDir Path dir;

  final TreeMap<Long, ClusterMember> members = new TreeMap<>();
  final ConcurrentSkipListMap<Long, Node> nodes = new ConcurrentSkipListMap<>();

  /** The disks of members, where these are not {@link #ROOMY}. */
  final ConcurrentSkipListMap<Long, Volume> volumes = new ConcurrentSkipListMap<>();

  /** The priorities with which members start, where these are not 0. */
  final TreeMap<Long, Long> priorities = new TreeMap<>();

  /** How far the clocks of members are ahead, where they are. */
  final ConcurrentSkipListMap<Long, Duration> skews = new ConcurrentSkipListMap<>();

  /** The ports on which members listen, where these differ from their URLs. */
  final TreeMap<Long, Integer> listens = new TreeMap<>();

  /** A client of a process that is no member. */
  MembersClient peers(TlsContext tls) {
    return new MembersClient(clientSystem, tls, Duration.ofSeconds(5));
  }

  MembersClient peers() {
    return peers(TlsContext.none());
  }

  @AfterEach
  void closeClients() {
    clientSystem.close();
  }

  @AfterEach
  void stopAll() {
    nodes.values().forEach(node -> node.stop().toCompletableFuture().join());
  }

  void bootstrap(int count) throws IOException {
    for (long id = 1; id <= count; id++) {
      members.put(id, member(id, false));
    }
    for (long id : List.copyOf(members.keySet())) {
      start(id, new ArrayList<>(members.values()), false);
    }
    await().until(() -> nodes.values().stream().allMatch(Node::hasLeader));
  }

  /** The scheme of the peer URLs. */
  String scheme() {
    return "http";
  }

  /** The TLS context of member {@code id}. */
  TlsContext tls(long id) throws IOException {
    return TlsContext.none();
  }

  ClusterMember member(long id, boolean learner) throws IOException {
    String url = scheme() + "://127.0.0.1:" + FreePorts.find(1).get(0);
    return new ClusterMember(id, "m" + id, List.of(url), List.of(), learner);
  }

  static int portOf(ClusterMember member) {
    return Integer.parseInt(member.peerUrls().get(0).replaceAll(".*:", ""));
  }

  Node start(long id, List<ClusterMember> known, boolean joins) throws IOException {
    ClusterMember self = members.get(id);
    int port = listens.getOrDefault(id, portOf(self));
    Path folder = dir.resolve("m" + id);
    Node node =
        Node.start(
            host(id),
            new NodeSettings(
                new NodeSettings.Cluster(CLUSTER, known, joins, forcesNew),
                self,
                Files.createDirectories(folder.resolve("journal")),
                Files.createDirectories(folder.resolve("store")),
                new NodeSettings.Timing(
                    Duration.ofMillis(50),
                    10,
                    Duration.ofMinutes(10),
                    Duration.ofMillis(100),
                    downgradeCheck),
                new NodeSettings.Space(
                    -1, any -> volumes.getOrDefault(id, ROOMY), AutoCompaction.Policy.OFF),
                new NodeSettings.Peers(
                    List.of(
                        new PeerTransport.Endpoint(
                            new InetSocketAddress("127.0.0.1", port), scheme().equals("https"))),
                    tls(id)),
                new NodeSettings.Elections(true, true, priorities.getOrDefault(id, 0L)),
                new NodeSettings.Membership(
                    strictReconfigCheck, 1, autoPromote, replaceLost, false, admitted)),
            Node.Listeners.NONE,
            ConfigFactory.defaultOverrides());
    nodes.put(id, node);
    return node;
  }

  private Host host(long id) {
    Clock skewed =
        new Clock() {
          @Override
          public long nanoTime() {
            return System.nanoTime();
          }

          @Override
          public long unixMillis() {
            return System.currentTimeMillis() + skews.getOrDefault(id, Duration.ZERO).toMillis();
          }
        };
    return new Host() {
      @Override
      public Clock clock() {
        return skewed;
      }
    };
  }

  /** Publishes the client URLs of {@code id}, as a process does when it is ready. */
  void publish(long id) {
    ClusterMember self = members.get(id);
    ClusterMember alive =
        new ClusterMember(id, self.name(), self.peerUrls(), List.of("http://h:1"), false);
    // Only the first one of a cluster counts.
    long incarnation = 100 + ++publications;
    join(
        nodes.get(id).requests().propose(new StateMachineCommand.FirstPublish(alive, incarnation)));
  }

  void wipe(long id) throws IOException {
    try (Stream<Path> files = Files.walk(dir.resolve("m" + id))) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }

  void stop(long id) {
    nodes.remove(id).stop().toCompletableFuture().join();
  }

  Node leader() {
    return await()
        .pollDelay(Duration.ZERO)
        .until(
            () -> nodes.values().stream().filter(node -> node.state().isLeader()).findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  Node follower() {
    return nodes.values().stream()
        .filter(node -> !node.state().isLeader())
        .findFirst()
        .orElseThrow();
  }

  static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(WaitLimit.SECONDS, TimeUnit.SECONDS).join();
  }

  static void put(Node node, String key, String value) {
    KvOp put = new KvOp.Put(Bytes.utf8(key), Bytes.utf8(value), 0, false, false, false);
    join(node.requests().propose(new StateMachineCommand.Write(put)));
  }

  /** Writes the keys k0, k1, and so on. */
  void putMany(int count) {
    Node node = leader();
    List<CompletionStage<?>> writes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      KvOp put = new KvOp.Put(Bytes.utf8("k" + i), Bytes.utf8("v" + i), 0, false, false, false);
      writes.add(node.requests().propose(new StateMachineCommand.Write(put)));
    }
    writes.forEach(InProcessCluster::join);
  }

  /** Adds {@code member} to the cluster, again if the leader changes meanwhile. */
  void add(ClusterMember member) {
    await()
        .until(
            () -> {
              leader()
                  .cluster()
                  .changes()
                  .add(member)
                  .handle((members, refusal) -> refusal)
                  .toCompletableFuture()
                  .join();
              return leader().state().members().stream().anyMatch(m -> m.id() == member.id());
            });
  }

  /**
   * Transfers leadership to {@code to}, again if another member becomes leader meanwhile, for
   * instance because one stalled.
   */
  void moveLeader(long to) {
    await()
        .until(
            () ->
                leader()
                    .cluster()
                    .moveLeader(to)
                    .handle((leader, refusal) -> refusal == null)
                    .toCompletableFuture()
                    .join());
  }

  /** Waits for a ReadIndex, again if it times out because the machine is busy. */
  static void readIndex(Node node) {
    await()
        .until(
            () ->
                node.requests()
                    .readIndex()
                    .handle((index, refusal) -> refusal == null)
                    .toCompletableFuture()
                    .join());
  }

  static List<String> keys(Node node) {
    readIndex(node);
    KvOp.Range all = KvOp.Range.of(new KeyRange(Bytes.utf8("a"), null));
    return node.store().read(view -> RangeReader.execute(view, all)).kvs().stream()
        .map(kv -> kv.key().utf8() + "=" + kv.value().utf8())
        .toList();
  }

  static long hash(Node node) {
    return join(node.maintenance().hash()).hash();
  }

  static EtcdError refusal(CompletionStage<?> stage) {
    try {
      join(stage);
    } catch (CompletionException e) {
      EtcdException refused = (EtcdException) e.getCause();
      for (EtcdError error : EtcdError.values()) {
        if (error.text().equals(refused.text())) {
          return error;
        }
      }
    }
    throw new AssertionError("not refused");
  }
}
