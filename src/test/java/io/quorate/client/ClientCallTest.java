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
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The stages that calls return. */
class ClientCallTest {
  private final FakeStore store = new FakeStore();
  private final FakeGrpcMember member = new FakeGrpcMember(store);
  private final Client client = Client.at(member.endpoint()).callTimeout(WaitLimit.MAX).open();

  @AfterEach
  void close() {
    client.close();
    member.close();
  }

  @Test
  void cancelledCallResetsItsStream() {
    member.on(RpcMethods.RANGE, call -> {});
    member.on(RpcMethods.PUT, call -> {});
    List<CompletableFuture<?>> calls =
        List.of(client.get("k").toCompletableFuture(), client.put("k", "v").toCompletableFuture());
    await().until(() -> member.count(RpcMethods.RANGE) + member.count(RpcMethods.PUT) == 2);
    calls.forEach(call -> call.cancel(true));
    await().until(() -> member.cancelled() == 2);
  }

  @Test
  void completedOrTimedOutCallResetsItsStream() {
    member.on(RpcMethods.RANGE, call -> {});
    CompletableFuture<?> late = client.get("k").toCompletableFuture();
    await().until(() -> member.count(RpcMethods.RANGE) == 1);
    assertThat(Stages.failure(late.orTimeout(50, TimeUnit.MILLISECONDS)))
        .isInstanceOf(TimeoutException.class);
    await().until(() -> member.cancelled() == 1);
    CompletableFuture<?> failed = client.get("k").toCompletableFuture();
    CompletableFuture<?> done = client.get("k").toCompletableFuture();
    await().until(() -> member.count(RpcMethods.RANGE) == 3);
    failed.completeExceptionally(new IllegalStateException());
    done.complete(null);
    await().until(() -> member.cancelled() == 3);
  }

  @Test
  void abandonedLeaseGrantIsNotRenewed() {
    CompletableFuture<Void> gate = new CompletableFuture<>();
    member.on(RpcMethods.LEASE_GRANT, call -> gate.thenRun(call::answer));
    CompletableFuture<?> given = client.lease(Duration.ofSeconds(1)).toCompletableFuture();
    await().until(() -> member.count(RpcMethods.LEASE_GRANT) == 1);
    given.completeExceptionally(new IllegalStateException());
    gate.complete(null);
    Lease kept = Stages.get(client.lease(Duration.ofSeconds(60)));
    await().until(() -> store.lease(kept.id() - 1) == null);
    assertThat(kept.isHeld()).isTrue();
  }

  private <T> Throwable joinedInside(Function<Client, CompletionStage<T>> other) {
    // Holds the response until the dependent stage exists; otherwise that would run on the thread
    // of the test.
    CompletableFuture<Void> gate = new CompletableFuture<>();
    member.on(RpcMethods.DELETE, call -> gate.thenRun(call::answer));
    CompletionStage<T> inside =
        client.delete("x").thenApply(gone -> other.apply(client).toCompletableFuture().join());
    gate.complete(null);
    return Stages.failure(inside).getCause();
  }

  @Test
  void joinOnClientThreadThrows() {
    Lease lease = Stages.get(client.lease(Duration.ofSeconds(60)));
    Stages.get(client.get("k"));
    List<Function<Client, CompletionStage<?>>> waits =
        List.of(
            other -> other.get("k"),
            other -> other.put("k", "v").thenApply(put -> 1),
            other -> other.lease(Duration.ofSeconds(5)).thenCompose(Lease::revoke),
            other -> lease.lost(),
            other -> lease.revoke(),
            other -> other.get("k").thenCombine(other.get("k"), (a, b) -> a));
    for (Function<Client, CompletionStage<?>> wait : waits) {
      assertThat(joinedInside(wait::apply)).isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void throwingCallbackDoesNotAffectOtherCalls() {
    List<CompletableFuture<?>> calls =
        IntStream.range(0, 100)
            .<CompletableFuture<?>>mapToObj(i ->
                client
                    .get("k")
                    .<Object>thenApply(kv -> {
                      if (i % 2 == 0) {
                        throw new AssertionError("thrown by a test");
                      }
                      return kv;
                    })
                    .toCompletableFuture())
            .toList();
    for (int i = 0; i < 100; i++) {
      if (i % 2 == 0) {
        assertThat(Stages.failure(calls.get(i))).hasCauseInstanceOf(AssertionError.class);
      } else {
        Stages.get(calls.get(i));
      }
    }
  }

  @Test
  void stageFailsWithUnwrappedException() {
    member.on(RpcMethods.RANGE, call -> call.fail(EtcdError.COMPACTED));
    CompletionStage<?> stage = client.get("k");
    assertThat(Stages.failure(stage)).isExactlyInstanceOf(ClientException.Compacted.class);
    CompletableFuture<Throwable> seen = new CompletableFuture<>();
    stage.whenComplete((value, why) -> seen.complete(why));
    assertThat(Stages.get(seen)).isExactlyInstanceOf(ClientException.Compacted.class);
    assertThat(Stages.failure(stage.thenApply(value -> value)).getClass())
        .isIn(ClientException.Compacted.class, CompletionException.class);
  }

  @Test
  void revokeOfMissingLeaseSucceeds() {
    assertThat(Stages.get(client.leases().revoke(77))).isNull();
    member.on(RpcMethods.LEASE_REVOKE, call -> call.fail(EtcdError.PERMISSION_DENIED));
    assertThat(Stages.failure(client.leases().revoke(77)))
        .isExactlyInstanceOf(ClientException.Refused.class);
  }

  @Test
  void streamReadsOnlyOnDemand() {
    store.putAll(IntStream.range(0, 5_000).mapToObj(i -> "k%05d".formatted(i)).toList(), "v");
    SignalRecorder<KeyValue> recorder = new SignalRecorder<>(10);
    client.stream(Range.prefix("k")).subscribe(recorder);
    await().until(() -> recorder.items().size() == 10);
    int asked = member.count(RpcMethods.RANGE);
    assertThat(asked).isEqualTo(1);
    recorder.request(Long.MAX_VALUE);
    await().until(recorder::isComplete);
    assertThat(recorder.items())
        .hasSize(5_000)
        .isSortedAccordingTo((a, b) -> a.key().compareTo(b.key()));
    assertThat(member.count(RpcMethods.RANGE)).isBetween(3, 8);
  }

  @Test
  void streamEmitsEachKeyOnceWithUnboundedDemand() {
    List<String> keys = IntStream.range(0, 5_000).mapToObj(i -> "k%05d".formatted(i)).toList();
    store.putAll(keys, "v");
    SignalRecorder<KeyValue> recorder = new SignalRecorder<>();
    client.stream(Range.prefix("k")).subscribe(recorder);
    await().until(recorder::isComplete);
    assertThat(recorder.items()).extracting(KeyValue::keyText).isEqualTo(keys);
  }

  @Test
  void streamReadsOneRevisionDuringWrites() {
    store.putAll(IntStream.range(0, 300).mapToObj(i -> "k%05d".formatted(i)).toList(), "old");
    SignalRecorder<KeyValue> recorder = new SignalRecorder<>(1);
    client.stream(Range.prefix("k")).subscribe(recorder);
    await().until(() -> recorder.items().size() == 1);
    store.putAll(IntStream.range(100, 600).mapToObj(i -> "k%05d".formatted(i)).toList(), "new");
    recorder.request(Long.MAX_VALUE);
    await().until(recorder::isComplete);
    assertThat(recorder.items()).hasSize(300).allMatch(kv -> kv.valueText().equals("old"));
  }

  @Test
  void streamHonorsLimit() {
    store.putAll(IntStream.range(0, 1_000).mapToObj(i -> "k%05d".formatted(i)).toList(), "v");
    for (int limit : new int[] {1, 63, 64, 65, 500, 2_000}) {
      SignalRecorder<KeyValue> recorder = new SignalRecorder<>();
      client.stream(Range.prefix("k").limit(limit)).subscribe(recorder);
      await().until(recorder::isComplete);
      assertThat(recorder.items()).hasSize(Math.min(limit, 1_000));
    }
  }

  @Test
  void serializableStreamSurvivesLaggingMember() {
    store.putAll(IntStream.range(0, 300).mapToObj(i -> "k%05d".formatted(i)).toList(), "v");
    try (FakeGrpcMember other = new FakeGrpcMember(store);
        Client both =
            Client.at(member.endpoint(), other.endpoint()).callTimeout(WaitLimit.MAX).open()) {
      await().until(() -> other.health().listeners() == 2 || other.health().listeners() == 1);
      for (int i = 0; i < 10; i++) {
        long before = store.revision();
        other.knownRevision = before;
        store.put("k%05d".formatted(i), "w");
        SignalRecorder<KeyValue> recorder = new SignalRecorder<>();
        both.stream(Range.prefix("k").serializable()).subscribe(recorder);
        await().until(recorder::isOver);
        assertThat(recorder.failure()).isNull();
        assertThat(recorder.items()).hasSize(300);
      }
    }
  }
}
