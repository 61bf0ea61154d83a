package io.quorate.compat;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.testkit.EtcdClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The requests of the API servers of a cluster, at the pace of its nodes and pods. Their shapes are
 * those of kube-apiserver 1.34, in {@code storage/etcd3}.
 */
final class ControlPlaneLoad implements AutoCloseable {
  private static final int API_SERVERS = 3;

  // What one node causes a second. The kubelet's defaults set the first two.
  private static final double LEASES_RENEWED = 1 / 10.0;
  private static final double STATUSES_WRITTEN = 1 / 300.0;
  private static final double PODS_REPLACED = 30 / 5000.0;
  private static final double SLICES_WRITTEN = 15 / 5000.0;
  private static final double CONFIG_MAPS_WRITTEN = 2 / 5000.0;

  // Each API server counts the objects of a resource every minute, and asks its watches how current
  // they are while clients want consistent lists.
  private static final double COUNTED = API_SERVERS / 60.0;
  private static final double PROGRESS_REQUESTED = API_SERVERS * 10.0;

  /** When the status of a new pod is written, after its creation: it is scheduled, and starts. */
  private static final long[] POD_STATUS_MILLIS = {20, 100, 1500, 2500, 4000};

  private static final long POD_DELETION_MILLIS = 5000;
  private static final long POD_GRACE_MILLIS = 2000;

  private static final Duration COMPACTED_EVERY = Duration.ofMinutes(5);
  private static final Duration COMPACTED_FIRST = Duration.ofMinutes(1);

  private final int nodes;
  private final RequestLatencies latencies;
  private final OpenLoop loop = new OpenLoop();
  private final ObjectValues values = new ObjectValues();
  private final ControlPlaneObjects objects = new ControlPlaneObjects();
  private final List<ApiServer> servers;
  private final EventLeases leases;
  private int turn;

  ControlPlaneLoad(String endpoint, int nodes, RequestLatencies latencies) {
    this.nodes = nodes;
    this.latencies = latencies;
    this.leases = new EventLeases(latencies);
    this.servers =
        Stream.generate(() -> new ApiServer(endpoint, latencies)).limit(API_SERVERS).toList();
  }

  /** Writes the objects that exist from the start, and begins to watch them. */
  void prepare() throws InterruptedException {
    objects.load(servers.get(0).client(ControlPlaneResource.POD), nodes, values);
    servers.forEach(server -> server.fillCaches().join());
  }

  /** Begins to send requests. An API server restarts after each quarter of the time. */
  void start(Duration time) {
    loop.often(
        LEASES_RENEWED * nodes,
        due -> update("renew the lease of a node", ControlPlaneResource.NODE_LEASE, due));
    loop.often(
        STATUSES_WRITTEN * nodes,
        due -> update("write the status of a node", ControlPlaneResource.NODE, due));
    loop.often(
        SLICES_WRITTEN * nodes,
        due -> update("write an endpoint slice", ControlPlaneResource.ENDPOINT_SLICE, due));
    loop.often(
        CONFIG_MAPS_WRITTEN * nodes,
        due -> update("write a config map", ControlPlaneResource.CONFIG_MAP, due));
    loop.often(PODS_REPLACED * nodes, this::replacePod);
    loop.often(
        PROGRESS_REQUESTED, due -> nextServer().requestProgress(ControlPlaneResource.POD, due));
    for (ControlPlaneResource resource : ControlPlaneResource.values()) {
      loop.often(COUNTED, due -> count(resource, due));
    }
    long begin = System.nanoTime();
    compactAt(compactor(), begin + Math.min(COMPACTED_FIRST.toNanos(), time.toNanos() / 3));
    for (int i = 0; i < API_SERVERS; i++) {
      ApiServer server = servers.get(i);
      loop.at(
          begin + time.toNanos() * (i + 1) / (API_SERVERS + 1),
          due -> latencies.measure("restart an API server", due, server.fillCaches()));
    }
    loop.start();
  }

  private ControlPlaneCompactor compactor() {
    EtcdClient client = servers.get(0).client(ControlPlaneResource.CONFIG_MAP);
    long revision =
        client
            .call(EtcdClient.STATUS, StatusRequest.getDefaultInstance())
            .getHeader()
            .getRevision();
    return new ControlPlaneCompactor(client, latencies, revision);
  }

  private ApiServer nextServer() {
    for (int i = 0; i < API_SERVERS; i++) {
      turn = (turn + 1) % API_SERVERS;
      if (servers.get(turn).isServing()) {
        break;
      }
    }
    return servers.get(turn);
  }

  private void update(String kind, ControlPlaneResource resource, long due) {
    put(kind, resource, objects.next(resource), due);
  }

  private void put(String kind, ControlPlaneResource resource, StoredObject object, long due) {
    ByteString value = values.next(resource.valueBytes, due);
    latencies.measure(kind, due, object.put(nextServer().client(resource), value, 0));
  }

  /** Replaces the next pod, as a rolling update does. */
  private void replacePod(long due) {
    StoredObject pod = objects.create(ControlPlaneResource.POD);
    StoredObject old = objects.replaceNext(ControlPlaneResource.POD, pod);
    put("create a pod", ControlPlaneResource.POD, pod, due);
    for (long millis : POD_STATUS_MILLIS) {
      loop.at(due + TimeUnit.MILLISECONDS.toNanos(millis), at -> writeStatus(pod, at));
    }
    long deletion = due + TimeUnit.MILLISECONDS.toNanos(POD_DELETION_MILLIS);
    loop.at(deletion, at -> writeStatus(old, at));
    loop.at(
        deletion + TimeUnit.MILLISECONDS.toNanos(POD_GRACE_MILLIS),
        at ->
            latencies.measure(
                "delete a pod", at, old.delete(nextServer().client(ControlPlaneResource.POD))));
  }

  /** The kubelet reads the pod before, and writes an event. */
  private void writeStatus(StoredObject pod, long due) {
    RangeRequest get = RangeRequest.newBuilder().setKey(pod.key).setLimit(1).build();
    latencies.measure(
        "get a pod",
        due,
        nextServer().client(ControlPlaneResource.POD).start(EtcdClient.RANGE, get));
    put("write the status of a pod", ControlPlaneResource.POD, pod, due);
    StoredObject event = objects.create(ControlPlaneResource.EVENT);
    EtcdClient client = nextServer().client(ControlPlaneResource.EVENT);
    ByteString value = values.next(ControlPlaneResource.EVENT.valueBytes, due);
    latencies.measure(
        "create an event",
        due,
        leases.next(client, due).thenCompose(lease -> event.put(client, value, lease)));
  }

  private void count(ControlPlaneResource resource, long due) {
    RangeRequest count =
        RangeRequest.newBuilder()
            .setKey(resource.rangeBegin())
            .setRangeEnd(resource.rangeEnd())
            .setCountOnly(true)
            .build();
    latencies.measure(
        "count a resource", due, nextServer().client(resource).start(EtcdClient.RANGE, count));
  }

  private void compactAt(ControlPlaneCompactor compactor, long time) {
    loop.at(
        time,
        due -> {
          compactor.compact(due);
          compactAt(compactor, due + COMPACTED_EVERY.toNanos());
        });
  }

  @Override
  public void close() {
    loop.close();
    servers.forEach(ApiServer::close);
  }
}
