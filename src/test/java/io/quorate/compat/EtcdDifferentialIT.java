package io.quorate.compat;

import io.quorate.chaos.grammar.ResultComparison;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends the same generated requests to etcd and to a member. Each answer of each must be that of
 * the model, so they answer alike, and the model is right. The member runs in this JVM, since the
 * warm-up of a new process would take longer than the requests.
 *
 * <p>{@code -Dcompat.seeds=200} sets the number of seeds, {@code -Dcompat.seed=7} the first one,
 * {@code -Dcompat.requests} the number of requests for each, {@code -Dcompat.restarts} the restarts
 * on the way. No sync is needed, since only processes are killed.
 */
@Tag("etcd")
class EtcdDifferentialIT {
  /** Most of the time is spent waiting for etcd's watchers, so that several servers fit. */
  private static final int CONCURRENT_SERVERS_MAX = 6;

  /** A short election, since a sole etcd waits for one at each start. */
  private static final List<String> FLAGS =
      List.of("--unsafe-no-fsync", "--heartbeat-interval=10", "--election-timeout=100");

  @TempDir Path folder;

  private final ExecutorService pool = Executors.newFixedThreadPool(CONCURRENT_SERVERS_MAX);

  @AfterEach
  void end() {
    pool.shutdownNow();
  }

  @TestFactory
  List<DynamicTest> answersEqualThoseOfEtcd() {
    int first = Servers.intProperty("compat.seed", 1);
    List<DynamicTest> tests = new ArrayList<>();
    for (int seed = first; seed < first + Servers.intProperty("compat.seeds", 4); seed++) {
      tests.add(test("etcd", seed, EtcdDifferentialIT::checkEtcd));
      tests.add(test("member", seed, EtcdDifferentialIT::checkMember));
    }
    return tests;
  }

  private interface Check {
    void run(ModelCheck.Plan plan, Path dir) throws Exception;
  }

  private static void checkEtcd(ModelCheck.Plan plan, Path dir) throws Exception {
    try (ServerProcess process = ServerProcess.start(Servers.etcd(), dir, FLAGS)) {
      ModelCheck.run(plan, new Process(process), ResultComparison.OF_ETCD);
    }
  }

  private static void checkMember(ModelCheck.Plan plan, Path dir) throws Exception {
    try (InProcessServer member = new InProcessServer(dir, FLAGS)) {
      ModelCheck.run(plan, member, ResultComparison.EXACT);
    }
  }

  private DynamicTest test(String name, long seed, Check check) {
    ModelCheck.Plan plan =
        new ModelCheck.Plan(
            seed,
            Servers.intProperty("compat.requests", 2000),
            Servers.intProperty("compat.restarts", 1),
            true);
    Future<?> running =
        pool.submit(() -> {
          Path dir = Files.createDirectories(folder.resolve(name + "-" + seed));
          try {
            check.run(plan, dir);
          } finally {
            deleteTree(dir);
          }
          return null;
        });
    return DynamicTest.dynamicTest(name + ", seed " + seed, running::get);
  }

  /** At once, since each server reserves more than 100 MB. */
  private static void deleteTree(Path dir) throws IOException {
    try (Stream<Path> paths = Files.walk(dir)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  private record Process(ServerProcess process) implements ModelCheck.Server {
    @Override
    public String endpoint() {
      return process.endpoint();
    }

    @Override
    public void restart(boolean kill) {
      if (kill) {
        process.kill();
      } else {
        process.terminate();
      }
      process.start();
    }

    @Override
    public String diagnosis() {
      return process.logTail();
    }
  }
}
