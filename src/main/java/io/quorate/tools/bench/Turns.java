package io.quorate.tools.bench;

import io.quorate.platform.log.ProgressLine;
import io.quorate.tools.bench.Load.Measurement;
import io.quorate.tools.bench.Results.Row;
import io.quorate.tools.bench.Results.Total;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;

/**
 * The turns of a run. The servers run side by side, so that other load of the machine affects both,
 * but only one of them gets requests at a time. The order alternates between rounds, and the first
 * round only warms up. {@link BenchCase#COLD_START} comes before, while no other server runs.
 *
 * <p>If a turn fails, its server has no figures in that case, and the run goes on.
 */
final class Turns {
  private static final long MICROS = 1_000_000;
  private static final double NANOS_PER_MILLI = 1e6;

  private final Plan plan;
  private final RunningClusters clusters;
  private final ProgressLine progress;
  private final List<String> failures = new ArrayList<>();

  /**
   * What a run measures.
   *
   * @param servers Quorate, or before it the server that it is compared with
   * @param rounds how many rounds count
   * @param cases the cases, in order
   */
  record Plan(List<Server> servers, int rounds, List<BenchCase> cases) {}

  /** Measures a turn of a server. */
  private interface Turn {
    Measured run(int server, String label) throws IOException;
  }

  /**
   * What a turn has shown.
   *
   * @param startSeconds the time from the start of the members to the first answer, if they are new
   * @param startCpuSeconds their CPU time until then
   */
  private record Measured(Figures figures, double startSeconds, double startCpuSeconds) {}

  Turns(Plan plan, RunningClusters clusters, ProgressLine progress) {
    this.plan = plan;
    this.clusters = clusters;
    this.progress = progress;
  }

  /** Runs all cases. The results have no facts yet. */
  Results run() throws IOException {
    List<Row> rows = new ArrayList<>();
    List<Total> totals = new ArrayList<>();
    if (plan.cases().contains(BenchCase.COLD_START)) {
      List<List<Measured>> coldStart = rounds(BenchCase.COLD_START, this::coldStart);
      rows.add(row(BenchCase.COLD_START, coldStart));
      totals.add(total("start to the first answer, s", coldStart, Measured::startSeconds));
      totals.add(total("CPU of that start, s", coldStart, Measured::startCpuSeconds));
    }
    List<BenchCase> others =
        plan.cases().stream().filter(each -> !each.equals(BenchCase.COLD_START)).toList();
    if (!others.isEmpty()) {
      List<MeasuredCluster> pair = startAll();
      for (BenchCase each : others) {
        rows.add(row(each, rounds(each, (server, label) -> warm(pair.get(server), each, label))));
      }
      List<Double> memory = new ArrayList<>();
      for (MeasuredCluster cluster : pair) {
        memory.add(cluster.anonymousMebibytes());
      }
      totals.add(new Total("anonymous memory afterwards, MiB", memory));
    }
    return new Results(List.of(), serverNames(), rows, totals, failures);
  }

  private List<String> serverNames() {
    return plan.servers().stream().map(Server::name).toList();
  }

  /** Runs all rounds of a case, and returns the turns of each server that count. */
  private List<List<Measured>> rounds(BenchCase subject, Turn turn) throws IOException {
    int servers = plan.servers().size();
    List<List<Measured>> seen = new ArrayList<>();
    plan.servers().forEach(each -> seen.add(new ArrayList<>()));
    boolean[] hasFailed = new boolean[servers];
    for (int round = 0; round <= plan.rounds(); round++) {
      for (int i = 0; i < servers; i++) {
        int server = round % 2 == 0 ? i : servers - 1 - i;
        if (hasFailed[server]) {
          continue;
        }
        Optional<Measured> measured = measure(subject, turn, server, round);
        if (measured.isEmpty()) {
          hasFailed[server] = true;
          seen.get(server).clear();
        } else if (round > 0) {
          seen.get(server).add(measured.get());
        }
      }
    }
    return seen;
  }

  private String label(BenchCase subject, int round, Server server) {
    return String.format(
        Locale.ROOT,
        "%d of %d, %s: %s, %s",
        plan.cases().indexOf(subject) + 1,
        plan.cases().size(),
        subject.name(),
        round == 0 ? "warm-up" : "round " + round + " of " + plan.rounds(),
        server.name());
  }

  /**
   * Runs a turn; empty if it has failed.
   *
   * @throws IOException if a signal has ended the run
   */
  private Optional<Measured> measure(BenchCase subject, Turn turn, int server, int round)
      throws IOException {
    String label = label(subject, round, plan.servers().get(server));
    progress.update(label);
    try {
      return Optional.of(turn.run(server, label));
    } catch (IOException e) {
      if (clusters.isClosed()) {
        throw e;
      }
      String name = plan.servers().get(server).name();
      failures.add(subject.name() + " on " + name + " failed: " + e.getMessage());
      return Optional.empty();
    }
  }

  /** Starts new members, and measures their start and their first requests. */
  private Measured coldStart(int server, String label) throws IOException {
    long begin = System.nanoTime();
    MeasuredCluster cluster = clusters.start(plan.servers().get(server));
    try {
      cluster.awaitAnswers(new Meter(cluster, label));
      double seconds = (System.nanoTime() - begin) / 1e9;
      double cpu = cluster.cpuSeconds();
      Measured measured = warm(cluster, BenchCase.COLD_START, label);
      return new Measured(measured.figures(), seconds, cpu);
    } finally {
      clusters.stop(cluster);
    }
  }

  private List<MeasuredCluster> startAll() throws IOException {
    List<MeasuredCluster> all = new ArrayList<>();
    for (Server server : plan.servers()) {
      try {
        all.add(startWithKeys(server));
      } catch (IOException e) {
        throw new IOException("start of " + server.name() + " failed: " + e.getMessage(), e);
      }
    }
    return all;
  }

  /** Starts a cluster, and writes the keys for reads. */
  private MeasuredCluster startWithKeys(Server server) throws IOException {
    String label = "starting " + server.name();
    progress.update(label);
    MeasuredCluster cluster = clusters.start(server);
    Meter meter = new Meter(cluster, label);
    cluster.awaitAnswers(meter);
    try (Connections connections = new Connections(cluster.clientSettings(), 1)) {
      Load.await(Loads.writeKeys(connections.of(0).channel()), meter);
    }
    return cluster;
  }

  private Measured warm(MeasuredCluster cluster, BenchCase subject, String label)
      throws IOException {
    Meter meter = new Meter(cluster, label);
    Measurement seen;
    try (Connections connections =
        new Connections(cluster.clientSettings(), subject.connections())) {
      seen = subject.load().run(connections, subject.clients(), subject.requests(), meter);
    }
    double cpu = cluster.cpuSeconds() - meter.cpuSeconds;
    Histogram latencies = seen.correctedLatencies();
    Figures figures =
        new Figures(
            seen.rate(),
            latencies.getValueAtPercentile(50) / NANOS_PER_MILLI,
            latencies.getValueAtPercentile(99) / NANOS_PER_MILLI,
            cpu * MICROS / seen.requests());
    return new Measured(figures, Double.NaN, Double.NaN);
  }

  private Row row(BenchCase subject, List<List<Measured>> seen) {
    List<Results.Turns> servers = new ArrayList<>();
    for (List<Measured> turns : seen) {
      servers.add(new Results.Turns(turns.stream().map(Measured::figures).toList()));
    }
    Row row = new Row(subject.name(), servers);
    progress.print(FigureTable.summary(row, serverNames()));
    return row;
  }

  private static Total total(
      String name, List<List<Measured>> seen, ToDoubleFunction<Measured> figure) {
    return new Total(name, seen.stream().map(turns -> Figures.median(turns, figure)).toList());
  }

  /** Shows the progress of a turn, and remembers the CPU time before its first request. */
  private final class Meter implements Load.Observer {
    private final MeasuredCluster cluster;
    private final String label;
    private double cpuSeconds;

    Meter(MeasuredCluster cluster, String label) {
      this.cluster = cluster;
      this.label = label;
    }

    @Override
    public void onPrepared() {
      cpuSeconds = cluster.cpuSeconds();
    }

    @Override
    public void onProgress(double share) {
      progress.update(label + ", " + Math.round(share * 100) + " %");
    }
  }
}
