package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Leases that a client keeps alive, with members that expire them. */
class LeaseRenewerTest {
  private final FakeStore store = new FakeStore();
  private final FakeGrpcMember one = new FakeGrpcMember(store);
  private final FakeGrpcMember two = new FakeGrpcMember(store);
  private final Client client = Client.at(one.endpoint(), two.endpoint()).open();

  @AfterEach
  void close() {
    client.close();
    one.close();
    two.close();
  }

  private Lease lease(int seconds) {
    return Stages.get(client.lease(Duration.ofSeconds(seconds)));
  }

  private int renewals() {
    return one.count(RpcMethods.LEASE_KEEP_ALIVE) + two.count(RpcMethods.LEASE_KEEP_ALIVE);
  }

  @Test
  void manyLeasesShareOneStream() {
    List<CompletionStage<Lease>> granted =
        IntStream.range(0, 2_000).mapToObj(i -> client.lease(Duration.ofSeconds(15))).toList();
    List<Lease> leases = granted.stream().map(Stages::get).toList();
    await().until(() -> renewals() >= 2_000);
    assertThat(one.keepAliveStreams() + two.keepAliveStreams()).isEqualTo(1);
    assertThat(leases).allMatch(Lease::isHeld).allMatch(held -> store.lease(held.id()) != null);
  }

  /** {@link LeaseScheduleTest} proves that this happens before a member expires it. */
  @Test
  void isLostWithoutRenewals() {
    one.on(RpcMethods.LEASE_KEEP_ALIVE, call -> {});
    two.on(RpcMethods.LEASE_KEEP_ALIVE, call -> {});
    Lease lease = lease(1);
    assertThat(Stages.get(lease.lost()).reason()).isEqualTo(LeaseState.Reason.UNRENEWED);
    assertThat(lease.isHeld()).isFalse();
  }

  @Test
  void switchesMemberWhenRenewalsGetNoAnswer() {
    AtomicReference<FakeGrpcMember> silent = new AtomicReference<>();
    for (FakeGrpcMember member : List.of(one, two)) {
      member.on(
          RpcMethods.LEASE_KEEP_ALIVE,
          call -> {
            silent.compareAndSet(null, member);
            if (silent.get() != member) {
              call.answer();
            }
          });
    }
    Lease lease = lease(6);
    await().until(() -> one.keepAliveStreams() > 0 && two.keepAliveStreams() > 0);
    int before = renewals();
    await().until(() -> renewals() > before);
    assertThat(lease.isHeld()).isTrue();
  }

  @Test
  void isLostWhenMemberReportsItGone() {
    Lease lease = lease(6);
    store.revoke(lease.id());
    assertThat(Stages.get(lease.lost()).reason()).isEqualTo(LeaseState.Reason.GONE);
  }

  @Test
  void isLostAtOnceWhenRevokedOrAbandoned() {
    Lease revoked = lease(60);
    Lease abandoned = lease(60);
    SignalRecorder<LeaseState> recorder = new SignalRecorder<>();
    revoked.states().subscribe(recorder);
    Stages.get(revoked.revoke());
    abandoned.abandon();
    for (Lease lease : List.of(revoked, abandoned)) {
      assertThat(lease.isHeld()).isFalse();
      assertThat(Stages.get(lease.lost()).reason()).isEqualTo(LeaseState.Reason.RELEASED);
    }
    assertThat(store.lease(revoked.id())).isNull();
    assertThat(recorder.isComplete()).isTrue();
    assertThat(recorder.items().get(recorder.items().size() - 1))
        .isInstanceOf(LeaseState.Lost.class);
  }

  @Test
  void isKeptWhileStreamsBreak() {
    Lease lease = lease(6);
    for (int i = 0; i < 3; i++) {
      int before = renewals();
      await().until(() -> renewals() > before);
      one.on(
          RpcMethods.LEASE_KEEP_ALIVE,
          call -> call.fail(io.grpc.Status.UNAVAILABLE.withDescription("x")));
      two.on(
          RpcMethods.LEASE_KEEP_ALIVE,
          call -> call.fail(io.grpc.Status.UNAVAILABLE.withDescription("x")));
      int failed = renewals();
      await().until(() -> renewals() > failed);
      one.resume(RpcMethods.LEASE_KEEP_ALIVE);
      two.resume(RpcMethods.LEASE_KEEP_ALIVE);
    }
    assertThat(lease.isHeld()).isTrue();
    assertThat(store.lease(lease.id())).isNotNull();
  }

  @Test
  void throwingSubscriberDoesNotLoseTheLease() {
    Lease lease = lease(6);
    SignalRecorder<LeaseState> bad = new SignalRecorder<>();
    bad.onItem =
        state -> {
          throw new AssertionError("thrown by a test");
        };
    lease.states().subscribe(bad);
    int before = renewals();
    await().until(() -> renewals() > before + 1);
    assertThat(lease.isHeld()).isTrue();
  }
}
