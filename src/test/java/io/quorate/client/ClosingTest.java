package io.quorate.client;

import static io.quorate.testkit.Waits.awaitLatch;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.PooledByteBufAllocator;
import io.quorate.base.WaitLimit;
import io.quorate.client.fake.BrokenServer;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.client.wire.RpcMethods;
import io.quorate.testkit.SignalRecorder;
import io.quorate.testkit.Stages;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Closing a client. */
@Tag("slow")
class ClosingTest {
  private static final int MANY = 1_000;

  private final List<Thread> ofOtherTests = clientThreads().toList();
  private final FakeStore store = new FakeStore();
  @AutoClose private final FakeGrpcMember member = new FakeGrpcMember(store);

  private Client open() {
    return Client.at(member.endpoint())
        .callTimeout(WaitLimit.MAX)
        .attemptTimeout(WaitLimit.MAX)
        .open();
  }

  private static Stream<Thread> clientThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("quorate-client"));
  }

  private long threads() {
    return clientThreads().filter(thread -> !ofOtherTests.contains(thread)).count();
  }

  private static long pinned() {
    return PooledByteBufAllocator.DEFAULT.pinnedDirectMemory()
        + PooledByteBufAllocator.DEFAULT.pinnedHeapMemory();
  }

  @Test
  void endsEverythingInFlightAndLeaksNothing() {
    member.on(RpcMethods.RANGE, call -> {});
    member.on(RpcMethods.PUT, call -> {});
    Client client = open();
    List<CompletionStage<?>> calls = new ArrayList<>();
    List<SignalRecorder<?>> recorder = new ArrayList<>();
    List<Lease> leases = new ArrayList<>();
    List<CompletionStage<Lease>> granted =
        IntStream.range(0, MANY).mapToObj(i -> client.lease(Duration.ofSeconds(30))).toList();
    for (int i = 0; i < MANY; i++) {
      leases.add(Stages.get(granted.get(i)));
      calls.add(client.get("k" + i));
      calls.add(client.put("k" + i, "v"));
      recorder.add(subscribe(client.watch(Watch.of("k" + i))));
      recorder.add(subscribe(client.stream(Range.prefix("k"))));
      recorder.add(subscribe(leases.get(i).states()));
    }
    await().until(() -> member.watches().size() == MANY);
    client.close();
    assertThat(threads()).isZero();
    for (CompletionStage<?> call : calls) {
      assertThat(Stages.failure(call)).isExactlyInstanceOf(ClientException.Closed.class);
    }
    for (Lease lease : leases) {
      assertThat(Stages.get(lease.lost()).reason()).isEqualTo(LeaseState.Reason.CLOSED);
      assertThat(lease.isHeld()).isFalse();
    }
    await().until(() -> recorder.stream().allMatch(SignalRecorder::isOver));
    assertThat(recorder).noneMatch(SignalRecorder::hasViolation);
    assertThat(recorder)
        .allMatch(one -> one.isComplete() || one.failure() instanceof ClientException.Closed);
    await().until(() -> member.connections() == 0);
    await().untilAsserted(() -> assertThat(pinned()).isZero());
  }

  private static <T> SignalRecorder<T> subscribe(java.util.concurrent.Flow.Publisher<T> publisher) {
    SignalRecorder<T> recorder = new SignalRecorder<>();
    publisher.subscribe(recorder);
    return recorder;
  }

  @Test
  void noThreadIsLeftWhenCloseReturns() {
    for (int round = 0; round < 100; round++) {
      Client client = open();
      Stages.get(client.get("k"));
      assertThat(threads()).isPositive();
      client.close();
      assertThat(threads()).isZero();
    }
  }

  @Test
  void callsAfterCloseFailAtOnce() {
    Client client = open();
    Lease lease = Stages.get(client.lease(Duration.ofSeconds(30)));
    client.close();
    client.close();
    assertThat(Stages.failure(client.get("k"))).isExactlyInstanceOf(ClientException.Closed.class);
    assertThat(Stages.failure(client.put("k", "v")))
        .isExactlyInstanceOf(ClientException.Closed.class);
    assertThat(Stages.failure(client.lease(Duration.ofSeconds(30))))
        .isExactlyInstanceOf(ClientException.Closed.class);
    assertThat(Stages.failure(lease.revoke())).isExactlyInstanceOf(ClientException.Closed.class);
    SignalRecorder<?> watch = subscribe(client.watch(Watch.of("k")));
    SignalRecorder<?> stream = subscribe(client.stream(Range.of("k")));
    assertThat(watch.failure()).isExactlyInstanceOf(ClientException.Closed.class);
    assertThat(stream.failure()).isExactlyInstanceOf(ClientException.Closed.class);
  }

  @Test
  void concurrentCallsEndDuringClose() throws InterruptedException {
    for (int round = 0; round < 3; round++) {
      Client client = open();
      Stages.get(client.get("k"));
      List<CompletionStage<?>> calls = new ArrayList<>();
      CountDownLatch begun = new CountDownLatch(200);
      Thread calling =
          new Thread(() -> {
            for (int i = 0; i < 1_000; i++) {
              calls.add(client.put("k", "v"));
              calls.add(client.lease(Duration.ofSeconds(30)).thenCompose(Lease::lost));
              begun.countDown();
            }
          });
      calling.start();
      begun.await();
      client.close();
      calling.join();
      for (CompletionStage<?> call : calls) {
        CompletableFuture<?> over = call.handle((value, why) -> 1).toCompletableFuture();
        assertThat(Stages.get(over)).isEqualTo(1);
      }
    }
  }

  @Test
  void closeWorksInCallback() {
    Client client = open();
    SignalRecorder<?> watch = subscribe(client.watch(Watch.of("k")));
    Stages.get(client.get("k").thenRun(client::close));
    await().until(watch::isOver);
    await().until(() -> threads() == 0 && member.connections() == 0);
  }

  @Test
  void closeReturnsWhileCallbackBlocks() {
    Client client = open();
    CountDownLatch gate = new CountDownLatch(1);
    CountDownLatch inside = new CountDownLatch(1);
    // Holds the response until the dependent stage exists; otherwise that would run on the thread
    // of the test.
    CompletableFuture<Void> asked = new CompletableFuture<>();
    member.on(RpcMethods.DELETE, call -> asked.thenRun(call::answer));
    CompletionStage<?> blocked =
        client
            .delete("x")
            .thenAccept(gone -> {
              inside.countDown();
              awaitLatch(gate);
            });
    asked.complete(null);
    awaitLatch(inside);
    CompletableFuture<?> other = client.get("k").toCompletableFuture();
    CompletableFuture<Void> closing = CompletableFuture.runAsync(client::close);
    try {
      await().until(closing::isDone);
    } finally {
      gate.countDown();
    }
    Stages.get(blocked);
    assertThat(Stages.failure(other)).isExactlyInstanceOf(ClientException.Closed.class);
    await().until(() -> threads() == 0);
  }

  @Test
  void noThreadIsLeftWhenCloseReturnsWhileConnecting() throws IOException {
    try (BrokenServer broken = new BrokenServer(BrokenServer.Behavior.SAYS_NOTHING)) {
      Client client = Client.at(broken.endpoint()).open();
      CompletionStage<?> call = client.get("k");
      client.close();
      assertThat(threads()).isZero();
      assertThat(Stages.failure(call)).isExactlyInstanceOf(ClientException.Closed.class);
    }
  }
}
