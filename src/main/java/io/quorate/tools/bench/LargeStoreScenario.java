package io.quorate.tools.bench;

import io.quorate.tools.bench.Results.Fact;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate bench large}. */
@Command(
    name = "large",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Fills a store, and runs the operations that touch all of it while a client writes at a",
      "fixed rate. Measures the duration of each, and the latency of the writes meanwhile.",
      ""
    })
final class LargeStoreScenario extends Scenario {
  private static final int KEYS_MAX = 1_000_000_000;
  private static final int VALUE_BYTES_MAX = 1 << 20;
  private static final long QUOTA_BYTES = 1L << 40;
  private static final int RATE_MAX = 100_000;
  private static final int SECONDS_MAX = 600;

  @Option(
      names = "--keys",
      paramLabel = "N",
      description = "the number of keys; default: ${DEFAULT-VALUE}")
  private int keys = 1_000_000;

  @Option(
      names = "--value-bytes",
      paramLabel = "N",
      description = "the size of a value; default: ${DEFAULT-VALUE}")
  private int valueBytes = 1_024;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "writes per second during the steps, or 0 for none; default: ${DEFAULT-VALUE}")
  private int rate = 1_000;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "duration of the warm-up and of the baseline of the writes; default: ${DEFAULT-VALUE}")
  private int seconds = 20;

  @Option(
      names = "--only",
      paramLabel = "STEPS",
      description = {
        "comma-separated: get, list, compact, snapshot, backup, defragment, join, restart,",
        "delete; default: all"
      })
  private String only = "";

  private List<String> steps = List.of();

  LargeStoreScenario() {
    super(1);
  }

  @Override
  void checkFlags() {
    check("--keys", keys, 1, KEYS_MAX);
    check("--value-bytes", valueBytes, 1, VALUE_BYTES_MAX);
    check("--rate", rate, 0, RATE_MAX);
    check("--seconds", seconds, 1, SECONDS_MAX);
    steps = chosen("--only", only, LargeStore.STEPS);
  }

  @Override
  List<String> memberFlags() {
    return List.of("--quota-backend-bytes=" + QUOTA_BYTES);
  }

  @Override
  Fact load() {
    return new Fact(
        "load",
        "%d keys with values of %d bytes, %d writes a second".formatted(keys, valueBytes, rate));
  }

  @Override
  void run(MeasuredCluster cluster, Collector collector) throws IOException {
    try (LargeStore store = new LargeStore(cluster, collector, keys)) {
      collector.time("load", () -> store.load(valueBytes));
      collector.put("store, MiB", store.mebibytes());
      if (rate > 0) {
        Duration time = Duration.ofSeconds(seconds);
        collector.begin("only writes");
        try (SteadyWriter writer = new SteadyWriter(cluster.clientSettings().get(0), rate)) {
          writer.take(time, collector);
          collector.put("only writes, p99, ms", writer.take(time, collector).p99Millis());
        }
      }
      for (String step : steps) {
        if (step.equals("restart")) {
          collector.time(step, () -> store.run(step));
          collector.put("anonymous memory after the restart, MiB", cluster.anonymousMebibytes());
        } else if (store.supports(step)) {
          duringWrites(step, () -> store.run(step), cluster, collector);
        }
      }
    }
  }

  private void duringWrites(String name, Step step, MeasuredCluster cluster, Collector collector)
      throws IOException {
    if (rate == 0) {
      collector.time(name, step);
      return;
    }
    try (SteadyWriter writer = new SteadyWriter(cluster.clientSettings().get(0), rate)) {
      writer.take(Duration.ZERO, collector);
      collector.time(name, step);
      SteadyWriter.Window window = writer.take(Duration.ZERO, collector);
      collector.put(name + ", p99 of writes, ms", window.p99Millis());
      if (window.failed() > 0) {
        collector.put(name + ", failed writes", (double) window.failed());
      }
    }
  }
}
