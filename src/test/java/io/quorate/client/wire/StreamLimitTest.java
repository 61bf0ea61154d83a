package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Lease;
import io.quorate.client.VirtualClock;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** More watches than a connection, or the queue of a client, can take. */
class StreamLimitTest {
  private final VirtualClock clock = new VirtualClock();
  private final FakeStore store = new FakeStore();

  private static List<SignalRecorder<WatchSignal>> watch(Client client, int count) {
    List<SignalRecorder<WatchSignal>> all =
        Stream.generate(SignalRecorder<WatchSignal>::new).limit(count).toList();
    all.forEach(client.watch(Watch.of("k"))::subscribe);
    return all;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 10})
  void watchesLeaveRoomForCallsAndRenewals(int limit) {
    store.clock = clock;
    try (FakeGrpcMember member = FakeGrpcMember.limited(store, limit);
        Client client = clock.open(Client.at(member.endpoint()))) {
      List<SignalRecorder<WatchSignal>> watches = watch(client, 3 * limit);
      await().until(() -> watches.stream().allMatch(each -> each.items().size() == 1));
      Stages.get(client.put("k", "v"));
      await().until(() -> watches.stream().allMatch(each -> each.items().size() == 2));
      Lease lease = Stages.get(client.lease(Duration.ofSeconds(2)));
      await().until(() -> member.keepAliveStreams() == 1);
      clock.advanceUntil(client, () -> member.count(RpcMethods.LEASE_KEEP_ALIVE) > 0);
      Stages.get(lease.revoke());
    }
  }

  @Test
  void closesFurtherConnectionsWhenTheirWatchesHaveEnded() {
    try (FakeGrpcMember member = FakeGrpcMember.limited(store, 2);
        Client client = clock.open(Client.at(member.endpoint()))) {
      List<SignalRecorder<WatchSignal>> watches = watch(client, 3);
      await().until(() -> member.watches().size() == 3);
      watches.forEach(SignalRecorder::cancel);
      clock.advance(Duration.ofSeconds(30));
      await().until(() -> member.connections() == 1);
    }
  }

  @Test
  void namesTheLimitWhenNoConnectionIsLeft() {
    try (FakeGrpcMember member = FakeGrpcMember.limited(store, 2);
        Client client = clock.open(Client.at(member.endpoint()))) {
      List<SignalRecorder<WatchSignal>> watches = watch(client, Overflow.CONNECTIONS_MAX + 1);
      await().until(() -> watches.stream().anyMatch(SignalRecorder::isOver));
      assertThat(watches)
          .filteredOn(SignalRecorder::isOver)
          .singleElement()
          .satisfies(refused ->
              assertThat(refused.failure())
                  .isInstanceOf(ClientException.Refused.class)
                  .hasMessageContainingAll("allows 2 streams", "--max-concurrent-streams"));
      Stages.get(client.put("k", "v"));
    }
  }

  @Test
  void revocationIsNotRejectedForCallsThatAwaitAConnection() {
    try (FakeGrpcMember member = new FakeGrpcMember(store);
        Http2FaultProxy proxy = new Http2FaultProxy(member)) {
      proxy.setMode(Http2FaultProxy.Mode.HOLD);
      try (Client client = clock.open(Client.at(proxy.endpoint()).withoutMemberSync())) {
        var waiting =
            Stream.generate(() -> client.get("k").toCompletableFuture())
                .limit(LoadBalancer.PENDING_CALLS_MAX)
                .toList();
        CompletionStage<?> revoked = client.leases().revoke(7);
        assertThat(Stages.failure(client.get("k"))).hasMessageContaining("already waiting");
        waiting.forEach(each -> each.complete(null));
        proxy.setMode(Http2FaultProxy.Mode.PASS);
        Stages.get(revoked);
      }
    }
  }
}
