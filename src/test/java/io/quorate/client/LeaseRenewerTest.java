package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leases that a client keeps alive, with members that expire them, in virtual time. */
class LeaseRenewerTest extends TwoMemberFixture {
  private static final Duration TTL = Duration.ofSeconds(3);

  private final List<FakeGrpcMember> members = List.of(one, two);
  @AutoClose private final Client client = clock.open(Client.at(one.endpoint(), two.endpoint()));

  @BeforeEach
  void connect() {
    store.clock = clock;
    await().until(() -> one.health().listeners() + two.health().listeners() == 2);
  }

  private Lease lease() {
    return Stages.get(client.lease(TTL));
  }

  private int renewals() {
    return one.count(RpcMethods.LEASE_KEEP_ALIVE) + two.count(RpcMethods.LEASE_KEEP_ALIVE);
  }

  private void advanceToRenewal() {
    int before = renewals();
    clock.advanceUntil(client, () -> renewals() > before);
  }

  private void assertOutliveTheirTtl(List<Lease> leases) {
    clock.advance(client, TTL);
    assertThat(leases).allMatch(Lease::isHeld).allMatch(held -> store.lease(held.id()) != null);
  }

  @Test
  void manyLeasesShareOneStream() {
    List<CompletionStage<Lease>> granted =
        IntStream.range(0, 2_000).mapToObj(i -> client.lease(TTL)).toList();
    assertOutliveTheirTtl(granted.stream().map(Stages::get).toList());
    assertThat(one.keepAliveStreams() + two.keepAliveStreams()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void reportsTheLossShortlyBeforeAMemberExpiresIt(boolean areMembersDown) {
    members.forEach(member -> member.on(RpcMethods.LEASE_KEEP_ALIVE, call -> {}));
    Lease lease = lease();
    if (areMembersDown) {
      members.forEach(FakeGrpcMember::close);
    }
    CompletableFuture<LeaseState.Lost> lost = lease.lost().toCompletableFuture();
    assertThat(clock.advanceUntil(lost::isDone)).isStrictlyBetween(TTL.minusMillis(100), TTL);
    assertThat(lost.join().reason()).isEqualTo(LeaseState.Reason.UNRENEWED);
    assertThat(lease.isHeld()).isFalse();
    assertThat(store.lease(lease.id())).isNotNull();
  }

  @Test
  void switchesMemberWhenRenewalsGetNoAnswer() {
    Lease lease = lease();
    advanceToRenewal();
    FakeGrpcMember silent = one.keepAliveStreams() > 0 ? one : two;
    silent.on(RpcMethods.LEASE_KEEP_ALIVE, call -> {});
    silent.on(RpcMethods.MEMBER_LIST, call -> {});
    assertOutliveTheirTtl(List.of(lease));
    assertThat(members).allMatch(member -> member.keepAliveStreams() == 1);
  }

  @Test
  void isLostWhenMemberReportsItGone() {
    Lease lease = lease();
    store.revoke(lease.id());
    advanceToRenewal();
    assertThat(Stages.get(lease.lost()).reason()).isEqualTo(LeaseState.Reason.GONE);
  }

  @Test
  void isLostAtOnceWhenRevokedOrAbandoned() {
    Lease revoked = lease();
    Lease abandoned = lease();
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
    Lease lease = lease();
    AtomicInteger received = new AtomicInteger();
    for (FakeGrpcMember member : members) {
      member.on(
          RpcMethods.LEASE_KEEP_ALIVE,
          call -> {
            if (received.incrementAndGet() % 2 == 1) {
              call.fail(Status.UNAVAILABLE);
            } else {
              call.answer();
            }
          });
    }
    clock.advanceUntil(client, () -> received.get() >= 6);
    assertOutliveTheirTtl(List.of(lease));
  }

  @Test
  void throwingSubscriberDoesNotLoseTheLease() {
    Lease lease = lease();
    SignalRecorder<LeaseState> bad = new SignalRecorder<>();
    bad.onItem =
        state -> {
          throw new AssertionError("thrown by a test");
        };
    lease.states().subscribe(bad);
    assertOutliveTheirTtl(List.of(lease));
  }
}
