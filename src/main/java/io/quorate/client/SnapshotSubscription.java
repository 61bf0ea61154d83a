package io.quorate.client;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RetryDecision;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.subscription.StreamSubscription;
import io.quorate.client.wire.transport.Backoff;
import io.quorate.client.wire.transport.Transport;
import io.quorate.proto.etcd.SnapshotRequest;
import io.quorate.proto.etcd.SnapshotResponse;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One subscription to a snapshot, over one stream to one member. Before the first part, another
 * member can be tried. After it, no other member can continue, so the subscription fails with its
 * stream. It completes only when {@link SnapshotVerifier} has verified the snapshot.
 */
final class SnapshotSubscription
    extends StreamSubscription<Bytes, SnapshotRequest, SnapshotResponse> {
  /** The subscription fails after this many attempts without a part. */
  private static final int ATTEMPTS_MAX = 20;

  /**
   * The limits of the interval between checks for a late part, which is otherwise the call timeout.
   */
  private static final long CHECK_MILLIS_MIN = 50;

  private static final long CHECK_MILLIS_MAX = 2_000;

  private static final Backoff REOPEN_BACKOFF = new Backoff(20, 500);

  private final long checkMillis;
  private final SnapshotVerifier verifier = new SnapshotVerifier();
  private boolean isOpened;
  private boolean isRequested;
  private long requestedNanos;
  private int attempts;
  private String lastFailure = "";

  SnapshotSubscription(
      Subscriber<? super Bytes> subscriber,
      Transport channel,
      RpcMethod<SnapshotRequest, SnapshotResponse> method) {
    super(subscriber, channel, method);
    this.checkMillis = Math.max(CHECK_MILLIS_MIN, Math.min(CHECK_MILLIS_MAX, channel.callMillis()));
  }

  /**
   * Opens no stream before there is demand, since the member keeps its snapshot for an open stream.
   */
  @Override
  protected void requestNext() {
    if (isRequested || !isActive() || !hasDemand()) {
      return;
    }
    isRequested = true;
    requestedNanos = channel.nanoTime();
    GrpcStream<SnapshotRequest, SnapshotResponse> from = stream();
    if (from != null) {
      from.request(1);
    } else if (!isOpened) {
      isOpened = true;
      openStream();
      repeat(checkMillis, this::checkTimeout);
    }
  }

  @Override
  protected void onOpen(GrpcStream<SnapshotRequest, SnapshotResponse> opened) {
    opened.send(SnapshotRequest.getDefaultInstance());
    opened.halfClose();
    opened.request(1);
  }

  @Override
  protected void onMessage(
      GrpcStream<SnapshotRequest, SnapshotResponse> from, SnapshotResponse message) {
    Bytes part = EtcdResponses.bytes(message.getBlob());
    String error = verifier.accept(part, message.getRemainingBytes());
    if (error != null) {
      fail(new ClientException.Unavailable("the snapshot is corrupt: " + error));
      return;
    }
    if (!part.isEmpty()) {
      offer(part);
    }
    // Only after offer: the subscriber may request the next part at once, and the end of the stream
    // must not be handled before this part is known to be the last.
    isRequested = false;
    if (verifier.isComplete()) {
      complete();
    } else {
      requestNext();
    }
  }

  @Override
  protected void onStreamEnd(
      GrpcStream<SnapshotRequest, SnapshotResponse> from, Code code, String text) {
    if (!verifier.isEmpty()) {
      fail(
          new ClientException.Unavailable(
              "the snapshot ended early, " + verifier.progress() + ": " + text));
    } else if (channel.actionAfter(from, code, text) != RetryDecision.Action.REFUSED) {
      retryLater(text);
    } else {
      fail(new ClientException.Refused(code, text));
    }
  }

  private void retryLater(String text) {
    lastFailure = text;
    if (++attempts >= ATTEMPTS_MAX) {
      fail(new ClientException.Unavailable("no snapshot after " + attempts + " attempts: " + text));
    } else {
      channel.schedule(
          REOPEN_BACKOFF.delayMillis(attempts, channel.scheduler().random()), this::openStream);
    }
  }

  /** Probes a silent member. A part may take as long as a call. */
  private void checkTimeout() {
    if (!isRequested) {
      return;
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(channel.nanoTime() - requestedNanos);
    GrpcStream<SnapshotRequest, SnapshotResponse> active = stream();
    if (millis >= channel.callMillis()) {
      fail(
          new ClientException.Unavailable(
              "no part of the snapshot in " + millis + " ms: " + describeFailure(active)));
    } else if (active != null && millis >= checkMillis) {
      active.probe();
    }
  }

  private String describeFailure(@Nullable GrpcStream<SnapshotRequest, SnapshotResponse> active) {
    if (!lastFailure.isEmpty()) {
      return lastFailure;
    }
    return active != null && active.isOpen()
        ? "the member is sending nothing"
        : channel.describeFailures();
  }
}
