package io.quorate.client.micrometer;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter.MeterProvider;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.quorate.client.CallListener;
import io.quorate.client.Client;
import io.quorate.client.ClientException;
import io.quorate.client.ConnectionState.Status;
import io.quorate.client.driver.Driver;
import io.quorate.client.driver.Driver.Tally;
import io.quorate.client.recipe.WorkQueue;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Records the calls and the connection of a client, and the state of its recipes, in meters whose
 * names begin with {@code quorate.client}. No tag depends on keys, endpoints or error texts.
 * Thread-safe.
 */
public final class ClientMetrics implements CallListener {
  private final MeterRegistry registry;
  private final Tags tags;
  private final MeterProvider<Timer> calls;
  private final MeterProvider<Counter> retries;
  private final AtomicReference<@Nullable Client> monitored = new AtomicReference<>();

  /** Creates a listener for the only client of an application. */
  public ClientMetrics(MeterRegistry registry) {
    this(registry, Tags.empty());
  }

  /** Creates a listener that adds {@code tags} to its meters, to tell several clients apart. */
  public ClientMetrics(MeterRegistry registry, Iterable<Tag> tags) {
    this.registry = registry;
    this.tags = Tags.of(tags);
    this.calls =
        Timer.builder("quorate.client.calls")
            .description("Duration of calls, including retries and the wait for a connection")
            .tags(this.tags)
            .withRegistry(registry);
    this.retries =
        Counter.builder("quorate.client.retries")
            .description("Attempts that failed and were retried")
            .tags(this.tags)
            .withRegistry(registry);
  }

  /** Reports the connection and the recipes of {@code client}, instead of any client before it. */
  public void monitor(Client client) {
    if (monitored.getAndSet(client) != null) {
      return;
    }
    for (Status status : Status.values()) {
      Gauge.builder("quorate.client.connection", () -> isIn(status) ? 1 : 0)
          .description("1 for the current state of the connection, 0 for the others")
          .tags(tags)
          .tag("state", status.name().toLowerCase(Locale.ROOT))
          .register(registry);
    }
    tally("locks.held", Tally.HELD_LOCKS, "Locks and permits that are held", Tags.empty());
    tally("leaderships", Tally.LEADERSHIPS, "Elections that this client leads", Tags.empty());
    tally("caches", Tally.FOLLOWING_CACHES, "Open caches", Tags.of("standing", "following"));
    tally("caches", Tally.RESYNCING_CACHES, "Open caches", Tags.of("standing", "resyncing"));
    gauge("recipes.waiting", Driver::waiting, "Recipes that wait out a failure", Tags.empty());
  }

  /**
   * Reports the jobs of {@code queue}, and the attempts of that object and its copies, with its
   * name as the tag {@code queue}. A second queue with the same name is ignored.
   */
  public void monitorQueue(WorkQueue<?> queue) {
    new QueueMeters(queue, registry.config().clock())
        .register(registry, tags.and("queue", queue.name()));
  }

  private void tally(String name, Tally tally, String description, Tags own) {
    gauge(name, driver -> driver.count(tally), description, own);
  }

  private void gauge(String name, ToIntFunction<Driver> read, String description, Tags own) {
    Gauge.builder(
            "quorate.client." + name,
            () -> read.applyAsInt(Driver.of(Objects.requireNonNull(monitored.get()))))
        .description(description)
        .tags(tags.and(own))
        .register(registry);
  }

  private boolean isIn(Status status) {
    Client client = monitored.get();
    return client != null && client.connectionState().status() == status;
  }

  @Override
  public Call onStart(String method) {
    Timer.Sample sample = Timer.start(registry);
    return new Call() {
      @Override
      public void onRetry(String endpoint, String reason) {
        retries.withTag("method", method).increment();
      }

      @Override
      public void onEnd(@Nullable Throwable failure) {
        sample.stop(calls.withTags("method", method, "outcome", outcome(failure)));
      }
    };
  }

  private static String outcome(@Nullable Throwable failure) {
    return switch (failure) {
      case null -> "ok";
      case ClientException.Refused _ -> "refused";
      case ClientException.Ambiguous _ -> "ambiguous";
      case ClientException.Unavailable _ -> "unavailable";
      case ClientException.Closed _ -> "closed";
      case CancellationException _ -> "cancelled";
      default -> "other";
    };
  }
}
