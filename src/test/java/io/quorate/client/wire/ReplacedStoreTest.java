package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.ClientException;
import io.quorate.client.ConnectionState;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.LeaseState;
import io.quorate.client.Range;
import io.quorate.client.VirtualClock;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.client.recipe.Cache;
import io.quorate.client.recipe.Cache.Standing;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The member at the client's endpoint changes, with or without its store. */
class ReplacedStoreTest {
  private final VirtualClock clock = new VirtualClock();
  private final FakeStore oldStore = new FakeStore();
  private final FakeStore newStore = new FakeStore();
  private final FakeGrpcMember former = new FakeGrpcMember(oldStore);
  private final FakeGrpcMember successor = new FakeGrpcMember(newStore);
  private final Http2FaultProxy endpoint = new Http2FaultProxy(former);
  private final Client client = at(endpoint.endpoint()).open();

  private static ClientBuilder at(String... endpoints) {
    return Client.at(endpoints).withoutMemberSync().callTimeout(WaitLimit.MAX);
  }

  @AfterEach
  void close() {
    client.close();
    endpoint.close();
    former.close();
    successor.close();
  }

  private void write(FakeStore store, String value, int keys) {
    for (int i = 0; i < keys; i++) {
      store.put("k/" + (1000 + i), value);
    }
  }

  private static String value(Client from) {
    return Stages.get(from.get("k/1000")).orElseThrow().valueText();
  }

  @Test
  void listOfAWatchStartsOverInsteadOfMixingTwoStores() {
    write(oldStore, "old", 100);
    write(newStore, "new", 200);
    successor.cluster = 0xbad;
    SignalRecorder<WatchSignal> signals = new SignalRecorder<>(1);
    client.watch(Watch.prefix("k/").withList()).subscribe(signals);
    await().until(() -> signals.items().size() == 1);
    endpoint.redirect(successor);
    await().until(() -> value(client).equals("new"));
    signals.request(1);
    await().until(() -> signals.items().size() == 2);
    WatchSignal.Listing second = (WatchSignal.Listing) signals.items().get(1);
    assertThat(second.isFirst()).isTrue();
    assertThat(second.revision()).isEqualTo(newStore.revision());
  }

  @Test
  void streamedRangeFailsInsteadOfMixingTwoStores() {
    write(oldStore, "old", 100);
    write(newStore, "new", 200);
    successor.cluster = 0xbad;
    SignalRecorder<KeyValue> keys = new SignalRecorder<>(1);
    client.stream(Range.prefix("k/")).subscribe(keys);
    await().until(() -> keys.items().size() == 1);
    endpoint.redirect(successor);
    await().until(() -> value(client).equals("new"));
    keys.request(Long.MAX_VALUE);
    await().until(keys::isOver);
    assertThat(keys.failure()).isInstanceOf(ClientException.StoreReplaced.class);
    assertThat(keys.items()).allMatch(kv -> kv.valueText().equals("old"));
  }

  @Test
  void aMemberThatOnlyLagsIsNotAnotherStore() {
    write(oldStore, "old", 10);
    Lease lease = Stages.get(client.lease(Duration.ofMinutes(5)));
    former.knownRevision = 3;
    former.on(
        RpcMethods.TXN,
        call -> {
          if (((TxnRequest) call.request).getSuccessCount() > 0) {
            former.knownRevision = Long.MAX_VALUE;
          }
          call.answer();
        });
    endpoint.cut();
    await().until(() -> former.count(RpcMethods.TXN) >= 2);
    assertThat(value(client)).isEqualTo("old");
    assertThat(lease.isHeld()).isTrue();
  }

  @Test
  void noticesALowerRevisionBehindAConnectionThatStays() {
    write(oldStore, "old", 10);
    SignalRecorder<WatchSignal> signals = new SignalRecorder<>();
    client.watch(Watch.prefix("k/")).subscribe(signals);
    await().until(() -> signals.items().size() == 1);
    former.knownRevision = 3;
    former.watches().get(0).end(FakeStore.status(EtcdError.STOPPED));
    await().until(signals::isOver);
    assertThat(signals.failure()).hasMessageContaining("the revision went back from 11 to 3");
  }

  @Test
  void joinsOneRestoredMemberOfThreeAfterTheOthersStaySilent() {
    write(oldStore, "old", 1);
    write(newStore, "new", 5);
    successor.cluster = 0xbad;
    try (Http2FaultProxy second = new Http2FaultProxy(former);
        Http2FaultProxy third = new Http2FaultProxy(former);
        Client three = clock.open(at(endpoint.endpoint(), second.endpoint(), third.endpoint()))) {
      await().until(() -> former.health().listeners() == 4);
      Lease lease = Stages.get(three.lease(Duration.ofMinutes(5)));
      second.setMode(Http2FaultProxy.Mode.REFUSE);
      third.setMode(Http2FaultProxy.Mode.REFUSE);
      endpoint.redirect(successor);
      former.close();
      await().until(() -> three.connectionState().status() != ConnectionState.Status.READY);
      // The back-off before the first redial.
      clock.advance(Duration.ofMillis(50));
      await().until(() -> three.connectionState().detail().contains("cluster bad"));
      assertThat(clock.advanceUntil(() -> !lease.isHeld()))
          .isBetween(Duration.ofMillis(3_950), Duration.ofSeconds(4));
      assertThat(Stages.get(lease.lost()).reason()).isEqualTo(LeaseState.Reason.GONE);
      assertThat(value(three)).isEqualTo("new");
    }
  }

  @Test
  void cacheDoesNotClaimToFollowUntilItHasCaughtUp() {
    write(oldStore, "old", 1);
    Cache cache = Stages.get(Cache.open(client, "k/"));
    assertThat(cache.standing()).isEqualTo(Standing.FOLLOWING);
    endpoint.setMode(Http2FaultProxy.Mode.REFUSE);
    endpoint.cut();
    await().until(() -> cache.standing() == Standing.RESYNCING);
    write(oldStore, "missed", 1);
    SignalRecorder<Cache.Snapshot> states = new SignalRecorder<>();
    cache.snapshots().subscribe(states);
    endpoint.setMode(Http2FaultProxy.Mode.PASS);
    await().until(() -> states.items().stream().anyMatch(ReplacedStoreTest::follows));
    assertThat(states.items())
        .filteredOn(ReplacedStoreTest::follows)
        .allMatch(state -> state.revision() == oldStore.revision());
  }

  @Test
  void cacheFollowsAgainOnAMemberThatLaggedWhenTheWatchResumed() {
    write(oldStore, "old", 5);
    Cache cache = Stages.get(Cache.open(client, "k/"));
    await().until(() -> !former.watches().isEmpty());
    former.on(
        RpcMethods.TXN,
        call -> {
          former.knownRevision = Long.MAX_VALUE;
          call.answer();
        });
    former.isMute = true;
    former.knownRevision = 3;
    former.watches().get(0).end(FakeStore.status(EtcdError.STOPPED));
    await().until(() -> former.count(RpcMethods.TXN) > 0);
    await().until(() -> cache.standing() == Standing.FOLLOWING);
  }

  @Test
  void clientWithoutRejoinFailsItsCalls() {
    write(oldStore, "old", 1);
    successor.cluster = 0xbad;
    try (Client pinned =
        Client.at(endpoint.endpoint()).withoutMemberSync().withoutRejoin().open()) {
      assertThat(value(pinned)).isEqualTo("old");
      endpoint.redirect(successor);
      await().until(() -> pinned.connectionState().detail().startsWith("the store was replaced"));
      assertThat(Stages.failure(pinned.put("k", "v")))
          .isInstanceOf(ClientException.Unavailable.class)
          .hasMessageContaining("the endpoints belong to cluster bad");
      assertThat(successor.count(RpcMethods.PUT)).isZero();
    }
  }

  private static boolean follows(Cache.Snapshot state) {
    return state.standing() == Standing.FOLLOWING;
  }

  @Test
  void cacheDoesNotTakeAFormerRevisionForOneOfTheNewStore() {
    write(oldStore, "old", 10);
    write(newStore, "new", 1);
    Cache cache = Stages.get(Cache.open(client, "k/"));
    CompletableFuture<Void> mayList = new CompletableFuture<>();
    successor.on(RpcMethods.RANGE, call -> mayList.thenRun(call::answer));
    endpoint.redirect(successor);
    await().until(() -> successor.count(RpcMethods.RANGE) > 0);
    CompletionStage<Long> reached = cache.awaitRevision(2, WaitLimit.MAX);
    assertThat(reached).isNotDone();
    mayList.complete(null);
    assertThat(Stages.get(reached)).isEqualTo(2);
    assertThat(cache.snapshot().keys()).hasSize(1);
  }

  @Test
  void leaseThatWaitedForAConnectionIsHeld() {
    endpoint.setMode(Http2FaultProxy.Mode.HOLD);
    try (Client late = clock.open(at(endpoint.endpoint()))) {
      CompletionStage<Boolean> isHeld = late.lease(Duration.ofSeconds(1)).thenApply(Lease::isHeld);
      clock.advance(Duration.ofMillis(1_500));
      endpoint.setMode(Http2FaultProxy.Mode.PASS);
      assertThat(Stages.get(isHeld)).isTrue();
    }
  }
}
