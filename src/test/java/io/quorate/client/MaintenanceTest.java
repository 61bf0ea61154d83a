package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.client.Maintenance.Alarm;
import io.quorate.client.Maintenance.Hash;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.AlarmMember;
import io.quorate.proto.etcd.AlarmType;
import io.quorate.proto.etcd.MemberListRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The maintenance API: which member responds, and what is retried. */
class MaintenanceTest extends TwoMemberFixture {
  private static final Alarm NOSPACE = new Alarm(0xff00_0000_0000_0001L, Alarm.Type.NOSPACE);

  @AutoClose private final Client client = open(one);

  private static Client open(FakeGrpcMember... members) {
    return at(members).callTimeout(WaitLimit.MAX).open();
  }

  private Client openInVirtualTime(FakeGrpcMember... members) {
    return clock.open(at(members).callTimeout(Duration.ofMillis(500)));
  }

  private static ClientBuilder at(FakeGrpcMember... members) {
    return Client.at(Stream.of(members).map(FakeGrpcMember::endpoint).toList()).withoutMemberSync();
  }

  private static AlarmMember message(Alarm alarm, int type) {
    return AlarmMember.newBuilder().setMemberID(alarm.memberId()).setAlarmValue(type).build();
  }

  @Test
  void statusHasAllFieldsOfTheResponse() {
    one.maintenance().status =
        StatusResponse.newBuilder()
            .setVersion("3.7.3")
            .setIsLearner(true)
            .setLeader(one.id())
            .setRaftTerm(3)
            .setRaftIndex(20)
            .setRaftAppliedIndex(19)
            .setDbSize(4096)
            .setDbSizeInUse(2048)
            .addErrors("alarm:NOSPACE")
            .build();
    store.put("k", "v");
    Maintenance.Status status = Stages.get(client.maintenance().status());
    assertThat(status)
        .isEqualTo(
            new Maintenance.Status(
                one.id(),
                "3.7.3",
                true,
                new Maintenance.Raft(one.id(), 3, 20, 19),
                new Maintenance.Db(4096, 2048),
                List.of("alarm:NOSPACE"),
                2));
    assertThat(status.hasLeader()).isTrue();
    assertThat(status.isLeader()).isTrue();
  }

  private AbstractThrowableAssert<?, ?> assertUnavailable(Client of, CompletionStage<?> call) {
    clock.advanceUntil(of, call.toCompletableFuture()::isDone);
    return assertThat(Stages.failure(call)).isInstanceOf(ClientException.Unavailable.class);
  }

  /** Makes {@code member} behave as one without a leader. */
  private static void loseLeader(FakeGrpcMember member) {
    member.on(
        RpcMethods.MEMBER_LIST,
        call -> {
          if (((MemberListRequest) call.request).getLinearizable()) {
            call.fail(EtcdError.NO_LEADER);
          } else {
            call.answer();
          }
        });
    member.on(RpcMethods.RANGE, call -> call.fail(EtcdError.NO_LEADER));
  }

  @Test
  void statusIsReadFromMemberWithoutLeader() {
    loseLeader(one);
    one.health().serves(false);
    try (Client other = openInVirtualTime(one)) {
      assertUnavailable(other, other.get("k"));
      Maintenance.Status status = Stages.get(other.maintenance().status());
      assertThat(status.memberId()).isEqualTo(one.id());
      assertThat(status.hasLeader()).isFalse();
      assertThat(status.isLeader()).isFalse();
    }
  }

  @Test
  void statusIsReadFromSuspectedMember() {
    loseLeader(one);
    try (Client other = openInVirtualTime(one)) {
      assertUnavailable(other, other.get("k"));
      assertThat(Stages.get(other.maintenance().status()).memberId()).isEqualTo(one.id());
    }
  }

  @Test
  void statusIsReadFromMemberThatAnswersNothingElse() {
    one.on(RpcMethods.MEMBER_LIST, call -> call.fail(EtcdError.NOT_SUPPORTED_FOR_LEARNER));
    try (Client other = openInVirtualTime(one)) {
      assertUnavailable(other, other.get("k"));
      assertThat(Stages.get(other.maintenance().status()).memberId()).isEqualTo(one.id());
      assertUnavailable(other, other.maintenance().hashKv(0))
          .hasMessageContaining(EtcdError.NOT_SUPPORTED_FOR_LEARNER.text());
      assertThat(one.count(RpcMethods.HASH_KV)).isZero();
    }
  }

  @Test
  void statusWaitsForAConnection() {
    try (Http2FaultProxy proxy = new Http2FaultProxy(one)) {
      proxy.setMode(Http2FaultProxy.Mode.REFUSE);
      one.on(RpcMethods.MEMBER_LIST, call -> call.fail(EtcdError.NOT_SUPPORTED_FOR_LEARNER));
      try (Client other =
          Client.at(proxy.endpoint()).withoutMemberSync().callTimeout(WaitLimit.MAX).open()) {
        CompletionStage<Maintenance.Status> status = other.maintenance().status();
        await().until(() -> proxy.dials() >= 2);
        proxy.setMode(Http2FaultProxy.Mode.PASS);
        assertThat(Stages.get(status).memberId()).isEqualTo(one.id());
      }
    }
  }

  @Test
  void membersOfOtherClustersAreNotAskedForTheirStatus() {
    two.cluster = 0xbad;
    CompletableFuture<FakeGrpcMember.Call<?, ?>> probe = new CompletableFuture<>();
    two.on(RpcMethods.MEMBER_LIST, probe::complete);
    try (Client other = openInVirtualTime(one, two)) {
      await().until(() -> one.health().listeners() == 2);
      Stages.get(probe).answer();
      one.close();
      await().until(() -> other.connectionState().detail().contains("cluster bad"));
      CompletableFuture<?> status = other.maintenance().status().toCompletableFuture();
      clock.advanceUntil(status::isDone);
      assertThat(Stages.failure(status))
          .isInstanceOf(ClientException.Unavailable.class)
          .hasMessageContaining("it belongs to cluster bad");
      assertThat(two.count(RpcMethods.STATUS)).isZero();
    }
  }

  @Test
  void readyMembersArePreferredForStatus() {
    two.isLearner = true;
    try (Client other = open(one, two)) {
      await().until(() -> two.count(RpcMethods.MEMBER_LIST) >= 2 && one.health().listeners() == 2);
      for (int i = 0; i < 10; i++) {
        assertThat(Stages.get(other.maintenance().status()).memberId()).isEqualTo(one.id());
      }
    }
  }

  @Test
  void hashIsUnsignedAndOfTheRequestedRevision() {
    one.maintenance().hash = -2;
    assertThat(Stages.get(client.maintenance().hashKv(7)))
        .isEqualTo(new Hash(0xffff_fffeL, 7, 0, 1));
  }

  @Test
  void hashOfCompactedRevisionFailsAsCompacted() {
    one.on(RpcMethods.HASH_KV, call -> call.fail(EtcdError.COMPACTED));
    assertThat(Stages.failure(client.maintenance().hashKv(1)))
        .isInstanceOf(ClientException.Compacted.class);
  }

  @Test
  void hashIsReadFromMemberWithoutLeader() {
    loseLeader(one);
    one.health().serves(false);
    try (Client other = openInVirtualTime(one)) {
      assertUnavailable(other, other.get("k"));
      assertThat(Stages.get(other.maintenance().hashKv(1)).hashRevision()).isEqualTo(1);
    }
  }

  @Test
  void alarmsAreReadFromAnotherMemberWhenOneFails() {
    one.on(RpcMethods.ALARM, call -> call.fail(EtcdError.TIMEOUT));
    two.maintenance().raise(message(NOSPACE, AlarmType.NOSPACE_VALUE));
    two.maintenance().raise(message(NOSPACE, AlarmType.CORRUPT_VALUE));
    two.maintenance().raise(message(NOSPACE, 17));
    try (Client both = open(one, two)) {
      await().until(() -> one.health().listeners() == 2 && two.health().listeners() == 1);
      for (int i = 0; i < 2; i++) {
        assertThat(Stages.get(both.maintenance().alarms()))
            .containsExactly(
                NOSPACE,
                new Alarm(NOSPACE.memberId(), Alarm.Type.CORRUPT),
                new Alarm(NOSPACE.memberId(), Alarm.Type.OTHER));
      }
      assertThat(one.count(RpcMethods.ALARM)).isPositive();
    }
  }

  @Test
  void disarmingSaysWhetherTheAlarmWasRaised() {
    one.maintenance().raise(message(NOSPACE, AlarmType.NOSPACE_VALUE));
    assertThat(Stages.get(client.maintenance().disarm(NOSPACE))).isTrue();
    assertThat(Stages.get(client.maintenance().disarm(NOSPACE))).isFalse();
    assertThat(Stages.get(client.maintenance().alarms())).isEmpty();
  }

  @Test
  void unknownAlarmIsNotDisarmed() {
    assertThatThrownBy(() -> client.maintenance().disarm(new Alarm(1, Alarm.Type.OTHER)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThat(one.count(RpcMethods.ALARM)).isZero();
  }

  /** Checks that only one of two members gets the call, although it fails without an outcome. */
  private void assertDoneOnce(
      RpcMethod<?, ?> method, Function<Maintenance, CompletionStage<?>> call) {
    one.on(method, made -> made.fail(Status.UNAVAILABLE.withDescription("a proxy broke")));
    two.on(method, made -> made.fail(Status.UNAVAILABLE.withDescription("a proxy broke")));
    try (Client both = open(one, two)) {
      await().until(() -> one.health().listeners() == 2 && two.health().listeners() == 1);
      assertThat(Stages.failure(call.apply(both.maintenance())))
          .isInstanceOf(ClientException.Ambiguous.class);
      assertThat(one.count(method) + two.count(method)).isEqualTo(1);
    }
  }

  @Test
  void disarmIsNotRetried() {
    assertDoneOnce(RpcMethods.ALARM, maintenance -> maintenance.disarm(NOSPACE));
  }

  @Test
  void defragmentIsNotRetried() {
    assertDoneOnce(RpcMethods.DEFRAGMENT, Maintenance::defragment);
  }

  @Test
  void moveLeaderIsNotRetried() {
    assertDoneOnce(RpcMethods.MOVE_LEADER, maintenance -> maintenance.moveLeader(1));
  }

  @Test
  void moveLeaderNamesTheTransferee() {
    Stages.get(client.maintenance().moveLeader(two.id()));
    assertThat(Stages.get(client.maintenance().status()).raft().leaderId()).isEqualTo(two.id());
    Stages.get(client.maintenance().defragment());
    assertThat(one.count(RpcMethods.DEFRAGMENT)).isEqualTo(1);
  }

  @Test
  void followerRefusesMoveLeaderWithTextOfEtcd() {
    one.on(RpcMethods.MOVE_LEADER, call -> call.fail(EtcdError.NOT_LEADER));
    assertThat(Stages.failure(client.maintenance().moveLeader(two.id())))
        .isExactlyInstanceOf(ClientException.Refused.class)
        .hasMessage("etcdserver: not leader");
    assertThat(one.count(RpcMethods.MOVE_LEADER)).isEqualTo(1);
  }
}
