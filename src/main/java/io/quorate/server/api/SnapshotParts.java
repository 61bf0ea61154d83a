package io.quorate.server.api;

import com.google.protobuf.UnsafeByteOperations;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Sha256;
import io.quorate.node.etcdformat.BackendExport;
import io.quorate.node.store.ReaderBudget;
import io.quorate.node.threads.BulkWorkThrottle;
import io.quorate.proto.etcd.SnapshotResponse;
import io.quorate.storage.lmdb.CorruptStoreException;
import io.quorate.storage.lmdb.SnapshotPages;
import java.io.IOException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/**
 * The responses of a Snapshot call. It forces a checkpoint, so that the snapshot contains every
 * applied write. Then it reads the store in parts, with pauses, and appends their SHA-256. The
 * snapshot is closed when the stream stops for any reason.
 *
 * <p>The parts are either the pages of the store, or its rows in etcd's format.
 */
final class SnapshotParts {
  private static final int PART_BYTES = 32 * 1024;

  /** The parts that are read ahead, and the buffers of the snapshot. */
  static final int HEAP_BYTES = 32 * PART_BYTES;

  /** A snapshot takes one of few slots, so a client may not pause for longer. */
  static final Duration STALL_MAX = Duration.ofMinutes(2);

  /** The result of a step that has nothing to send yet. */
  private static final Optional<SnapshotResponse> NO_PART =
      Optional.of(SnapshotResponse.getDefaultInstance());

  /**
   * What to send.
   *
   * @param ofEtcd whether the file has etcd's format
   * @param version the storage version
   * @param cluster the ID of the cluster
   * @param reserveHeap reserves bytes beyond {@link #HEAP_BYTES}, or throws
   */
  record Format(boolean ofEtcd, String version, long cluster, LongConsumer reserveHeap) {}

  private final SnapshotPages pages;
  private final Format format;
  private final MessageDigest digest = Sha256.create();
  private final ReaderBudget.Claim claim;
  private @Nullable BackendExport export;
  private boolean digestSent;

  private SnapshotParts(SnapshotPages pages, Format format, ReaderBudget budget) {
    this.pages = pages;
    this.format = format;
    this.claim = budget.open(this::release);
  }

  /**
   * The parts of a snapshot. Pekko reads a resource on its dispatcher for blocking I/O, up to 16
   * parts ahead.
   *
   * @param openSnapshot see {@link io.quorate.node.StoreMaintenance#openSnapshot}
   * @param onSent gets the duration of a complete snapshot, in nanoseconds
   */
  static Source<SnapshotResponse, NotUsed> source(
      Supplier<CompletionStage<SnapshotPages>> openSnapshot,
      ReaderBudget budget,
      BulkWorkThrottle throttle,
      Runnable permission,
      LongConsumer onSent,
      Format format,
      Duration stallMax) {
    long startNanos = System.nanoTime();
    return Source.<SnapshotResponse, SnapshotParts>unfoldResourceAsync(
            () ->
                openSnapshot
                    .get()
                    .thenApply(
                        pages -> new SnapshotParts(permitted(pages, permission), format, budget)),
            parts -> throttle.run(parts::next),
            parts -> {
              if (parts.close()) {
                onSent.accept(System.nanoTime() - startNanos);
              }
              return CompletableFuture.completedFuture(Done.getInstance());
            })
        .filterNot(part -> part.getBlob().isEmpty())
        .backpressureTimeout(stallMax)
        .mapError(
            TimeoutException.class,
            stalled ->
                new EtcdException(
                    EtcdError.Code.DEADLINE_EXCEEDED,
                    "etcdserver: the client has stopped reading the snapshot"));
  }

  /**
   * The client decides when its request follows the start of the call, so its permission is checked
   * for the state that it gets.
   */
  private static SnapshotPages permitted(SnapshotPages pages, Runnable permission) {
    try {
      permission.run();
      return pages;
    } catch (RuntimeException refusal) {
      pages.close();
      throw refusal;
    }
  }

  private synchronized Optional<SnapshotResponse> next() {
    if (digestSent) {
      return Optional.empty();
    }
    claim.check();
    if (!pages.isOpen()) {
      return Optional.empty();
    }
    try {
      if (format.ofEtcd() && export == null) {
        export =
            new BackendExport(
                pages.rows(), OptionalLong.of(format.cluster()), format.reserveHeap());
      }
      if (export != null && !export.prepare()) {
        return NO_PART;
      }
      digestSent = remaining() == 0;
      byte[] part = digestSent ? digest.digest() : read();
      return Optional.of(
          SnapshotResponse.newBuilder()
              .setRemainingBytes(remaining())
              .setBlob(UnsafeByteOperations.unsafeWrap(part))
              .setVersion(format.version())
              .build());
    } catch (CorruptStoreException e) {
      throw failed(
          "integrity check failed: "
              + e.getMessage()
              + "; save from another member, or to a new file with"
              + " \"quorate utl snapshot save --skip-row-check\"");
    } catch (IOException e) {
      throw failed(String.valueOf(e.getMessage()));
    }
  }

  private static EtcdException failed(String why) {
    return new EtcdException(EtcdError.Code.UNKNOWN, "etcdserver: snapshot failed: " + why);
  }

  private long remaining() {
    return export == null ? pages.remaining() : export.remaining();
  }

  private byte[] read() throws IOException {
    byte[] part = new byte[(int) Math.min(PART_BYTES, remaining())];
    if (export == null) {
      pages.read(part);
    } else {
      export.read(part);
    }
    digest.update(part);
    return part;
  }

  /** Closes the snapshot; returns whether all of it was read. */
  private synchronized boolean close() {
    claim.close();
    release();
    return digestSent;
  }

  private synchronized void release() {
    if (export != null && pages.isOpen()) {
      export.close();
    }
    pages.close();
  }
}
