package io.quorate.server.ops.http;

import io.quorate.net.grpc.HttpRoutes;
import io.quorate.platform.metrics.MetricsText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The checks of one path, such as {@code /readyz}: the path runs all of them, and {@code
 * /readyz/NAME} runs one. The response lists the checks if one fails, or if the query contains
 * {@code verbose}. {@code exclude} skips checks and ignores unknown names. Thread-safe.
 */
final class HealthChecks {
  /** A check: completes with the reason of the failure, or with an empty string. */
  interface HealthCheck extends Supplier<CompletionStage<String>> {}

  /** A check with its name and results. */
  private static final class NamedCheck {
    private final String name;
    private final HealthCheck check;
    private final LongAdder passed = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private volatile boolean passing;

    NamedCheck(String name, HealthCheck check) {
      this.name = name;
      this.check = check;
    }

    /** Runs the check; completes with its line of the report. */
    CompletionStage<ReportLine> run() {
      return check
          .get()
          .thenApply(why -> {
            boolean passes = why.isEmpty();
            passing = passes;
            (passes ? passed : failed).increment();
            String text = passes ? "[+]" + name + " ok\n" : "[-]" + name + " failed: " + why;
            return new ReportLine(passes, passes ? text : text + "\n");
          });
    }

    boolean hasRun() {
      return passed.sum() + failed.sum() > 0;
    }
  }

  private record ReportLine(boolean passes, String text) {}

  private final String type;
  private final Map<String, NamedCheck> checks = new LinkedHashMap<>();

  /**
   * An empty set of checks.
   *
   * @param type the path without its leading slash
   */
  HealthChecks(String type) {
    this.type = type;
  }

  /**
   * Adds a check. Checks run, and are reported, in the order in which they were added. Not
   * thread-safe.
   */
  HealthChecks with(String name, HealthCheck check) {
    checks.put(name, new NamedCheck(name, check));
    return this;
  }

  /** The handler of {@code path}; null if the path is unknown. */
  HttpRoutes.@Nullable Handler find(String path) {
    String root = "/" + type;
    if (path.equals(root)) {
      return (call, reply) -> HttpReplies.get(call, reply, () -> run(asked(call), call, reply));
    }
    NamedCheck one =
        path.startsWith(root + "/") ? checks.get(path.substring(root.length() + 1)) : null;
    return one == null
        ? null
        : (call, reply) -> HttpReplies.get(call, reply, () -> run(List.of(one), call, reply));
  }

  private List<NamedCheck> asked(HttpRoutes.Request call) {
    List<String> excluded = call.queryAll("exclude");
    return checks.values().stream().filter(check -> !excluded.contains(check.name)).toList();
  }

  private static void run(
      List<NamedCheck> checks, HttpRoutes.Request call, HttpRoutes.Reply reply) {
    List<CompletableFuture<ReportLine>> lines = new ArrayList<>();
    checks.forEach(check -> lines.add(check.run().toCompletableFuture()));
    CompletionStage<Void> all = CompletableFuture.allOf(lines.toArray(CompletableFuture[]::new));
    all.thenRun(() ->
        answer(
            lines.stream().map(CompletableFuture::join).toList(),
            call.query("verbose") != null,
            reply));
  }

  private static void answer(List<ReportLine> lines, boolean verbose, HttpRoutes.Reply reply) {
    StringBuilder report = new StringBuilder();
    lines.forEach(line -> report.append(line.text()));
    if (lines.stream().allMatch(ReportLine::passes)) {
      HttpReplies.text(reply, (verbose ? report : "") + "ok\n");
    } else {
      HttpReplies.unavailable(reply, report.toString());
    }
  }

  /** Writes gauge samples: whether each check passed when it ran last. */
  void writeGauges(MetricsText page) {
    for (NamedCheck check : checks.values()) {
      if (check.hasRun()) {
        page.sample(MetricsText.labels("name", check.name, "type", type), check.passing ? 1 : 0);
      }
    }
  }

  /** Writes counter samples: the results of each check. */
  void writeCounters(MetricsText page) {
    for (NamedCheck check : checks.values()) {
      write(page, check, "error", check.failed);
      write(page, check, "success", check.passed);
    }
  }

  private void write(MetricsText page, NamedCheck check, String status, LongAdder counter) {
    if (counter.sum() > 0) {
      page.sample(
          MetricsText.labels("name", check.name, "status", status, "type", type), counter.sum());
    }
  }
}
