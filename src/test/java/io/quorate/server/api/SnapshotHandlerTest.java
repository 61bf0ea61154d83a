package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.base.EtcdError;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.node.ReadAccess;
import io.quorate.node.threads.BulkWorkThrottle;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotPages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotHandlerTest {
  private static final long STORE_BYTES_MAX = 1 << 30;

  @TempDir Path folder;

  /** A stream that is given up because its client does not read. */
  private static final class StalledStream extends FakeResponseStream {
    int offers;

    @Override
    public synchronized boolean offer(FramedMessage message) {
      offers++;
      close(EtcdError.TIMEOUT);
      return false;
    }
  }

  @Test
  void endsWithTheFirstPartThatTheStreamRefuses() throws IOException {
    StalledStream out = new StalledStream();
    ReadAccess access = new ReadAccess(null, null, null, Runnable::run, null, () -> {});
    BulkWorkThrottle throttle =
        new BulkWorkThrottle(() -> 1, Duration.ZERO, () -> 0, (pause, task) -> task.run());
    try (LmdbStore store = new LmdbStore(folder, STORE_BYTES_MAX)) {
      SnapshotPages pages = store.openSnapshot();
      new SnapshotHandler(
              () -> CompletableFuture.completedFuture(pages), throttle, access, "3.7", out)
          .onMessage(new byte[0]);
      assertThat(out.offers).isEqualTo(1);
      assertThat(pages.isOpen()).isFalse();
    }
  }
}
