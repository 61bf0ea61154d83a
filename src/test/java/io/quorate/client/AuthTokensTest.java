package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.EtcdError;
import io.quorate.base.WaitLimit;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Calls with credentials. */
class AuthTokensTest {
  private final FakeStore store = new FakeStore();
  @AutoClose private final FakeGrpcMember member = new FakeGrpcMember(store);

  private Client open(Duration callTimeout) {
    store.requireTokens();
    return Client.at(member.endpoint())
        .user("alice", "secret")
        .callTimeout(callTimeout)
        // A login that is repeated because the machine is slow would be counted twice.
        .attemptTimeout(WaitLimit.MAX)
        .open();
  }

  @Test
  void firstCallsShareOneAuthentication() {
    try (Client client = open(WaitLimit.MAX)) {
      List<? extends CompletionStage<?>> calls =
          IntStream.range(0, 200).mapToObj(i -> client.put("k" + i, "v")).toList();
      calls.forEach(Stages::get);
      assertThat(member.count(RpcMethods.AUTHENTICATE)).isEqualTo(1);
      assertThat(member.unauthenticatedCalls()).isZero();
    }
  }

  @Test
  void expiredTokenIsRenewedOnceForManyCalls() {
    try (Client client = open(WaitLimit.MAX)) {
      Stages.get(client.put("k", "v"));
      store.requireTokens();
      List<? extends CompletionStage<?>> calls =
          IntStream.range(0, 1_000).mapToObj(i -> client.put("k" + i, "v")).toList();
      calls.forEach(Stages::get);
      assertThat(member.count(RpcMethods.AUTHENTICATE)).isEqualTo(2);
      assertThat(store.revision()).isEqualTo(1_002);
    }
  }

  @Test
  void lateRejectionReusesTheNewToken() {
    try (Client client = open(WaitLimit.MAX)) {
      Stages.get(client.put("k", "v"));
      CompletableFuture<Void> gate = new CompletableFuture<>();
      member.on(
          RpcMethods.PUT, call -> gate.thenRun(() -> call.fail(EtcdError.INVALID_AUTH_TOKEN)));
      CompletionStage<?> late = client.put("late", "v");
      await().until(() -> member.count(RpcMethods.PUT) == 2);
      member.resume(RpcMethods.PUT);
      store.requireTokens();
      Stages.get(client.put("early", "v"));
      gate.complete(null);
      Stages.get(late);
      assertThat(member.count(RpcMethods.AUTHENTICATE)).isEqualTo(2);
    }
  }

  @Test
  void wrongPasswordFailsEachCall() {
    member.on(RpcMethods.AUTHENTICATE, call -> call.fail(EtcdError.AUTH_FAILED));
    try (Client client = open(WaitLimit.MAX)) {
      for (int i = 0; i < 3; i++) {
        assertThat(Stages.failure(client.get("k")))
            .isExactlyInstanceOf(ClientException.Refused.class)
            .hasMessage(EtcdError.AUTH_FAILED.text());
      }
    }
  }

  @Test
  void watchFailsWithTheLogin() {
    member.on(RpcMethods.AUTHENTICATE, call -> call.fail(EtcdError.AUTH_FAILED));
    try (Client client = open(WaitLimit.MAX)) {
      SignalRecorder<WatchSignal> recorder = new SignalRecorder<>();
      client.watch(Watch.of("k")).subscribe(recorder);
      await().until(recorder::isOver);
      assertThat(recorder.failure())
          .isExactlyInstanceOf(ClientException.Refused.class)
          .hasMessage(EtcdError.AUTH_FAILED.text());
    }
  }

  @Test
  void clusterWithoutAuthenticationIsAskedOnce() {
    member.on(RpcMethods.AUTHENTICATE, call -> call.fail(EtcdError.AUTH_NOT_ENABLED));
    try (Client client = open(WaitLimit.MAX)) {
      store.acceptAll();
      for (int i = 0; i < 3; i++) {
        Stages.get(client.put("k" + i, "v"));
      }
      assertThat(member.count(RpcMethods.AUTHENTICATE)).isEqualTo(1);
      member.resume(RpcMethods.AUTHENTICATE);
      store.requireTokens();
      Stages.get(client.put("k", "v"));
      assertThat(member.count(RpcMethods.AUTHENTICATE)).isEqualTo(2);
    }
  }

  /** Without a token, a member takes the client for the user that its certificate names. */
  @Test
  void clientLogsInWhenItsCertificateIsDenied() {
    member.on(RpcMethods.AUTHENTICATE, call -> call.fail(EtcdError.AUTH_NOT_ENABLED));
    try (Client client = open(WaitLimit.MAX)) {
      store.acceptAll();
      Stages.get(client.put("k", "v"));
      member.on(RpcMethods.PUT, call -> call.fail(EtcdError.PERMISSION_DENIED));
      member.on(
          RpcMethods.AUTHENTICATE,
          call -> {
            member.resume(RpcMethods.PUT);
            call.answer();
          });
      Stages.get(client.put("k", "v"));
      assertThat(member.count(RpcMethods.AUTHENTICATE)).isEqualTo(2);
    }
  }

  /** Since etcd 3.6, only users may list the members. */
  @Test
  void membersAreFoundAfterTheLogin() {
    FakeGrpcMember other = new FakeGrpcMember(store);
    member.on(RpcMethods.MEMBER_LIST, call -> call.fail(EtcdError.USER_EMPTY));
    member.on(
        RpcMethods.AUTHENTICATE,
        call -> {
          member.resume(RpcMethods.MEMBER_LIST);
          call.answer();
        });
    try (Client client = open(WaitLimit.MAX)) {
      Stages.get(client.put("k", "v"));
      await().until(() -> other.connections() > 0);
    } finally {
      other.close();
    }
  }

  @Test
  void callFailsWhenEveryTokenIsRejected() {
    member.on(RpcMethods.RANGE, call -> call.fail(EtcdError.INVALID_AUTH_TOKEN));
    try (Client client = open(WaitLimit.MAX)) {
      assertThat(Stages.failure(client.get("k")))
          .isExactlyInstanceOf(ClientException.Refused.class)
          .hasMessage(EtcdError.INVALID_AUTH_TOKEN.text());
      assertThat(member.count(RpcMethods.AUTHENTICATE)).isLessThan(5);
    }
  }

  @Test
  void callTimeoutIncludesAuthentication() {
    member.on(RpcMethods.AUTHENTICATE, call -> {});
    try (Client client = open(Duration.ofMillis(300))) {
      // If its time-out began after the authentication, the call would end as that does.
      assertThat(Stages.failure(client.get("k")))
          .isExactlyInstanceOf(ClientException.Unavailable.class)
          .hasMessageStartingWith("no member was ready in time");
    }
  }

  @Test
  void callThatWaitsForItsTokenCanBeCancelled() {
    CompletableFuture<FakeGrpcMember.Call<?, ?>> login = new CompletableFuture<>();
    member.on(RpcMethods.AUTHENTICATE, login::complete);
    try (Client client = open(WaitLimit.MAX)) {
      CompletableFuture<?> call = client.put("k", "v").toCompletableFuture();
      await().until(login::isDone);
      assertThat(call.cancel(true)).isTrue();
      login.join().answer();
      Stages.get(client.get("k"));
      assertThat(member.count(RpcMethods.PUT)).isZero();
    }
  }

  @Test
  void watchReopensWithRenewedToken() {
    try (Client client = open(WaitLimit.MAX)) {
      member.refuseWatches = EtcdError.INVALID_AUTH_TOKEN.text();
      SignalRecorder<WatchSignal> recorder = new SignalRecorder<>();
      client.watch(Watch.of("k")).subscribe(recorder);
      await().until(() -> member.count(RpcMethods.AUTHENTICATE) >= 2);
      member.refuseWatches = "";
      await().until(() -> !recorder.items().isEmpty());
      assertThat(recorder.isOver()).isFalse();
    }
  }
}
