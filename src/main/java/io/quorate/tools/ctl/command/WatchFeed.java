package io.quorate.tools.ctl.command;

import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RetryDecision.Action;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchProgressRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * The responses of one watch, as members send them. When its stream ends, it goes on with the next
 * revision on a new one. A response is requested only when the previous one was taken, so at most
 * one waits. Its state changes on the first I/O thread of the client.
 */
final class WatchFeed extends GrpcStream.Receiver<WatchRequest, WatchResponse> {
  private static final long REOPEN_MILLIS = 100;

  private final GrpcChannel channel;
  private final WatchCreateRequest request;
  private final BlockingQueue<WatchResponse> responses = new LinkedBlockingQueue<>();
  private long nextRevision;
  private boolean isRequested;
  private boolean isEnded;
  private @Nullable GrpcStream<WatchRequest, WatchResponse> stream;

  private WatchFeed(GrpcChannel channel, WatchCreateRequest request) {
    this.channel = channel;
    this.request = request;
    this.nextRevision = request.getStartRevision();
  }

  static WatchFeed open(GrpcChannel channel, WatchCreateRequest request) {
    WatchFeed feed = new WatchFeed(channel, request);
    feed.open();
    return feed;
  }

  private void open() {
    channel.open(channel.stream(RpcMethods.WATCH, this));
  }

  /** Waits for the next response. After one with {@code canceled} none follows. */
  WatchResponse next() throws InterruptedException {
    WatchResponse next = responses.take();
    channel.execute(this::requestNext);
    return next;
  }

  /** Asks how far the watch has come. */
  void requestProgress() {
    channel.execute(() -> {
      GrpcStream<WatchRequest, WatchResponse> open = stream;
      if (open != null) {
        open.send(
            WatchRequest.newBuilder()
                .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                .build());
      }
    });
  }

  private void requestNext() {
    GrpcStream<WatchRequest, WatchResponse> open = stream;
    if (open != null && !isRequested && responses.isEmpty()) {
      isRequested = true;
      open.request(1);
    }
  }

  @Override
  public void onOpen(GrpcStream<WatchRequest, WatchResponse> opened) {
    stream = opened;
    isRequested = false;
    opened.send(
        WatchRequest.newBuilder()
            .setCreateRequest(request.toBuilder().setStartRevision(nextRevision))
            .build());
    requestNext();
  }

  @Override
  public void onMessage(GrpcStream<WatchRequest, WatchResponse> from, WatchResponse response) {
    isRequested = false;
    if (response.getCreated() && !response.getCanceled()) {
      nextRevision = nextRevision > 0 ? nextRevision : response.getHeader().getRevision() + 1;
      requestNext();
      return;
    }
    for (Event event : response.getEventsList()) {
      nextRevision = event.getKv().getModRevision() + 1;
    }
    isEnded = response.getCanceled();
    responses.add(response);
  }

  @Override
  public void onEnd(GrpcStream<WatchRequest, WatchResponse> ended, Code code, String text) {
    stream = null;
    if (isEnded || channel.isClosed()) {
      return;
    }
    if (channel.actionAfter(ended, code, text) == Action.REFUSED) {
      isEnded = true;
      responses.add(WatchResponse.newBuilder().setCanceled(true).setCancelReason(text).build());
    } else {
      channel.schedule(REOPEN_MILLIS, this::open);
    }
  }
}
