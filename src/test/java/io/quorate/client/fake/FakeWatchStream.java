package io.quorate.client.fake;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One watch stream of a fake member. */
public final class FakeWatchStream extends ServerCall.Listener<WatchRequest> {
  private final ServerCall<WatchRequest, WatchResponse> call;
  private final FakeStore store;
  private final FakeGrpcMember member;
  private final Queue<WatchResponse> queue = new ArrayDeque<>();
  private final Consumer<FakeStore.Written> listener = this::written;
  private @Nullable WatchCreateRequest created;
  private int progressRequests;
  private boolean isOver;

  FakeWatchStream(
      ServerCall<WatchRequest, WatchResponse> call, FakeStore store, FakeGrpcMember member) {
    this.call = call;
    this.store = store;
    this.member = member;
  }

  @Override
  public void onMessage(WatchRequest message) {
    call.request(1);
    switch (message.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(message.getCreateRequest());
      case PROGRESS_REQUEST -> progress();
      default -> {}
    }
  }

  private void create(WatchCreateRequest request) {
    synchronized (store) {
      synchronized (this) {
        created = request;
        if (!member.refuseWatches.isEmpty()) {
          send(
              response()
                  .setWatchId(-1)
                  .setCreated(true)
                  .setCanceled(true)
                  .setCancelReason(member.refuseWatches)
                  .build());
          return;
        }
        send(response().setCreated(true).build());
        long first = request.getStartRevision();
        if (first > 0 && first < store.compacted()) {
          send(response().setCanceled(true).setCompactRevision(store.compacted()).build());
          return;
        }
        long from = first == 0 ? store.revision() + 1 : first;
        store.follow(from, listener).forEach(this::written);
      }
    }
  }

  /** Takes the locks in the order in which a write of the store does. */
  private void progress() {
    synchronized (store) {
      synchronized (this) {
        progressRequests++;
        if (created != null && !member.isMute) {
          send(response().setWatchId(-1).build());
        }
      }
    }
  }

  private WatchResponse.Builder response() {
    return WatchResponse.newBuilder().setHeader(member.header());
  }

  private synchronized void written(FakeStore.Written written) {
    WatchCreateRequest asked = created;
    if (asked == null || written.revision() < asked.getStartRevision()) {
      return;
    }
    List<Event> events =
        written.events().stream()
            .filter(event ->
                FakeStore.isIn(event.getKv().getKey(), asked.getKey(), asked.getRangeEnd()))
            .toList();
    for (int from = 0; from < events.size(); from += member.fragmentEvents) {
      int to = (int) Math.min(events.size(), (long) from + member.fragmentEvents);
      send(
          response()
              .addAllEvents(events.subList(from, to))
              .setFragment(to < events.size())
              .build());
      if (to == events.size()) {
        return;
      }
    }
  }

  /** Sends {@code response} once the client accepts it. */
  synchronized void send(WatchResponse response) {
    queue.add(response);
    flush();
  }

  private synchronized void flush() {
    while (!isOver && !queue.isEmpty() && call.isReady()) {
      call.sendMessage(queue.remove());
    }
  }

  @Override
  public void onReady() {
    flush();
  }

  @Override
  public void onCancel() {
    over();
  }

  @Override
  public void onHalfClose() {
    end(Status.OK);
  }

  private void over() {
    store.forget(listener);
    synchronized (this) {
      isOver = true;
      queue.clear();
    }
  }

  /** Ends the stream. */
  public void end(Status status) {
    synchronized (this) {
      if (!isOver) {
        over();
        call.close(status, new Metadata());
      }
    }
  }

  /** Cancels the watch, but not the stream. */
  public void cancel(String reason) {
    store.forget(listener);
    send(response().setCanceled(true).setCancelReason(reason).build());
    synchronized (this) {
      isOver = true;
    }
  }

  public synchronized boolean isOver() {
    return isOver;
  }

  /** The create request; none or one. */
  public synchronized List<WatchCreateRequest> created() {
    WatchCreateRequest asked = created;
    return asked == null ? List.of() : List.of(asked);
  }

  public synchronized int progressRequests() {
    return progressRequests;
  }

  /** The number of messages that the client has not accepted yet. */
  public synchronized int held() {
    return queue.size();
  }
}
