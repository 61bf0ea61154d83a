package io.quorate.tools.bench;

import com.google.protobuf.MessageLite;
import io.quorate.client.wire.GrpcChannel;
import io.quorate.client.wire.RpcMethod;
import io.quorate.client.wire.RpcMethods;
import io.quorate.platform.log.ProgressLine;
import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.tools.bench.Results.Total;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * A benchmark that runs a sequence of steps on a new cluster of each server, one server after the
 * other.
 */
abstract class Scenario extends Benchmark {
  /** How long one step may take. */
  static final Duration STEP_WITHIN = Duration.ofHours(1);

  private static final Duration POLL = Duration.ofMillis(50);

  /** What a step waits for. */
  interface Condition {
    boolean holds() throws IOException;
  }

  /** Work that takes time. */
  interface Step {
    void run() throws IOException;
  }

  Scenario(int members) {
    super(members);
  }

  /** Measures {@code cluster}, whose members answer. */
  abstract void run(MeasuredCluster cluster, Collector collector) throws IOException;

  @Override
  final Results measure(List<Server> servers, RunningClusters clusters, ProgressLine progress)
      throws IOException {
    List<Collector> collectors =
        servers.stream().map(each -> new Collector(each.name(), progress)).toList();
    List<String> failures = new ArrayList<>();
    Set<String> names = new LinkedHashSet<>();
    // Quorate runs first, since it has every figure, and so determines their order.
    for (int i = servers.size() - 1; i >= 0; i--) {
      Collector collector = collectors.get(i);
      MeasuredCluster cluster = clusters.start(servers.get(i));
      try {
        collector.time("start to the first answer", () -> cluster.awaitAnswers(collector));
        run(cluster, collector);
      } catch (IOException e) {
        if (clusters.isClosed()) {
          throw e;
        }
        failures.add(collector.step + " on " + collector.server + " failed: " + e.getMessage());
      } finally {
        clusters.stop(cluster);
      }
      names.addAll(collector.figures.keySet());
    }
    List<Total> totals = new ArrayList<>();
    for (String name : names) {
      totals.add(new Total(name, collectors.stream().map(each -> each.get(name)).toList()));
    }
    List<String> titles = servers.stream().map(Server::name).toList();
    return new Results(List.of(), titles, List.of(), totals, failures);
  }

  /** Waits until {@code done} holds, for as long as a step may take. */
  static void poll(Condition done) throws IOException {
    poll(STEP_WITHIN, "did not finish within " + STEP_WITHIN.toSeconds() + " s", done);
  }

  /** Waits until {@code done} holds, and throws {@code failure} after {@code within}. */
  static void poll(Duration within, String failure, Condition done) throws IOException {
    long deadline = System.nanoTime() + within.toNanos();
    while (!done.holds()) {
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(failure);
      }
      sleep(POLL);
    }
  }

  static void sleep(Duration time) throws IOException {
    try {
      Thread.sleep(time.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  /** Collects the figures of one server, of which less is better, and shows the progress. */
  static final class Collector implements Load.Observer {
    private final Map<String, Double> figures = new LinkedHashMap<>();
    private final String server;
    private final ProgressLine progress;
    private String step = "";

    private Collector(String server, ProgressLine progress) {
      this.server = server;
      this.progress = progress;
    }

    /** Names what happens from now on. */
    void begin(String name) {
      step = name;
      onProgress(0);
    }

    /** Runs a step, and records its duration. */
    void time(String name, Step work) throws IOException {
      begin(name);
      long begin = System.nanoTime();
      work.run();
      put(name + ", s", (System.nanoTime() - begin) / 1e9);
    }

    void put(String name, double figure) {
      figures.put(name, figure);
      progress.print(server + ": " + name + ": " + FigureTable.number(figure, 2));
    }

    private double get(String name) {
      return figures.getOrDefault(name, Double.NaN);
    }

    /** Calls a method, and waits for its response. */
    <Q extends MessageLite, A extends MessageLite> A call(
        GrpcChannel channel, RpcMethod<Q, A> method, Q request) throws IOException {
      return Load.await(channel.call(method, request, Function.identity()), this);
    }

    StatusResponse status(GrpcChannel channel) throws IOException {
      return call(channel, RpcMethods.STATUS, StatusRequest.getDefaultInstance());
    }

    @Override
    public void onPrepared() {}

    @Override
    public void onProgress(double share) {
      progress.update(
          server + ": " + step + (share > 0 ? ", " + Math.round(share * 100) + " %" : ""));
    }

    @Override
    public long secondsMax() {
      return STEP_WITHIN.toSeconds();
    }
  }
}
