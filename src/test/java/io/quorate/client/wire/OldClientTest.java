package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.quorate.base.Bytes;
import io.quorate.base.WaitLimit;
import io.quorate.client.Change;
import io.quorate.client.Client;
import io.quorate.client.Lease;
import io.quorate.client.VirtualClock;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeMaintenance;
import io.quorate.client.fake.FakeStore;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A client after a billion calls, whose counters the tests advance by reflection. */
class OldClientTest {
  /** The client leaves the last 512 IDs unused, so these calls begin before its limit. */
  private static final int IDS_LEFT = 550;

  private static final int CALLS = 600;

  private final VirtualClock clock = new VirtualClock();
  private final FakeStore store = new FakeStore();
  @AutoClose private final FakeGrpcMember member = new FakeGrpcMember(store);

  private static <T> T field(Object owner, String name, Class<T> type) throws Exception {
    Field field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return type.cast(field.get(owner));
  }

  private static LoadBalancer balancer(Client client) throws Exception {
    return field(client, "channel", GrpcChannel.class).balancer();
  }

  private static void useUpStreamIds(Client client) throws Exception {
    Subchannel subchannel = Objects.requireNonNull(balancer(client).pick(RpcMethods.PUT, null));
    Http2ClientConnection connection = Objects.requireNonNull(subchannel.connection());
    var ids = field(connection, "http2", Http2ConnectionHandler.class).connection().local();
    var skip =
        new FutureTask<>(() -> ids.createStream(Integer.MAX_VALUE - 2 * IDS_LEFT, false).close());
    connection.execute(skip);
    skip.get();
  }

  @Test
  void nothingFailsWhenTheStreamIdsRunOut() throws Exception {
    try (Client client = Client.at(member.endpoint()).callTimeout(WaitLimit.MAX).open()) {
      SignalRecorder<WatchSignal> watch = new SignalRecorder<>();
      client.watch(Watch.of("k")).subscribe(watch);
      member.maintenance().snapshot(FakeMaintenance.parts(new byte[4 << 20], 32 << 10), Status.OK);
      SignalRecorder<Bytes> snapshot = new SignalRecorder<>(1);
      client.maintenance().snapshot().subscribe(snapshot);
      Lease lease = Stages.get(client.lease(Duration.ofHours(1)));
      CompletableFuture<Void> gate = new CompletableFuture<>();
      member.on(
          RpcMethods.PUT,
          call -> {
            var unused = gate.thenRun(call::answer);
          });
      var inFlight = client.put("k", "held");
      await().until(() -> member.count(RpcMethods.PUT) == 1 && member.keepAliveStreams() == 1);
      await().until(() -> !watch.items().isEmpty() && !snapshot.items().isEmpty());
      member.resume(RpcMethods.PUT);

      useUpStreamIds(client);
      IntStream.range(0, CALLS).mapToObj(i -> client.put("k", "v")).toList().forEach(Stages::get);
      await().until(() -> member.connections() == 2 && member.keepAliveStreams() > 1);

      gate.complete(null);
      long last = Stages.get(inFlight).revision();
      snapshot.request(Long.MAX_VALUE);
      await().until(snapshot::isOver);
      assertThat(snapshot.failure()).isNull();
      await().until(() -> watch.items().stream().anyMatch(signal -> signal.revision() == last));
      assertThat(
              watch.items().stream().flatMap(each -> each.changes().stream()).map(Change::revision))
          .hasSize(CALLS + 1)
          .isSorted()
          .doesNotHaveDuplicates();
      assertThat(lease.isHeld()).isTrue();
      await().until(() -> member.connections() == 1);
    }
  }

  @Test
  void membersTakeTurnsWhenTheirCounterOverflows() throws Exception {
    try (FakeGrpcMember other = new FakeGrpcMember(store);
        Client client = clock.open(Client.at(member.endpoint(), other.endpoint()))) {
      await().until(() -> member.health().listeners() == 1 && other.health().listeners() == 1);
      field(balancer(client), "nextIndex", AtomicInteger.class).set(Integer.MAX_VALUE - 3);
      for (int i = 0; i < 10; i++) {
        Stages.get(client.put("k", "v"));
      }
      assertThat(other.count(RpcMethods.PUT)).isEqualTo(5);
    }
  }
}
