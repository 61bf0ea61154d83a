package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.EtcdError;
import io.quorate.client.Client;
import io.quorate.client.ClientBuilder;
import io.quorate.client.ClientException;
import io.quorate.client.KeyValue;
import io.quorate.client.Lease;
import io.quorate.client.Range;
import io.quorate.client.VirtualClock;
import io.quorate.client.Watch;
import io.quorate.client.WatchSignal;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.fake.FakeWatchStream;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.client.recipe.Cache;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A link on which each frame of 16 KiB takes half a virtual second. */
class SlowLinkTest {
  private final VirtualClock clock = new VirtualClock();
  private final FakeStore store = new FakeStore();
  @AutoClose private final FakeGrpcMember member = new FakeGrpcMember(store);
  @AutoClose private final Http2FaultProxy link = new Http2FaultProxy(member);
  private final ClientBuilder builder = Client.at(link.endpoint()).withoutMemberSync();
  @AutoClose private final Client client = clock.open(builder);

  @BeforeEach
  void slowDown() {
    store.clock = clock;
    await().until(() -> member.health().listeners() == 1);
    link.delayLargeFrames(() -> clock.advance(Duration.ofMillis(500)));
  }

  @AfterEach
  void stopTheClock() {
    link.delayLargeFrames(() -> {});
  }

  /** Each key takes a second. */
  private void write(int keys) {
    store.putAll(IntStream.range(0, keys).mapToObj(i -> "k/" + i).toList(), "x".repeat(32_000));
  }

  @Test
  void readContinuesWhileItsResponseArrives() {
    write(6);
    assertThat(Stages.get(client.range(Range.prefix("k/"))).kvs()).hasSize(6);
    assertThat(member.count(RpcMethods.RANGE)).isEqualTo(1);
  }

  @Test
  void readStillEndsAtItsDeadline() {
    write(12);
    assertThat(Stages.failure(client.range(Range.prefix("k/"))))
        .isInstanceOf(ClientException.Unavailable.class)
        .hasMessageContaining("still arriving");
  }

  @Test
  void pagesMayTakeLongerThanACall() {
    write(12);
    SignalRecorder<KeyValue> keys = new SignalRecorder<>();
    client.stream(Range.prefix("k/")).subscribe(keys);
    await().until(keys::isOver);
    assertThat(keys.items()).hasSize(12);
    assertThat(member.count(RpcMethods.RANGE)).isEqualTo(1);
  }

  @Test
  void cacheOpensAlthoughOtherResponsesWaitBehindItsList() {
    write(12);
    member.on(RpcMethods.TXN, call -> {});
    assertThat(Stages.get(Cache.open(client, "k/")).snapshot().keys()).hasSize(12);
    assertThat(member.count(RpcMethods.RANGE)).isEqualTo(1);
  }

  @Test
  void firstAttemptMayStillAnswerAfterItWasRepeated() {
    List<FakeGrpcMember.Call<?, ?>> attempts = new CopyOnWriteArrayList<>();
    member.on(RpcMethods.RANGE, attempts::add);
    CompletionStage<?> read = client.get("k");
    clock.advanceUntil(client, () -> attempts.size() == 2);
    assertThat(member.cancelled()).isZero();
    attempts.get(0).answer();
    Stages.get(read);
    await().until(() -> member.cancelled() == 1);
  }

  @Test
  void uploadOutlastsProbesAndPings() {
    try (Client patient = clock.open(builder.callTimeout(Duration.ofMinutes(1)))) {
      SignalRecorder<WatchSignal> signals = new SignalRecorder<>();
      patient.watch(Watch.of("other")).subscribe(signals);
      await().until(() -> !signals.items().isEmpty());
      link.on(
          "upload",
          (connection, frame) -> {
            clock.advance(Duration.ofSeconds(20));
            connection.forward(frame);
          });
      Stages.get(patient.put("upload", "x".repeat(500_000)));
      Stages.get(patient.maintenance().status());
      assertThat(member.watches()).hasSize(1).noneMatch(FakeWatchStream::isOver);
    }
  }

  @Test
  void renewalWaitsBehindADownload() {
    Lease lease = Stages.get(client.lease(Duration.ofSeconds(10)));
    await().until(() -> member.keepAliveStreams() == 1);
    write(7);
    Stages.get(client.range(Range.prefix("k/")));
    clock.advance(client, Duration.ofSeconds(4));
    assertThat(lease.isHeld()).isTrue();
    assertThat(member.keepAliveStreams()).isEqualTo(1);
  }

  @Test
  void backlogOfRenewalsKeepsItsStreamWhileResponsesArrive() {
    List<FakeGrpcMember.Call<?, ?>> backlog = new CopyOnWriteArrayList<>();
    member.on(RpcMethods.LEASE_KEEP_ALIVE, backlog::add);
    List<Lease> leases =
        Stream.generate(() -> Stages.get(client.lease(Duration.ofSeconds(3)))).limit(12).toList();
    clock.advanceUntil(client, () -> backlog.size() == leases.size());
    for (int i = 0; i < 22; i++) {
      assertThat(member.keepAliveStreams()).isEqualTo(1);
      backlog.get(i).answer();
      clock.advance(client, Duration.ofMillis(100));
    }
    assertThat(leases).allMatch(Lease::isHeld);
  }

  @Test
  void renewalThatLaterRequestsOvertakeIsRepeated() {
    member.on(RpcMethods.LEASE_KEEP_ALIVE, call -> member.resume(RpcMethods.LEASE_KEEP_ALIVE));
    Lease lease = Stages.get(client.lease(Duration.ofSeconds(3)));
    clock.advance(client, Duration.ofSeconds(3));
    assertThat(lease.isHeld()).isTrue();
  }

  @Test
  void renewsAndRevokesOnAMemberThatIsTooBusyForProbes() {
    Lease lease = Stages.get(client.lease(Duration.ofSeconds(3)));
    member.on(RpcMethods.MEMBER_LIST, call -> {});
    member.on(
        RpcMethods.LEASE_KEEP_ALIVE,
        call -> {
          member.resume(RpcMethods.LEASE_KEEP_ALIVE);
          call.fail(EtcdError.TIMEOUT);
        });
    clock.advance(client, Duration.ofSeconds(4));
    assertThat(lease.isHeld()).isTrue();
    Stages.get(lease.revoke());
  }
}
