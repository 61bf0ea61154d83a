package io.quorate.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.base.Bytes;
import io.quorate.client.Client;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
class UnreadSnapshotTest {
  private static final int VALUES = 40;
  private static final int VALUE_BYTES = 500_000;

  @TempDir Path dir;
  @AutoClose private Quorate quorate;

  /** Reads the first part of a snapshot, and no other. */
  private static final class FirstPart implements Flow.Subscriber<Bytes> {
    final CompletableFuture<Bytes> received = new CompletableFuture<>();

    @Override
    public void onSubscribe(Flow.Subscription subscription) {
      subscription.request(1);
    }

    @Override
    public void onNext(Bytes part) {
      received.complete(part);
    }

    @Override
    public void onError(Throwable failure) {
      received.completeExceptionally(failure);
    }

    @Override
    public void onComplete() {
      received.completeExceptionally(new IllegalStateException("the snapshot has only one part"));
    }
  }

  /** Whether this process has the store of the member mapped. */
  private boolean isMapped() throws IOException {
    return Files.readString(Path.of("/proc/self/maps")).contains(dir.toString());
  }

  @Test
  void endsWithItsMember() throws Exception {
    quorate = Quorate.start(QuorateOptions.defaults().inFolder(dir));
    try (Client client = Client.at(quorate.endpoints().get(0).toString()).open()) {
      for (int i = 0; i < VALUES; i++) {
        client
            .put(Bytes.utf8("k" + i), Bytes.wrap(new byte[VALUE_BYTES]))
            .toCompletableFuture()
            .join();
      }
      FirstPart snapshot = new FirstPart();
      client.maintenance().snapshot().subscribe(snapshot);
      assertThat(snapshot.received.get(30, TimeUnit.SECONDS).size()).isPositive();
      assertThat(isMapped()).isTrue();
      quorate.close();
      await().until(() -> !isMapped());
    }
  }
}
