package io.quorate.client.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.Lease;
import io.quorate.client.VirtualClock;
import io.quorate.client.Watch;
import io.quorate.client.fake.FakeGrpcMember;
import io.quorate.client.fake.FakeStore;
import io.quorate.testkit.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A callback blocks the I/O thread. The watchdog runs in real time. */
@Tag("slow")
class BlockedThreadTest {
  private final VirtualClock clock = new VirtualClock();
  private final FakeStore store = new FakeStore();
  private final Logger logger = Logger.getLogger("io.quorate.client");
  private final CompletableFuture<Void> blocked = new CompletableFuture<>();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  @AutoClose private final FakeGrpcMember member = new FakeGrpcMember(store);
  @AutoClose private final Client client = clock.open(Client.at(member.endpoint()));

  @AfterEach
  void release() {
    released.complete(null);
    logger.setFilter(null);
  }

  private void blockInCallback() {
    blocked.complete(null);
    released.join();
  }

  @Test
  void reportsTheStackAndStillEndsCallsAndLeases() {
    List<LogRecord> lines = new CopyOnWriteArrayList<>();
    logger.setFilter(line -> line.getThrown() == null || !lines.add(line));
    Lease lease = Stages.get(client.lease(Duration.ofSeconds(5)));
    Lease longer = Stages.get(client.lease(Duration.ofHours(1)));
    member.on(RpcMethods.DELETE, call -> {});
    CompletionStage<?> sent = client.delete("k");
    client.watch(Watch.of("k"), signal -> blockInCallback(), failure -> {});
    Stages.get(blocked);
    client.get("k").whenComplete((found, failure) -> blockInCallback());
    CompletionStage<?> read = client.get("k");
    CompletionStage<?> unsent = client.put("k", "v");

    clock.skip(Duration.ofMillis(4_750));
    assertThat(Stages.get(lease.lost()).message()).contains("has been blocked");
    assertThat(read).isNotDone();
    clock.skip(Duration.ofSeconds(6));
    assertThat(Stages.failure(read))
        .isInstanceOf(ClientException.Unavailable.class)
        .hasMessageContaining("has been blocked");
    assertThat(Stages.failure(sent)).isInstanceOf(ClientException.Ambiguous.class);
    Stages.failure(unsent);
    await()
        .until(() ->
            lines.stream()
                .flatMap(line -> Stream.of(line.getThrown().getStackTrace()))
                .anyMatch(frame -> frame.getMethodName().equals("blockInCallback")));

    released.complete(null);
    assertThat(Stages.get(client.get("k"))).isEmpty();
    assertThat(longer.isHeld()).isTrue();
  }
}
