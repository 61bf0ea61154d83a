package io.quorate.compat;

import com.google.protobuf.ByteString;
import io.quorate.proto.etcd.PutRequest;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.OpenLoopWriter;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * Measures the latency of writes while a member receives a snapshot. Loads three members, writes at
 * a fixed rate, and wipes the disk of a follower. {@code bench/snapshot} runs it.
 */
public final class SnapshotBenchmark {
  private static final int MEMBERS = 3;
  private static final int LOADING_MAX = 64;
  private static final long SECOND_NANOS = 1_000_000_000;
  private static final Duration WITHIN = Duration.ofMinutes(30);

  /** The size of values, typical of Kubernetes objects. */
  private static final int VALUE_BYTES = 4 * 1024;

  private final int sizeMib;
  private final int writesPerSecond;
  private final int beforeSeconds;
  private final List<ServerProcess> servers;

  private SnapshotBenchmark(int sizeMib, int writesPerSecond, int beforeSeconds, Path folder)
      throws IOException {
    this.sizeMib = sizeMib;
    this.writesPerSecond = writesPerSecond;
    this.beforeSeconds = beforeSeconds;
    this.servers =
        ServerProcess.cluster(
            MEMBERS,
            Servers.underTest(),
            Files.createDirectories(folder),
            List.of("--replace-lost-member", "--quota-backend-bytes", "8589934592"));
  }

  /**
   * Runs the benchmark.
   *
   * @param args MiB of values, writes a second, seconds of measurement before the fault, and a new
   *     folder that keeps the data directories
   */
  public static void main(String[] args) throws Exception {
    SnapshotBenchmark check =
        new SnapshotBenchmark(
            Integer.parseInt(args[0]),
            Integer.parseInt(args[1]),
            Integer.parseInt(args[2]),
            Path.of(args[3]));
    try {
      check.run();
    } finally {
      check.servers.forEach(ServerProcess::close);
    }
  }

  private void run() throws Exception {
    ServerProcess.startAll(servers);
    ServerProcess leader = GrpcCalls.leader(servers);
    load(leader);
    ServerProcess lost = servers.stream().filter(s -> s != leader).findFirst().orElseThrow();
    try (OpenLoopWriter writer = OpenLoopWriter.start(leader, writesPerSecond)) {
      measure(leader, lost, writer);
    }
  }

  private void measure(ServerProcess leader, ServerProcess lost, OpenLoopWriter writer)
      throws IOException {
    awaitSeconds(beforeSeconds);
    writer.take();
    awaitSeconds(beforeSeconds);
    OpenLoopWriter.Latencies before = writer.take();
    lost.kill();
    empty(lost.dataDir());
    writer.take();
    // Starts in the background, since the log of the leader says when the snapshot begins.
    CompletableFuture<Duration> started = CompletableFuture.supplyAsync(() -> lost.start(WITHIN));
    Awaitility.await("a snapshot is sent").atMost(WITHIN).until(() -> sends(leader));
    OpenLoopWriter.Latencies starting = writer.take();
    long begun = System.nanoTime();
    started.join();
    Awaitility.await("in sync").atMost(WITHIN).until(() -> !GrpcCalls.isLearner(lost));
    double seconds = (double) (System.nanoTime() - begun) / SECOND_NANOS;
    OpenLoopWriter.Latencies during = writer.take();
    print("before", before);
    print("start", starting);
    print("snapshot", during);
    System.out.printf(
        Locale.ROOT,
        "p99 ratio %.2f, with the start of the process %.2f%n"
            + "%d MiB in sync %.1f s after they began to be sent, %.1f MiB/s; %d writes failed%n",
        during.at(0.99) / before.at(0.99),
        starting.and(during).at(0.99) / before.at(0.99),
        sizeMib,
        seconds,
        sizeMib / seconds,
        writer.failed());
  }

  private static boolean sends(ServerProcess leader) throws IOException {
    return Files.readString(leader.logFile()).contains("sending snapshot");
  }

  private static void print(String when, OpenLoopWriter.Latencies writes) {
    System.out.printf(Locale.ROOT, "%-9s %s%n", when + ":", writes);
  }

  private static PutRequest put(String key, byte[] value) {
    return PutRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(key))
        .setValue(ByteString.copyFrom(value))
        .build();
  }

  private void load(ServerProcess leader) throws InterruptedException {
    Random random = new Random(1);
    byte[] value = new byte[VALUE_BYTES];
    Semaphore permits = new Semaphore(LOADING_MAX);
    long count = ((long) sizeMib << 20) / VALUE_BYTES;
    long begun = System.nanoTime();
    try (EtcdClient client = new EtcdClient(leader.endpoint())) {
      List<CompletableFuture<?>> failures = new ArrayList<>();
      for (long i = 0; i < count; i++) {
        random.nextBytes(value);
        permits.acquire();
        CompletableFuture<?> answer = client.start(EtcdClient.PUT, put("load/" + i, value));
        answer.whenComplete(
            (done, failure) -> {
              permits.release();
              if (failure != null) {
                synchronized (failures) {
                  failures.add(answer);
                }
              }
            });
      }
      permits.acquire(LOADING_MAX);
      failures.forEach(CompletableFuture::join);
    }
    System.out.printf(
        Locale.ROOT,
        "loaded %d MiB in %.1f s%n",
        sizeMib,
        (double) (System.nanoTime() - begun) / SECOND_NANOS);
  }

  private static void awaitSeconds(int seconds) {
    long end = System.nanoTime() + seconds * SECOND_NANOS;
    Awaitility.await()
        .atMost(Duration.ofSeconds(seconds + 60))
        .until(() -> System.nanoTime() >= end);
  }

  private static void empty(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
