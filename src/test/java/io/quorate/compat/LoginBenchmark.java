package io.quorate.compat;

import io.quorate.client.Auth;
import io.quorate.client.Client;
import io.quorate.testkit.ServerProcess;
import io.quorate.testkit.Servers;
import io.quorate.testkit.Stages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Measures how often programs can log in again as the same user, at the default cost of bcrypt.
 * {@code bench/login} runs it; with {@code QUORATE_PEERS} it alternates between Quorate and etcd.
 */
public final class LoginBenchmark implements AutoCloseable {
  private static final int PROGRAMS = 16;
  private static final Duration WITHIN = Duration.ofSeconds(60);

  private final String label;
  private final ServerProcess server;
  private final Client client;
  private final List<Double> rates = new ArrayList<>();

  private LoginBenchmark(String label, List<String> command, Path folder) throws Exception {
    this.label = label;
    this.server =
        ServerProcess.start(command, Files.createDirectories(folder.resolve(label)), List.of());
    this.client = Client.at(server.clientUrl()).callTimeout(WITHIN).attemptTimeout(WITHIN).open();
    Auth auth = client.auth();
    Stages.get(auth.addUser("root", "secret"));
    Stages.get(auth.grantRole("root", "root"));
    Stages.get(auth.enable());
  }

  /**
   * Runs the benchmark.
   *
   * @param args the seconds of a round, the number of rounds, and a new folder for the data
   */
  public static void main(String[] args) throws Exception {
    Duration each = Duration.ofSeconds(Long.parseLong(args[0]));
    int rounds = Integer.parseInt(args[1]);
    Path folder = Files.createDirectories(Path.of(args[2]));
    List<LoginBenchmark> servers = new ArrayList<>();
    try {
      servers.add(new LoginBenchmark("ours", Servers.underTest(), folder));
      if (Servers.etcd().isPresent()) {
        servers.add(new LoginBenchmark("etcd", Servers.etcd().get(), folder));
      } else {
        Servers.printSkipped("the comparison with etcd", "QUORATE_PEERS is not set");
      }
      for (int round = 0; round < rounds; round++) {
        servers.forEach(server -> server.run(each));
      }
      servers.forEach(LoginBenchmark::print);
    } finally {
      servers.forEach(LoginBenchmark::close);
    }
  }

  private void run(Duration most) {
    long begin = System.nanoTime();
    AtomicLong logins = new AtomicLong();
    CompletableFuture<?>[] programs =
        IntStream.range(0, PROGRAMS)
            .mapToObj(
                i ->
                    CompletableFuture.runAsync(
                        () -> {
                          while (System.nanoTime() - begin < most.toNanos()) {
                            Stages.get(client.auth().authenticate("root", "secret"));
                            logins.incrementAndGet();
                          }
                        },
                        program -> new Thread(program).start()))
            .toArray(CompletableFuture[]::new);
    CompletableFuture.allOf(programs).join();
    rates.add(logins.get() * 1e9 / (System.nanoTime() - begin));
  }

  private void print() {
    double[] sorted = rates.stream().mapToDouble(Double::doubleValue).sorted().toArray();
    System.out.printf(
        Locale.ROOT,
        "%-5s logins a second: median %.0f of %s%n",
        label,
        sorted[sorted.length / 2],
        Arrays.toString(Arrays.stream(sorted).mapToLong(Math::round).toArray()));
  }

  @Override
  public void close() {
    client.close();
    server.close();
  }
}
