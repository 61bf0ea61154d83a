package io.quorate.tools.bench;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.ClientException;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.CompactionRequest;
import io.quorate.proto.etcd.Compare;
import io.quorate.proto.etcd.Event;
import io.quorate.proto.etcd.LeaseGrantRequest;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.RangeRequest;
import io.quorate.proto.etcd.RequestOp;
import io.quorate.proto.etcd.TxnRequest;
import io.quorate.proto.etcd.TxnResponse;
import io.quorate.proto.etcd.WatchCreateRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Function;
import java.util.function.Predicate;
import org.HdrHistogram.Recorder;

/**
 * The traffic of three API servers. Calls are sent at fixed rates, and their latency counts from
 * the time at which they were due. Each server watches every resource, with previous values.
 */
final class ControlPlane implements AutoCloseable {
  private static final int SERVERS = 3;
  private static final int RESOURCES = 20;
  private static final List<Integer> SIZES_KIB = List.of(1, 1, 2, 2, 3, 4, 6, 16);

  /** Every so many writes, one is an event with a lease instead of an update. */
  private static final int EVENT_EVERY = 5;

  private static final long EVENT_TTL_SECONDS = 60;
  private static final Duration GRANT_EVERY = Duration.ofSeconds(10);
  private static final Duration LIST_EVERY = Duration.ofSeconds(7);
  private static final Duration REWATCH_AFTER = Duration.ofSeconds(1);
  private static final int LIST_PAGE_KEYS = 500;
  private static final int CREATIONS_AT_ONCE = 20;

  /** With more unanswered calls, the cluster does not keep up. */
  private static final int IN_FLIGHT_MAX = 10_000;

  private interface Call {
    CompletionStage<?> send(int turn, long dueNanos);
  }

  /** Latencies, and whether there has been one. */
  private record Latencies(Recorder recorder, CompletableFuture<Boolean> first) {
    Latencies() {
      this(new Recorder(3), new CompletableFuture<>());
    }

    void addSince(long dueNanos) {
      recorder.recordValue(System.nanoTime() - dueNanos);
      first.complete(true);
    }
  }

  private final Connections servers;
  private final Predicate<Throwable> isTolerated;
  private final AtomicLongArray modRevisions;
  private final AtomicLong revision = new AtomicLong();
  private final AtomicLong lease = new AtomicLong();
  private final Latencies writes = new Latencies();
  private final Latencies gets = new Latencies();
  private final Latencies events = new Latencies();
  private final Semaphore room = new Semaphore(IN_FLIGHT_MAX);
  private final CompletableFuture<String> failure = new CompletableFuture<>();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Random random = new Random(1);
  private final byte[] noise;
  private volatile long seen;

  /** Continues after the errors that {@code isTolerated} accepts, and opens such watches again. */
  ControlPlane(
      List<ChannelSettings> members,
      int objects,
      boolean isCompressible,
      Predicate<Throwable> isTolerated) {
    this.isTolerated = isTolerated;
    this.servers = new Connections(members, SERVERS);
    this.modRevisions = new AtomicLongArray(objects);
    this.noise = Loads.noise(16 << 10, isCompressible);
  }

  /** Creates the objects, and the first lease. Blocks. */
  void prepare(Load.Observer observer) throws IOException {
    List<CompletionStage<?>> calls = new ArrayList<>();
    for (int object = 0; object < modRevisions.length(); object++) {
      calls.add(update(object, System.nanoTime()));
      if (calls.size() == CREATIONS_AT_ONCE) {
        Load.await(calls.remove(0), observer);
      }
    }
    calls.add(grant());
    for (CompletionStage<?> call : calls) {
      Load.await(call, observer);
    }
  }

  /** Starts the traffic, and waits for its first responses and events. */
  void start(int writesPerSecond, Duration compactEvery, Load.Observer observer)
      throws IOException {
    for (int server = 0; server < SERVERS; server++) {
      new Watches(servers.of(server).channel()).open();
    }
    Duration period = Duration.ofSeconds(1).dividedBy(writesPerSecond);
    repeat(period, (turn, due) -> timed(writes, due, write(turn, due)));
    // A little slower, so that gets do not always meet writes.
    repeat(period.plus(period.dividedBy(100)), (turn, due) -> timed(gets, due, get(turn)));
    repeat(GRANT_EVERY, (turn, due) -> grant());
    repeat(LIST_EVERY, (turn, due) -> list(turn, resource(turn % RESOURCES)));
    seen = revision.get();
    repeat(compactEvery, (turn, due) -> compact());
    CompletableFuture<?> all =
        CompletableFuture.allOf(writes.first(), gets.first(), events.first());
    Load.await(CompletableFuture.anyOf(all, failure), observer);
  }

  /** The latencies in nanoseconds, by what they are of. */
  Map<String, Recorder> latencies() {
    Map<String, Recorder> all = new LinkedHashMap<>();
    all.put("writes", writes.recorder());
    all.put("gets", gets.recorder());
    all.put("watch events", events.recorder());
    return all;
  }

  /** Throws if a call or a watch has failed. */
  void check() throws IOException {
    if (failure.isDone()) {
      throw new IOException(failure.join());
    }
  }

  private void repeat(Duration period, Call call) {
    schedule(1, System.nanoTime() + period.toNanos(), period, call);
  }

  /**
   * Each turn is scheduled for its own due time. A task at a fixed rate would count from a later
   * start than ours, and add the difference to every latency.
   */
  private void schedule(int turn, long dueNanos, Duration period, Call call) {
    Runnable task =
        () -> {
          send(turn, dueNanos, call);
          schedule(turn + 1, dueNanos + period.toNanos(), period, call);
        };
    var _ = timer.schedule(task, dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  private void send(int turn, long dueNanos, Call call) {
    if (!room.tryAcquire()) {
      failure.complete("more than " + IN_FLIGHT_MAX + " calls are unanswered");
      return;
    }
    var _ =
        call.send(turn, dueNanos)
            .whenComplete((answer, error) -> {
              room.release();
              if (error != null && !isTolerated.test(error)) {
                failure.complete(String.valueOf(error.getMessage()));
              }
            });
  }

  private static CompletionStage<?> timed(Latencies into, long dueNanos, CompletionStage<?> call) {
    return call.thenRun(() -> into.addSince(dueNanos));
  }

  private CompletionStage<?> write(int turn, long dueNanos) {
    if (turn % EVENT_EVERY != 0) {
      return update(random.nextInt(modRevisions.length()), dueNanos);
    }
    ByteString key = ByteString.copyFromUtf8("/registry/resource0/events/" + turn);
    return call(turn, RpcMethods.PUT, put(key, 1, dueNanos).setLease(lease.get()).build());
  }

  /** A compare-and-set, which reads the object if it loses. */
  private CompletionStage<?> update(int object, long dueNanos) {
    ByteString key = key(object);
    int kibibytes = SIZES_KIB.get(object / RESOURCES % SIZES_KIB.size());
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.MOD)
                    .setModRevision(modRevisions.get(object)))
            .addSuccess(RequestOp.newBuilder().setRequestPut(put(key, kibibytes, dueNanos)))
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
            .build();
    return call(object, RpcMethods.TXN, txn).thenAccept(response -> remember(object, response));
  }

  private void remember(int object, TxnResponse response) {
    long now = response.getHeader().getRevision();
    revision.accumulateAndGet(now, Math::max);
    modRevisions.set(
        object,
        response.getSucceeded()
            ? now
            : response.getResponses(0).getResponseRange().getKvs(0).getModRevision());
  }

  /** The value begins with the time, from which watchers take their latency. */
  private PutRequest.Builder put(ByteString key, int kibibytes, long dueNanos) {
    ByteBuffer value = ByteBuffer.allocate(kibibytes << 10).putLong(dueNanos);
    value.put(noise, 0, value.remaining());
    return PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(value.flip()));
  }

  private CompletionStage<?> get(int turn) {
    ByteString key = key(random.nextInt(modRevisions.length()));
    return call(turn, RpcMethods.RANGE, RangeRequest.newBuilder().setKey(key).build());
  }

  private CompletionStage<?> list(int turn, RangeRequest.Builder rest) {
    return call(turn, RpcMethods.RANGE, rest.setLimit(LIST_PAGE_KEYS).build())
        .thenCompose(page -> {
          if (!page.getMore()) {
            return CompletableFuture.completedFuture(true);
          }
          ByteString last = page.getKvs(page.getKvsCount() - 1).getKey();
          rest.setKey(last.concat(ByteString.copyFrom(new byte[1])));
          if (rest.getRevision() == 0) {
            rest.setRevision(page.getHeader().getRevision());
          }
          return list(turn, rest).thenApply(done -> true);
        });
  }

  private CompletionStage<?> grant() {
    LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(EVENT_TTL_SECONDS).build();
    return call(0, RpcMethods.LEASE_GRANT, request)
        .thenAccept(granted -> lease.set(granted.getID()));
  }

  /** Compacts at the revision that the previous turn has seen, as kube-apiserver does. */
  private CompletionStage<?> compact() {
    long at = seen;
    seen = revision.get();
    if (seen == at) {
      return CompletableFuture.completedFuture(true);
    }
    return call(0, RpcMethods.COMPACT, CompactionRequest.newBuilder().setRevision(at).build());
  }

  private <Q extends MessageLite, A extends MessageLite> CompletionStage<A> call(
      int turn, RpcMethod<Q, A> method, Q request) {
    return servers.of(turn % SERVERS).channel().call(method, request, Function.identity());
  }

  private static ByteString key(int object) {
    return ByteString.copyFromUtf8(
        "/registry/resource%d/namespace%d/object%d"
            .formatted(object % RESOURCES, object % 37, object));
  }

  private static RangeRequest.Builder resource(int number) {
    String name = "/registry/resource" + number;
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(name + "/"))
        .setRangeEnd(ByteString.copyFromUtf8(name + "0"));
  }

  @Override
  public void close() {
    timer.shutdownNow();
    servers.close();
  }

  /** The watches of one server. */
  private final class Watches extends GrpcStream.Receiver<WatchRequest, WatchResponse> {
    private final GrpcChannel channel;

    Watches(GrpcChannel channel) {
      this.channel = channel;
    }

    void open() {
      channel.open(channel.stream(RpcMethods.WATCH, this));
    }

    @Override
    public void onOpen(GrpcStream<WatchRequest, WatchResponse> stream) {
      stream.request(1);
      for (int number = 0; number < RESOURCES; number++) {
        RangeRequest.Builder keys = resource(number);
        WatchCreateRequest.Builder watch =
            WatchCreateRequest.newBuilder().setKey(keys.getKey()).setRangeEnd(keys.getRangeEnd());
        stream.send(WatchRequest.newBuilder().setCreateRequest(watch.setPrevKv(true)).build());
      }
    }

    @Override
    public void onMessage(GrpcStream<WatchRequest, WatchResponse> stream, WatchResponse response) {
      stream.request(1);
      if (response.getCanceled()) {
        stream.cancel(response.getCancelReason());
      }
      for (Event event : response.getEventsList()) {
        if (event.getType() == Event.EventType.PUT) {
          long dueNanos = event.getKv().getValue().asReadOnlyByteBuffer().getLong();
          events.addSince(dueNanos);
        }
      }
    }

    @Override
    public void onEnd(GrpcStream<WatchRequest, WatchResponse> stream, Code code, String text) {
      String message = "a watch was cancelled: " + text;
      if (!timer.isShutdown() && isTolerated.test(new ClientException.Unavailable(message))) {
        var _ = timer.schedule(this::open, REWATCH_AFTER.toNanos(), TimeUnit.NANOSECONDS);
      } else {
        failure.complete(message);
      }
    }
  }
}
