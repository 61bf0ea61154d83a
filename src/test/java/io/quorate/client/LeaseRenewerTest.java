package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.quorate.base.EtcdError;
import io.quorate.client.LeaseState.Reason;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.LeaseKeepAliveRequest;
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
import org.junit.jupiter.params.provider.CsvSource;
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

  private Lease secondHandle(Lease lease) {
    return Stages.get(client.leases().keep(lease.id()));
  }

  private static LeaseState.Lost loss(Lease lease) {
    assertThat(lease.isHeld()).isFalse();
    assertThat(lease.lost()).isDone();
    return Stages.get(lease.lost());
  }

  private void advanceToLoss(Lease lease) {
    clock.advanceUntil(client, lease.lost().toCompletableFuture()::isDone);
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
    assertThat(lost.join().reason()).isEqualTo(Reason.UNRENEWED);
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
    assertThat(Stages.get(lease.lost()).reason()).isEqualTo(Reason.GONE);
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
      assertThat(Stages.get(lease.lost()).reason()).isEqualTo(Reason.RELEASED);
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

  @ParameterizedTest
  @CsvSource({
    "abandon, UNRENEWED, RELEASED",
    "revoke, GONE, RELEASED",
    "revoke by id, GONE, GONE",
    "revoke elsewhere, GONE, GONE",
    "close, CLOSED, CLOSED"
  })
  void everyHandleReportsTheLoss(String end, Reason ofFirst, Reason ofSecond) {
    Lease first = lease();
    Lease second = secondHandle(first);
    switch (end) {
      case "abandon" -> second.abandon();
      case "revoke" -> second.revoke();
      case "revoke by id" -> client.leases().revoke(first.id());
      case "close" -> client.close();
      default -> {
        store.revoke(first.id());
        advanceToLoss(second);
      }
    }
    assertThat(loss(first).reason()).isEqualTo(ofFirst);
    assertThat(loss(second).reason()).isEqualTo(ofSecond);
  }

  @Test
  void furtherHandlesDoNotPostponeTheRenewal() {
    Lease first = lease();
    for (int i = 0; i < 30; i++) {
      secondHandle(first);
      clock.advance(client, Duration.ofMillis(100));
    }
    assertOutliveTheirTtl(List.of(first, secondHandle(first)));
  }

  @Test
  void aLostHandleCannotAbandonItsSuccessor() {
    Lease first = lease();
    first.abandon();
    Lease second = secondHandle(first);
    first.abandon();
    assertOutliveTheirTtl(List.of(second));
  }

  @Test
  void aRefusedRenewalIsReportedAndCostsNoOtherLease() {
    List<Lease> all = IntStream.range(0, 20).mapToObj(i -> lease()).toList();
    List<Lease> refused = all.subList(0, 10);
    for (FakeGrpcMember member : members) {
      member.on(
          RpcMethods.LEASE_KEEP_ALIVE,
          call -> {
            long id = ((LeaseKeepAliveRequest) call.request).getID();
            if (refused.stream().anyMatch(lease -> lease.id() == id)) {
              call.fail(EtcdError.PERMISSION_DENIED);
            } else {
              call.answer();
            }
          });
    }
    assertOutliveTheirTtl(all.subList(10, 20));
    assertThat(refused)
        .extracting(LeaseRenewerTest::loss)
        .containsOnly(
            new LeaseState.Lost(
                Reason.UNRENEWED,
                "a member refused to renew the lease: etcdserver: permission denied"));
  }
}
