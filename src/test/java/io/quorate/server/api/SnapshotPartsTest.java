package io.quorate.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorate.base.EtcdError;
import io.quorate.node.store.ReaderBudget;
import io.quorate.node.threads.BulkWorkThrottle;
import io.quorate.platform.files.DiskSpace;
import io.quorate.proto.etcd.SnapshotResponse;
import io.quorate.storage.lmdb.LmdbStore;
import io.quorate.storage.lmdb.SnapshotFixtures;
import io.quorate.storage.lmdb.SnapshotPages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An open snapshot pins pages of the store, so it must be closed however its call ends. */
class SnapshotPartsTest {
  @AutoClose("shutdownTestKit")
  private static final ActorTestKit KIT = ActorTestKit.create();

  private final CompletableFuture<SnapshotPages> opened = new CompletableFuture<>();
  private final CompletableFuture<Void> requested = new CompletableFuture<>();
  private SnapshotParts.Format format = new SnapshotParts.Format(true, "3.7", 1, bytes -> {});
  private LmdbStore store;
  private SnapshotPages pages;

  @BeforeEach
  void open(@TempDir Path folder) throws IOException {
    SnapshotFixtures.save(folder.resolve("store"), folder.resolve("db"));
    store = new LmdbStore(folder.resolve("store"), 1 << 30);
    pages = store.openSnapshot();
  }

  @AfterEach
  void isClosed() {
    await().until(() -> !pages.isOpen());
    store.close();
  }

  private Source<SnapshotResponse, NotUsed> parts(Runnable permission) {
    return parts(permission, SnapshotParts.STALL_MAX);
  }

  private Source<SnapshotResponse, NotUsed> parts(Runnable permission, Duration stallMax) {
    BulkWorkThrottle throttle =
        new BulkWorkThrottle(() -> 1, Duration.ZERO, () -> 0, (pause, task) -> task.run());
    return SnapshotParts.source(
        () -> {
          requested.complete(null);
          return opened;
        },
        new ReaderBudget(store, DiskSpace.withoutWaiting(Path.of(""))),
        throttle,
        permission,
        nanos -> {},
        format,
        stallMax);
  }

  @Test
  void afterTheFirstPart() {
    opened.complete(pages);
    var first = parts(() -> {}).runWith(Sink.head(), KIT.system()).toCompletableFuture().join();
    assertThat(first.getBlob().size()).isPositive();
  }

  @Test
  void ifTheCallIsCancelledDuringTheCheckpoint() {
    var running =
        parts(() -> {})
            .viaMat(KillSwitches.single(), Keep.right())
            .toMat(Sink.ignore(), Keep.both())
            .run(KIT.system());
    requested.join();
    running.first().shutdown();
    running.second().toCompletableFuture().join();
    opened.complete(pages);
  }

  @Test
  void ifTheClientStopsReading() {
    opened.complete(pages);
    var parts =
        parts(() -> {}, Duration.ofMillis(1)).mapAsync(1, part -> new CompletableFuture<Void>());
    assertThatThrownBy(
            () -> parts.runWith(Sink.ignore(), KIT.system()).toCompletableFuture().join())
        .hasMessageContaining("stopped reading the snapshot");
  }

  @Test
  void ifTheHeapHasNoRoom() {
    opened.complete(pages);
    format =
        new SnapshotParts.Format(
            true,
            "3.7",
            1,
            bytes -> {
              throw EtcdError.REQUEST_TOO_MANY_REQUESTS.exception();
            });
    assertThatThrownBy(
            () -> parts(() -> {}).runWith(Sink.head(), KIT.system()).toCompletableFuture().join())
        .hasRootCauseMessage(EtcdError.REQUEST_TOO_MANY_REQUESTS.text());
  }

  @Test
  void ifThePermissionIsMissing() {
    opened.complete(pages);
    Runnable refusal =
        () -> {
          throw EtcdError.PERMISSION_DENIED.exception();
        };
    assertThatThrownBy(
            () -> parts(refusal).runWith(Sink.head(), KIT.system()).toCompletableFuture().join())
        .hasRootCauseMessage(EtcdError.PERMISSION_DENIED.text());
  }
}
