package io.quorate.client.micrometer;

import io.micrometer.core.instrument.Clock;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.quorate.client.recipe.WorkQueue;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * The meters of a work queue. A count costs the member time in proportion to the backlog, so a
 * gauge shows the last one, and requests another only when it is read. Thread-safe.
 */
final class QueueMeters {
  private static final long COUNT_NANOS_MIN = TimeUnit.SECONDS.toNanos(5);

  private final WorkQueue<?> queue;
  private final Clock clock;
  private volatile WorkQueue.@Nullable Counts counts;
  // Guarded by this.
  private @Nullable CompletableFuture<?> counting;
  private long countedNanos;

  QueueMeters(WorkQueue<?> queue, Clock clock) {
    this.queue = queue;
    this.clock = clock;
  }

  void register(MeterRegistry registry, Tags tags) {
    Map<String, ToDoubleFunction<WorkQueue.Counts>> gauges =
        Map.of(
            "backlog", WorkQueue.Counts::backlog,
            "delayed", WorkQueue.Counts::delayed,
            "claimed", WorkQueue.Counts::claimed,
            "dead.letters", WorkQueue.Counts::deadLetters);
    gauges.forEach((name, part) ->
        Gauge.builder("quorate.client.queue." + name, () -> read(part))
            .description("Jobs in the store, at the last count")
            .tags(tags)
            .register(registry));
    Map<String, ToDoubleFunction<WorkQueue.Attempts>> outcomes =
        Map.of(
            "acknowledged", WorkQueue.Attempts::acknowledged,
            "failed", WorkQueue.Attempts::failed,
            "released", WorkQueue.Attempts::released,
            "lost", WorkQueue.Attempts::lost);
    // The gauges keep this object, which a counter references only weakly.
    outcomes.forEach((outcome, part) ->
        FunctionCounter.builder(
                "quorate.client.queue.attempts",
                this,
                self -> part.applyAsDouble(self.queue.attempts()))
            .description("Attempts of this program that have ended")
            .tags(tags)
            .tag("outcome", outcome)
            .register(registry));
    countIfDue();
  }

  private double read(ToDoubleFunction<WorkQueue.Counts> part) {
    countIfDue();
    WorkQueue.Counts last = counts;
    return last == null ? Double.NaN : part.applyAsDouble(last);
  }

  private synchronized void countIfDue() {
    long now = clock.monotonicTime();
    if (counting == null || (counting.isDone() && now - countedNanos >= COUNT_NANOS_MIN)) {
      countedNanos = now;
      counting = queue.counts().whenComplete((found, _) -> counts = found).toCompletableFuture();
    }
  }
}
