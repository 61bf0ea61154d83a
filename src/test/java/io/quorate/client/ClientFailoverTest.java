package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.quorate.base.EtcdError;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Load balancing, and calls while a member fails. */
class ClientFailoverTest {
  private final FakeStore store = new FakeStore();
  private final FakeGrpcMember one = new FakeGrpcMember(store);
  private final FakeGrpcMember two = new FakeGrpcMember(store);
  private final FakeGrpcMember three = new FakeGrpcMember(store);
  private final List<FakeGrpcMember> all = List.of(one, two, three);
  private final VirtualClock clock = new VirtualClock();
  private final Client client =
      clock.open(Client.at(all.stream().map(FakeGrpcMember::endpoint).toList()));

  @AfterEach
  void close() {
    client.close();
    all.forEach(FakeGrpcMember::close);
  }

  private void awaitConnected() {
    await().until(() -> all.stream().allMatch(member -> member.health().listeners() == 1));
    get(30);
  }

  private void get(int times) {
    IntStream.range(0, times).forEach(i -> Stages.get(client.get("k")));
  }

  /** Reads from each member; the read from the first is retried after its attempt has timed out. */
  private void silenceFirstMember() {
    one.on(RpcMethods.RANGE, call -> {});
    one.on(RpcMethods.MEMBER_LIST, call -> {});
    List<? extends CompletableFuture<?>> reads =
        all.stream().map(member -> client.get("k").toCompletableFuture()).toList();
    await().until(() -> reads.stream().filter(Future::isDone).count() == 2);
    clock.advance(Duration.ofSeconds(2));
    reads.forEach(Stages::get);
  }

  private int[] counts() {
    return all.stream().mapToInt(member -> member.count(RpcMethods.RANGE)).toArray();
  }

  private int puts() {
    return all.stream().mapToInt(member -> member.count(RpcMethods.PUT)).sum();
  }

  @Test
  void callsMembersRoundRobin() {
    awaitConnected();
    int[] before = counts();
    get(30);
    int[] after = counts();
    for (int i = 0; i < after.length; i++) {
      assertThat(after[i] - before[i]).isEqualTo(10);
    }
  }

  @Test
  void readsAvoidMemberWithoutLeader() {
    awaitConnected();
    one.on(RpcMethods.RANGE, call -> call.fail(EtcdError.NO_LEADER));
    one.on(RpcMethods.MEMBER_LIST, call -> call.fail(EtcdError.NO_LEADER));
    get(30);
    int asked = one.count(RpcMethods.RANGE);
    get(30);
    assertThat(one.count(RpcMethods.RANGE)).isEqualTo(asked);
  }

  @Test
  void recoveredMemberIsUsedAgain() {
    awaitConnected();
    one.on(RpcMethods.RANGE, call -> call.fail(EtcdError.NO_LEADER));
    one.on(RpcMethods.MEMBER_LIST, call -> call.fail(EtcdError.NO_LEADER));
    get(10);
    one.resume(RpcMethods.RANGE);
    one.resume(RpcMethods.MEMBER_LIST);
    int asked = one.count(RpcMethods.RANGE);
    clock.advanceUntil(() -> {
      get(3);
      return one.count(RpcMethods.RANGE) > asked;
    });
  }

  @Test
  void silentMemberCostsOneAttempt() {
    awaitConnected();
    int asked = one.count(RpcMethods.RANGE);
    silenceFirstMember();
    get(30);
    assertThat(one.count(RpcMethods.RANGE)).isEqualTo(asked + 1);
    await().until(() -> one.cancelled() >= 1);
  }

  @Test
  void avoidsMemberThatIsNotServing() {
    awaitConnected();
    one.health().serves(false);
    await()
        .until(() -> {
          int before = one.count(RpcMethods.RANGE);
          get(6);
          return one.count(RpcMethods.RANGE) == before;
        });
    one.health().serves(true);
    int before = one.count(RpcMethods.RANGE);
    await()
        .until(() -> {
          get(3);
          return one.count(RpcMethods.RANGE) > before;
        });
  }

  @Test
  void avoidsLearners() {
    try (FakeGrpcMember learner = new FakeGrpcMember(store)) {
      learner.isLearner = true;
      try (Client other =
          Client.at(learner.endpoint(), one.endpoint()).withoutMemberSync().open()) {
        await().until(() -> learner.count(RpcMethods.MEMBER_LIST) > 0);
        for (int i = 0; i < 10; i++) {
          Stages.get(other.get("k"));
        }
        assertThat(learner.count(RpcMethods.RANGE)).isZero();
      }
    }
  }

  @Test
  void avoidsMembersOfOtherClusters() {
    awaitConnected();
    try (FakeGrpcMember foreign = new FakeGrpcMember(store)) {
      foreign.cluster = 0xbad;
      one.on(RpcMethods.MEMBER_LIST, FakeGrpcMember.Call::answer);
      try (Client other = Client.at(one.endpoint()).open()) {
        Stages.get(other.get("k"));
        await().until(() -> foreign.count(RpcMethods.MEMBER_LIST) > 0);
        for (int i = 0; i < 10; i++) {
          Stages.get(other.get("k"));
        }
        assertThat(foreign.count(RpcMethods.RANGE)).isZero();
      }
    }
  }

  @Test
  void callsSurviveGracefulShutdownOfMember() {
    awaitConnected();
    one.goAway();
    get(60);
    for (int i = 0; i < 30; i++) {
      Stages.get(client.put("k", "v" + i));
    }
    assertThat(store.revision()).isEqualTo(31);
    assertThat(puts()).isEqualTo(30);
  }

  @Test
  void refusedWritesEndWithTextOfMember() {
    awaitConnected();
    all.forEach(
        member -> member.on(RpcMethods.PUT, call -> call.fail(EtcdError.PERMISSION_DENIED)));
    assertThat(Stages.failure(client.put("k", "v")))
        .isExactlyInstanceOf(ClientException.Refused.class)
        .hasMessage("etcdserver: permission denied");
    assertThat(puts()).isEqualTo(1);
  }

  @Test
  void ambiguousWritesAreSentOnce() {
    awaitConnected();
    all.forEach(member ->
        member.on(
            RpcMethods.PUT,
            call -> {
              call.perform();
              call.fail(Status.UNAVAILABLE.withDescription("etcdserver: request timed out"));
            }));
    assertThat(Stages.failure(client.put("k", "v")))
        .isExactlyInstanceOf(ClientException.Ambiguous.class);
    assertThat(puts()).isEqualTo(1);
    assertThat(store.revision()).isEqualTo(2);
  }

  @Test
  void unansweredWritesEndAmbiguousAfterTheCallTimeout() {
    Duration timeout = Duration.ofSeconds(1);
    try (Client impatient =
        clock.open(
            Client.at(one.endpoint())
                .withoutMemberSync()
                .callTimeout(timeout)
                .attemptTimeout(Duration.ofMillis(100)))) {
      one.on(RpcMethods.PUT, FakeGrpcMember.Call::perform);
      CompletableFuture<?> put = impatient.put("k", "v").toCompletableFuture();
      assertThat(clock.advanceUntil(impatient, put::isDone)).isEqualTo(timeout);
      assertThat(Stages.failure(put)).isExactlyInstanceOf(ClientException.Ambiguous.class);
      assertThat(puts()).isEqualTo(1);
      await().until(() -> one.cancelled() == 1);
    }
  }

  @Test
  void healthWatchIsReopenedAfterFailure() {
    awaitConnected();
    silenceFirstMember();
    // The back-off before a probe, and its time-out.
    clock.advance(Duration.ofMillis(1_100));
    await().until(() -> one.health().listeners() == 0);
    one.resume(RpcMethods.RANGE);
    one.resume(RpcMethods.MEMBER_LIST);
    // The back-off before the next probe.
    clock.advance(Duration.ofMillis(200));
    await().until(() -> one.health().listeners() == 1);
  }
}
