package io.quorate.client.pekko;

import static io.quorate.testkit.Stages.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Interval;
import io.quorate.client.KeyValue;
import io.quorate.testkit.InterceptingProxy;
import io.quorate.testkit.SingleServerFixture;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.cluster.singleton.ClusterSingletonManager;
import org.apache.pekko.cluster.singleton.ClusterSingletonManagerSettings;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.FutureConverters;

/** Real Pekko clusters on the loopback interface, with the configuration of the manual. */
@Tag("java-client")
class PekkoClusterIT extends SingleServerFixture {
  private static final Duration WITHIN = Duration.ofSeconds(90);
  private static final int SHARDS = 100;

  private static final String CLUSTER =
      """
      pekko.actor.provider = cluster
      pekko.remote.artery {
        canonical { hostname = "127.0.0.1", port = 0 }
        advanced.test-mode = on
      }
      pekko.cluster {
        jmx.enabled = off
        gossip-interval = 200ms
        leader-actions-interval = 200ms
        failure-detector.heartbeat-interval = 300ms
        split-brain-resolver { stable-after = 3s, down-all-when-unstable = off }
        singleton.lease-retry-interval = 200ms
        sharding { lease-retry-interval = 200ms, retry-interval = 200ms }
      }
      """;

  private final Systems systems = new Systems();
  private final String prefix = UUID.randomUUID() + "/";

  /** The starts and stops of all {@link Worker}s. */
  private final List<String> events = new CopyOnWriteArrayList<>();

  @AfterEach
  void close() {
    systems.close();
  }

  private ActorSystem node(String endpoint) {
    return systems.start(
        endpoint,
        CLUSTER,
        Manual.settings("downing-provider-class"),
        "quorate.lease.prefix = \"" + prefix + "\"");
  }

  private static void form(ActorSystem... nodes) {
    for (ActorSystem node : nodes) {
      Cluster.get(node).join(Cluster.get(nodes[0]).selfAddress());
    }
    awaitCluster(List.of(nodes));
  }

  /** Waits until each node sees exactly as many members as there are nodes, all of them up. */
  private static void awaitCluster(List<ActorSystem> nodes) {
    for (ActorSystem node : nodes) {
      await()
          .atMost(WITHIN)
          .untilAsserted(() ->
              assertThat(Cluster.get(node).state().getMembers())
                  .hasSize(nodes.size())
                  .allMatch(member -> member.status().equals(MemberStatus.up())));
    }
  }

  /** Drops all messages between the two sides. */
  @SuppressWarnings("deprecation") // Artery's test mode takes the commands of classic remoting.
  private static void partition(ActorSystem alone, List<ActorSystem> others) {
    RemoteActorRefProvider remote =
        (RemoteActorRefProvider) ((ExtendedActorSystem) alone).provider();
    for (ActorSystem other : others) {
      Object blackhole =
          new ThrottlerTransportAdapter.SetThrottle(
              Cluster.get(other).selfAddress(),
              ThrottlerTransportAdapter.bothDirection(),
              ThrottlerTransportAdapter.blackholeThrottleMode());
      get(FutureConverters.asJava(remote.transport().managementCommand(blackhole)));
    }
  }

  private void assertSurvivors(List<ActorSystem> survivors, List<ActorSystem> downed) {
    await().atMost(WITHIN).until(() -> downed.stream().allMatch(PekkoClusterIT::isTerminated));
    awaitCluster(survivors);
    assertThat(survivors).noneMatch(PekkoClusterIT::isTerminated);
    // The other side could still acquire the lease, if the survivors released it now.
    survivors.forEach(ActorSystem::terminate);
    survivors.forEach(Systems::terminate);
    assertThat(owner("orders-pekko-sbr").orElseThrow())
        .isIn(survivors.stream().map(PekkoClusterIT::address).toList());
  }

  private static boolean isTerminated(ActorSystem node) {
    return node.whenTerminated().isCompleted();
  }

  private static String address(ActorSystem node) {
    return Cluster.get(node).selfAddress().hostPort();
  }

  private Optional<String> owner(String lease) {
    return get(client.get(prefix + lease)).map(KeyValue::valueText);
  }

  @Test
  void partitionLeavesExactlyOneSide() {
    ActorSystem alone = node(server.clientUrl());
    List<ActorSystem> two = List.of(node(server.clientUrl()), node(server.clientUrl()));
    form(alone, two.get(0), two.get(1));
    partition(alone, two);
    await().atMost(WITHIN).until(() -> isTerminated(alone) || isTerminated(two.get(0)));
    // The majority has a head start, but either side may win.
    if (isTerminated(alone)) {
      assertSurvivors(two, List.of(alone));
    } else {
      assertSurvivors(List.of(alone), two);
    }
  }

  @Test
  void minoritySurvivesIfTheMajorityCannotReachTheStore() throws IOException {
    try (InterceptingProxy proxy = new InterceptingProxy(server.clientPort())) {
      ActorSystem alone = node(server.clientUrl());
      List<ActorSystem> two = List.of(node(proxy.endpoint()), node(proxy.endpoint()));
      form(alone, two.get(0), two.get(1));
      proxy.disconnect();
      partition(alone, two);
      assertSurvivors(List.of(alone), two);
    }
  }

  @Test
  void singletonRunsOnlyWithTheLease() {
    ActorSystem first = node(server.clientUrl());
    ActorSystem second = node(server.clientUrl());
    form(first, second);
    for (ActorSystem node : List.of(first, second)) {
      node.actorOf(
          ClusterSingletonManager.props(
              workers(), PoisonPill.getInstance(), ClusterSingletonManagerSettings.create(node)),
          "billing");
    }
    String lease = "orders-singleton-pekko://orders/user/billing";
    await().until(() -> events.size() == 1);
    assertThat(owner(lease)).hasValue(address(first));
    get(client.put(prefix + lease, "somebody else"));
    await().until(() -> events.size() == 2);
    get(client.delete(prefix + lease));
    await().until(() -> events.size() == 3);
    // Its time to live is longer than this wait, so the lease must be released.
    Systems.terminate(first);
    await().atMost(WITHIN).until(() -> events.size() == 5);
    assertThat(owner(lease)).hasValue(address(second));
    String start = "start " + address(first);
    String stop = "stop " + address(first);
    assertThat(events).containsExactly(start, stop, start, stop, "start " + address(second));
  }

  @Test
  void eachShardHoldsALeaseUntilItsSystemTerminates() {
    ActorSystem node = node(server.clientUrl());
    form(node);
    ActorRef region = ClusterSharding.get(node).start("cart", workers(), new ShardPerNumber());
    List<CompletionStage<Object>> answers =
        IntStream.range(0, SHARDS).mapToObj(i -> Patterns.ask(region, i, WITHIN)).toList();
    answers.forEach(answer -> get(answer));
    assertThat(get(client.count(Interval.prefix(prefix + "orders-shard-cart-")))).isEqualTo(SHARDS);
    get(client.delete(prefix + "orders-shard-cart-7"));
    await().until(() -> events.contains("stop " + address(node)));
    Systems.terminate(node);
    assertThat(get(client.count(Interval.prefix(prefix + "orders-shard-cart-")))).isZero();
  }

  private Props workers() {
    return Props.create(Worker.class, () -> new Worker(events));
  }

  /** Echoes messages, and records its start and its stop. */
  static final class Worker extends AbstractActor {
    private final List<String> events;
    private final String where = address(getContext().getSystem());

    Worker(List<String> events) {
      this.events = events;
      events.add("start " + where);
    }

    @Override
    public Receive createReceive() {
      return receiveBuilder().matchAny(message -> getSender().tell(message, getSelf())).build();
    }

    @Override
    public void postStop() {
      events.add("stop " + where);
    }
  }

  private static final class ShardPerNumber implements ShardRegion.MessageExtractor {
    @Override
    public String entityId(Object message) {
      return message.toString();
    }

    @Override
    public Object entityMessage(Object message) {
      return message;
    }

    @Override
    public String shardId(Object message) {
      return message.toString();
    }
  }
}
