package io.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.net.tls.TlsContext;
import io.quorate.node.config.NodeLimits;
import io.quorate.node.config.NodeSettings;
import io.quorate.node.members.MembersClient;
import io.quorate.node.members.MembersClients;
import io.quorate.simulator.VirtualTime;
import io.quorate.simulator.Workload;
import io.quorate.simulator.World;
import io.quorate.simulator.member.SimDisk;
import io.quorate.simulator.member.SimMachine;
import io.quorate.simulator.member.SimPeers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;

/**
 * A cluster on the simulator's machines and network, with only the faults that the test injects.
 * Members run only while the test waits, in virtual time. {@code -Dscript.seed} changes the order
 * of their tasks. Do not start members in {@code @BeforeEach}, which JUnit runs on another thread.
 */
abstract class SimulatedCluster extends TestCluster {
  private static final long WAIT_NANOS_MAX = 60 * VirtualTime.SECONDS;
  private static final long POLL_NANOS = 10 * VirtualTime.MILLIS;
  private static final long START_UNIX_MILLIS = 1_800_000_000_000L;

  final World world = World.of(Long.getLong("script.seed", 1), Workload.DISASTERS);
  final Map<Long, SimMachine> machines = new TreeMap<>();

  /** How far the clocks of members are ahead, where they are. */
  final Map<Long, Duration> skews = new TreeMap<>();

  /** What members are told of TLS; the simulated network has none. */
  TlsContext peerTls = TlsContext.none();

  NodeLimits limits = NodeLimits.DEFAULT;

  private final VirtualTime time = world.time();
  private long urls;

  @AfterEach
  void close() {
    try {
      time.run(0);
    } finally {
      machines.values().forEach(SimMachine::kill);
      machines.values().forEach(machine -> machine.disk().close());
      time.close();
    }
  }

  @Override
  String newPeerUrl() {
    return SimPeers.url(++urls);
  }

  @Override
  Node launch(NodeSettings.Cluster cluster, long id) throws IOException {
    // The ids of proposals differ between two processes only if their clocks do.
    time.run(VirtualTime.MILLIS);
    SimMachine machine = machines.computeIfAbsent(id, any -> new SimMachine(id, world));
    SimDisk disk = machine.disk();
    NodeSettings.Peers peers = new NodeSettings.Peers(List.of(), peerTls);
    return machine.launch(
        settings(cluster, id, disk.exportedLog, disk.store, peers),
        limits,
        () -> unixMillis() + skews.getOrDefault(id, Duration.ZERO).toMillis());
  }

  @Override
  void stop(long id) {
    super.stop(id);
    kill(id);
  }

  /** Ends the process of {@code id} at once. */
  void kill(long id) {
    nodes.remove(id);
    machines.get(id).kill();
    machines.get(id).disk().exportLog();
  }

  /** Stops {@code id} and starts it again, as its process does after a failure. */
  Node restart(long id) {
    stop(id);
    return start(id);
  }

  Path store(long id) {
    return machines.get(id).disk().store;
  }

  /** The true time. */
  long unixMillis() {
    return START_UNIX_MILLIS + time.now() / VirtualTime.MILLIS;
  }

  /** A client of a process that is no member. */
  MembersClient peers() {
    return MembersClients.of((url, kind, request, timeout) -> {
      SimPeers any = world.network().listening.values().iterator().next();
      var response = any.requestUrl(url, kind, request, timeout);
      stepUntil(response.toCompletableFuture()::isDone);
      return response;
    });
  }

  void pass(Duration duration) {
    time.run(duration.toNanos());
  }

  /** Lets {@code duration} pass; {@code invariant}, which cannot wait, must hold at each event. */
  void assertHolds(Duration duration, BooleanSupplier invariant) {
    time.run(duration.toNanos(), () -> !invariant.getAsBoolean());
    assertThat(invariant.getAsBoolean()).as("the invariant at %d ns", time.now()).isTrue();
  }

  /** Runs up to the first event after which {@code condition} holds, which cannot wait. */
  void stepUntil(BooleanSupplier condition) {
    time.run(WAIT_NANOS_MAX, condition);
    assertThat(condition.getAsBoolean()).as("the condition within the time limit").isTrue();
  }

  @Override
  void await(BooleanSupplier condition) {
    long end = time.now() + WAIT_NANOS_MAX;
    while (!condition.getAsBoolean()) {
      assertThat(time.now()).as("the time until the condition holds").isLessThan(end);
      time.run(POLL_NANOS);
    }
  }

  @Override
  <T> T join(CompletionStage<T> stage) {
    CompletableFuture<T> future = stage.toCompletableFuture();
    stepUntil(future::isDone);
    return future.join();
  }
}
