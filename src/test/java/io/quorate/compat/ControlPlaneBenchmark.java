package io.quorate.compat;

import io.quorate.proto.etcd.StatusRequest;
import io.quorate.proto.etcd.StatusResponse;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/**
 * Serves the control plane of a Kubernetes cluster, and then with {@code QUORATE_PEERS} the same
 * with etcd. {@code bench/control-plane} runs it; it prints latencies, memory and pauses.
 */
public final class ControlPlaneBenchmark {
  private static final long SAMPLED_EVERY_SECONDS = 30;
  private static final Duration WITHIN = Duration.ofHours(2);

  private final ServerProcess server;
  private final CollectorLog collector;
  private final EtcdClient client;
  private double cpuSeconds;

  private ControlPlaneBenchmark(ServerProcess server, CollectorLog collector) {
    this.server = server;
    this.collector = collector;
    this.client = new EtcdClient(server.endpoint());
  }

  /**
   * Runs the benchmark.
   *
   * @param args the number of nodes, seconds, and a new folder that keeps the data directories
   */
  public static void main(String[] args) throws Exception {
    int nodes = Integer.parseInt(args[0]);
    Duration time = Duration.ofSeconds(Integer.parseInt(args[1]));
    Path folder = Path.of(args[2]);
    run("Quorate", Servers.underTest(), folder.resolve("quorate"), nodes, time);
    if (Servers.etcd().isPresent()) {
      run("etcd", Servers.etcd().get(), folder.resolve("etcd"), nodes, time);
    } else {
      Servers.printSkipped("the same with etcd", "QUORATE_PEERS is not set");
    }
  }

  private static void run(String name, List<String> command, Path folder, int nodes, Duration time)
      throws Exception {
    CollectorLog collector = new CollectorLog(Files.createDirectories(folder).resolve("gc.log"));
    List<String> logging = new ArrayList<>(List.of("env"));
    String options = Objects.requireNonNullElse(System.getenv("QUORATE_JAVA_OPTS"), "");
    logging.add("QUORATE_JAVA_OPTS=" + options + " " + collector.flag());
    logging.addAll(command);
    List<String> flags = List.of("--quota-backend-bytes", Long.toString(8L << 30));
    System.out.printf(Locale.ROOT, "%n%s, %d nodes, %d s%n%n", name, nodes, time.toSeconds());
    try (ServerProcess server = ServerProcess.start(logging, folder, flags)) {
      ControlPlaneBenchmark benchmark = new ControlPlaneBenchmark(server, collector);
      try {
        benchmark.run(nodes, time);
      } finally {
        benchmark.client.close();
      }
    }
  }

  private void run(int nodes, Duration time) throws Exception {
    RequestLatencies latencies = new RequestLatencies();
    try (ControlPlaneLoad load = new ControlPlaneLoad(server.endpoint(), nodes, latencies);
        PauseProbe probe = new PauseProbe(server.endpoint(), latencies)) {
      load.prepare();
      latencies.clear();
      double age = server.age().toMillis() / 1e3;
      long begin = System.nanoTime();
      StealTime steal = StealTime.fromNow();
      probe.start();
      load.start(time);
      printSamples(begin, time);
      double seconds = (System.nanoTime() - begin) / 1e9;
      System.out.println();
      System.out.print(latencies.table(seconds));
      System.out.printf("%n%s%n", steal.share());
      System.out.printf("%nlongest waits of the probe:%n%s", probe.longest());
      System.out.printf("longest pauses in the log of the JVM:%n%s", collector.longest(age));
    }
  }

  private void printSamples(long begin, Duration time) throws Exception {
    System.out.println("| second | anonymous MiB | heap | store MiB | in use | processors |");
    System.out.println("| --- | --- | --- | --- | --- | --- |");
    printSample(0, 1);
    for (long at = 0; at < time.toSeconds(); ) {
      long seconds = Math.min(SAMPLED_EVERY_SECONDS, time.toSeconds() - at);
      at += seconds;
      long end = begin + TimeUnit.SECONDS.toNanos(at);
      Awaitility.await().atMost(WITHIN).until(() -> System.nanoTime() >= end);
      printSample(at, seconds);
    }
  }

  private void printSample(long second, long seconds) throws IOException {
    StatusResponse status = client.call(EtcdClient.STATUS, StatusRequest.getDefaultInstance());
    double before = cpuSeconds;
    cpuSeconds = server.cpuSeconds();
    System.out.printf(
        Locale.ROOT,
        "| %d | %d | %s | %d | %d | %.2f |%n",
        second,
        server.anonymousBytes() >> 20,
        collector.heap(),
        status.getDbSize() >> 20,
        status.getDbSizeInUse() >> 20,
        second == 0 ? 0 : (cpuSeconds - before) / seconds);
  }
}
