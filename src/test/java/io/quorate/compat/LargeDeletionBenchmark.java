package io.quorate.compat;

import static org.awaitility.Awaitility.await;

import io.quorate.client.Client;
import io.quorate.client.Lease;
import io.quorate.proto.etcd.DeleteRangeRequest;
import io.quorate.testkit.BulkData;
import io.quorate.testkit.CountingWatch;
import io.quorate.testkit.EtcdClient;
import io.quorate.testkit.GrpcCalls;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Deletes all keys of three members at once, while a watch asks for their previous pairs and
 * another client renews a short lease. {@code bench/deletion} runs it. Each case begins with a copy
 * of the same data directories.
 */
public final class LargeDeletionBenchmark {
  private static final long LEASE = 1;
  private static final Duration TTL = Duration.ofSeconds(20);
  private static final Duration NEIGHBOR_TTL = Duration.ofSeconds(10);
  private static final Duration WITHIN = Duration.ofMinutes(30);

  private enum Case {
    /** One DeleteRange. */
    REQUEST,
    /** The lease of the keys expires. */
    LEASE,
    /** One DeleteRange, and all members are killed when a third of its time has passed. */
    KILL
  }

  private final BulkData data;
  private final List<ServerProcess> servers;
  private double requestSeconds;

  private LargeDeletionBenchmark(BulkData data, Path folder) throws IOException {
    this.data = data;
    List<String> flags = List.of(BulkData.TXN_OPS_FLAG, "--quota-backend-bytes=" + (8L << 30));
    this.servers = ServerProcess.cluster(3, Servers.underTest(), folder, flags);
  }

  /**
   * Runs the benchmark.
   *
   * @param args the number of keys, the size of a value, and a new folder for the data directories
   */
  public static void main(String[] args) throws IOException {
    BulkData data =
        new BulkData("/k/", Integer.parseInt(args[0]), 0, Integer.parseInt(args[1]), LEASE);
    var benchmark = new LargeDeletionBenchmark(data, Files.createDirectories(Path.of(args[2])));
    try {
      benchmark.load();
      for (Case each : Case.values()) {
        benchmark.run(each);
      }
    } finally {
      benchmark.servers.forEach(ServerProcess::close);
    }
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private Client client() {
    return Client.at(servers.stream().map(ServerProcess::clientUrl).toList()).open();
  }

  private void load() throws IOException {
    ServerProcess.startAll(servers);
    try (Client client = client();
        EtcdClient writer = new EtcdClient(GrpcCalls.leader(servers).endpoint())) {
      join(client.leases().keep(join(client.leases().grant(LEASE, TTL))));
      data.write(writer);
      servers.forEach(server -> GrpcCalls.range(server, "any", false));
    }
    servers.forEach(ServerProcess::kill);
    for (ServerProcess server : servers) {
      Files.move(server.dataDir(), loaded(server));
    }
  }

  private static Path loaded(ServerProcess server) {
    return server.dataDir().resolveSibling("loaded");
  }

  private void run(Case which) throws IOException {
    for (ServerProcess server : servers) {
      replace(server.dataDir(), loaded(server));
      Files.delete(server.logFile());
    }
    ServerProcess.startAll(servers);
    try (Client client = client();
        EtcdClient writer = new EtcdClient(servers.get(0).endpoint());
        CountingWatch watch =
            new CountingWatch(servers.get(1), CountingWatch.of(data).setFragment(true))) {
      Lease ofKeys = join(client.leases().keep(LEASE));
      Lease neighbor = join(client.leases().keep(join(client.leases().grant(NEIGHBOR_TTL))));
      long term = GrpcCalls.status(servers.get(0)).getRaftTerm();
      long revision = revisionOf(servers.get(0));
      if (which == Case.LEASE) {
        ofKeys.abandon();
        await()
            .atMost(WITHIN)
            .until(
                () -> join(client.leases().timeToLive(LEASE, false)).remaining().toSeconds() <= 0);
      } else {
        var unused =
            writer.start(
                EtcdClient.DELETE,
                DeleteRangeRequest.newBuilder()
                    .setKey(data.from())
                    .setRangeEnd(data.end())
                    .build());
      }
      long begin = System.nanoTime();
      if (which == Case.KILL) {
        killInTheMiddle(begin, revision);
        return;
      }
      await()
          .atMost(WITHIN)
          .until(() -> servers.stream().allMatch(each -> revisionOf(each) > revision));
      double applied = secondsSince(begin);
      requestSeconds = which == Case.REQUEST ? applied : requestSeconds;
      await().atMost(WITHIN).until(() -> watch.events() == data.keys());
      System.out.printf(
          "%s: applied by all after %.1f s, watched after %.1f s with %,d bytes of previous values;"
              + " keys left %s; elections %d; other lease held: %b%n",
          which,
          applied,
          secondsSince(begin),
          watch.previousBytes(),
          counts(),
          GrpcCalls.status(servers.get(0)).getRaftTerm() - term,
          neighbor.isHeld());
    } finally {
      servers.forEach(ServerProcess::close);
    }
  }

  private void killInTheMiddle(long begin, long revision) {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(WITHIN)
        .until(() -> secondsSince(begin) > requestSeconds / 3);
    List<Long> before = servers.stream().map(each -> revisionOf(each) - revision).toList();
    servers.forEach(ServerProcess::kill);
    long restart = System.nanoTime();
    servers.stream()
        .map(
            each ->
                CompletableFuture.runAsync(
                    () -> each.start(WITHIN), task -> new Thread(task).start()))
        .toList()
        .forEach(CompletableFuture::join);
    System.out.printf(
        "KILL: revisions applied before %s; ready after %.1f s; keys left %s; distinct hashes %d%n",
        before,
        secondsSince(restart),
        counts(),
        servers.stream().map(GrpcCalls::hash).distinct().count());
  }

  private static long revisionOf(ServerProcess server) {
    return GrpcCalls.range(server, "any", true).getHeader().getRevision();
  }

  private List<Long> counts() {
    return servers.stream().map(data::countAt).toList();
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static void replace(Path target, Path source) throws IOException {
    if (Files.exists(target)) {
      try (Stream<Path> old = Files.walk(target)) {
        for (Path each : old.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(each);
        }
      }
    }
    try (Stream<Path> files = Files.walk(source)) {
      for (Path each : files.toList()) {
        Path copy = Files.copy(each, target.resolve(source.relativize(each)));
        // Otherwise the first checkpoint would have to write all of it.
        try (FileChannel channel = FileChannel.open(copy)) {
          channel.force(true);
        }
      }
    }
  }
}
