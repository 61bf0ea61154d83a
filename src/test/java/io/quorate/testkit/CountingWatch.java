package io.quorate.testkit;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A watch that counts its events and keeps none. */
public final class CountingWatch implements AutoCloseable {
  private final EtcdClient client;
  private final AtomicLong events = new AtomicLong();
  private final AtomicLong previousBytes = new AtomicLong();
  private volatile @Nullable String end;

  /** Returns when the watch is created. */
  public CountingWatch(ServerProcess server, WatchCreateRequest.Builder watch) {
    client = new EtcdClient(server.endpoint());
    CompletableFuture<Void> created = new CompletableFuture<>();
    ClientCall<WatchRequest, WatchResponse> call =
        client.open(
            EtcdClient.WATCH,
            new ClientCall.Listener<>() {
              @Override
              public void onMessage(WatchResponse response) {
                for (Event event : response.getEventsList()) {
                  previousBytes.addAndGet(event.getPrevKv().getValue().size());
                }
                events.addAndGet(response.getEventsCount());
                if (response.getCanceled()) {
                  end = response.toString();
                }
                created.complete(null);
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                end = status.toString();
                created.completeExceptionally(status.asException());
              }
            });
    call.request(Integer.MAX_VALUE);
    call.sendMessage(WatchRequest.newBuilder().setCreateRequest(watch).build());
    created.join();
  }

  /** A watch of all keys of {@code data}, with their previous pairs. */
  public static WatchCreateRequest.Builder of(BulkData data) {
    return WatchCreateRequest.newBuilder()
        .setKey(data.from())
        .setRangeEnd(data.end())
        .setPrevKv(true);
  }

  /** The number of events so far; throws if the watch has ended. */
  public long events() {
    if (end != null) {
      throw new IllegalStateException("the watch has ended after " + events + " events: " + end);
    }
    return events.get();
  }

  /** The size of all previous values so far. */
  public long previousBytes() {
    return previousBytes.get();
  }

  @Override
  public void close() {
    client.close();
  }
}
