package io.quorate.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.MethodTable;
import io.quorate.net.grpc.RawHttp2;
import io.quorate.net.grpc.TestCall;
import io.quorate.net.grpc.TestServer;
import io.quorate.testkit.MetricsPages;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HeapBreakerTest {
  private static final long HEAP = 1000;
  private static final FramedMessage EMPTY = FramedMessage.raw(RawHttp2.grpc(0));

  private final CompletableFuture<Void> collection = new CompletableFuture<>();
  private final AtomicLong live = new AtomicLong();
  private final TestServer server =
      new TestServer(
          MethodTable.builder()
              .unary("t.T", "Echo", (context, array, offset, length, reply) -> reply.ok(EMPTY))
              .unary(
                  "t.T",
                  "Leak",
                  (context, array, offset, length, reply) -> {
                    reply.onDone(() -> live.set(100));
                    live.set(900);
                  })
              .build());
  private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
  private final HeapBreaker breaker =
      new HeapBreaker(
          server.clients(), HEAP, () -> collection.thenApply(done -> live.get()).join(), thread);

  @AfterEach
  void stop() {
    thread.shutdownNow();
    server.close();
  }

  private String trips() {
    return MetricsPages.page(breaker).lines().reduce((first, last) -> last).orElseThrow();
  }

  private static TestCall echo(ManagedChannel channel, int bytes) {
    return TestCall.unary(channel, "t.T/Echo", new byte[bytes]);
  }

  @Test
  void closesTheLargestSenderUntilThereIsRoom() throws Exception {
    ManagedChannel light = server.channel();
    assertThat(echo(light, 10_000).status().isOk()).isTrue();
    TestCall leak = TestCall.unary(server.channel(), "t.T/Leak", new byte[100_000]);
    await().until(() -> live.get() == 900);

    collection.complete(null);
    breaker.collected(900);
    assertThat(leak.status().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    assertThat(echo(light, 1_000_000).status().isOk()).isTrue();
    assertThat(trips()).isEqualTo("quorate_heap_breaker_trips_total 1");
  }

  @Test
  void garbageOnlyPausesReading() throws Exception {
    ManagedChannel busy = server.channel();
    breaker.collected(870);
    assertThat(echo(busy, 1_000_000).status().isOk()).isTrue();

    breaker.collected(900);
    TestCall paused = echo(busy, 1_000_000);
    for (int i = 0; i < 20; i++) {
      assertThat(echo(server.channel(), 10).status().isOk()).isTrue();
    }
    assertThat(paused.isOver()).isFalse();

    collection.complete(null);
    assertThat(paused.status().isOk()).isTrue();
    assertThat(trips()).isEqualTo("quorate_heap_breaker_trips_total 0");
  }

  @Test
  void readsAgainIfClientsAreNotTheCauseUntilTheHeapGrows() throws Exception {
    ScheduledExecutorService atOnce =
        new ScheduledThreadPoolExecutor(0) {
          @Override
          public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
            task.run();
            return null;
          }
        };
    HeapBreaker hasty = new HeapBreaker(server.clients(), HEAP, live::get, atOnce);
    live.set(890);
    hasty.collected(890);
    assertThat(echo(server.channel(), 1_000_000).status().isOk()).isTrue();
    hasty.collected(950);
    assertThat(MetricsPages.page(hasty)).contains("trips_total 1", "collections_total 12");
    live.set(950);
    hasty.collected(950);
    assertThat(MetricsPages.page(hasty)).contains("trips_total 2");
  }
}
