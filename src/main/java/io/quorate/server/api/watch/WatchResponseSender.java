package io.quorate.server.api.watch;

import io.quorate.base.Heap;
import io.quorate.core.mvcc.MvccKeyValue;
import io.quorate.core.watch.Delivery;
import io.quorate.core.watch.WatchSink;
import io.quorate.net.grpc.FramedMessage;
import io.quorate.net.grpc.RequestContext;
import io.quorate.net.grpc.ResponseStream;
import io.quorate.platform.heap.HeapClaim;
import io.quorate.platform.heap.HeapUse;
import io.quorate.platform.threads.ConnectionGuard;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.server.api.common.ResponseHeaderCodec;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The sender of the watch hub's responses on one stream. It encodes them and puts them into the
 * queue of the stream; what the full queue refuses waits in a small queue here. While the stream is
 * full, the reading of its requests is paused. The threads of the hub and of the connection share
 * this object; its lock is held only briefly.
 *
 * <p>Events that only the store has wait in that queue as a description. When their turn comes, a
 * {@link StoredEventsSender} sends them, and the stream is full until it has ended.
 */
final class WatchResponseSender implements WatchSink {
  /** How a sender reaches the hub; any thread. */
  interface Hub {
    /** The stream was full, and has room again. */
    void writable();

    /** Ends the watch of {@code stored} with {@code last}, and then runs {@code then}. */
    void undelivered(Delivery.Stored stored, Delivery last, Runnable then);
  }

  /** The heap memory of a waiting response besides its bytes, rounded up. */
  private static final int WAITING_BYTES = 128;

  private static final int AVERAGED_EVENTS = 8;

  private sealed interface Waiting {}

  private record Encoded(FramedMessage message) implements Waiting {}

  private record InStore(Delivery.Stored stored) implements Waiting {}

  private final ResponseStream out;
  private final WatchEncoder encoder;
  private final StoredEventsSender.Settings settings;
  private final QueueBudget.Share share;
  private final Hub hub;
  private final ConnectionGuard guard;
  private final ArrayDeque<Waiting> overflow = new ArrayDeque<>();
  private final HeapClaim overflowClaim;
  private final HeapClaim watches;
  private boolean waiting;
  // A moving average of the keys and values of recent events.
  private volatile long eventBytes;
  private volatile @Nullable StoredEventsSender sending;

  /**
   * A sender for the stream {@code out}.
   *
   * @param share how much the stream may queue; {@link #dropped} closes it
   */
  WatchResponseSender(
      ResponseStream out,
      WatchEncoder encoder,
      StoredEventsSender.Settings settings,
      QueueBudget.Share share,
      Hub hub,
      RequestContext context) {
    this.guard = context.guard();
    this.out = out;
    this.watches = context.holder().claim(HeapUse.WATCHES);
    this.overflowClaim = context.holder().claim(HeapUse.RESPONSES);
    this.encoder = encoder;
    this.settings = settings;
    this.share = share;
    this.hub = hub;
  }

  @Override
  public long writableBytes() {
    if (out.isClosed()) {
      // A closed stream drops everything; the hub will be told that it is closed.
      return Long.MAX_VALUE;
    }
    boolean wait;
    long budget = share.queueBytes(eventBytes);
    synchronized (this) {
      long room = overflow.isEmpty() ? budget - out.queuedBytes() : 0;
      if (room > 0) {
        return room;
      }
      wait = !waiting;
      waiting = true;
    }
    if (wait) {
      guard.execute(this::awaitRoom);
    }
    return 0;
  }

  @Override
  public long responseBytes() {
    return share.responseBytes(overflowClaim.spareBytes());
  }

  @Override
  public void send(Delivery delivery) {
    // After a failure, a later response would let the client miss events.
    if (!guard.hasFailed()) {
      guard.execute(() -> encodeAndOffer(delivery));
    }
  }

  private void encodeAndOffer(Delivery delivery) {
    switch (delivery) {
      case Delivery.Events events -> offerEvents(events);
      case Delivery.Stored stored -> offer(new InStore(stored));
      case Delivery.Created(long id, long revision) ->
          respond(response(id).setCreated(true), revision);
      case Delivery.Refused(long revision, String reason) ->
          respond(canceled(Delivery.NO_ID).setCreated(true).setCancelReason(reason), revision);
      case Delivery.Canceled(long id, long revision) -> respond(canceled(id), revision);
      case Delivery.Aborted(long id, long revision, String reason) ->
          respond(canceled(id).setCancelReason(reason), revision);
      case Delivery.Compacted(long id, long compactRevision) ->
          respond(canceled(id).setCompactRevision(compactRevision), 0);
      case Delivery.Progress(long id, long revision) -> respond(response(id), revision);
    }
  }

  private void offerEvents(Delivery.Events events) {
    MvccKeyValue sample = events.events().get(0).kv();
    long average = eventBytes;
    eventBytes =
        average + (sample.key().size() + sample.value().size() - average) / AVERAGED_EVENTS;
    encoder.encode(events, message -> offer(new Encoded(message)));
    share.onQueued(eventBytes);
  }

  @Override
  public boolean reserve(long bytes) {
    return watches.tryReserve(bytes);
  }

  @Override
  public void release(long bytes) {
    watches.release(bytes);
  }

  /** The hub has dropped the stream with its watches. */
  void dropped() {
    share.close();
    watches.close();
    overflowClaim.close();
  }

  private static long heapBytes(Waiting response) {
    return WAITING_BYTES
        + (response instanceof Encoded encoded ? Heap.sizeOf(encoded.message().length()) : 0);
  }

  /** The stream was closed. */
  void close() {
    StoredEventsSender sender = sending;
    if (sender != null) {
      sender.release();
    }
  }

  private void offer(Waiting response) {
    boolean wait = false;
    synchronized (this) {
      if (!overflow.isEmpty() || !isQueued(response)) {
        if (out.isClosed()) {
          return;
        }
        overflow.add(response);
        overflowClaim.add(heapBytes(response));
        wait = !waiting;
        waiting = true;
      }
    }
    if (wait) {
      awaitRoom();
    }
  }

  private void awaitRoom() {
    out.pauseRequests();
    out.onWritable(share.queueBytes(eventBytes) / 2, this::onWritable);
  }

  private boolean isQueued(Waiting response) {
    return response instanceof Encoded encoded && out.offer(encoded.message());
  }

  private void onWritable() {
    Waiting next;
    synchronized (this) {
      next = overflow.peek();
      while (next != null && isQueued(next)) {
        overflowClaim.release(heapBytes(overflow.remove()));
        next = overflow.peek();
      }
      waiting = next != null;
      if (out.isClosed()) {
        return;
      }
    }
    if (next == null) {
      out.resumeRequests();
      hub.writable();
    } else if (next instanceof InStore inStore) {
      sendFromStore(inStore.stored());
    } else {
      out.onWritable(share.queueBytes(eventBytes) / 2, this::onWritable);
    }
  }

  private void sendFromStore(Delivery.Stored stored) {
    sending =
        StoredEventsSender.start(
            settings,
            stored,
            out,
            last -> {
              if (last == null) {
                onSentFromStore();
              } else {
                hub.undelivered(stored, last, () -> guard.execute(this::onSentFromStore));
              }
            });
  }

  private void onSentFromStore() {
    synchronized (this) {
      overflowClaim.release(heapBytes(overflow.remove()));
    }
    onWritable();
  }

  private void respond(WatchResponse.Builder response, long revision) {
    response.setHeader(ResponseHeaderCodec.message(settings.facts(), revision));
    offer(new Encoded(FramedMessage.of(response.build())));
  }

  private static WatchResponse.Builder response(long watchId) {
    return WatchResponse.newBuilder().setWatchId(watchId);
  }

  private static WatchResponse.Builder canceled(long watchId) {
    return response(watchId).setCanceled(true);
  }
}
