package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.WaitLimit;
import io.quorate.client.fake.BrokenServer;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.fake.Http2FaultProxy;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Calls without a reachable member, or with a server that is not one. */
class UnreachableTest {
  private static final Duration CALL = Duration.ofMillis(300);

  private final VirtualClock clock = new VirtualClock();

  private Client open(String... endpoints) {
    return clock.open(Client.at(endpoints).callTimeout(CALL).withoutMemberSync());
  }

  @ParameterizedTest
  @EnumSource
  void callsFailAfterTheCallTimeoutAndNameTheCause(BrokenServer.Behavior behavior)
      throws IOException {
    try (BrokenServer broken = new BrokenServer(behavior);
        Client client = open(broken.endpoint())) {
      List<CompletableFuture<?>> calls =
          List.of(
              client.get("k").toCompletableFuture(),
              client.put("k", "v").toCompletableFuture(),
              client.lease(Duration.ofSeconds(5)).toCompletableFuture(),
              client.cluster().members().toCompletableFuture());
      assertThat(clock.advanceUntil(() -> calls.stream().anyMatch(Future::isDone))).isEqualTo(CALL);
      for (CompletableFuture<?> call : calls) {
        assertThat(Stages.failure(call))
            .isExactlyInstanceOf(ClientException.Unavailable.class)
            .hasMessageContaining(broken.endpoint());
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void oneMemberIsEnoughBesideBrokenServer(BrokenServer.Behavior behavior) throws IOException {
    try (BrokenServer broken = new BrokenServer(behavior);
        FakeGrpcMember member = new FakeGrpcMember(new FakeStore());
        Client client = open(broken.endpoint(), member.endpoint())) {
      for (int i = 0; i < 20; i++) {
        Stages.get(client.put("k", "v"));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CLOSES_AT_ONCE", "SPEAKS_HTTP_1", "SPEAKS_NONSENSE"})
  void redialsForeverWithBackoff(BrokenServer.Behavior behavior) throws IOException {
    long begin = System.nanoTime();
    try (BrokenServer broken = new BrokenServer(behavior);
        Client client = Client.at(broken.endpoint()).open()) {
      await().until(() -> broken.dials() >= 5);
      // At least 25, 50, 100 and 200 ms lie between the dials.
      assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofMillis(375));
      assertThat(client.connectionState().status()).isEqualTo(ConnectionState.Status.UNAVAILABLE);
    }
  }

  @Test
  void reconnectsSoonAfterMemberReturns() {
    try (FakeGrpcMember member = new FakeGrpcMember(new FakeStore());
        Http2FaultProxy proxy = new Http2FaultProxy(member)) {
      proxy.setMode(Http2FaultProxy.Mode.REFUSE);
      try (Client client =
          Client.at(proxy.endpoint()).withoutMemberSync().callTimeout(WaitLimit.MAX).open()) {
        await().until(() -> proxy.dials() >= 5);
        proxy.setMode(Http2FaultProxy.Mode.PASS);
        int before = proxy.dials();
        Stages.get(client.get("k"));
        // The first connection that gets through is enough; one more may have been in progress.
        assertThat(proxy.dials()).isLessThanOrEqualTo(before + 2);
      }
    }
  }

  @Test
  void redialsMemberThatWasSilent() {
    try (FakeGrpcMember member = new FakeGrpcMember(new FakeStore());
        Http2FaultProxy proxy = new Http2FaultProxy(member)) {
      proxy.setMode(Http2FaultProxy.Mode.HOLD);
      try (Client client = open(proxy.endpoint())) {
        await().until(() -> proxy.dials() == 1);
        // The time-out of a dial, and the back-off.
        clock.advance(Duration.ofMillis(2_050));
        await().until(() -> proxy.dials() == 2);
        proxy.setMode(Http2FaultProxy.Mode.PASS);
        Stages.get(client.get("k"));
      }
    }
  }

  @Test
  void readsAvoidMemberThatHangs() {
    Duration attempt = Duration.ofMillis(500);
    FakeStore store = new FakeStore();
    try (FakeGrpcMember one = new FakeGrpcMember(store);
        FakeGrpcMember two = new FakeGrpcMember(store);
        Http2FaultProxy proxy = new Http2FaultProxy(one);
        Client client =
            clock.open(
                Client.at(proxy.endpoint(), two.endpoint())
                    .withoutMemberSync()
                    .attemptTimeout(attempt))) {
      await().until(() -> one.health().listeners() + two.health().listeners() == 2);
      proxy.setMode(Http2FaultProxy.Mode.HOLD);
      CompletableFuture<?> first = client.get("k").toCompletableFuture();
      CompletableFuture<?> second = client.get("k").toCompletableFuture();
      Stages.get(CompletableFuture.anyOf(first, second));
      clock.advance(attempt);
      Stages.get(CompletableFuture.allOf(first, second));
      // Time stands still, so a call to the member that hangs would never end.
      IntStream.range(0, 10).forEach(i -> Stages.get(client.get("k")));
    }
  }

  @Test
  void rejectsCallsBeyondThePendingLimit() throws IOException {
    try (BrokenServer broken = new BrokenServer(BrokenServer.Behavior.REFUSES);
        Client client = open(broken.endpoint())) {
      for (int i = 0; i < 20_000; i++) {
        assertThat(client.get("k")).isNotNull();
      }
      assertThat(Stages.failure(client.get("k")))
          .isExactlyInstanceOf(ClientException.Unavailable.class)
          .hasMessageContaining("20000 calls are already waiting")
          .hasMessageContaining(broken.endpoint());
    }
  }

  @Test
  void cancelledCallsMakeRoomForOthers() throws IOException {
    try (BrokenServer broken = new BrokenServer(BrokenServer.Behavior.REFUSES);
        Client client = open(broken.endpoint())) {
      for (int i = 0; i < 20_000; i++) {
        client.get("k").toCompletableFuture().cancel(true);
      }
      CompletableFuture<?> last = client.get("k").toCompletableFuture();
      assertThat(clock.advanceUntil(last::isDone)).isEqualTo(CALL);
    }
  }
}
