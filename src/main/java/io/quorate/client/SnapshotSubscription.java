package io.quorate.client;

import io.quorate.base.Bytes;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.flow.BufferedSubscription;
import io.quorate.client.wire.Backoff;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RetryDecision;
import io.quorate.client.wire.RpcMethod;
import io.quorate.proto.etcd.SnapshotRequest;
import io.quorate.proto.etcd.SnapshotResponse;
import java.util.Optional;
import java.util.concurrent.Flow.Subscriber;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One subscription to a snapshot, over one stream to one member. Before the first part, another
 * member can be tried. After it, no other member can continue, so the subscription fails with its
 * stream. It completes only when {@link SnapshotVerifier} has verified the snapshot. Its state
 * changes on the first I/O thread of the client.
 */
final class SnapshotSubscription extends BufferedSubscription<Bytes>
    implements GrpcChannel.Listener {
  /** The subscription fails after this many attempts without a part. */
  private static final int ATTEMPTS_MAX = 20;

  /**
   * The limits of the interval between checks for a late part, which is otherwise the call timeout.
   */
  private static final long CHECK_MILLIS_MIN = 50;

  private static final long CHECK_MILLIS_MAX = 2_000;

  private static final Backoff REOPEN_BACKOFF = new Backoff(20, 500);

  private final GrpcChannel channel;
  private final RpcMethod<SnapshotRequest, SnapshotResponse> method;
  private final long checkMillis;
  private final SnapshotVerifier verifier = new SnapshotVerifier();
  private @Nullable GrpcStream<SnapshotRequest, SnapshotResponse> stream;
  private boolean isOpened;
  private boolean isRequested;
  private long requestedNanos;
  private int attempts;
  private String lastFailure = "";
  private Optional<Future<?>> nextCheck = Optional.empty();

  SnapshotSubscription(
      Subscriber<? super Bytes> subscriber,
      GrpcChannel channel,
      RpcMethod<SnapshotRequest, SnapshotResponse> method) {
    super(subscriber);
    this.channel = channel;
    this.method = method;
    this.checkMillis = Math.max(CHECK_MILLIS_MIN, Math.min(CHECK_MILLIS_MAX, channel.callMillis()));
  }

  void start() {
    // Before the subscription starts, since it may end before signalSubscribe returns.
    channel.addListener(this);
    signalSubscribe();
  }

  @Override
  protected void onDemand() {
    channel.execute(this::requestNext);
  }

  /**
   * Opens no stream before there is demand, since the member keeps its snapshot for an open stream.
   */
  private void requestNext() {
    if (isRequested || !isActive() || !hasDemand()) {
      return;
    }
    isRequested = true;
    requestedNanos = channel.nanoTime();
    GrpcStream<SnapshotRequest, SnapshotResponse> from = stream;
    if (from != null) {
      from.request(1);
    } else if (!isOpened) {
      isOpened = true;
      openStream();
      scheduleCheck();
    }
  }

  private void openStream() {
    if (isActive()) {
      GrpcStream<SnapshotRequest, SnapshotResponse> opening =
          channel.stream(method, new Receiver());
      stream = opening;
      channel.open(opening);
    }
  }

  private final class Receiver extends GrpcStream.Receiver<SnapshotRequest, SnapshotResponse> {
    @Override
    public void onOpen(GrpcStream<SnapshotRequest, SnapshotResponse> opened) {
      if (opened == stream) {
        opened.send(SnapshotRequest.getDefaultInstance());
        opened.halfClose();
        opened.request(1);
      }
    }

    @Override
    public void onMessage(
        GrpcStream<SnapshotRequest, SnapshotResponse> from, SnapshotResponse message) {
      if (from == stream) {
        onPart(EtcdResponses.bytes(message.getBlob()), message.getRemainingBytes());
      }
    }

    @Override
    public void onEnd(GrpcStream<SnapshotRequest, SnapshotResponse> from, Code code, String text) {
      if (from == stream) {
        stream = null;
        onStreamEnd(from, code, text);
      }
    }
  }

  private void onPart(Bytes part, long remaining) {
    String error = verifier.accept(part, remaining);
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

  private void onStreamEnd(
      GrpcStream<SnapshotRequest, SnapshotResponse> from, Code code, String text) {
    if (!isActive()) {
      return;
    }
    if (channel.isClosed()) {
      fail(new ClientException.Closed());
    } else if (!verifier.isEmpty()) {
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
          REOPEN_BACKOFF.delayMillis(attempts, ThreadLocalRandom.current()), this::openStream);
    }
  }

  private void scheduleCheck() {
    nextCheck =
        channel.schedule(
            checkMillis,
            () -> {
              if (isActive()) {
                checkTimeout();
                scheduleCheck();
              }
            });
  }

  /** Probes a silent member. A part may take as long as a call. */
  private void checkTimeout() {
    if (!isRequested) {
      return;
    }
    long millis = TimeUnit.NANOSECONDS.toMillis(channel.nanoTime() - requestedNanos);
    GrpcStream<SnapshotRequest, SnapshotResponse> active = stream;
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

  @Override
  protected void onTerminated() {
    channel.removeListener(this);
    channel.execute(() -> {
      nextCheck.ifPresent(check -> check.cancel(false));
      GrpcStream<SnapshotRequest, SnapshotResponse> dropped = stream;
      stream = null;
      if (dropped != null) {
        dropped.cancel("the subscriber has cancelled");
      }
    });
  }

  @Override
  public void onChannelClosed() {
    fail(new ClientException.Closed());
  }
}
