package io.quorate.tools.bench;

import io.quorate.tools.bench.Results.Fact;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code quorate bench steady}. */
@Command(
    name = "steady",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measures latency, CPU and memory under the everyday load of a Kubernetes control plane.",
      "The load has writes of 1 to 16 KiB at a fixed rate, as many gets, and watches, lists,",
      "leases and compactions. Reports the medians of the second half of the windows.",
      ""
    })
final class SteadyScenario extends Scenario {
  private static final int WRITES_MAX = 100_000;
  private static final int OBJECTS_MAX = 1_000_000;
  private static final int COUNT_MAX = 3_600;

  @Option(
      names = "--writes",
      paramLabel = "N",
      description = "writes per second; default: ${DEFAULT-VALUE}")
  private int writes = 300;

  @Option(
      names = "--objects",
      paramLabel = "N",
      description = "objects in the store; default: ${DEFAULT-VALUE}")
  private int objects = 10_000;

  @Option(
      names = "--compressible",
      description = "write values that compress like pods, not random bytes")
  private boolean isCompressible;

  @Option(
      names = "--windows",
      paramLabel = "N",
      description = "number of windows; default: ${DEFAULT-VALUE}")
  private int windows = 6;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "duration of a window, and between compactions; default: ${DEFAULT-VALUE}")
  private int seconds = 30;

  SteadyScenario() {
    super(3);
  }

  @Override
  void checkFlags() {
    check("--writes", writes, 1, WRITES_MAX);
    check("--objects", objects, 1, OBJECTS_MAX);
    check("--windows", windows, 1, COUNT_MAX);
    check("--seconds", seconds, 1, COUNT_MAX);
  }

  @Override
  Fact load() {
    return new Fact(
        "load",
        "%d writes per second to %d %sobjects, %d windows of %d s"
            .formatted(writes, objects, isCompressible ? "compressible " : "", windows, seconds));
  }

  @Override
  void run(MeasuredCluster cluster, Collector collector) throws IOException {
    List<Map<String, Double>> all = new ArrayList<>();
    try (ControlPlane plane =
        new ControlPlane(cluster.clientSettings(), objects, isCompressible, error -> false)) {
      collector.time("create the objects", () -> plane.prepare(collector));
      plane.start(writes, Duration.ofSeconds(seconds), collector);
      for (int window = 1; window <= windows; window++) {
        collector.begin("window " + window + " of " + windows);
        all.add(measureWindow(cluster, plane));
      }
    }
    List<Map<String, Double>> warm = all.subList(windows / 2, windows);
    for (String name : all.get(0).keySet()) {
      collector.put(name, Figures.median(warm, window -> window.getOrDefault(name, Double.NaN)));
    }
  }

  private Map<String, Double> measureWindow(MeasuredCluster cluster, ControlPlane plane)
      throws IOException {
    double cpu = cluster.cpuSeconds();
    double written = MeasuredCluster.writtenMebibytes();
    sleep(Duration.ofSeconds(seconds));
    plane.check();
    Map<String, Double> figures = new LinkedHashMap<>();
    plane
        .latencies()
        .forEach((name, recorder) -> {
          Histogram window = recorder.getIntervalHistogram();
          for (int percentile : List.of(50, 99)) {
            // Nothing was answered, which must not pass for no latency.
            double nanos =
                window.getTotalCount() == 0 ? Double.NaN : window.getValueAtPercentile(percentile);
            figures.put("p%d of %s, ms".formatted(percentile, name), nanos / 1e6);
          }
        });
    figures.put("CPU, % of a core", (cluster.cpuSeconds() - cpu) * 100 / seconds);
    figures.put("anonymous memory, MiB", cluster.anonymousMebibytes());
    figures.put("written to disk, MiB/s", (MeasuredCluster.writtenMebibytes() - written) / seconds);
    return figures;
  }
}
