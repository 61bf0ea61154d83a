package io.quorate.tools.bench;

import com.google.protobuf.ByteString;
import io.quorate.base.EtcdError.Code;
import io.quorate.client.wire.ChannelSettings;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.GrpcStream;
import io.quorate.client.wire.RpcMethods;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.proto.etcd.WatchRequest;
import io.quorate.proto.etcd.WatchResponse;
import io.quorate.tools.bench.Results.Fact;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate bench rest}. */
@Command(
    name = "rest",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures the start of a cluster, and its memory and CPU at rest.",
      "It rests after some writes, with idle connections and watches, which must still work then.",
      ""
    })
final class IdleScenario extends Scenario {
  private static final int COUNT_MAX = 100_000_000;
  private static final int CONNECTIONS_MAX = 50_000;
  private static final int SECONDS_MAX = 3_600;
  private static final int WRITERS = 100;
  private static final int WRITER_CONNECTIONS = 10;
  private static final int WATCHES_PER_STREAM = 100;
  private static final int WATCH_CONNECTIONS_MAX = 100;

  /** CPU is measured during this many last seconds of the idle period. */
  private static final int MEASURED_SECONDS_MAX = 10;

  /** The first watch of each stream has this key; all others have one of their own. */
  private static final ByteString SHARED = ByteString.copyFromUtf8("bench/shared");

  @Option(
      names = "--puts",
      paramLabel = "N",
      description = "writes before the rest; default: ${DEFAULT-VALUE}")
  private int puts = 100_000;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description = "idle connections; default: ${DEFAULT-VALUE}")
  private int connections;

  @Option(
      names = "--watches",
      paramLabel = "N",
      description = "idle watches, 100 on each stream; default: ${DEFAULT-VALUE}")
  private int watches;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "duration of the rest; default: ${DEFAULT-VALUE}")
  private int seconds = 120;

  IdleScenario() {
    super(1);
  }

  @Override
  void checkFlags() {
    check("--puts", puts, 0, COUNT_MAX);
    check("--connections", connections, 0, CONNECTIONS_MAX);
    check("--watches", watches, 0, COUNT_MAX);
    check("--seconds", seconds, 1, SECONDS_MAX);
  }

  @Override
  Fact load() {
    return new Fact(
        "load",
        "%d puts, then %d connections and %d watches idle for %d s"
            .formatted(puts, connections, watches, seconds));
  }

  @Override
  void run(MeasuredCluster cluster, Collector collector) throws IOException {
    collector.put("anonymous memory after the start, MiB", cluster.anonymousMebibytes());
    List<ChannelSettings> members = cluster.clientSettings();
    if (puts > 0) {
      try (Connections writers = new Connections(members, WRITER_CONNECTIONS)) {
        collector.time("write", () -> Loads.randomPuts().run(writers, WRITERS, puts, collector));
      }
    }
    int streams = (watches + WATCHES_PER_STREAM - 1) / WATCHES_PER_STREAM;
    List<Watcher> watchers = new ArrayList<>();
    try (Connections idle = new Connections(members, connections);
        Connections watching = new Connections(members, Math.min(streams, WATCH_CONNECTIONS_MAX))) {
      collector.begin("connect");
      readOnAll(idle, collector);
      for (int i = 0; i < streams; i++) {
        int first = i * WATCHES_PER_STREAM;
        watchers.add(new Watcher(first, Math.min(watches, first + WATCHES_PER_STREAM)));
        GrpcChannel channel = watching.of(i).channel();
        channel.open(channel.stream(RpcMethods.WATCH, watchers.get(i)));
      }
      collector.begin("create the watches");
      awaitAll(watchers.stream().map(each -> each.created), collector);
      rest(cluster, collector);
      collector.begin("check the clients");
      readOnAll(idle, collector);
      if (streams > 0) {
        PutRequest put = PutRequest.newBuilder().setKey(SHARED).build();
        collector.call(watching.of(0).channel(), RpcMethods.PUT, put);
        awaitAll(watchers.stream().map(each -> each.notified), collector);
      }
    }
  }

  private void rest(MeasuredCluster cluster, Collector collector) throws IOException {
    collector.begin("rest");
    int measured = Math.min(seconds, MEASURED_SECONDS_MAX);
    sleep(Duration.ofSeconds(seconds - measured));
    double cpu = cluster.cpuSeconds();
    sleep(Duration.ofSeconds(measured));
    collector.put("CPU at rest, % of a core", (cluster.cpuSeconds() - cpu) * 100 / measured);
    collector.put("anonymous memory at rest, MiB", cluster.anonymousMebibytes());
  }

  private static void readOnAll(Connections all, Collector collector) throws IOException {
    awaitAll(
        IntStream.range(0, all.count()).mapToObj(i -> Loads.read(all.of(i).channel())), collector);
  }

  private static void awaitAll(Stream<CompletionStage<?>> all, Collector collector)
      throws IOException {
    for (CompletionStage<?> each : all.toList()) {
      Load.await(each, collector);
    }
  }

  /** A stream that creates the watches of some numbers, one after the other. */
  private static final class Watcher extends GrpcStream.Receiver<WatchRequest, WatchResponse> {
    final CompletableFuture<Boolean> created = new CompletableFuture<>();
    final CompletableFuture<Boolean> notified = new CompletableFuture<>();
    private final int end;
    private int current;

    Watcher(int first, int end) {
      this.current = first;
      this.end = end;
    }

    @Override
    public void onOpen(GrpcStream<WatchRequest, WatchResponse> stream) {
      stream.request(1);
      stream.send(Loads.watch(SHARED));
    }

    @Override
    public void onMessage(GrpcStream<WatchRequest, WatchResponse> stream, WatchResponse response) {
      stream.request(1);
      if (response.getCanceled()) {
        stream.cancel(response.getCancelReason());
      } else if (response.getEventsCount() > 0) {
        notified.complete(true);
      } else if (++current < end) {
        stream.send(Loads.watch(Loads.objectKey(current)));
      } else {
        created.complete(true);
      }
    }

    @Override
    public void onEnd(GrpcStream<WatchRequest, WatchResponse> stream, Code code, String text) {
      IOException failure = new IOException("a watch was cancelled: " + text);
      created.completeExceptionally(failure);
      notified.completeExceptionally(failure);
    }
  }
}
