package io.quorate.tools.bench;

import io.quorate.client.wire.ChannelSettings;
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
      "Fills a store, and measures the operations that touch all of it.",
      "Meanwhile, a client writes at a fixed rate, and the latency of its writes is measured.",
      ""
    })
final class LargeStoreScenario extends Scenario {
  private static final int KEYS_MAX = 1_000_000_000;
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
      names = "--compressible",
      description = "write values that compress and vary in size like pods, not random bytes")
  private boolean isCompressible;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description = "small writes per second, or 0 for none; default: ${DEFAULT-VALUE}")
  private int rate = 1_000;

  @Option(
      names = "--updates",
      paramLabel = "N",
      description = "updates of the keys per second after the load; default: ${DEFAULT-VALUE}")
  private int updates;

  @Option(
      names = "--compact-seconds",
      paramLabel = "N",
      description = "the interval of compactions, or 0 for none; default: ${DEFAULT-VALUE}")
  private int compactSeconds;

  @Option(
      names = "--absent-seconds",
      paramLabel = "N",
      description = "how long a follower is down before the step lag; default: ${DEFAULT-VALUE}")
  private int absentSeconds = 180;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description =
          "duration of the warm-up, and of the measurements without a step; default:"
              + " ${DEFAULT-VALUE}")
  private int seconds = 20;

  @Option(
      names = "--only",
      paramLabel = "STEPS",
      description = {
        "comma-separated: get, count, list, compact, snapshot, backup, defragment, join,",
        "lag (needs three members), hash, restart, delete; default: all"
      })
  private String only = "";

  private List<String> steps = List.of();

  LargeStoreScenario() {
    super(1);
  }

  @Override
  void checkFlags() {
    check("--keys", keys, 1, KEYS_MAX);
    check("--value-bytes", valueBytes, 1, LargeStore.VALUE_BYTES_MAX);
    check("--rate", rate, 0, RATE_MAX);
    check("--updates", updates, 0, RATE_MAX);
    check("--compact-seconds", compactSeconds, 0, SECONDS_MAX);
    check("--absent-seconds", absentSeconds, 0, SECONDS_MAX);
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
        "%d keys with %svalues of %d bytes, %d small writes and %d updates a second%s"
            .formatted(
                keys,
                isCompressible ? "compressible " : "",
                valueBytes,
                rate,
                updates,
                compactSeconds == 0 ? "" : ", a compaction every " + compactSeconds + " s"));
  }

  @Override
  void run(MeasuredCluster cluster, Collector collector) throws IOException {
    ChannelSettings member = cluster.clientSettings().get(0);
    try (LargeStore store = new LargeStore(cluster, collector, keys, valueBytes, isCompressible);
        PeriodicCompaction compaction =
            new PeriodicCompaction(member, Duration.ofSeconds(compactSeconds))) {
      Traffic traffic = new Traffic(member, store, collector);
      double written = MeasuredCluster.writtenMebibytes();
      traffic.time("load", 0, store::load);
      collector.put("load, written to disk, MiB", MeasuredCluster.writtenMebibytes() - written);
      collector.put("load, CPU time, s", cluster.cpuSeconds());
      collector.put("anonymous memory after the load, MiB", cluster.anonymousMebibytes());
      collector.put("store's file, MiB", cluster.storeMebibytes());
      traffic.alone("warm-up");
      traffic.alone("only writes");
      for (String step : steps.stream().filter(store::supports).toList()) {
        Step work = () -> store.run(step);
        switch (step) {
          // These need one revision, or one compact revision, throughout.
          case "list", "hash" -> compaction.without(() -> traffic.time(step, updates, work));
          case "lag" -> {
            store.killFollower();
            traffic.during("absence", updates, () -> sleep(Duration.ofSeconds(absentSeconds)));
            traffic.time(step, updates, work);
          }
          case "restart" -> {
            collector.time(step, work);
            collector.put("anonymous memory after the restart, MiB", cluster.anonymousMebibytes());
            traffic.alone("after the restart");
          }
          case "delete" -> traffic.time(step, 0, work);
          default -> traffic.time(step, updates, work);
        }
      }
    }
  }

  /** The writes beside the steps. It records the latency of the small ones, and all failures. */
  private final class Traffic {
    private final ChannelSettings member;
    private final LargeStore store;
    private final Collector collector;

    Traffic(ChannelSettings member, LargeStore store, Collector collector) {
      this.member = member;
      this.store = store;
      this.collector = collector;
    }

    void alone(String name) throws IOException {
      if (rate > 0) {
        during(name, updates, () -> sleep(Duration.ofSeconds(seconds)));
      }
    }

    void time(String name, int updateRate, Step step) throws IOException {
      during(name, updateRate, () -> collector.time(name, step));
    }

    void during(String name, int updateRate, Step step) throws IOException {
      collector.begin(name);
      try (SteadyWriter small = rate == 0 ? null : new SteadyWriter(member, rate);
          SteadyWriter large =
              updateRate == 0 ? null : new SteadyWriter(member, updateRate, store::update)) {
        if (small != null) {
          // Excludes the time to connect.
          small.take(Duration.ZERO, collector);
        }
        step.run();
        long failed = large == null ? 0 : large.take(Duration.ZERO, collector).failed();
        if (small != null) {
          SteadyWriter.Window window = small.take(Duration.ZERO, collector);
          collector.put(name + ", p99 of writes, ms", window.p99Millis());
          collector.put(name + ", slowest write, ms", window.maxMillis());
          failed += window.failed();
        }
        if (failed > 0) {
          collector.put(name + ", failed writes", (double) failed);
        }
      }
    }
  }
}
