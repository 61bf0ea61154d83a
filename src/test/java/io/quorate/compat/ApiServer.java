package io.quorate.compat;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchProgressRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.testkit.EtcdClient;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What a kube-apiserver is to its store: a connection for each resource, and one watch on it, which
 * keeps the cache of the resource up to date.
 */
final class ApiServer implements AutoCloseable {
  /** The page size of kube-apiserver when it fills a cache. */
  private static final int PAGE_KEYS = 10_000;

  private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

  private final RequestLatencies latencies;

  /** Each API server has a thread of its own, so that none waits for the lists of another one. */
  private final NioEventLoopGroup threads = new NioEventLoopGroup(1);

  private final Map<ControlPlaneResource, EtcdClient> clients =
      new EnumMap<>(ControlPlaneResource.class);
  private final Map<ControlPlaneResource, Watch> watches = new ConcurrentHashMap<>();
  private volatile boolean isServing;

  ApiServer(String endpoint, RequestLatencies latencies) {
    this.latencies = latencies;
    for (ControlPlaneResource resource : ControlPlaneResource.values()) {
      clients.put(resource, new EtcdClient(endpoint, threads));
    }
  }

  /** The connection for a resource. */
  EtcdClient client(ControlPlaneResource resource) {
    return clients.get(resource);
  }

  /** Whether its caches are full; before, it has no clients. */
  boolean isServing() {
    return isServing;
  }

  /** Lists all resources at once and watches them from there, as after a start. */
  CompletableFuture<Void> fillCaches() {
    isServing = false;
    watches.values().forEach(Watch::cancel);
    watches.clear();
    return CompletableFuture.allOf(
            Arrays.stream(ControlPlaneResource.values())
                .map(
                    resource ->
                        list(resource, resource.rangeBegin(), 0)
                            .thenAccept(revision -> watch(resource, revision + 1)))
                .toArray(CompletableFuture[]::new))
        .thenRun(() -> isServing = true);
  }

  /** Returns the revision of the list. */
  private CompletableFuture<Long> list(
      ControlPlaneResource resource, ByteString from, long revision) {
    RangeRequest page =
        RangeRequest.newBuilder()
            .setKey(from)
            .setRangeEnd(resource.rangeEnd())
            .setLimit(PAGE_KEYS)
            .setRevision(revision)
            .build();
    return latencies
        .measure("list a page", System.nanoTime(), client(resource).start(EtcdClient.RANGE, page))
        .thenCompose(
            found -> {
              long listed = revision == 0 ? found.getHeader().getRevision() : revision;
              return found.getMore()
                  ? list(
                      resource, found.getKvs(found.getKvsCount() - 1).getKey().concat(ZERO), listed)
                  : CompletableFuture.completedFuture(listed);
            })
        .toCompletableFuture();
  }

  private void watch(ControlPlaneResource resource, long revision) {
    watches.put(resource, new Watch(resource, revision));
  }

  /** Asks for the progress of a watch, which tells how current the cache is. */
  void requestProgress(ControlPlaneResource resource, long due) {
    Watch watch = watches.get(resource);
    if (watch != null) {
      watch.requestProgress(due);
    }
  }

  @Override
  public void close() {
    watches.values().forEach(Watch::cancel);
    clients.values().forEach(EtcdClient::close);
    threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
  }

  private final class Watch extends ClientCall.Listener<WatchResponse> {
    private final long since = System.nanoTime();

    /** When the first unanswered request for progress was due; 0 without one. */
    private final AtomicLong progressDue = new AtomicLong();

    private final ClientCall<WatchRequest, WatchResponse> call;
    private volatile boolean over;

    Watch(ControlPlaneResource resource, long revision) {
      WatchCreateRequest.Builder create =
          WatchCreateRequest.newBuilder()
              .setKey(resource.rangeBegin())
              .setRangeEnd(resource.rangeEnd())
              .setStartRevision(revision)
              .setPrevKv(true)
              .setProgressNotify(true);
      call = client(resource).open(EtcdClient.WATCH, this);
      call.sendMessage(WatchRequest.newBuilder().setCreateRequest(create).build());
      call.request(Integer.MAX_VALUE);
    }

    void requestProgress(long due) {
      progressDue.compareAndSet(0, due);
      WatchProgressRequest progress = WatchProgressRequest.getDefaultInstance();
      call.sendMessage(WatchRequest.newBuilder().setProgressRequest(progress).build());
    }

    @Override
    public void onMessage(WatchResponse response) {
      long now = System.nanoTime();
      if (response.getCanceled()) {
        fail(response.getCancelReason());
      } else if (response.getEventsCount() == 0 && !response.getCreated()) {
        long due = progressDue.getAndSet(0);
        if (due != 0) {
          latencies.add("ask a watch for progress", now - due);
        }
      }
      response.getEventsList().stream()
          .map(event -> event.getKv().getValue())
          .filter(value -> !value.isEmpty())
          .mapToLong(ObjectValues::due)
          .filter(due -> due > since)
          .forEach(due -> latencies.add("watch event, from the write's due time", now - due));
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (!over) {
        fail(status.toString());
      }
    }

    private void fail(String why) {
      latencies.measure(
          "watch",
          System.nanoTime(),
          CompletableFuture.failedFuture(new IllegalStateException(why)));
    }

    void cancel() {
      over = true;
      call.cancel("the API server stops", null);
    }
  }
}
