package io.quorate.server.api;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.quorate.base.EtcdError;
import io.quorate.base.EtcdException;
import io.quorate.base.Sha256;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.GrpcLimits;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.net.grpc.StreamHandler;
import io.quorate.node.ReadAccess;
import io.quorate.node.request.EtcdExceptions;
import io.quorate.node.threads.BulkWorkThrottle;
import io.quorate.proto.etcd.SnapshotResponse;
import io.quorate.storage.lmdb.SnapshotPages;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The handler of a Snapshot call. It forces a checkpoint, so that the snapshot contains every
 * applied write. Then it sends the store in parts, followed by its SHA-256, with pauses between
 * reads. It ends the snapshot when the call ends for any reason.
 */
final class SnapshotHandler implements StreamHandler {
  private static final int PART_BYTES = 32 * 1024;

  /** How much is read without a pause, in bytes. */
  private static final int STEP_BYTES = 1 << 20;

  private final Supplier<CompletionStage<SnapshotPages>> openSnapshot;
  private final BulkWorkThrottle throttle;
  private final ReadAccess access;
  private final String version;
  private final ResponseStream out;
  private final MessageDigest digest = Sha256.create();
  private @Nullable SnapshotPages pages;
  private long startNanos;

  /**
   * @param openSnapshot forces a checkpoint, see {@link
   *     io.quorate.node.StoreMaintenance#openSnapshot}
   */
  SnapshotHandler(
      Supplier<CompletionStage<SnapshotPages>> openSnapshot,
      BulkWorkThrottle throttle,
      ReadAccess access,
      String version,
      ResponseStream out) {
    this.openSnapshot = openSnapshot;
    this.throttle = throttle;
    this.access = access;
    this.version = version;
    this.out = out;
  }

  @Override
  public void onMessage(byte[] message) {
    startNanos = System.nanoTime();
    openSnapshot
        .get()
        .whenCompleteAsync(
            (opened, failure) -> {
              if (failure != null) {
                EtcdException refusal = EtcdExceptions.of(failure);
                out.close(refusal.code(), refusal.text());
              } else {
                begin(opened);
              }
            },
            access.readerPool());
  }

  private void begin(SnapshotPages opened) {
    synchronized (this) {
      pages = opened;
    }
    try {
      // The client decides when its request follows the start of the call. Its rights must hold
      // for the state that it gets.
      access.permission().run();
    } catch (EtcdException refusal) {
      out.close(refusal.code(), refusal.text());
    }
    send();
  }

  private void send() {
    throttle
        .run(this::sendStep)
        .thenAcceptAsync(
            more -> {
              if (more) {
                out.onWritable(() -> access.readerPool().execute(this::send));
              }
            },
            access.readerPool());
  }

  /** Sends some parts; returns whether others are left. */
  private synchronized boolean sendStep() {
    SnapshotPages from = pages;
    if (from == null) {
      return false;
    }
    try {
      if (!out.isClosed() && sendParts(from)) {
        return true;
      }
    } catch (IOException e) {
      out.close(EtcdError.Code.UNKNOWN, "etcdserver: snapshot failed: " + e.getMessage());
    }
    end();
    return false;
  }

  private boolean sendParts(SnapshotPages from) throws IOException {
    for (int sent = 0; from.remaining() > 0; sent += PART_BYTES) {
      if (sent >= STEP_BYTES || out.queuedBytes() >= GrpcLimits.defaults().outboundBytesLow()) {
        return true;
      }
      byte[] part = new byte[(int) Math.min(PART_BYTES, from.remaining())];
      from.read(part);
      digest.update(part);
      if (!offer(part, from.remaining())) {
        // There was room, so the stream is closed: its client reads nothing.
        return false;
      }
    }
    offer(digest.digest(), 0);
    out.close();
    access.metrics().snapshotSent(System.nanoTime() - startNanos);
    return false;
  }

  /** Queues a part; false if the stream refuses it. */
  private boolean offer(byte[] part, long remainingBytes) {
    ByteString blob = UnsafeByteOperations.unsafeWrap(part);
    return out.offer(
        FramedMessage.of(
            SnapshotResponse.newBuilder()
                .setRemainingBytes(remainingBytes)
                .setBlob(blob)
                .setVersion(version)
                .build()));
  }

  private synchronized void end() {
    if (pages != null) {
      pages.close();
      pages = null;
    }
  }

  @Override
  public void onHalfClose() {
    // The call has only one request.
  }

  @Override
  public void onCancel() {
    access.readerPool().execute(this::end);
  }
}
