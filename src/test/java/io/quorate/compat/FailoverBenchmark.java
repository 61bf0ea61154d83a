package io.quorate.compat;

import io.grpc.StatusRuntimeException;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long writes are unavailable when the leader of three members is killed. Eight
 * writers with time-outs of 500 ms try the next member when one does not respond. The outage is the
 * longest interval between two acknowledged writes around the kill. {@code bench/failover} runs it;
 * with {@code QUORATE_PEERS} it alternates between Quorate and etcd.
 */
public final class FailoverBenchmark {
  private static final int MEMBERS = 3;
  private static final int WRITERS = 8;
  private static final Duration TIMEOUT = Duration.ofMillis(500);
  private static final Duration WITHIN = Duration.ofSeconds(60);

  /** The number of writes between two kills, so that all members have caught up. */
  private static final int WRITES_BETWEEN = 500;

  private static final long SECOND_NANOS = 1_000_000_000;

  private final String label;
  private final List<ServerProcess> servers;
  private final ConcurrentSkipListSet<Long> acknowledged = new ConcurrentSkipListSet<>();
  private final AtomicBoolean over = new AtomicBoolean();
  private final List<Thread> writers = new ArrayList<>();
  private final List<Double> outages = new ArrayList<>();

  private FailoverBenchmark(String label, List<String> command, Path folder) throws Exception {
    this.label = label;
    this.servers =
        ServerProcess.cluster(
            MEMBERS, command, Files.createDirectories(folder.resolve(label)), List.of());
  }

  /**
   * Runs the benchmark.
   *
   * @param args the number of kills, and a new folder that keeps the data directories
   */
  public static void main(String[] args) throws Exception {
    int kills = Integer.parseInt(args[0]);
    Path folder = Files.createDirectories(Path.of(args[1]));
    List<FailoverBenchmark> checks = new ArrayList<>();
    checks.add(new FailoverBenchmark("ours", Servers.underTest(), folder));
    if (Servers.etcd().isPresent()) {
      checks.add(new FailoverBenchmark("etcd", Servers.etcd().get(), folder));
    } else {
      Servers.printSkipped("the comparison with etcd", "QUORATE_PEERS is not set");
    }
    try {
      for (int round = 0; round < kills; round++) {
        for (FailoverBenchmark check : checks) {
          check.round();
        }
      }
      checks.forEach(FailoverBenchmark::print);
    } finally {
      checks.forEach(FailoverBenchmark::close);
    }
  }

  private void print() {
    double[] sorted = outages.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    System.out.printf(
        Locale.ROOT,
        "%-10s %d kills, outage in s: median %.2f, p99 %.2f, worst %.2f%n",
        label,
        sorted.length,
        sorted[sorted.length / 2],
        sorted[(int) Math.ceil(sorted.length * 0.99) - 1],
        Arrays.stream(sorted).max().orElse(0));
  }

  /** Only one cluster at a time has writers; the other one is idle. */
  private void round() throws Exception {
    ServerProcess.startAll(servers);
    startWriters();
    awaitWrites(WRITES_BETWEEN);
    ServerProcess leader = GrpcCalls.leader(servers);
    long killed = System.nanoTime();
    leader.kill();
    awaitWrites(WRITES_BETWEEN);
    stopWriters();
    outages.add(outageSeconds(killed));
    leader.start();
  }

  private double outageSeconds(long killed) {
    long longest = 0;
    @Nullable Long before = acknowledged.floor(killed);
    for (Long each : acknowledged.tailSet(killed)) {
      longest = Math.max(longest, before == null ? 0 : each - before);
      before = each;
    }
    return (double) longest / SECOND_NANOS;
  }

  private void startWriters() {
    acknowledged.clear();
    over.set(false);
    for (int i = 0; i < WRITERS; i++) {
      int first = i;
      Thread writer = new Thread(() -> write(first), label + "-writer-" + i);
      writer.start();
      writers.add(writer);
    }
  }

  private void stopWriters() throws InterruptedException {
    over.set(true);
    for (Thread writer : writers) {
      writer.join();
    }
    writers.clear();
  }

  private void write(int first) {
    List<EtcdClient> clients = servers.stream().map(s -> new EtcdClient(s.endpoint())).toList();
    try {
      int at = first;
      for (int i = 0; !over.get(); i++) {
        PutRequest put = GrpcCalls.putRequest("w" + first, "v" + i);
        try {
          clients.get(at % MEMBERS).call(EtcdClient.PUT, put, TIMEOUT);
          acknowledged.add(System.nanoTime());
        } catch (StatusRuntimeException e) {
          at++;
        }
      }
    } finally {
      clients.forEach(EtcdClient::close);
    }
  }

  private void awaitWrites(int more) {
    int target = acknowledged.size() + more;
    Awaitility.await(label + " writes").atMost(WITHIN).until(() -> acknowledged.size() >= target);
  }

  private void close() {
    over.set(true);
    servers.forEach(ServerProcess::close);
  }
}
