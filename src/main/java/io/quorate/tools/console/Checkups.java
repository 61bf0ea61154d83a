package io.quorate.tools.console;

import io.quorate.tools.ctl.doctor.Checkup;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code doctor} in the background, one run at a time. A run connects and logs in to every
 * member, so it is much rarer than a sample. Thread-safe.
 */
final class Checkups {
  private static final Duration WINDOW = Duration.ofSeconds(2);

  /** The time between the starts of two runs: if the state has changed, and otherwise. */
  private static final Duration PAUSE_MIN = Duration.ofSeconds(10);

  private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

  /** Findings are outdated as soon as any of this changes. */
  private record State(Cluster cluster, boolean hasLeader, long up, int alarms) {}

  private record Run(State state, long beginNanos, CompletableFuture<Json> result) {}

  private final Executor workers;
  private @Nullable Run latest;
  private @Nullable Run finished;

  Checkups(Executor workers) {
    this.workers = workers;
  }

  /** The findings that fit the sample, if there are any yet. Never waits for a run. */
  synchronized Optional<Json> of(Cluster cluster, Sample sample, boolean mayRun) {
    State now =
        new State(cluster, sample.leader() != 0, sample.up().count(), sample.alarms().size());
    if (latest == null || latest.result().isDone()) {
      finished = latest;
      if (mayRun && (latest == null || isDue(latest, now))) {
        CompletableFuture<Json> result =
            CompletableFuture.supplyAsync(() -> json(Checkup.of(cluster.target(), WINDOW)), workers)
                .exceptionally(thrown -> new Json().object("error", Failure.of(thrown).json()));
        latest = new Run(now, System.nanoTime(), result);
      }
    }
    return Optional.ofNullable(finished)
        .filter(run -> run.state().equals(now))
        .map(run -> run.result().join());
  }

  private static boolean isDue(Run run, State now) {
    Duration pause = run.state().equals(now) ? PAUSE_MAX : PAUSE_MIN;
    return System.nanoTime() - run.beginNanos() >= pause.toNanos();
  }

  private static Json json(Checkup checkup) {
    List<Json> findings = checkup.findings().stream().map(Checkups::json).toList();
    return new Json()
        .integer("time", System.currentTimeMillis())
        .objects("findings", findings)
        .labels("unchecked", checkup.unchecked());
  }

  private static Json json(Checkup.Item finding) {
    return new Json()
        .text("name", finding.name())
        .flag("problem", finding.isProblem())
        .labels("evidence", finding.evidence())
        .text("remedy", finding.remedy())
        .text("manual", finding.manual());
  }
}
